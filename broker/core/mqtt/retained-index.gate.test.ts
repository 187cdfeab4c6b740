import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { Random } from '../../test/simulation/random.ts';
import { DataPartitionState } from '../groups/data-partition-state.ts';
import { addressMatcher } from '../routing/address-matcher.ts';
import { parseFilter } from '../routing/topic-filter.ts';

const topic = 1;
const payload = Uint8Array.of(1);
const defined: IEntry = { topicDefined: { id: topic, name: 't' } };
// The two emoji share the first half of their surrogate pairs.
const letters = ['a', 'b', '/', ' ', 'é', '😀', '😁'];

/** A state that is restored from its own checkpoints. */
class Restarted {
  state = new DataPartitionState();
  readonly #parts = new Map<number, Uint8Array | undefined>();

  restart(): void {
    for (const { group, state } of this.state.takeDirtyParts()) {
      this.#parts.set(group, state);
    }
    const header = this.state.header();
    this.state = new DataPartitionState();
    this.state.restore(
      header,
      [...this.#parts].flatMap(([group, state]) => (state ? [{ group, state }] : [])).reverse(),
    );
  }
}

type Model = Map<string, { address: string; offset: number; expiresAt: number }>;

/**
 * Draws a publish, a clearing or a trim, and applies it to the model. The offset also serves as the
 * time.
 */
function nextEntry(random: Random, offset: number, model: Model): IEntry {
  if (random.chance(0.02)) {
    for (const { address, expiresAt } of model.values()) {
      if (expiresAt > 0 && expiresAt <= offset) {
        model.delete(address);
      }
    }
    return { timestamp: offset, topicTrimmed: { topic, below: offset } };
  }
  const first = random.pick(offset < 1_500 ? letters.slice(-2) : letters);
  const address = `t/${first}${Array.from({ length: random.between(0, 5) }, () => random.pick(letters)).join('')}`;
  const expiresAt = random.chance(0.1) ? offset + random.between(1, 500) : 0;
  if (random.chance(0.2)) {
    model.delete(address);
  } else {
    model.set(address, { address, offset, expiresAt });
  }
  return {
    message: {
      stream: topic,
      address,
      retain: true,
      expiresAt,
      ...(model.has(address) && { payload }),
    },
  };
}

test('the index agrees with a map, and a replica that restarts has the same state as one that does not', async () => {
  const agrees = (seed: number) => {
    const random = new Random(seed);
    const steady = new DataPartitionState();
    const restarted = new Restarted();
    const model = new Map() as Model;
    for (let offset = 0; offset < 3_000; offset++) {
      const entry = offset === 0 ? defined : nextEntry(random, offset, model);
      for (const state of [steady, restarted.state]) {
        state.apply(offset, entry);
      }
      if (random.chance(0.02)) {
        restarted.restart();
      }
    }
    const { retained } = restarted.state;
    assert.equal(
      [...retained.from(topic, '')],
      [...model.keys()].sort().map((address) => model.get(address)),
    );
    for (const [address, expected] of model) {
      assert.equal(retained.get(topic, address), expected);
    }
    assert.is(retained.count(topic), model.size);
    assert.is(restarted.state.hash(), steady.hash());
  };
  await fc.assert(fc.property(fc.nat(), agrees), { numRuns: 10, endOnFailure: true });
});

test('a publish rewrites one small block, and deleting the topic deletes all blocks', () => {
  const state = new DataPartitionState();
  const retain = (offset: number, address: string) =>
    state.apply(offset, { message: { stream: topic, address, retain: true, payload } });
  state.apply(0, defined);
  for (let offset = 1; offset <= 5_000; offset++) {
    retain(offset, `t/${offset}`);
  }
  const all = state.takeDirtyParts();
  retain(5_001, 't/77');
  const blocks = state.takeDirtyParts().filter(({ group }) => group !== topic);
  assert.equal(
    blocks.map(({ state }) => state!.length < 3_000),
    [true],
  );
  state.apply(5_002, { topicRemoved: { id: topic } });
  assert.equal(
    state.takeDirtyParts().map(({ state }) => state),
    all.map(() => undefined),
  );
});

function indexOf(addresses: readonly string[]) {
  const state = new DataPartitionState();
  for (const [offset, address] of addresses.entries()) {
    state.retained.retain(offset, { stream: topic, address, payload });
  }
  return (filter: string) =>
    Array.from(state.retained.from(topic, '', parseFilter(filter)), ({ address }) => address);
}

test('a search by filter misses no address that matches', () => {
  const levels = ['', 'a', 'ab', 'a.', '(a|', '\\d', '[^', '$', '?{1}', 'a\u2028b', '😀', '😁'];
  for (let seed = 1; seed <= 30; seed++) {
    const random = new Random(seed);
    const own = levels.filter(() => random.chance(0.5)).concat('abc');
    const path = (from: readonly string[]) =>
      Array.from({ length: random.between(0, 5) }, () => random.pick(from));
    const addresses = Array.from({ length: random.pick([1, 3, 3_000]) }, () =>
      ['t', ...path(own)].join('/'),
    );
    const search = indexOf(addresses);
    const all = [...new Set(addresses)].sort();
    for (let round = 0; round < 40; round++) {
      const filter = ['t', ...path([...own, '+', '+', '+', '#'])].join('/');
      const matches = addressMatcher(filter)!;
      assert.equal(search(filter).filter(matches), all.filter(matches), `${seed}: ${filter}`);
    }
  }
});

test('a filter with + unpacks few of the addresses that do not match, however deep they are', () => {
  for (const tail of ['x', 'a/cmd7', 'cmd7/b/c']) {
    const search = indexOf([
      ...Array.from({ length: 5_000 }, (_, n) => `t/device${n}/${tail}`),
      't/device77/cmd7',
    ]);
    assert.ok(search('t/+/cmd7').includes('t/device77/cmd7'));
    for (const filter of ['t/+/cmd7', 't/+']) {
      assert.ok(search(filter).length < 50, `${filter} among ${tail}`);
    }
  }
});

test.run();
