// A Map whose entries come and go replaces its inner table again and again, and in V8 each
// discarded table points to the next. Once one table is in the old generation, all later ones
// survive until a full collection, with the entries that they held. `HighChurnMap` breaks that
// chain: now and then it moves its entries to a new Map. `clear` of a Map or Set also replaces its
// table.

/**
 * The number of additions between two moves, beyond the size of the collection. A move copies all
 * entries.
 */
const spareAdditions = 16;

/** A map for short-lived entries on a hot path. Do not add entries while you iterate over it. */
export class HighChurnMap<Key, Value> {
  #map = new Map<Key, Value>();
  #additionsLeft = spareAdditions;

  get size(): number {
    return this.#map.size;
  }

  has(key: Key): boolean {
    return this.#map.has(key);
  }

  get(key: Key): Value | undefined {
    return this.#map.get(key);
  }

  set(key: Key, value: Value): void {
    if (--this.#additionsLeft < 0) {
      this.#map = new Map(this.#map);
      this.#additionsLeft = this.#map.size * 4 + spareAdditions;
    }
    this.#map.set(key, value);
  }

  delete(key: Key): boolean {
    return this.#map.delete(key);
  }

  clear(): void {
    this.#map = new Map();
  }

  keys(): MapIterator<Key> {
    return this.#map.keys();
  }

  values(): MapIterator<Value> {
    return this.#map.values();
  }

  [Symbol.iterator](): MapIterator<[Key, Value]> {
    return this.#map.entries();
  }
}
