import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import type { CatalogFold } from '../../core/catalog/catalog-fold.ts';
import type { CatalogInput, CatalogPartition } from '../../core/catalog/catalog-partition.ts';
import type { ReadRow } from '../../core/dispatch/group-dispatcher.ts';
import { RateMeter } from '../../core/dispatch/rate-meter.ts';
import type { GroupFold } from '../../core/group/group-fold.ts';
import type { Fold } from '../../core/log/fold.ts';
import type { PartitionLog } from '../../core/log/partition-log.ts';
import type {
  ClockSet,
  EffectOf,
  PartitionEffect,
  PartitionInput,
  ReplyValue,
  SettleOutcome,
} from '../../core/partition/partition-input.ts';
import type { QueuePartition } from '../../core/partition/queue-partition.ts';
import type { Leading } from '../../core/replica/leading.ts';
import type { ReplicaInput } from '../../core/replica/replica-input.ts';
import { replicaSettings } from '../../core/replica/replica-settings.ts';
import type { FeedHub } from '../feed/feed-hub.ts';
import type { ReadAhead } from '../store/read-ahead.ts';
import { storedMatches } from '../store/stored-matches.ts';
import { PartitionReplica, type ReplicaOwner, type ReplicaTools } from './partition-replica.ts';
import { UndecidedAnswers } from './undecided-answers.ts';

/** What every partition understands, whatever else it does. */
export type CommonInput =
  | { readonly type: 'committed'; readonly end: number }
  | { readonly type: 'notStored'; readonly from: number; readonly code: ErrorCode }
  | { readonly type: 'replicas'; readonly areEnough: boolean }
  | { readonly type: 'trim'; readonly below: number }
  | ClockSet
  | { readonly type: 'tick' };

/** The step machine of a partition's leader. Its time is the node's date: it is told with `clockSet` when that was set. */
export interface PartitionMachine<I> {
  readonly nextDeadline: number;
  /** Once, before anything else. */
  becomeLeader(now: number): PartitionEffect[];
  step(input: I, now: number): PartitionEffect[];
  /** Once, after everything else: answers whoever waits. */
  stepDown(): PartitionEffect[];
}

export interface RunnerTools extends ReplicaTools {
  readonly readAhead: ReadAhead;
  /** The state of this partition changed: for those who watch. */
  readonly onChange: () => void;
  /** Messages that somebody watches, and the end of what is watched. */
  readonly feeds: FeedHub;
  /** A snapshot took the place of what this node had: maintenance begins anew. */
  readonly onReplaced: (partition: number, checkpointOffset: number) => void;
}

export interface PartitionParts<F extends Fold, I, M> {
  readonly newCopy: (floor: number) => PartitionLog<F>;
  readonly newMachine: (copy: PartitionLog<F>) => M;
  /** What a machine that begins to lead must hear. */
  readonly firstInputs?: () => readonly I[];
}

/** Rows of one read while a subscription is filled. */
const fillLimit = { rows: 2_000, bytes: 2 * 1024 * 1024 };
const readBytesMax = 8 * 1024 * 1024;

interface Asked {
  readonly resolve: (value: ReplyValue) => void;
  /** When, by the steady clock. */
  readonly at: number;
  /** Its answer may take long, whatever is committed. */
  readonly waits: boolean;
}

export type Requests<I> = I extends { readonly id: number } ? Omit<I, 'id'> : never;

/**
 * One partition on this node: its replica, and while that leads and serves, the machine that answers clients. Hands it inputs
 * one by one and does what it asks. Decides nothing about messages.
 */
export class PartitionRunner<I, F extends Fold, M extends PartitionMachine<I | CommonInput>> implements ReplicaOwner {
  readonly partition: number;
  readonly protocol: PartitionReplica<F>;
  /** While this node serves the partition. */
  machine: M | undefined;
  /** Messages that were handed out, each time counted. */
  delivered = 0;
  /** Deliveries of messages that had been delivered before. */
  readonly redelivered = new RateMeter();
  readonly #parts: PartitionParts<F, I, M>;
  readonly #tools: RunnerTools;
  readonly #answers = new Map<number, Asked>();
  readonly #undecided = new UndecidedAnswers();
  readonly #inputs: (I | CommonInput)[] = [];
  #isRunning = false;
  #closedBy: ErrorCode | undefined;
  #hasEnoughReplicas = true;
  #nextId = 1;
  #tickedAt = 0;
  /** `setBy` of the clock, as the machine knows it. */
  #clockSetBy = 0;

  constructor(partition: number, parts: PartitionParts<F, I, M>, tools: RunnerTools) {
    this.partition = partition;
    this.protocol = new PartitionReplica(partition, parts.newCopy, this, tools);
    this.#parts = parts;
    this.#tools = tools;
  }

  get log(): PartitionLog<F> {
    return this.protocol.copy;
  }

  get isServing(): boolean {
    return this.machine !== undefined;
  }

  get leading(): Leading | undefined {
    return this.protocol.machine?.leading;
  }

  get isRecovered(): boolean {
    return this.protocol.log !== undefined;
  }

  get tail(): { lastEpoch: number; end: number } {
    const { end, epochs } = this.protocol.log!;
    return { lastEpoch: epochs.at(end - 1), end };
  }

  tellReplica(input: ReplicaInput): void {
    this.protocol.tell(input);
  }

  confirm(callback: (isLeader: boolean) => void): void {
    this.protocol.confirm(callback);
  }

  pruned(floor: number): void {
    this.protocol.tell({ type: 'pruned', floor });
  }

  /** Hands in an input that is answered. `begun` hears its id at once, to be able to cancel it. */
  request(input: Requests<I>, begun?: (id: number) => void): Promise<ReplyValue> {
    const refused = this.#closedBy ?? (this.machine === undefined ? 'partition_unavailable' : undefined);
    if (refused !== undefined) return Promise.resolve({ type: 'refused', refused });
    return new Promise((resolve) => {
      const id = this.#nextId++;
      this.#answers.set(id, { resolve, at: this.#tools.clock.steady(), waits: mayWait(input) });
      begun?.(id);
      this.tell({ ...input, id } as I);
    });
  }

  /** Heard only while this node serves the partition. */
  tell(input: I | CommonInput): void {
    this.#inputs.push(input);
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      for (let next = this.#inputs.shift(); next !== undefined; next = this.#inputs.shift()) {
        if (this.machine !== undefined) this.#step(this.machine, next);
      }
    } catch (error) {
      this.#tools.onFailure(error instanceof Error ? error : new Error(String(error)));
    } finally {
      this.#isRunning = false;
    }
  }

  /** Whether this leader refuses sends because too few copies of its partition answer. */
  get lacksReplicas(): boolean {
    return this.machine !== undefined && !this.#hasEnoughReplicas;
  }

  #step(machine: M, input: I | CommonInput): void {
    const { clock } = this.#tools;
    const byMs = clock.setBy - this.#clockSetBy;
    if (byMs !== 0) {
      this.#clockSetBy = clock.setBy;
      this.#perform(machine.step({ type: 'clockSet', byMs }, clock.now()));
    }
    this.#perform(machine.step(input, clock.now()));
  }

  /** Time passes. `now`: of the steady clock. */
  tick(now: number): void {
    const { clock } = this.#tools;
    const isDue = () => this.machine!.nextDeadline <= clock.now() || clock.setBy !== this.#clockSetBy;
    if (this.machine !== undefined && isDue()) this.tell({ type: 'tick' });
    this.#decide(now);
    if (this.protocol.isAlone || this.#isEarly(now)) return;
    this.#tickedAt = now;
    this.protocol.tell({ type: 'tick' });
    const leading = this.protocol.machine?.leading;
    if (this.machine === undefined || leading === undefined) return;
    const areEnough = !leading.lacksReplicas;
    if (areEnough !== this.#hasEnoughReplicas) this.tell({ type: 'replicas', areEnough });
    this.#hasEnoughReplicas = areEnough;
    if (leading.isStuck) this.#giveUpWaiting(now);
  }

  /** Where nothing is on its way, time is told as rarely as signs of life are given. */
  #isEarly(now: number): boolean {
    return this.protocol.isResting && now - this.#tickedAt < replicaSettings.heartbeatMs;
  }

  serve(): void {
    this.#hasEnoughReplicas = true;
    this.#decide();
    this.machine = this.#parts.newMachine(this.log);
    this.#clockSetBy = this.#tools.clock.setBy;
    this.#perform(this.machine.becomeLeader(this.#tools.clock.now()));
    for (const input of this.#parts.firstInputs?.() ?? []) this.tell(input);
    this.#tools.onChange();
  }

  stepDown(): void {
    const { machine } = this;
    this.machine = undefined;
    const effects = machine?.stepDown() ?? [];
    const undecided = new Set(effects.map((effect) => (effect.type === 'undecided' ? effect.id : 0)));
    this.#perform(effects);
    for (const id of [...this.#answers.keys()]) {
      // What the machine had not heard of yet.
      if (!undecided.has(id)) this.#answer(id, { type: 'refused', refused: 'partition_unavailable' });
    }
    this.#tools.onChange();
  }

  committed(end: number): void {
    this.tell({ type: 'committed', end });
  }

  notStored(from: number, code: ErrorCode): void {
    this.tell({ type: 'notStored', from, code });
  }

  folded(): void {
    this.#decide();
    this.#tools.onChange();
  }

  replaced(checkpointOffset: number): void {
    this.#tools.onReplaced(this.partition, checkpointOffset);
    this.#tools.onChange();
  }

  /** For a node that stops: whoever asks from now on is to ask its next leader. */
  refuseMore(): void {
    this.#closedBy = 'partition_unavailable';
  }

  /** Something was asked that is neither decided nor may wait for long. */
  get owesAnswers(): boolean {
    return [...this.#answers.values()].some(({ waits }) => !waits);
  }

  /**
   * For a node that stops: refuses whoever waits, and from now on whoever asks. What was appended and is not known to be
   * committed may become so without this node: its sender hears `outcome_unknown`.
   */
  retire(code: ErrorCode): void {
    const { machine } = this;
    this.#closedBy = code;
    this.machine = undefined;
    for (const effect of machine?.stepDown() ?? []) {
      if (effect.type === 'reply') this.#answer(effect.id, retired(effect.value, code));
      else if (effect.type === 'undecided') this.#answer(effect.id, effect.unknown);
    }
    this.#undecided.giveUp((id, value) => this.#answer(id, value));
    this.refuseAll(code, code);
  }

  /** For a node that failed: answers whoever waits, and from now on whoever asks. */
  refuseAll(code: ErrorCode, laterCode: ErrorCode): void {
    this.#closedBy = laterCode;
    for (const { resolve } of this.#answers.values()) resolve({ type: 'refused', refused: code });
    this.#answers.clear();
    this.protocol.close();
  }

  /** How to hand in what is read now: whoever leads then may not have asked for it. A node that stops wants no more of it. */
  #reader(): (input: object) => void {
    const { machine } = this;
    return (input) => {
      if (this.#closedBy === undefined && this.machine === machine) this.tell(input as I);
    };
  }

  readonly #readFailed = (error: Error): void => {
    if (this.#closedBy === undefined) this.#tools.onFailure(error);
  };

  #perform(effects: readonly PartitionEffect[]): void {
    if (effects.length > 0) this.#tools.onChange();
    for (const effect of effects) {
      switch (effect.type) {
        case 'append':
          this.protocol.append(effect.batch);
          break;
        case 'reply':
          this.#reply(effect.id, effect.value);
          break;
        case 'undecided':
          this.#undecided.add(effect, this.#tools.clock.steady());
          break;
        case 'rows':
          this.#readRows(effect);
          break;
        case 'scan':
          this.#scan(effect);
          break;
        case 'readLog':
          this.#readLog(effect);
          break;
        case 'accepted':
          this.#tools.feeds.accepted(this.partition, effect);
          break;
        case 'watchEnded':
          this.#tools.feeds.groupRemoved(effect.group);
          break;
      }
    }
  }

  /** Nothing is handed out before it is known that there was no newer leader when it was decided (reliability.md §2.8). */
  #reply(id: number, value: ReplyValue): void {
    if (!handsOut(value)) {
      this.#answer(id, value);
      return;
    }
    if (value.type === 'received') this.delivered += value.grants.length;
    const again = countAgain(value);
    if (again > 0) this.redelivered.add(again, this.#tools.clock.now());
    this.protocol.confirm((isLeader) => this.#answer(id, isLeader ? value : withoutHandOut(value)));
  }

  /** This copy has learnt, perhaps, what became of what it had appended as a leader. */
  #decide(now = this.#tools.clock.steady()): void {
    this.#undecided.decide(this.protocol.log!, now, (id, value) => this.#answer(id, value));
  }

  /** Nothing is committed for long: those who wait for that hear that it may happen yet. */
  #giveUpWaiting(now: number): void {
    for (const [id, { at, waits }] of this.#answers) {
      if (!waits && now - at >= replicaSettings.stuckMs)
        this.#answer(id, { type: 'refused', refused: 'outcome_unknown' });
    }
  }

  #answer(id: number, value: ReplyValue): void {
    const asked = this.#answers.get(id);
    this.#answers.delete(id);
    asked?.resolve(value);
  }

  #readRows(effect: EffectOf<'rows'>): void {
    const { group, offsets, reader } = effect;
    const { cache } = this.#tools;
    const rows: ReadRow[] = [];
    for (const offset of offsets) {
      const bytes = cache.get(this.partition, offset);
      if (bytes === undefined) break;
      rows.push({ offset, bytes });
    }
    if (rows.length === offsets.length) this.tell({ type: 'rowsRead', group, rows, reader } as I);
    else this.#readStoredRows(effect).catch(this.#readFailed);
  }

  async #readStoredRows({ group, offsets, inOrder, reader }: EffectOf<'rows'>): Promise<void> {
    const hasRead = this.#reader();
    const { storage, readAhead } = this.#tools;
    const ahead = inOrder ? await readAhead.take(this.partition, group, offsets) : undefined;
    const limit = { rows: offsets.length, bytes: readBytesMax };
    const rows = ahead ?? (await storage.readOffsets(this.partition, offsets, limit));
    const last = rows.at(-1)?.offset;
    if (inOrder && last !== undefined) {
      readAhead.begin(this.partition, group, last, offsets.length, ahead !== undefined).catch(this.#readFailed);
    }
    hasRead({ type: 'rowsRead', group, rows, reader });
  }

  #readLog({ group, from, until }: EffectOf<'readLog'>): void {
    const hasRead = this.#reader();
    this.#tools.storage.read(this.partition, from, until, fillLimit).then((rows) => {
      const next = rows.length === 0 ? until : rows.at(-1)!.offset + 1;
      hasRead({ type: 'logRead', group, rows, next });
    }, this.#readFailed);
  }

  #scan({ group, from, limit, reader }: EffectOf<'scan'>): void {
    const hasRead = this.#reader();
    storedMatches(this.#tools.storage, this.partition, group, from, limit).then(
      (run) => hasRead({ type: 'scanned', group, run, reader }),
      this.#readFailed,
    );
  }
}

function mayWait(input: { readonly type?: unknown }): boolean {
  return input.type === 'receive' || input.type === 'seek' || input.type === 'obey';
}

/** No other leader is to be looked for, not yet. */
function retired(value: ReplyValue, code: ErrorCode): ReplyValue {
  return value.type === 'refused' && value.refused === 'partition_unavailable' ? { ...value, refused: code } : value;
}

/** Leases, or more time for them. */
function handsOut(value: ReplyValue): boolean {
  if (value.type === 'received') return value.grants.length > 0;
  return value.type === 'settled' && value.outcomes.some(isExtended);
}

function countAgain(value: ReplyValue): number {
  if (value.type !== 'received') return 0;
  return value.grants.reduce((count, { lease }) => count + Number(lease.attempt > 1), 0);
}

function withoutHandOut(value: ReplyValue): ReplyValue {
  if (value.type !== 'settled') return { type: 'refused', refused: 'partition_unavailable' };
  const refused = { refused: 'partition_unavailable' } as const;
  return { type: 'settled', outcomes: value.outcomes.map((outcome) => (isExtended(outcome) ? refused : outcome)) };
}

function isExtended(outcome: SettleOutcome): boolean {
  return 'outcome' in outcome && outcome.outcome === 'extended';
}

export type CatalogRunner = PartitionRunner<CatalogInput, CatalogFold, CatalogPartition>;
export type QueueRunner = PartitionRunner<PartitionInput, GroupFold, QueuePartition>;
