import { Entry } from '../../../proto/log/protobuf-types.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import type { ChangedInbox, InboxChange } from '../../core/partition/input-and-effect-types.ts';
import { BatchedTask } from '../../runtime/batched-task.ts';
import type { NodeRuntime } from '../../runtime/node-runtime.ts';
import type { InboxRead } from '../../runtime/queries/partition-query-types.ts';
import { sleepOn } from '../../runtime/time/clock.ts';
import { storedMessage } from '../messages/read-messages.ts';
import { expectReply, type PartitionPort } from '../partition-ports.ts';
import { ignoreRefusal } from '../topics/retry-temporary-errors.ts';
import type { TopicMessage } from '../topics/topic-types.ts';

export interface SessionMessage extends TopicMessage {
  /** When a delayed message may be delivered, in ms since 1970. 0 for at once. */
  readonly dueAt: number;
  /** The message's topic was private and is deleted, so nobody has a permission to it any more. */
  readonly isWithheld: boolean;
}

export interface InboxPage {
  /**
   * A page of an MQTT session's messages, oldest first. Sessions that read at the same time share
   * these objects.
   */
  readonly messages: readonly SessionMessage[];
  /** The log offset from which to read the MQTT session's next page of messages. */
  readonly next: number;
  readonly hasMore: boolean;
  /**
   * The packet ids of incoming QoS 2 messages that wait for PUBREL. Only a read of no messages
   * lists them.
   */
  readonly incoming: readonly number[];
  /** A newer connection has taken over the session. */
  readonly isFenced: boolean;
}

/** A change that may wait to share a commit, until a monotonic time. */
interface WaitingChange {
  readonly change: InboxChange;
  readonly until: number;
}

const pollAgainMs = 100;

/**
 * Reads and acks the messages that one partition stores for persistent MQTT sessions. All sessions
 * of this node share one long-poll, and their calls are batched. A port serves one log: after a
 * revival it refuses all calls.
 */
export class PartitionInboxClient {
  readonly partition: number;
  readonly changes = new BatchedTask<InboxChange, ChangedInbox>((changes) =>
    this.#change(changes, 0),
  );
  /** The changes that may wait at the leader. They have their own batches, to delay no others. */
  readonly waitingChanges = new BatchedTask<WaitingChange, ChangedInbox>((waiting) => {
    const changes = waiting.map(({ change }) => change);
    const until = Math.min(...waiting.map((one) => one.until));
    return this.#change(changes, Math.max(0, Math.floor(until - this.#runtime.steadyNow)));
  });
  readonly reads = new BatchedTask<InboxRead, InboxPage>((reads) => this.#read(reads));
  readonly #versions = new BatchedTask<number, undefined>(async (versions) => {
    const version = Math.max(...versions);
    await this.#port.applyCatalog(version);
    this.#applied = Math.max(this.#applied, version);
    return [];
  });
  readonly #port: PartitionPort;
  readonly #runtime: NodeRuntime;
  readonly #revivals: number;
  readonly #watchers = new Map<number, () => void>();
  /**
   * The catalog offset up to which the partition is known to have the MQTT sessions' subscriptions.
   */
  #applied = 0;
  /** The log offset up to which MQTT sessions have been notified of their new messages. */
  #polled = 0;
  #isPolling = false;

  constructor(port: PartitionPort, runtime: NodeRuntime) {
    this.partition = port.partition;
    this.#port = port;
    this.#runtime = runtime;
    this.#revivals = port.revivals;
  }

  /** Whether the partition was revived since this port was made. */
  get isOutdated(): boolean {
    return this.#port.revivals !== this.#revivals;
  }

  /**
   * Waits until the partition has applied the MQTT subscription changes up to catalog offset
   * `version`.
   */
  async applyCatalog(version: number): Promise<void> {
    if (version > this.#applied) {
      await this.#versions.add(version);
    }
  }

  /**
   * Calls back whenever the partition stores messages for this MQTT session. Returns a function
   * that unsubscribes.
   */
  watch(session: number, onArrival: () => void): () => void {
    this.#watchers.set(session, onArrival);
    if (!this.#isPolling) {
      this.#poll().catch(ignoreRefusal);
    }
    return () => {
      if (this.#watchers.get(session) === onArrival) {
        this.#watchers.delete(session);
      }
    };
  }

  async #poll(): Promise<void> {
    this.#isPolling = true;
    while (this.#watchers.size > 0 && this.#runtime.notServing === undefined && !this.isOutdated) {
      const reply = await this.#port.request({ type: 'pollInboxes', from: this.#polled });
      if (reply.type === 'arrivals') {
        this.#polled = Math.max(this.#polled, reply.end);
        for (const session of reply.sessions) {
          this.#watchers.get(session)?.();
        }
      } else {
        await sleepOn(this.#runtime.after, pollAgainMs);
      }
    }
    this.#isPolling = false;
    // The next read of each session fails, which ends its connection.
    if (this.isOutdated) {
      for (const onArrival of this.#watchers.values()) {
        onArrival();
      }
    }
  }

  async #change(changes: InboxChange[], waitMs: number): Promise<readonly ChangedInbox[]> {
    this.#refuseIfOutdated();
    const reply = await this.#port.request({ type: 'changeInboxes', changes, waitMs });
    return expectReply('inboxesChanged', reply).inboxes;
  }

  #refuseIfOutdated(): void {
    if (this.isOutdated) {
      throw new BrokerError('stale_lease', { detail: `Partition ${this.partition} was revived.` });
    }
  }

  #decode({ offset, bytes }: ReadRow): SessionMessage {
    const entry = Entry.decode(bytes);
    const { stream, address, dueAt } = entry.message!;
    const stored = storedMessage(this.partition, offset, entry);
    const { state, highWatermark } = this.#runtime.catalog.log;
    const isPrivate = address !== stored.address;
    const topic = state.topicById(stream!);
    // Permissions cannot be checked before this node knows that the topic was created or adopted as
    // private.
    if (isPrivate && (stream! >= highWatermark || topic?.options.private === false)) {
      throw new BrokerError('catalog_unavailable');
    }
    return { ...stored, offset, dueAt: dueAt ?? 0, isWithheld: isPrivate && topic === undefined };
  }

  async #read(reads: InboxRead[]): Promise<InboxPage[]> {
    this.#refuseIfOutdated();
    const polled = this.#polled;
    const { pages, rows, end } = await this.#port.query({ type: 'inboxes', reads });
    // A deposed leader may lack messages whose arrival is already reported.
    if (end < polled) {
      throw new BrokerError('partition_unavailable');
    }
    const byOffset = new Map(rows.map((row) => [row.offset, this.#decode(row)]));
    return pages.map(({ offsets, ...page }, index) => ({
      // A row is missing if its message was dropped and deleted during the read.
      messages: offsets.flatMap((offset) => byOffset.get(offset) ?? []),
      next: offsets.length === 0 ? reads[index]!.from : offsets.at(-1)! + 1,
      ...page,
    }));
  }
}
