// The input and the output of one step of a dispatcher. It reads its leader's state from a
// `DispatchContext`, and returns the actions that `partition/dispatch-runner.ts` then performs.
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { RuleMatchRequest } from '../postpone/rule-match-request.ts';
import type { AdmissionGate } from '../postpone/staged-delivery-gate.ts';
import type { ExpiryScan } from './expiry-scan.ts';
import type { LeaseContext } from './leases/grant-lease.ts';
import type { EndingMessage, LeaseGrant, WaitingConsumer } from './leases/lease.ts';
import type { RateLimits } from './limits/rate-limits.ts';

/** The state of a partition's leader that delivery depends on. */
export interface DispatchContext extends LeaseContext {
  /** The latest date that has certainly passed. */
  readonly earliest: number;
  /** The questions that group-locks.ts answers about a group. */
  readonly locks: {
    isLocked(group: number): boolean;
    mayLease(group: number): boolean;
    isShifting(group: DeliveryGroup): boolean;
  };
  readonly rateLimits: RateLimits;
  /** The limit on the dead letters of each group. */
  readonly deadMax: number;
  /** The gates of the groups that have a rule of postponement, by group id. */
  readonly gates: ReadonlyMap<number, AdmissionGate>;
}

/** Something that the leader must do for a dispatcher's group. */
export type DispatchAction =
  /** Reads message offsets from the stored index. */
  | { readonly type: 'scan'; readonly from: number }
  /** Reads the log entries at ascending offsets. `inOrder` hints that reading ahead pays off. */
  | {
      readonly type: 'read';
      readonly offsets: readonly number[];
      readonly inOrder: boolean;
      readonly test: RuleMatchRequest | undefined;
    }
  /** Ends a receive, with or without messages. */
  | {
      readonly type: 'answer';
      readonly waiter: WaitingConsumer;
      readonly grants: readonly LeaseGrant[];
    }
  /** Ends a receive whose consumer may ask again when it has reserved `neededBytes`. */
  | {
      readonly type: 'sendToReserve';
      readonly waiter: WaitingConsumer;
      readonly neededBytes: number;
    }
  /** Tries to deliver again at this time. */
  | { readonly type: 'pumpAt'; readonly at: number }
  /** Drops or dead-letters messages whose time to live is over. */
  | { readonly type: 'expire'; readonly messages: readonly EndingMessage[] }
  /** Removes a requeued offset that has no message of the group (miscounted-group-rules.ts). */
  | { readonly type: 'forgetPhantom'; readonly offset: number }
  /** Schedules the next expiry check, after this one has ended. */
  | { readonly type: 'headChecked'; readonly check: ExpiryScan };

export type ActionSink = (action: DispatchAction) => void;
