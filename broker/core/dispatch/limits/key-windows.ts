import { SortedTable, type TableRow } from '../../packed/sorted-table.ts';
import { type Rate, RateWindow } from './rate-window.ts';

/** The most time slots in the window of one key. */
const slotsMax = 10;

/** The columns of a window before its slots: the key's hash, its last delivery, and `opensAt`. */
const headWidth = 3;
const rowWidth = headWidth + 2 * slotsMax;

/**
 * The sliding windows of one group's keys, packed into tables. Times are whole ms. A slot is two
 * columns: its distance from the key's last delivery, and its count. The newest slot comes first,
 * so the columns of unused slots have only zeros, and take no memory.
 */
export class KeyWindows {
  /** The time of the least recently used key's last delivery. Infinity without keys. */
  oldestUseAt = Number.POSITIVE_INFINITY;
  #rate: Rate;
  readonly #rows = new SortedTable(rowWidth, 1);
  /** All keys. Columns: the time of the last delivery, key hash. */
  readonly byUse = new SortedTable(2);
  /** The keys that wait for their window to open. Columns: `opensAt`, key hash. */
  readonly #byOpening = new SortedTable(2);

  constructor(rate: Rate) {
    this.#rate = rate;
  }

  get rate(): Rate {
    return this.#rate;
  }

  get count(): number {
    return this.#rows.count;
  }

  /** When the first exhausted key opens. Infinity if none is exhausted. */
  get nextOpening(): number {
    return this.#byOpening.first([0])?.[0] ?? Number.POSITIVE_INFINITY;
  }

  /** Applies another rate to the deliveries so far. No key waits for its opening any more. */
  changeRate(rate: Rate): void {
    this.#rate = rate;
    this.#byOpening.clear();
  }

  /** A copy of a key's window. */
  windowOf(key: number): RateWindow {
    return this.#unpack(this.#rows.get([key]));
  }

  /** When a key opens or has opened after it was last exhausted. 0 if it never was. */
  opensAt(key: number): number {
    return this.#rows.get([key])?.[2] ?? 0;
  }

  /** Stores a window that has deliveries. Returns whether its key is exhausted. */
  set(key: number, window: RateWindow, now: number): boolean {
    const isExhausted = window.allowance(this.#rate, now) === 0;
    const [, usedBefore, openedAt = 0] = this.#rows.get([key]) ?? [];
    if (usedBefore !== undefined) {
      this.byUse.remove([usedBefore, key]);
      this.#byOpening.remove([openedAt, key]);
    }

    const opensAt = isExhausted ? window.opensAt(this.#rate) : openedAt;
    const row = pack(key, window, opensAt);
    this.#rows.set(row);
    this.byUse.set([row[1]!, key]);
    if (isExhausted) {
      this.#byOpening.set([opensAt, key]);
    }
    this.#updateOldestUse();
    return isExhausted;
  }

  /** Returns the next key that has opened by `now`, which then no longer waits. */
  takeOpened(now: number): number | undefined {
    const first = this.#byOpening.first([0]);
    if (first === undefined || first[0]! > now) {
      return undefined;
    }
    this.#byOpening.remove(first);
    return first[1];
  }

  /** Forgets the least recently used key, and returns it. There must be one. */
  forgetOldest(): number {
    const oldest = this.byUse.first([0])!;
    const key = oldest[1]!;
    this.#byOpening.remove([this.opensAt(key), key]);
    this.#rows.remove([key]);
    this.byUse.remove(oldest);
    this.#updateOldestUse();
    return key;
  }

  #updateOldestUse(): void {
    this.oldestUseAt = this.byUse.first([0])?.[0] ?? Number.POSITIVE_INFINITY;
  }

  #unpack(row: TableRow = []): RateWindow {
    // A small rate has a slot for each delivery. For the others, a period that does not begin with
    // a slot touches one slot more than it is long.
    const { count, periodMs } = this.#rate;
    const window = new RateWindow(count <= slotsMax ? periodMs : slotsMax - 1);
    for (let at = headWidth; row[at + 1]; at += 2) {
      window.slots.unshift({ at: row[1]! - row[at]!, count: row[at + 1]! });
    }
    return window;
  }
}

/** Packs a window. After a change of the rate, it may have too many slots: the oldest are joined. */
function pack(key: number, { slots }: RateWindow, opensAt: number): TableRow {
  const usedAt = slots.at(-1)!.at;
  const row = new Array<number>(rowWidth).fill(0);
  row[0] = key;
  row[1] = usedAt;
  row[2] = opensAt;

  for (const [index, { at, count }] of slots.entries()) {
    const column = headWidth + 2 * Math.min(slots.length - 1 - index, slotsMax - 1);
    row[column] = usedAt - at;
    row[column + 1]! += count;
  }
  return row;
}
