// How the memory budgets work together. docs/limits.md lists them, and
// docs/internals/memory.md says what each listener keeps in them.
//
// The problem. A client can make a node hold memory at little cost to itself: it opens connections,
// begins uploads, or asks for large messages and does not read them. Limits for each connection do
// not help, because it can open thousands. One limit for the whole node does not help either,
// because the client would use it up, and all others would be refused.
//
// So each kind of memory has a budget, and each byte in it counts for a user. A user may take three
// quarters of what the other users have left free. Some capacity therefore always remains for the
// next user. Callers without a token count as one user, whose name is empty.
//
// A budget allocates nothing. It is a sum, and the code that holds the memory reports to it:
// through a `Holding`, or a `Reservation` if it can wait. Both are disposed when the call or the
// connection ends. Most sizes are estimates.
//
// A full share has one of three effects:
//
// 1. Memory that a client asks for is refused before it is taken: connections, definitions,
//    uploads. The client gets an error that names the budget.
// 2. Messages on their way out wait on disk. A receive reserves memory in `answers` before its
//    leases start, and waits in line if there is none. MQTT does the same with `outgoing`. Buffers
//    such as `queued` and `feeds` just keep less.
// 3. Replies can be neither refused nor delayed, because their call has had its effect. They count
//    without a check. The node instead stops reading from a connection whose replies pile up, and
//    closes it if they go far beyond the share.
//
// Waiting helps only if memory comes back. So while `answers` or `outgoing` is short, the node
// closes the connections that have read nothing for ten seconds. A slow reader stays.
import { getHeapStatistics } from 'node:v8';
import { limits } from '../../proto/limits.ts';
import { BrokerError } from '../core/broker-error.ts';
import { payerOf } from '../core/catalog/catalog-record.ts';
import type { CatalogState } from '../core/catalog/catalog-state.ts';
import type { DataPartitionState } from '../core/groups/data-partition-state.ts';
import { ByteTally, MemoryBudget } from '../core/memory/memory-budget.ts';
import type { PartitionLeader } from '../core/partition/partition-leader.ts';
import { BlockingMemoryBudget } from './blocking-memory-budget.ts';
import { ExhaustedMemoryBudgets } from './exhausted-memory-budgets.ts';
import { type After, systemAfter } from './time/clock.ts';

/** How often the indexes of retained messages are measured. */
const measureMs = 250;
/**
 * The budget `messages` applies while more than `full` of the heap is in use, to a user who has
 * more than `share` of it.
 */
const pressure = { full: 0.6, share: 0.1 };
/** The estimated heap bytes of a message that waits in an MQTT session. */
const waitingBytes = 30;

interface Partition {
  readonly log: { readonly state: DataPartitionState };
  readonly machine?: Pick<PartitionLeader, 'addLeaseBytesTo'> | undefined;
}

const waysOut = {
  send: 'Too many messages wait in MQTT sessions. Connect or remove their clients, or give the node a larger heap.',
  receive: 'Ack or release messages before you receive more.',
};

/** Creates a budget that is a part of this process's heap limit, but has at most `bytesMax`. */
function partOfHeap(
  name: string,
  part: number,
  bytesMax = Number.POSITIVE_INFINITY,
  stored?: () => ByteTally,
): MemoryBudget {
  const heapLimit = getHeapStatistics().heap_size_limit;
  return new MemoryBudget(name, Math.min(heapLimit * part, bytesMax), stored);
}

/**
 * The budgets for the memory that users can make a node hold. `uploads` and the budgets after it
 * count mostly payloads, which lie outside the heap.
 */
export class NodeMemory {
  readonly connections = partOfHeap('connections', 0.3);
  readonly definitions = partOfHeap(
    'definitions',
    0.2,
    undefined,
    () => this.#catalog?.().bytes ?? new ByteTally(),
  );
  readonly retained = partOfHeap('retained', 0.08, undefined, () => this.#retained);
  readonly addresses = partOfHeap('addresses', 0.1);
  readonly openFeeds = partOfHeap('openFeeds', 0.02);
  readonly uploads = partOfHeap('uploads', 0.15, limits.bodiesBytesMax);
  readonly feeds = partOfHeap('feeds', 0.05, limits.feedsBytesMax);
  readonly queued = partOfHeap('queued', 0.07, limits.mqttQueuedBytesMax);
  readonly outgoing: BlockingMemoryBudget;
  readonly answers: BlockingMemoryBudget;
  readonly uncommitted = partOfHeap('uncommitted', 0.02, limits.mqttUncommittedBytesMax);
  readonly #catalog: (() => CatalogState) | undefined;
  readonly #usedUp = new ExhaustedMemoryBudgets();
  #retained = new ByteTally();
  #measureAt = 0;
  #weighAt = 0;
  /**
   * The users who may not send, or not receive, because they hold too much of a nearly full heap.
   */
  #overdrawn: Partial<Record<keyof typeof waysOut, string | undefined>> = {};

  constructor(catalog?: () => CatalogState, after: After = systemAfter) {
    const unsentMax = Math.min(getHeapStatistics().heap_size_limit * 0.2, limits.unsentBytesMax);
    this.outgoing = new BlockingMemoryBudget('outgoing', unsentMax, after);
    this.answers = new BlockingMemoryBudget('answers', unsentMax, after);
    this.#catalog = catalog;
  }

  /** The names of the budgets that refuse calls now, or have just done so. */
  get usedUp(): string[] {
    const { send, receive } = this.#overdrawn;
    const isOverdrawn = send !== undefined || receive !== undefined;
    return [...this.#usedUp.names, ...(isOverdrawn ? ['messages'] : [])];
  }

  /** Throws `too_many_requests` if the user may not send or receive, having used up `messages`. */
  mustHaveRoom(user: string, use: keyof typeof waysOut): void {
    if (this.#overdrawn[use] !== user) {
      return;
    }

    const detail = `The user's share of the node's memory budget "messages" is used up. ${waysOut[use]}`;
    throw new BrokerError('too_many_requests', { detail, retryAfterMs: 1_000 });
  }

  /** Updates the budgets that are measured instead of reported, at most once in `measureMs`. */
  tick(partitions: readonly Partition[], now: number): void {
    if (now < this.#measureAt) {
      return;
    }
    this.#measureAt = now + measureMs;

    this.answers.tick(now);
    const { connections, definitions, retained, openFeeds, uploads, outgoing, answers } = this;
    this.#usedUp.tick(
      [connections, definitions, retained, openFeeds, uploads, outgoing, answers],
      now,
    );

    this.#measureRetained(partitions);
    if (now >= this.#weighAt) {
      this.#weigh(partitions, now);
    }
  }

  /**
   * Sums the indexes of retained messages by the topics' owners, and tells each index which topics
   * may grow.
   */
  #measureRetained(partitions: readonly Partition[]): void {
    const ownerOf = (topic: number) => payerOf(this.#catalog?.().topicById(topic));

    this.#retained = new ByteTally();
    for (const { retained } of partitions.map(({ log }) => log.state)) {
      for (const [topic, bytes] of retained.sizes()) {
        this.#retained.add(ownerOf(topic), bytes);
      }
      retained.mayGrow = (topic) => this.#mayRetainMore(ownerOf(topic));
    }
  }

  #mayRetainMore(user: string): boolean {
    if (this.retained.hasRoom(user)) {
      return true;
    }
    this.retained.refused = { user, bytes: 0 };
    return false;
  }

  /**
   * Finds the users who hold the most of the state that grows with messages. It costs nothing while
   * the heap has free space.
   */
  #weigh(partitions: readonly Partition[], now: number): void {
    const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
    this.#overdrawn = {};
    if (used < limit * pressure.full) {
      return;
    }
    this.#weighAt = now + 4 * measureMs;

    const sent = new ByteTally();
    const leased = new ByteTally();
    for (const { log, machine } of partitions) {
      for (const { session, waiting } of log.state.inboxes.bySession.values()) {
        const user = this.#catalog?.().clientById(session)?.user ?? '';
        sent.add(user, waitingBytes * waiting.count);
      }
      machine?.addLeaseBytesTo(leased);
    }

    const shareBytes = limit * pressure.share;
    this.#overdrawn = { send: sent.largest(shareBytes), receive: leased.largest(shareBytes) };
  }
}
