import type { IKeptJob, IMessage } from '../../../../proto/log/protobuf-types.ts';
import type { DeliveryCandidate } from '../next-offsets-buffer.ts';
import type { LeaseClaim } from './lease-token.ts';

/** The user who holds leases in a group, and the id of the service token used, if known. */
export interface LeaseHolder {
  readonly group: number;
  readonly user: string;
  readonly token?: string | undefined;
  /**
   * The consumer needs no connection to the node, so a single node keeps its leases across a
   * restart.
   */
  readonly outlivesNode?: boolean | undefined;
  /**
   * The group's `maxAttempts` does not apply to the holder's deliveries. A message's own limit
   * still does.
   */
  readonly ignoresMaxAttempts?: boolean | undefined;
}

/**
 * A consumer's temporary hold on a delivered message. It lives in the leader's memory; only its
 * outcome is logged.
 */
export interface Lease extends LeaseClaim, EndingMessage, LeaseHolder {
  /** The holder's token. It is forgotten when another token takes the lease over. */
  token?: string | undefined;
  readonly consumer: string;
  /** `host:pid` of the worker. It is never logged. */
  readonly process?: string | undefined;
  /** When this leader granted the lease. Absent if an earlier leader did. */
  readonly grantedAt?: number;
  readonly publishedAt?: number;
  /** The facts for an ack that keeps a result or an id, if they are known (list-kept-jobs.ts). */
  job?: IKeptJob;
  deadline: number;
  /**
   * Whether the holder's token was revoked, and the lease waits for an extension with another
   * token.
   */
  awaitsToken?: boolean;
  /** The visibility timeout that an SQS worker set last. */
  hiddenMs?: number;
  /** The progress that the consumer reported last, as JSON. It is never logged. */
  progress?: string | undefined;
  /** The action that finishes this lease, such as an ack, while its log entry is uncommitted. */
  settling: Settling | undefined;
}

interface Settling {
  readonly action: string;
  readonly entryOffset: number;
  /** Whether the lease is being revoked, and its holder has not ended the job. */
  isStillRunning?: boolean;
}

/** The memory that a consumer's node gives to the response of one receive. */
export interface MemoryReservation {
  /** The reservation cannot grow, because the consumer is at another node. */
  readonly isFixed?: boolean;
  /** Makes the reservation this large if the node has the memory, or smaller. Returns its size. */
  reserve(bytes: number): number;
}

/** A consumer whose receive waits for messages. */
export interface WaitingConsumer extends LeaseHolder {
  readonly id: number;
  readonly max: number;
  /** How long the consumer may hold each message. Undefined means the default of the group. */
  readonly leaseMs: number | undefined;
  deadline: number;
  readonly consumer: string;
  readonly process?: string | undefined;
  /** The routes of a `$share` group that this member may not read, one on each line. */
  readonly hiddenRoutes?: string | undefined;
  /**
   * Puts the messages that have failed before behind the untried ones, or leaves them out. By
   * default they come first.
   */
  readonly retries?: 'last' | 'never' | undefined;
  /** Whether the consumer takes no postponed message. */
  readonly readyOnly?: boolean | undefined;
  /** The memory for the response. Without it, the consumer reserves nothing. */
  readonly room?: MemoryReservation | undefined;
  /** The consumer was sent away to reserve memory, and has come back with it. */
  readonly hasReserved?: boolean | undefined;
}

/** A new lease with its message, as the consumer gets it. */
export interface LeaseGrant {
  readonly lease: Lease;
  readonly message: IMessage;
  readonly publishedAt: number;
  /**
   * The message's leases ran out repeatedly. Handle it alone, or another crash costs other messages
   * an attempt.
   */
  readonly isAlone?: true;
  /** The result of `DeliveryGroup.revivedAt` for this message, unless that is 0. */
  readonly revivedAt?: number;
  /** The latest attempt that was taken back from its worker. */
  readonly takenBack?: number;
}

/**
 * A message's position and size, as needed to log that it was acked, expired, dropped or
 * dead-lettered.
 */
export interface EndingMessage extends DeliveryCandidate {
  readonly size: number;
  /**
   * Whether the message is tracked individually (requeued, scheduled or dead) instead of by the
   * queue's cursor.
   */
  readonly isReturned: boolean;
}
