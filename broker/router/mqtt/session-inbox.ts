import { limits } from '../../../proto/limits.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { ChangedInbox, InboxChange } from '../../core/partition/input-and-effect-types.ts';
import { BatchedTask } from '../../runtime/batched-task.ts';
import type { InboxPage, PartitionInboxClient } from './partition-inbox-client.ts';

/** Steps of the QoS 1 and 2 handshakes that a connection records. */
export type InboxSteps = Partial<
  Pick<InboxChange, 'sent' | 'acked' | 'completed' | 'released' | 'leaves'>
>;

/** Steps in a batch. With `until`, they may wait to share a commit until that monotonic time. */
type QueuedSteps = InboxSteps & { readonly until?: number };

interface InboxOwner {
  readonly id: number;
  readonly epoch: number;
  readonly clock: { readonly steadyNow: number };
  retrying<T>(work: () => Promise<T>): Promise<T>;
  end(why: 'takenOver' | 'revived'): void;
}

/**
 * An upper bound for the bytes that one step of an MQTT QoS handshake, such as an ack, takes in the
 * log.
 */
const stepBytes = 48;

/**
 * An MQTT connection's access to its session's stored messages in one partition. Calls survive
 * leader changes. They reject once the connection has ended, with `stale_lease` if a newer one has
 * taken over or the partition was revived.
 */
export class SessionInbox {
  readonly partition: number;
  readonly #port: PartitionInboxClient;
  readonly #connection: InboxOwner;
  readonly #steps = new BatchedTask<QueuedSteps, ChangedInbox>((steps) => this.#change(steps));
  #sequence = 0;
  /** The number of queued steps that must not wait. */
  #urgent = 0;
  /** Gives up the wait for a change that may be waiting at the leader. */
  #overtake: (() => void) | undefined;
  /** The acks of an overtaken change. The next change repeats them, so either may arrive first. */
  #overtaken: InboxSteps[] = [];

  constructor(port: PartitionInboxClient, connection: InboxOwner) {
    this.partition = port.partition;
    this.#port = port;
    this.#connection = connection;
  }

  /**
   * Durably stores the progress of MQTT QoS 1 and 2 handshakes, in order. The first call locks out
   * the session's older connections, and returns the packet ids that they left in flight.
   */
  record(steps: InboxSteps): Promise<ChangedInbox> {
    this.#urgent += 1;
    this.#overtake?.();
    return this.#steps.add(steps);
  }

  /** Stores acks that may wait to share a commit. A later `record` stores them at once. */
  ackSoon(acked: number[]): Promise<unknown> {
    const until = this.#connection.clock.steadyNow + limits.ackWaitMs;
    return this.#steps.add({ acked, until });
  }

  /** Reads up to `max` unacknowledged messages at or after offset `from`. */
  read(from: number, max: number): Promise<InboxPage> {
    const { id: session, epoch } = this.#connection;
    return this.#call(() => this.#port.reads.add({ session, epoch, from, max }));
  }

  /** Calls back whenever messages arrive. Returns a function that unsubscribes. */
  watch(onArrival: () => void): () => void {
    return this.#port.watch(this.#connection.id, onArrival);
  }

  async #change(queued: QueuedSteps[]): Promise<ChangedInbox[]> {
    const until = this.#urgent === 0 ? queued[0]!.until : undefined;
    this.#urgent -= sumOf(queued, (step) => Number(step.until === undefined));
    const steps = [...this.#overtaken.splice(0), ...queued];

    const { id: session, epoch } = this.#connection;
    const lists = {
      sent: steps.flatMap(({ sent = [] }) => sent),
      acked: steps.flatMap(({ acked = [] }) => acked),
      completed: steps.flatMap(({ completed = [] }) => completed),
      released: steps.flatMap(({ released = [] }) => released),
    };
    const bytes = stepBytes * sumOf(Object.values(lists), ({ length }) => length);
    const leaves = steps.some((step) => step.leaves);
    // A retry has the same number, so a late first try cannot touch a packet id that is in use
    // again.
    const change = { session, epoch, sequence: ++this.#sequence, ...lists, leaves };

    const changed = await (until === undefined
      ? this.#call(() => this.#port.changes.add(change, bytes))
      : this.#changeSoon(change, bytes, until));
    return queued.map(() => changed);
  }

  /** Stores a change that has only acks. Resolves early if an urgent step overtakes it. */
  async #changeSoon(change: InboxChange, bytes: number, until: number): Promise<ChangedInbox> {
    const { promise, resolve, reject } = Promise.withResolvers<ChangedInbox>();
    this.#overtake = () => {
      this.#overtaken = [{ acked: change.acked }];
      resolve({ isFenced: false });
    };
    this.#call(() => this.#port.waitingChanges.add({ change, until }, bytes)).then(resolve, reject);

    try {
      return await promise;
    } finally {
      this.#overtake = undefined;
    }
  }

  async #call<T extends { readonly isFenced: boolean }>(work: () => Promise<T>): Promise<T> {
    const response = await this.#connection.retrying(work).catch((error) => {
      // The connection's packet ids and offsets belong to the lost log. Its successor starts from
      // the revived one.
      if (this.#port.isOutdated) {
        this.#connection.end('revived');
      }
      throw error;
    });
    if (!response.isFenced) {
      return response;
    }
    this.#connection.end('takenOver');
    throw new BrokerError('stale_lease', {
      detail: 'A newer connection has taken over the session.',
    });
  }
}
