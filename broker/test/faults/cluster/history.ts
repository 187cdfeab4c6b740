/** A queue or subscription that the test consumes from. */
export interface Group {
  readonly name: string;
  readonly kind: 'queue' | 'subscription';
  /**
   * Whether first deliveries must follow publish order, which holds only within a single partition.
   */
  readonly isOrdered: boolean;
  /** Whether it delivers one message of a key at a time. */
  readonly isOrderedByKey?: true;
  /** Whether each ack stores its lease token as the result. */
  readonly hasResults?: true;
}

/** One attempt to send one message. All times are milliseconds on the test process's clock. */
export interface Send {
  /**
   * `<producer>-<counter>` plus filler. It identifies the message across retries and deliveries.
   */
  readonly payload: string;
  /** The queues or subscriptions that should receive the message. */
  readonly groups: readonly string[];
  /** The node that the request was sent to. */
  readonly via: string;
  readonly askedAt: number;
  readonly respondedAt: number;
  /**
   * The result of the send. `open` is unknown, so the same message is retried. `refused` is
   * permanent.
   */
  readonly outcome: 'confirmed' | 'open' | 'refused';
  /** The message id, if the send was confirmed. */
  readonly id?: string;
  /** The error code, if the send was not confirmed. */
  readonly code?: string;
}

export interface Delivery {
  readonly group: string;
  readonly id: string;
  readonly payload: string;
  readonly key?: string | undefined;
  readonly lease: string;
  readonly attempt: number;
  readonly leaseUntil: number;
  readonly via: string;
  readonly askedAt: number;
  readonly receivedAt: number;
  /** The message's index in the receive response. */
  readonly index: number;
}

export interface Settlement {
  readonly group: string;
  readonly id: string;
  readonly lease: string;
  readonly kind: 'ack' | 'nack';
  readonly askedAt: number;
  readonly respondedAt: number;
  readonly outcome: 'done' | 'refused' | 'open';
}

/**
 * A receive call that timed out or failed. It may have leased messages that no client saw, even
 * after it ended: a paused node handles its pending requests when it resumes.
 */
export interface FailedReceive {
  readonly group: string;
  readonly via: string;
  readonly askedAt: number;
  readonly endedAt: number;
}

export interface Counts {
  readonly accepted: number;
  readonly ready: number;
  readonly leased: number;
  readonly scheduled: number;
  readonly acked: number;
  readonly dead: number;
  readonly expired: number;
  readonly dropped: number;
}

/**
 * The message counts of a queue or subscription, as one node reported them at the end of the test.
 */
export interface FinalCounts {
  readonly group: string;
  readonly via: string;
  readonly counts: Counts;
}

/** A node's response to the question how a message has ended. */
export interface End {
  readonly id: string;
  /** The state, or the error code. */
  readonly state: string;
  readonly result?: unknown;
}

/** A message that the test's schedule sent. */
export interface Run {
  readonly id: string;
  readonly dueAt: number;
  readonly publishedAt: number;
}

/** The test's schedule at the end of the test. */
export interface ScheduleOutcome {
  readonly everyMs: number;
  /** The schedule's own count of the messages that it sent. */
  readonly sent: number;
  readonly runs: readonly Run[];
}

/**
 * Every send, delivery and settlement of a fault test. One process records them, so their times are
 * comparable.
 */
export class History {
  readonly groups: readonly Group[];
  readonly sends: Send[] = [];
  readonly deliveries: Delivery[] = [];
  readonly settlements: Settlement[] = [];
  readonly failedReceives: FailedReceive[] = [];
  readonly finalCounts: FinalCounts[] = [];
  readonly ends: End[] = [];
  readonly schedules: ScheduleOutcome[] = [];

  constructor(groups: readonly Group[]) {
    this.groups = groups;
  }

  get operations(): number {
    const { sends, deliveries, settlements, failedReceives } = this;
    return sends.length + deliveries.length + settlements.length + failedReceives.length;
  }
}

/**
 * The readable fields of a lease token. They show which leader issued the lease, and in which
 * order.
 */
export interface LeaseOrigin {
  readonly partition: number;
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly nonce: number;
}

/** Parses a lease token: `partition.group.offset.distance.size.attempt.leaderEpoch.nonce.tag`. */
export function leaseOrigin(lease: string): LeaseOrigin {
  const [partition, , offset, , , , leaderEpoch, nonce] = lease.split('.').map(Number);
  return { partition: partition!, offset: offset!, leaderEpoch: leaderEpoch!, nonce: nonce! };
}
