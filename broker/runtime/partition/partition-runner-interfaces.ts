import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import type { Coordinator } from '../../coordinator/coordinator.ts';
import type { PeerMessage } from '../../core/cluster/replica/peer-message.ts';
import type { EffectOf } from '../../core/cluster/replica/replica-inputs-and-effects.ts';
import type { ReplicaSettings } from '../../core/cluster/replica/replica-settings.ts';
import type { PartitionLog, StoredLog } from '../../core/log/partition-log.ts';
import type { StateMachine } from '../../core/log/state-machine.ts';
import type {
  ClockSet,
  InputOf,
  PartitionEffect,
} from '../../core/partition/input-and-effect-types.ts';
import type { FeedHub } from '../feed/feed-hub.ts';
import type { InstalledLog } from '../store/receive-snapshot.ts';
import type { Clock } from '../time/clock.ts';
import type { BacklogNotifier } from '../waiting/backlog-notifier.ts';
import type { ReadDependencies } from './leader-log-reads.ts';
import type { LogStoreDependencies } from './log-store.ts';

/**
 * The inputs that a leader's state machine accepts in the catalog and in data partitions, such as
 * commits and ticks.
 */
export type CommonInput =
  | { readonly type: 'committed'; readonly end: number }
  | { readonly type: 'notStored'; readonly from: number; readonly code: ErrorCode }
  | { readonly type: 'replicas'; readonly areEnough: boolean }
  | InputOf<'trim' | 'expireResults'>
  | ClockSet
  | { readonly type: 'tick' };

/**
 * The state machine that responds to clients on a partition's leader. It takes inputs of type `I`
 * and wall-clock times.
 */
export interface LeaderMachine<I> {
  readonly nextDeadline: number;
  /**
   * Starts a leader's term and returns the first effects to perform. Called once, before any input.
   */
  becomeLeader(now: number, doubtMs: number): PartitionEffect[];
  /** Handles an input. `now` may be ahead of the true time by up to `doubtMs`. */
  step(input: I, now: number, doubtMs: number): PartitionEffect[];
  /**
   * Ends a leader's term: responds to the waiting requests and appends nothing. Called once, after
   * the last input.
   */
  stepDown(): PartitionEffect[];
}

/**
 * Creates a partition's log and its leader's state machine, which differ between the catalog and
 * data partitions.
 */
export interface PartitionFactory<F extends StateMachine, I, M> {
  newLog(stored: StoredLog): PartitionLog<F>;
  newMachine(log: PartitionLog<F>): M;
  /**
   * The inputs that initialize the state machine each time this node becomes the partition's
   * leader.
   */
  firstInputs?(): readonly I[];
}

/** The node's services, such as store, clock and network, shared by all its partition replicas. */
export interface RunnerDependencies extends LogStoreDependencies, ReadDependencies {
  readonly clock: Clock;
  readonly notices?: BacklogNotifier;
  readonly feeds: FeedHub;
  readonly replicaSettings: ReplicaSettings;
  coordinator(): Pick<Coordinator, 'propose' | 'read' | 'checkVersion'>;
  /** Returns the reason why the store's database server is unavailable, if it is. */
  outage?(): string | undefined;
  send(to: string, partition: number, message: PeerMessage): void;
  /**
   * Replaces the stored partition with a snapshot from node `from`. An incomplete snapshot leaves
   * it empty. Resolves with undefined if the store has refused to begin.
   */
  install(from: string, partition: number): Promise<InstalledLog | undefined>;
  /** Called when a replica has loaded its log, at recovery or after a snapshot. */
  onLoaded(partition: number, checkpointOffset: number): void;
  /** Called when the state of a partition has changed. */
  onChange(partition: number): void;
  /** Called after each input of the leader's state machine. */
  onInput?(partition: number, type: string): void;
  /** Called when a replica finds that it has committed entries which its leader lacks. */
  onDiverged(partition: number, divergence: EffectOf<'diverged'>): void;
  /** Called when a write has failed because the disk is full. */
  onFull(): void;
  /** Called at a fatal error in a partition, to stop the node. */
  onFailure(error: Error): void;
}
