import { crc32 } from 'node:zlib';
import { encodeEntries } from '../../../proto/log/encode-entries.ts';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import type { PartitionRecord } from '../../core/cluster/replica/partition-record.ts';
import type { PeerMessage } from '../../core/cluster/replica/peer-message.ts';
import { replicaSettings } from '../../core/cluster/replica/replica-settings.ts';
import { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import type { RowBatch } from '../../core/log/columnar-entry-batch.ts';
import {
  type AppendedEntries,
  PartitionLog,
  type StoredLog,
} from '../../core/log/partition-log.ts';
import type { PartitionEffect } from '../../core/partition/input-and-effect-types.ts';
import { FeedHub } from '../feed/feed-hub.ts';
import { NodeMemory } from '../node-memory.ts';
import { FollowerReadThrottle } from '../partition/follower-read-throttle.ts';
import { PartitionRunner } from '../partition/partition-runner.ts';
import type {
  CommonInput,
  LeaderMachine,
  RunnerDependencies,
} from '../partition/partition-runner-interfaces.ts';
import { Journal } from '../store/group-commit-journal.ts';
import { ReadAhead } from '../store/read-ahead.ts';
import { RowCache } from '../store/row-cache.ts';
import { FaultyStorage } from './faulty-storage.ts';
import { TestClock } from './with-runtime.ts';

export const partition = 1;

type Asked = CommonInput | { readonly type: string };
type MessageOf<T extends PeerMessage['type']> = Extract<PeerMessage, { type: T }>;

/** A leader's machine that records its inputs and returns the effects that the test has set. */
class ScriptedMachine implements LeaderMachine<Asked> {
  readonly nextDeadline = Number.POSITIVE_INFINITY;
  readonly received: Asked[] = [];
  /** The effects of the next step. */
  effects: PartitionEffect[] = [];
  /** The effects of the step-down. */
  last: PartitionEffect[] = [];
  readonly #log: PartitionLog<DataPartitionState>;

  constructor(log: PartitionLog<DataPartitionState>) {
    this.#log = log;
  }

  becomeLeader(): PartitionEffect[] {
    return [];
  }

  step(input: Asked): PartitionEffect[] {
    this.received.push(input);
    if (input.type === 'committed') {
      this.#log.advance((input as { end: number }).end, () => {});
    }
    return this.effects.splice(0);
  }

  stepDown(): PartitionEffect[] {
    return this.last;
  }
}

/**
 * The runner on node `a` of three, with a scripted machine. The test plays the coordinator and the
 * other nodes.
 */
export class RunnerRig {
  readonly storage: FaultyStorage;
  readonly runner: PartitionRunner<Asked, DataPartitionState, ScriptedMachine>;
  readonly sent: { readonly to: string; readonly message: PeerMessage }[] = [];
  readonly failures: Error[] = [];
  /** One callback for each requested snapshot, which completes its installation. */
  readonly installing: ((log: StoredLog) => void)[] = [];
  readonly #clock = new TestClock();
  readonly #storageId: string;
  #version = 0;

  private constructor(storage: FaultyStorage, storageId: string) {
    this.storage = storage;
    this.#storageId = storageId;
    const newLog = (stored: StoredLog) => new PartitionLog(new DataPartitionState(), stored);
    const newMachine = (log: PartitionLog<DataPartitionState>) => new ScriptedMachine(log);
    this.runner = new PartitionRunner(partition, { newLog, newMachine }, this.#tools());
  }

  /** Creates a rig whose store holds these entries of epoch 1. */
  static async open(entries: readonly IEntry[] = []): Promise<RunnerRig> {
    const storage = new FaultyStorage();
    const { storageId } = await storage.open();
    if (entries.length > 0) {
      await storage.append([{ partition, ...batchOf(0, 1, entries) }]);
    }
    const rig = new RunnerRig(storage, storageId);
    const identity = { node: 'a', storageId, incarnation: 'a-1' };
    await rig.runner.recover(await storage.readState(partition), identity);
    return rig;
  }

  get log(): PartitionLog<DataPartitionState> {
    return this.runner.log;
  }

  get machine(): ScriptedMachine {
    return this.runner.machine!;
  }

  /** Passes a new version of the partition's record to the runner. */
  async record(changes: Partial<PartitionRecord>): Promise<void> {
    this.#version += 1;
    const record = {
      leader: 'a',
      leaderIncarnation: 'a-1',
      leaderEpoch: 1,
      inSync: [{ node: 'a', storageId: this.#storageId }, memberB],
      replicas: ['a', 'b', 'c'],
      target: undefined,
      minInSync: 2,
      minInSyncWanted: 2,
      nonce: 'test',
      ...changes,
    };
    const versioned = { version: this.#version, record };
    this.runner.notifyReplica({ type: 'record', versioned, isCurrent: true });
    await settled();
  }

  async receive(from: string, message: PeerMessage): Promise<void> {
    this.runner.receive(from, message);
    await settled();
  }

  /** Lets `b` acknowledge the entries below `end`. */
  async acked(end: number, leaderEpoch: number): Promise<void> {
    await this.receive('b', {
      type: 'acked',
      ...memberB,
      leaderEpoch,
      incarnation: 'b-1',
      end,
    } as MessageOf<'acked'>);
  }

  /** Makes the runner a serving leader, with `b` as follower. */
  async lead(leaderEpoch: number): Promise<void> {
    await this.record({ leaderEpoch });
    await this.meetB(leaderEpoch);
    await this.acked(this.log.logEnd, leaderEpoch);
  }

  /** Lets `b` say hello with all entries of earlier epochs. */
  async meetB(leaderEpoch: number): Promise<void> {
    const starts = this.runner.log.epochs.starts.filter((start) => start.leaderEpoch < leaderEpoch);
    const end = this.runner.leading!.startOffset;
    const identity = {
      storageId: memberB.storageId,
      incarnation: 'b-1',
      attempt: `b-1:${leaderEpoch}`,
    };
    await this.receive('b', { type: 'hello', ...identity, leaderEpoch, end, starts, committed: 0 });
  }

  /** Follows `b`, whose log matches up to `end` and who commits its first entry there. */
  async follow(leaderEpoch: number, end: number): Promise<void> {
    await this.receive('b', {
      type: 'matched',
      attempt: this.lastSent('hello').attempt,
      leaderEpoch,
      end,
    });
    const batches = [batchOf(end, leaderEpoch, [{ epochStart: {}, timestamp: 1 }])];
    const append = {
      leaderEpoch,
      base: end,
      previousEpoch: leaderEpoch - 1,
      batches,
      highWatermark: end + 1,
    };
    await this.receive('b', { type: 'append', append });
  }

  pass(ms: number): void {
    this.#clock.tick(ms);
    this.runner.tick(this.#clock.now());
  }

  /** A batch that the machine can append next. */
  entryAtEnd(): AppendedEntries {
    const [entry] = encodeEntries([{ timestamp: 1, trimmed: { below: 0 } }]);
    const { logEnd, leaderEpoch } = this.log;
    return { baseOffset: logEnd, leaderEpoch, entries: [entry!], streams: [0] };
  }

  /** Lets `b` respond to the newest confirm round. */
  async confirm(leaderEpoch: number): Promise<void> {
    const { round } = this.lastSent('confirm');
    await this.receive('b', {
      type: 'confirmed',
      leaderEpoch,
      round,
      storageId: memberB.storageId,
    });
  }

  lastSent<T extends PeerMessage['type']>(type: T): MessageOf<T> {
    return this.sent
      .map(({ message }) => message)
      .findLast((message) => message.type === type) as MessageOf<T>;
  }

  #tools(): RunnerDependencies {
    const { storage } = this;
    const clock = this.#clock;
    const onFailure = (error: Error) => this.failures.push(error);
    return {
      replicaSettings,
      storage,
      clock,
      onFailure,
      journal: new Journal(storage, onFailure),
      cache: new RowCache(0),
      readAhead: new ReadAhead(storage, clock, 0),
      followerReadThrottle: new FollowerReadThrottle(clock),
      feeds: new FeedHub(clock, new NodeMemory(), () => {}),
      coordinator: () => ({ propose: () => {}, read: () => {}, checkVersion: () => {} }),
      send: (to, _, message) => this.sent.push({ to, message }),
      install: () => new Promise((resolve) => this.installing.push(resolve)),
      onDiverged: () => {},
      onFull: () => {},
      onChange: () => {},
      onLoaded: () => {},
    };
  }
}

const memberB = { node: 'b', storageId: 'b-store' };

/** Entries at consecutive offsets, with their checksums. */
export function batchOf(
  baseOffset: number,
  leaderEpoch: number,
  entries: readonly IEntry[],
): RowBatch {
  const encoded = encodeEntries(entries);
  const crcs = encoded.map((bytes) => crc32(bytes));
  return { baseOffset, leaderEpoch, streams: entries.map(() => 0), entries: encoded, crcs };
}

/** Waits until all work that needs no timer is done. */
export function settled(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(() => setImmediate(resolve));
  });
}
