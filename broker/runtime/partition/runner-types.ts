import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import type { Coordinator } from '../../cluster/coordinator.ts';
import type { Fold } from '../../core/log/fold.ts';
import type { PartitionLog, StoredLog } from '../../core/log/partition-log.ts';
import type { ClockSet, PartitionEffect } from '../../core/partition/partition-input.ts';
import type { PeerMessage } from '../../core/replica/peer-message.ts';
import type { FeedHub } from '../feed/feed-hub.ts';
import type { Clock } from '../time/clock.ts';
import type { ReadTools } from './leader-reads.ts';
import type { StoreTools } from './log-store.ts';

/** The inputs that every leader's machine accepts. */
export type CommonInput =
  | { readonly type: 'committed'; readonly end: number }
  | { readonly type: 'notStored'; readonly from: number; readonly code: ErrorCode }
  | { readonly type: 'replicas'; readonly areEnough: boolean }
  | { readonly type: 'trim'; readonly below: number }
  | ClockSet
  | { readonly type: 'tick' };

/** The state machine that answers clients on a partition's leader. `now` is the date; `clockSet` reports its jumps. */
export interface LeaderMachine<I> {
  readonly nextDeadline: number;
  /** Called once, before the first step. */
  becomeLeader(now: number): PartitionEffect[];
  step(input: I, now: number): PartitionEffect[];
  /** Called once, after the last step. Answers the waiting requests and appends nothing. */
  stepDown(): PartitionEffect[];
}

/** Creates the objects in which the catalog differs from a data partition. */
export interface PartitionFactory<F extends Fold, I, M> {
  newLog(stored: StoredLog): PartitionLog<F>;
  newMachine(log: PartitionLog<F>): M;
  /** The inputs that each new machine gets first. */
  firstInputs?(): readonly I[];
}

/** The node's services, shared by all its runners. */
export interface RunnerTools extends StoreTools, ReadTools {
  readonly clock: Clock;
  readonly feeds: FeedHub;
  coordinator(): Pick<Coordinator, 'propose' | 'read' | 'checkVersion'>;
  send(to: string, partition: number, message: PeerMessage): void;
  /** Replaces the stored partition with a snapshot from node `from`. An incomplete snapshot leaves it empty. */
  install(from: string, partition: number): Promise<StoredLog>;
  /** Called when a runner has loaded its log, at recovery or after a snapshot. */
  onLoaded(partition: number, checkpointOffset: number): void;
  /** Called when the state of a partition has changed. */
  onChange(): void;
  /** Called when a write has failed because the disk is full. */
  onFull(): void;
  /** Stops the node. */
  onFailure(error: Error): void;
}
