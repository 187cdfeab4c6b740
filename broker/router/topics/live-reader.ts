import { setImmediate as nextTurn } from 'node:timers/promises';
import { Entry } from '../../../proto/log/protobuf-types.ts';
import {
  firstLevel,
  matchesMqttFilter,
  nameOfAddress,
  reservedTopic,
  topicOfMqttFilter,
} from '../../../proto/shared/text/topics/mqtt-names.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { ReadablePart } from '../../core/catalog/access/reader-permissions.ts';
import { isRecoveryBetween } from '../../core/cluster/recovery/cluster-timeline.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import { canonicalFiltersOf } from '../../core/routing/topic-filter.ts';
import type { NodeRuntime } from '../../runtime/node-runtime.ts';
import type { QueryResults } from '../../runtime/queries/partition-query-types.ts';
import type { CatalogService } from '../catalog-service.ts';
import type { StoredMessage } from '../messages/message-types.ts';
import { storedMessage } from '../messages/read-messages.ts';
import type { PartitionPort } from '../partition-ports.ts';
import { RetainedScan, wildcardTopics } from './read-retained.ts';
import { backOff, retryWhileTemporary } from './retry-temporary-errors.ts';

export interface LiveMessage extends StoredMessage {
  readonly partition: number;
  readonly offset: number;
  readonly address: string;
  /** The delivery time of a delayed message, otherwise 0. */
  readonly dueAt: number;
  /** The id of the message's topic if that was private, otherwise 0. */
  readonly privateTopic: number;
}

export interface LiveListener {
  /**
   * Takes new messages, each once and in the order of its partition. They may include private and
   * unwatched topics. It may return a message other than the first, to get that one and the rest in
   * a later tick of the event loop.
   */
  deliver(messages: LiveMessage[]): unknown;
  /** Reports that messages of these topics were dropped before they could be delivered. */
  missed(topics: string[], atMost: number): void;
  /**
   * Reports that a partition was revived. The offsets of its next messages may be lower than those
   * delivered.
   */
  revived?(partition: number): void;
}

/** A page of the log, with the decoded message of each row. */
type LivePage = QueryResults['live'] & {
  readonly messages: readonly LiveMessage[];
  /** The partition was revived since the previous page. */
  readonly isRevived: boolean;
};

/**
 * The next offset that a reader delivers in each partition, from partition 1 on. Undefined where it
 * does not read.
 */
export type Positions = readonly (number | undefined)[];

interface Permissions {
  mayRead(actor: Actor, name: string): boolean;
  partsOf(actor: Actor, filter: string): ReadablePart[];
}

const pollMs = 5_000;
/**
 * If MQTT clients subscribe to more topics than this, the node polls for all topics instead of
 * naming each.
 */
const namedTopicsMax = 100;
const retainedPageMax = 500;
/**
 * The most pages that the clients of one user read from a partition at once. No budget knows their
 * size before.
 */
const readLanes = 8;
/**
 * The memory for delayed messages until they are due. Each counts with its size plus
 * `delayedOverheadBytes`.
 */
const delayedBytesMax = 64 * 1024 * 1024;
const delayedOverheadBytes = 1024;
/**
 * The longest interval between checks of whether a delayed message is due, because the wall clock
 * can jump.
 */
const delayCheckMs = 60_000;

/**
 * Reads the new messages of the watched topics from all partitions, once for all MQTT clients of
 * this node.
 */
export class LiveReader {
  readonly #catalog: CatalogService;
  readonly #permissions: Permissions;
  readonly #listener: LiveListener;
  readonly #tails: readonly PartitionTail[];
  /**
   * The number of filters for each topic. The key `undefined` counts filters that begin with a
   * wildcard.
   */
  readonly #watched = new Map<string | undefined, number>();
  /**
   * For each running read of retained messages, the addresses whose value changed meanwhile and
   * must be skipped.
   */
  readonly #replaced = new Set<Set<string>>();
  /** The functions that cancel the timers of delayed messages. */
  readonly #delayed = new Map<LiveMessage, () => void>();
  #delayedBytes = 0;
  /** The last read of each lane, by user, partition and lane. */
  readonly #reads = new Map<string, Promise<unknown>>();
  #lane = 0;
  /**
   * The topics whose new messages this node reads for its MQTT subscribers. Undefined means all.
   */
  #topics: ReadonlySet<string> | undefined = new Set();
  #isClosed = false;

  constructor(catalog: CatalogService, permissions: Permissions, listener: LiveListener) {
    this.#catalog = catalog;
    this.#permissions = permissions;
    this.#listener = listener;
    this.#tails = catalog.ports.all.map(
      (port) =>
        new PartitionTail(
          catalog.runtime,
          port,
          () => this.#topics,
          (page) => this.#take(port.partition, page),
        ),
    );
  }

  /**
   * Starts reading new messages for an MQTT filter. Resolves once all earlier messages are
   * delivered, so a subscriber added then gets exactly the later ones. If `signal` aborts, it
   * undoes the watch and rejects.
   */
  async watch(filter: string, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    this.#count(filter, 1);
    const ended = Promise.withResolvers<unknown>();
    signal.addEventListener('abort', ended.resolve);
    this.catchUp([filter]).then(ended.resolve);
    await ended.promise;
    signal.removeEventListener('abort', ended.resolve);
    if (signal.aborted) {
      this.unwatch(filter);
    }
    signal.throwIfAborted();
  }

  /**
   * Resolves once all messages for these watched filters that are committed now have been
   * delivered.
   */
  catchUp(filters: readonly string[]): Promise<unknown> {
    const { state, ports } = this.#catalog;
    const tails = filters.flatMap((filter) => {
      const topic = state.topics.get(topicOfMqttFilter(filter) ?? '');
      return topic
        ? ports.ofRecord(topic).map(({ partition }) => this.#tails[partition - 1]!)
        : this.#tails;
    });
    return Promise.all(Array.from(new Set(tails), (tail) => tail.catchUp()));
  }

  unwatch(filter: string): void {
    this.#count(filter, -1);
  }

  /**
   * Passes the retained messages that match an MQTT filter to `onPage`. Skips any that the
   * subscriber also gets live, or that a live message has replaced, so that an old value never
   * follows a newer one. `subscribedAt` is where the subscriber began to get new messages. If
   * `waitFor` returns a promise for a page, the page is read again after it.
   */
  async retained(
    actor: Actor,
    filter: string,
    signal: AbortSignal,
    onPage: (messages: LiveMessage[]) => unknown,
    subscribedAt: Positions = [],
    waitFor?: (messages: LiveMessage[]) => Promise<void> | undefined,
  ): Promise<void> {
    const topic = topicOfMqttFilter(filter);
    const isWanted = (message: LiveMessage) => {
      const name = nameOfAddress(message.address);
      return (
        message.offset < (subscribedAt[message.partition - 1] ?? Number.POSITIVE_INFINITY) &&
        this.#hasKnownPermissions(message) &&
        matchesMqttFilter(filter, name) &&
        this.#permissions.mayRead(actor, name)
      );
    };
    /**
     * The addresses that were passed on. Only needed if the filter has several readable parts,
     * which may overlap.
     */
    let seen: Set<string> | undefined;
    const passOn = (messages: LiveMessage[], goBack: () => void) => {
      const wanted = messages.filter((message) => isWanted(message) && !seen?.has(message.address));
      const wait = waitFor?.(wanted);
      if (wait !== undefined) {
        return wait.then(goBack);
      }
      for (const { address } of wanted) {
        seen?.add(address);
      }
      return wanted.length === 0 || signal.aborted ? undefined : onPage(wanted);
    };
    await this.watch(filter, signal);
    try {
      // Another node may have just created a topic. Without the catalog's leader, the known topics
      // must do.
      if (!this.#catalog.state.topics.get(topic ?? '')) {
        await this.#catalog.catchUp().catch(() => undefined);
      }
      const parts = this.#permissions.partsOf(actor, filter);
      if (parts.length > 1) {
        seen = new Set();
      }
      for (const scan of parts.flatMap((part) => this.#scansOf(actor, part))) {
        while (scan.position !== undefined && !signal.aborted) {
          const { partition } = scan.position;
          const goBack = scan.checkpoint();
          const read = () =>
            this.#readRetained(scan, actor.user, (messages) => passOn(messages, goBack));
          await retryWhileTemporary(this.#catalog.runtime, () => !signal.aborted, read);
          // A long scan without matches reads nothing from the store, and would not let other
          // clients in.
          if (scan.position?.partition === partition) {
            await nextTurn();
          }
        }
      }
    } finally {
      this.unwatch(filter);
    }
  }

  get positions(): Positions {
    return this.#tails.map(({ position }) => position);
  }

  /** The offset up to which a partition's messages have been delivered. */
  position(partition: number): number {
    return this.#tails[partition - 1]!.position ?? 0;
  }

  /**
   * Reads delivered messages again, for a client that fell behind. Delayed messages are left out
   * until they are due.
   */
  async readAgain(
    partition: number,
    from: number,
    user = '',
  ): Promise<{ messages: LiveMessage[]; next: number; missed: QueryResults['live']['missed'] }> {
    const { runtime, ports } = this.#catalog;
    const read = () =>
      ports.of(partition)!.query({ type: 'live', topics: this.#topics, from, waitMs: 0 });
    const page = await retryWhileTemporary(
      runtime,
      () => !this.#isClosed,
      () => this.#inLane(user, partition, read),
    );
    const next = Math.min(page.next, this.position(partition));
    const messages = page.rows
      .filter(({ offset }) => offset < next)
      .map((row) => liveMessage(partition, row));
    const due = messages.filter(
      (message) => message.dueAt <= runtime.earliest && this.#hasKnownPermissions(message),
    );
    return { messages: due, next, missed: page.missed };
  }

  close(): void {
    this.#isClosed = true;
    this.#topics = new Set();
    for (const tail of this.#tails) {
      tail.restartPoll();
    }
    for (const cancel of this.#delayed.values()) {
      cancel();
    }
  }

  #count(filter: string, change: 1 | -1): void {
    const topic = topicOfMqttFilter(filter);
    const before = this.#watched.size;
    const count = (this.#watched.get(topic) ?? 0) + change;
    if (count > 0) {
      this.#watched.set(topic, count);
    } else {
      this.#watched.delete(topic);
    }
    if (this.#watched.size === before || this.#isClosed) {
      return;
    }
    const isWider = change > 0 && this.#topics !== undefined;
    const readsAll = this.#watched.has(undefined) || this.#watched.size > namedTopicsMax;
    this.#topics = readsAll ? undefined : new Set(this.#watched.keys() as Iterable<string>);
    // All partitions are read, because the topic may be created later, or created again with more
    // partitions.
    if (isWider) {
      for (const tail of this.#tails) {
        tail.restartPoll();
      }
    }
  }

  #inLane<T>(user: string, partition: number, read: () => Promise<T>): Promise<T> {
    this.#lane = (this.#lane + 1) % readLanes;
    const key = `${user}/${partition}/${this.#lane}`;
    const reading = this.#reads.get(key)?.then(read) ?? read();
    const forget = () => this.#reads.get(key) === ended && this.#reads.delete(key);
    const ended: Promise<unknown> = reading.then(forget, forget);
    this.#reads.set(key, ended);
    return reading;
  }

  /**
   * Delivers a page. Returns the offset from which it must be read again, if the listener took only
   * a part.
   */
  #take(partition: number, { rows, messages, missed, isRevived }: LivePage): number | undefined {
    if (this.#isClosed) {
      return undefined;
    }
    if (isRevived) {
      this.#listener.revived?.(partition);
    }
    if (missed !== undefined) {
      this.#listener.missed([...missed.topics], missed.atMost);
    }
    const { earliest } = this.#catalog.runtime;
    const due = messages.filter(
      (message) => message.dueAt <= earliest && this.#hasKnownPermissions(message),
    );
    const left = due.length > 0 ? this.#listener.deliver(due) : undefined;
    for (const [index, message] of messages.entries()) {
      if (message === left) {
        return message.offset;
      }
      if (message.retain) {
        for (const addresses of this.#replaced) {
          addresses.add(message.address);
        }
      }
      if (message.dueAt > earliest) {
        this.#delay(message, rows[index]!.bytes.length + delayedOverheadBytes);
      }
    }
    return undefined;
  }

  /**
   * Whether read permissions can still be checked for a message. False if its private topic was
   * deleted, because an unknown topic name would count as public.
   */
  #hasKnownPermissions({ privateTopic }: LiveMessage): boolean {
    return (
      privateTopic === 0 || this.#catalog.state.topicById(privateTopic)?.options.private === true
    );
  }

  #delay(read: LiveMessage, bytes: number): void {
    if (this.#delayedBytes + bytes > delayedBytesMax) {
      this.#listener.missed([firstLevel(read.address)], 1);
      return;
    }
    const { runtime } = this.#catalog;
    // A view of the payload would keep its whole page in memory.
    const message = { ...read, payload: Buffer.from(new Uint8Array(read.payload).buffer) };
    const wait = () =>
      this.#delayed.set(
        message,
        runtime.after(Math.min(message.dueAt - runtime.earliest, delayCheckMs), check),
      );
    const check = (): unknown => {
      if (message.dueAt > runtime.earliest) {
        return wait();
      }
      this.#delayed.delete(message);
      this.#delayedBytes -= bytes;
      return this.#hasKnownPermissions(message) && this.#listener.deliver([message]);
    };
    this.#delayedBytes += bytes;
    wait();
  }

  #scansOf(actor: Actor, { filter, isGranted }: ReadablePart): RetainedScan[] {
    const catalog = this.#catalog;
    const name = topicOfMqttFilter(filter);
    const filters = canonicalFiltersOf(filter);
    if (filters === undefined) {
      return [];
    }
    const topics =
      name === undefined
        ? wildcardTopics(catalog, actor, isGranted)
        : [catalog.state.topics.get(name) ?? []].flat();
    const byFilter = Map.groupBy(
      topics,
      (topic) => filters.at(topic.name === reservedTopic ? -1 : 0)!,
    );
    return Array.from(byFilter, ([one, own]) => new RetainedScan(catalog, own, one));
  }

  /**
   * Reads a page, and returns the result of `onPage`. To await that here would keep the page in
   * memory.
   */
  async #readRetained(
    scan: RetainedScan,
    user: string,
    onPage: (messages: LiveMessage[]) => unknown,
  ): Promise<unknown> {
    const { partition } = scan.position!;
    const replaced = new Set<string>();
    this.#replaced.add(replaced);
    let rows: readonly ReadRow[];
    try {
      rows = await this.#inLane(user, partition, () => scan.next(retainedPageMax));
    } finally {
      this.#replaced.delete(replaced);
    }
    const liveFrom = this.#tails[partition - 1]!.position ?? Number.POSITIVE_INFINITY;
    const messages = rows.map((row) => liveMessage(partition, row));
    return onPage(
      messages.filter(({ offset, address }) => offset < liveFrom && !replaced.has(address)),
    );
  }
}

function liveMessage(partition: number, { offset, bytes }: ReadRow): LiveMessage {
  const entry = Entry.decode(bytes);
  const { address, stream, dueAt } = entry.message!;
  const stored = storedMessage(partition, offset, entry);
  const privateTopic = address === stored.address ? 0 : stream;
  return Object.assign(stored, {
    partition,
    offset,
    dueAt: dueAt ?? 0,
    privateTopic,
  }) as LiveMessage;
}

/**
 * Follows the end of one partition's log by long polls. It asks by offset, so it continues at any
 * later leader.
 */
class PartitionTail {
  readonly #runtime: NodeRuntime;
  readonly #port: PartitionPort;
  readonly #topics: () => ReadonlySet<string> | undefined;
  readonly #onPage: (page: LivePage) => number | undefined;
  /**
   * The next offset to read. Undefined before the first response, and while no topic is watched.
   */
  position: number | undefined;
  /** The epoch of the leader that gave `position`. */
  #leaderEpoch: number | undefined;
  /**
   * The shared promise of callers who began to wait for the end of the log during the current poll.
   */
  #newWaiters: PromiseWithResolvers<void> | undefined;
  /**
   * Callers who wait until the log is read up to `end`. That offset is unset until the leader
   * reports its log end.
   */
  #waiters: { readonly resolve: () => void; end?: number }[] = [];
  #poll = new AbortController();
  #isRunning = false;

  constructor(
    runtime: NodeRuntime,
    port: PartitionPort,
    topics: () => ReadonlySet<string> | undefined,
    onPage: (page: LivePage) => number | undefined,
  ) {
    this.#runtime = runtime;
    this.#port = port;
    this.#topics = topics;
    this.#onPage = onPage;
  }

  /**
   * Resolves when all messages that were committed before the call have been passed on, or reading
   * has ended.
   */
  catchUp(): Promise<void> {
    this.#newWaiters ??= Promise.withResolvers();
    const { promise } = this.#newWaiters;
    this.restartPoll();
    return promise;
  }

  /** Ends the waiting poll, so that the next one asks for the topics that are watched now. */
  restartPoll(): void {
    // With a reason, `abort` builds no stack trace.
    if (this.#isRunning) {
      this.#poll.abort('restart');
    } else {
      this.#run();
    }
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    let failures = 0;
    while (this.#topics()?.size !== 0 && this.#runtime.notServing === undefined) {
      const page = await this.#read().catch(() => undefined);
      failures = page === undefined ? failures + 1 : 0;
      if (page === undefined) {
        await backOff(this.#runtime, failures);
      } else {
        this.#advance(page);
        if (this.position! < page.end) {
          await nextTurn();
        }
      }
    }
    for (const waiter of [...this.#waiters.splice(0), this.#newWaiters]) {
      waiter?.resolve();
    }
    this.#newWaiters = undefined;
    this.position = undefined;
    this.#leaderEpoch = undefined;
    this.#isRunning = false;
  }

  /**
   * Reads a partition's next new messages. Updates this node's catalog if one is of a private topic
   * new to it.
   */
  async #read(): Promise<LivePage> {
    const page = await this.#ask();
    const messages = page.rows.map((row) => liveMessage(this.#port.partition, row));
    const { state, highWatermark } = this.#runtime.catalog.log;
    const isNew = ({ privateTopic: id }: LiveMessage) =>
      id > 0 && (id >= highWatermark || state.topicById(id)?.automatic);
    if (messages.some(isNew)) {
      await this.#runtime.catalogClient.catchUp();
    }
    const isRevived =
      this.#leaderEpoch !== undefined &&
      isRecoveryBetween(this.#leaderEpoch, page.leaderEpoch ?? 0);
    return { ...page, messages, isRevived };
  }

  #ask(): Promise<QueryResults['live']> {
    if (this.#newWaiters !== undefined) {
      this.#waiters.push({ resolve: this.#newWaiters.resolve });
    }
    this.#newWaiters = undefined;
    const query = {
      type: 'live',
      topics: this.#topics(),
      from: this.position,
      leaderEpoch: this.#leaderEpoch,
    } as const;
    if (this.position === undefined || this.#waiters.length > 0) {
      return this.#port.query({ ...query, waitMs: 0 });
    }
    if (this.#poll.signal.aborted) {
      this.#poll = new AbortController();
    }
    return this.#port.query({ ...query, waitMs: pollMs }, this.#poll.signal);
  }

  #advance(page: LivePage): void {
    this.position = page.next;
    this.#leaderEpoch = page.leaderEpoch;
    this.position = this.#onPage(page) ?? page.next;
    for (const waiter of this.#waiters) {
      if (waiter.end === undefined || page.isRevived) {
        waiter.end = page.end;
      }
    }
    while (this.#waiters.length > 0 && this.#waiters[0]!.end! <= this.position) {
      this.#waiters.shift()!.resolve();
    }
  }
}
