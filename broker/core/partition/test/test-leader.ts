import { Entry, type IEntry } from '../../../../proto/log/protobuf-types.ts';
import { runAllSteps } from '../../../../proto/shared/stepwise-work.ts';
import { assert } from '../../assert.ts';
import type { DefinitionChange } from '../../catalog/partition-definition-updates.ts';
import { DataPartitionState } from '../../groups/data-partition-state.ts';
import type { OffsetBlock, OffsetRun } from '../../groups/offset-index.ts';
import { PartitionLog } from '../../log/partition-log.ts';
import { unpackOffsets } from '../../packed/offset-delta-codec.ts';
import { matchRule } from '../../postpone/match-rule.ts';
import type {
  EffectOf,
  PartitionEffect,
  PartitionInput,
  ReplyValue,
} from '../input-and-effect-types.ts';
import type { PartitionLimits } from '../leader-context.ts';
import { PartitionLeader } from '../partition-leader.ts';

type Request = PartitionInput extends infer I
  ? I extends { readonly id: number }
    ? Omit<I, 'id'>
    : never
  : never;

interface Options extends Partial<PartitionLimits> {
  /** Writes and reads wait until the test performs them. */
  readonly isManual?: boolean;
  /** The number of rows that one `readLog` returns. */
  readonly logRowsMax?: number;
  readonly onAppend?: (entry: IEntry) => void;
  readonly onStore?: (offset: number, bytes: Uint8Array) => void;
}

/**
 * Leads a partition with one replica over a store in memory. The test controls time, writes, reads
 * and restarts. A new leader has a grace period only if the test passes `leaseGraceMs`.
 */
export class TestLeader {
  now = 1_000_000;
  partition!: PartitionLeader;
  delaysWrites: boolean;
  delaysReads: boolean;
  /** The stored entries. */
  readonly rows: Uint8Array[] = [];
  /** Batches that are appended and not stored yet. */
  writes: Uint8Array[][] = [];
  /** Reads that are pending. */
  reads: EffectOf<'scan' | 'rows' | 'readLog'>[] = [];
  /** The reply to each request, by its id; undefined while the request is open. */
  readonly responses: (ReplyValue | undefined)[] = [];
  /** The blocks of the message index that checkpoints have stored. */
  readonly indexBlocks: OffsetBlock[] = [];
  readonly #options: Options;
  readonly #callbacks = new Map<number, (value: ReplyValue) => void>();
  readonly #blocks: (OffsetRun & { readonly group: number })[] = [];
  readonly #parts = new Map<number, { group: number; state: Uint8Array }>();
  #checkpoint: { readonly offset: number; readonly header: Uint8Array } | undefined;
  #isWorking = false;

  /** How far `now` may be ahead of the true time. */
  doubtMs = 0;

  constructor(options: Options = {}) {
    this.#options = options;
    this.delaysWrites = options.isManual ?? false;
    this.delaysReads = this.delaysWrites;
    this.restart();
  }

  get state(): DataPartitionState {
    return this.partition.log.state;
  }

  get log(): IEntry[] {
    return this.rows.map((bytes) => Entry.decode(bytes));
  }

  /** The keys of the parts of the stored checkpoint. */
  get storedParts(): number[] {
    return [...this.#parts.keys()];
  }

  /** The reply to the latest request. */
  get response(): ReplyValue | undefined {
    return this.responses.at(-1);
  }

  /** Whether a store that prunes at once would still have the entry at this offset. */
  isKept(offset: number): boolean {
    if (offset >= this.state.trimmed) {
      return true;
    }
    const { stream, address } = Entry.decode(this.rows[offset]!).message ?? {};
    return this.state.isRetained(offset, stream ?? 0, address ?? '') !== false;
  }

  /** Sends a request and returns its id. */
  request(input: Request, callback?: (value: ReplyValue) => void): number {
    const id = this.responses.push(undefined) - 1;
    if (callback) {
      this.#callbacks.set(id, callback);
    }
    this.input({ ...input, id } as PartitionInput);
    return id;
  }

  /** Sends a request and returns its reply, if that comes at once. */
  ask(input: Request): ReplyValue {
    return this.responses[this.request(input)]!;
  }

  input(input: PartitionInput): void {
    this.#perform(this.partition.step(input, this.now, this.doubtMs));
  }

  /** Advances the time, then ticks once. */
  tick(ms: number): void {
    this.now += ms;
    this.input({ type: 'tick' });
  }

  /** Advances the time, with a tick at each deadline on the way. */
  pass(ms: number): void {
    const end = this.now + ms;
    while (this.partition.nextDeadline <= end) {
      this.tick(Math.max(0, this.partition.nextDeadline - this.now));
    }
    this.now = end;
  }

  setClock(byMs: number): void {
    this.now += byMs;
    this.input({ type: 'clockSet', byMs });
  }

  /** Stores and commits the oldest batches; all by default. */
  store(batches = this.writes.length): void {
    this.#write(this.writes.splice(0, batches).flat());
    this.input({ type: 'committed', end: this.rows.length });
  }

  storeOne(): void {
    if (this.writes.length > 0) {
      this.store(1);
    }
  }

  /** Drops the waiting writes, as a full disk would. */
  refuse(): void {
    if (this.writes.splice(0).length > 0) {
      this.input({ type: 'notStored', from: this.rows.length, code: 'storage_full' });
    }
  }

  /** Completes the waiting reads, each with at most `rowsMax` rows. */
  read(rowsMax?: number): void {
    for (const effect of this.reads.splice(0)) {
      this.input(this.#resultOf(effect, rowsMax));
    }
  }

  readOne(index = 0, rowsMax?: number): void {
    for (const effect of this.reads.splice(index, 1)) {
      this.input(this.#resultOf(effect, rowsMax));
    }
  }

  checkpoint(): void {
    const { log } = this.partition;
    if (log.highWatermark <= (this.#checkpoint?.offset ?? 0)) {
      return;
    }
    const flushed = log.state.beginFlush();
    this.indexBlocks.push(...flushed);
    this.#blocks.push(
      ...flushed.map((block) => ({ ...block, offsets: unpackOffsets(block.offsets) })),
    );
    const storedUntil = new Map(flushed.map(({ group, lastOffset }) => [group, lastOffset + 1]));
    for (const { group, state } of log.state.takeDirtyParts(storedUntil)) {
      if (state === undefined) {
        this.#parts.delete(group);
      } else {
        this.#parts.set(group, { group, state });
      }
    }
    this.#checkpoint = { offset: log.highWatermark, header: log.checkpointHeader() };
    log.state.endFlush(flushed);
  }

  /**
   * The leader crashes, and a new one starts from the store. The first `kept` waiting entries
   * survive. No request gets a response.
   */
  restart(kept = 0): void {
    this.#write(this.writes.splice(0).flat().slice(0, kept));
    this.reads = [];
    const log = new PartitionLog(new DataPartitionState());
    if (this.#checkpoint) {
      log.restoreCheckpoint(this.#checkpoint.offset, this.#checkpoint.header, this.#parts.values());
    }
    const full = new PartitionLog(new DataPartitionState());
    assert(this.#replay(log) === this.#replay(full), 'the checkpoint and a full replay differ');
    log.beginLeaderEpoch((this.partition?.log.leaderEpoch ?? 0) + 1, this.now);
    this.#write(log.takeBatch()!.entries);
    log.advance(log.logEnd, () => {});
    this.partition = new PartitionLeader(log, { leaseGraceMs: 0, ...this.#options });
    this.#perform(this.partition.becomeLeader(this.now, this.doubtMs));
  }

  /** Stores an entry as an earlier release wrote it, and starts a new leader. */
  restartAfter(entry: IEntry): void {
    this.#write([Entry.encode({ timestamp: this.now, ...entry }).finish()]);
    this.restart();
  }

  /** Like `restart`, but the old leader steps down and responds to its open requests. */
  failOver(kept = 0): void {
    this.#write(this.writes.splice(0).flat().slice(0, kept));
    this.#perform(this.partition.stepDown());
    this.restart();
  }

  /** Performs all writes and reads that are not delayed. */
  work(): void {
    if (this.#isWorking) {
      return;
    }
    this.#isWorking = true;
    let rounds = 0;
    while (
      (!this.delaysWrites && this.writes.length > 0) ||
      (!this.delaysReads && this.reads.length > 0)
    ) {
      rounds += 1;
      assert(rounds < 100_000, 'the partition reads or writes without end');
      if (!this.delaysWrites) {
        this.storeOne();
      }
      if (!this.delaysReads) {
        this.readOne();
      }
    }
    this.#isWorking = false;
  }

  /** Applies the stored entries that the log lacks, and returns the hash of its state. */
  #replay(log: PartitionLog<DataPartitionState>): number {
    for (let offset = log.highWatermark; offset < this.rows.length; offset++) {
      log.replay(offset, this.rows[offset]!);
    }
    return log.state.hash();
  }

  #write(entries: readonly Uint8Array[]): void {
    for (const bytes of entries) {
      this.#options.onStore?.(this.rows.length, bytes);
      this.rows.push(bytes);
    }
  }

  #perform(effects: readonly PartitionEffect[]): void {
    for (const effect of effects) {
      if (effect.type === 'append') {
        this.#append(effect);
      } else if (effect.type === 'reply') {
        this.#reply(effect.id, effect.value);
      } else if (effect.type === 'undecided') {
        this.#reply(effect.id, this.#decide(effect));
      } else if (
        effect.type !== 'accepted' &&
        effect.type !== 'watchEnded' &&
        effect.type !== 'feedGap' &&
        effect.type !== 'backlogChanged'
      ) {
        this.reads.push(effect);
      }
    }
    this.work();
  }

  #append({ batch: { baseOffset, entries } }: EffectOf<'append'>): void {
    assert(
      baseOffset === this.rows.length + this.writes.flat().length,
      `a gap before offset ${baseOffset}`,
    );
    this.writes.push([...entries]);
    for (const bytes of entries) {
      this.#options.onAppend?.(Entry.decode(bytes));
    }
  }

  #reply(id: number, value: ReplyValue): void {
    assert(this.responses[id] === undefined, `request ${id} gets two responses`);
    this.responses[id] = value;
    this.#callbacks.get(id)?.(value);
  }

  /** After a step-down, exactly the stored entries are committed. */
  #decide({ first, last, committed, lost, unknown }: EffectOf<'undecided'>): ReplyValue {
    if (last < this.rows.length) {
      return committed;
    }
    return first < this.rows.length ? unknown : lost;
  }

  #resultOf(effect: (typeof this.reads)[number], rowsMax: number | undefined): PartitionInput {
    if (effect.type === 'scan') {
      return { ...effect, type: 'scanned', run: this.#scan(effect) };
    }
    if (effect.type === 'rows') {
      const kept = effect.offsets.filter((offset) => this.isKept(offset));
      const rows = kept.slice(0, rowsMax).map((offset) => ({ offset, bytes: this.rows[offset]! }));
      const tested = effect.test && { tested: runAllSteps(matchRule(1, effect.test, rows)) };
      return { ...effect, type: 'rowsRead', rows, ...tested };
    }
    const { group, from, until } = effect;
    const next = Math.min(until, from + (rowsMax ?? this.#options.logRowsMax ?? until));
    const rows = this.rows
      .slice(from, next)
      .map((bytes, index) => ({ offset: from + index, bytes }));
    return { type: 'logRead', group, rows, next };
  }

  /** Returns at most three matches, so that readers must scan again. */
  #scan({ group, from, limit }: EffectOf<'scan'>): OffsetRun | undefined {
    const block = this.#blocks.find((one) => one.group === group && one.offsets.at(-1)! >= from);
    if (block === undefined) {
      return undefined;
    }
    const start = block.offsets.findIndex((offset) => offset >= from);
    const offsets = block.offsets.slice(start, start + Math.min(limit, 3));
    return { from: start === 0 ? block.from : block.offsets[start - 1]! + 1, offsets };
  }
}

/** The request that applies one catalog change and marks all earlier ones as applied. */
export function applyOne(change: DefinitionChange) {
  const upTo = 'definition' in change ? change.definition.catalogOffset : change.catalogOffset;
  return { type: 'applyDefinitions', changes: [change], upTo } as const;
}
