import { limits } from '../../../proto/limits.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { BudgetReservation } from '../../core/memory/memory-budget.ts';
import type { SentMessage } from '../../core/mqtt/inbox.ts';
import type { ClientSession } from '../../router/mqtt/client-session.ts';
import type { SessionMessage } from '../../router/mqtt/partition-inbox-client.ts';
import type { InboxSteps, SessionInbox } from '../../router/mqtt/session-inbox.ts';
import { withinTime } from '../../runtime/time/clock.ts';
import { type LogPosition, Publication, type ReceiverFields } from './message-conversion.ts';
import { heapBytes } from './mqtt-limits.ts';
import type { AckStep, MessageSupplier, Outbox } from './outbox.ts';
import { memoryOf, type OutgoingMemory } from './outgoing-memory.ts';

/** The parts of a connected client that the delivery of its persistent session uses. */
export interface PersistentSessionClient {
  readonly outbox: Pick<
    Outbox,
    | 'inFlight'
    | 'inFlightMax'
    | 'hasCapacityFor'
    | 'addSource'
    | 'reserve'
    | 'free'
    | 'publish'
    | 'release'
  >;
  readonly subscriptions: {
    match(publication: Publication, position: LogPosition): ReceiverFields | undefined;
  };
  readonly memory: Pick<BudgetReservation, 'add' | 'hasRoom'>;
  readonly outgoing?: OutgoingMemory;
  mayRead(topic: string): boolean;
  close(reason: 'unspecifiedError', text: string): void;
}

const pageMax = 500;
/** The size of a page while the user's share of memory is used up. */
const smallPageMax = 4;
/**
 * The time after which the packet id of an unacknowledged QoS 1 message is recorded. Most acks come
 * sooner.
 */
const recordIdsMs = 100;
/** How often delayed messages are checked. */
const delayedMs = 250;
const restoreMs = 15_000;
const stopMs = 1_000;

/**
 * The publication of each read message. Sessions that read a message together share its encoded
 * packets.
 */
const publications = new WeakMap<SessionMessage, Publication>();

/** The state that all partitions of one connection's session share. */
interface Shared {
  readonly session: ClientSession;
  readonly client: PersistentSessionClient;
  /** The number of `pause` calls that have not been resumed. */
  pauses: number;
  /** The number of packet ids that are reserved for messages which have not been sent again yet. */
  unsent: number;
}

/**
 * Delivers the messages of a persistent session to its connection, in the order of each partition.
 */
export class PersistentSessionSender {
  readonly #shared: Shared;
  readonly #sources = new Map<SessionInbox, InboxSource>();

  constructor(session: ClientSession, client: PersistentSessionClient) {
    this.#shared = { session, client, pauses: 0, unsent: 0 };
  }

  /**
   * Fences earlier connections, and reserves the packet ids that they left open. Call it before the
   * CONNACK.
   */
  async restore(): Promise<void> {
    const { session } = this.#shared;
    const sources = this.#addSources();
    if (sources.length === 0) {
      return;
    }
    const restored = session
      .applyFilters()
      .then(() => Promise.all(sources.map((source) => source.restore())));
    if (!(await withinTime(session.clock.after, restoreMs, restored))) {
      throw new BrokerError('partition_unavailable');
    }
  }

  /** Begins to send. Call it after the CONNACK. */
  start(): void {
    this.#addSources();
    for (const source of this.#sources.values()) {
      source.start();
    }
    this.#shared.session.onNewInbox = () => {
      for (const source of this.#addSources()) {
        source.start();
      }
    };
  }

  /** Holds messages back until the returned function is called. */
  pause(): () => void {
    this.#shared.pauses += 1;
    return () => {
      this.#shared.pauses -= 1;
      for (const source of this.#sources.values()) {
        source.pump();
      }
    };
  }

  /**
   * Sends a retained message at QoS 2, also during a pause. Its packet id is recorded first: a
   * client that holds an unknown id after a reconnect would take the next message with that id for
   * a repeat.
   */
  async sendRetained(publication: Publication, how: ReceiverFields): Promise<void> {
    const [anySource] = this.#sources.values();
    await anySource?.sendRetained(publication, how);
  }

  /**
   * Stops sending, and waits briefly until the last acks and the open packet ids are recorded.
   * Never rejects.
   */
  async stop(): Promise<void> {
    this.#shared.session.onNewInbox = undefined;
    const stopped = Array.from(this.#sources.values(), (source) => source.stop());
    await withinTime(this.#shared.session.clock.after, stopMs, Promise.all(stopped));
  }

  #addSources(): InboxSource[] {
    const added = this.#shared.session.inboxes.filter((inbox) => !this.#sources.has(inbox));
    for (const inbox of added) {
      this.#sources.set(inbox, new InboxSource(inbox, this.#shared));
    }
    return added.map((inbox) => this.#sources.get(inbox)!);
  }
}

/** A message that is about to be sent. `how` is undefined if the client must not get it. */
interface Prepared {
  readonly offset: number;
  readonly publication: Publication;
  readonly how: ReceiverFields | undefined;
  /** The reserved packet id, or 0 for none. */
  readonly packetId: number;
  readonly isRepeat: boolean;
}

/**
 * Delivers a session's messages from one partition, and records the steps of their handshakes
 * there.
 */
class InboxSource implements MessageSupplier {
  readonly #inbox: SessionInbox;
  readonly #shared: Shared;
  readonly #outbox: PersistentSessionClient['outbox'];
  /** The messages that wait for PUBACK or PUBREC, by packet id. */
  readonly #inFlight = new Map<number, SentMessage & { isRecorded: boolean }>();
  /**
   * The messages that an earlier connection left unacknowledged and this one has not sent yet, by
   * offset.
   */
  readonly #repeats = new Map<number, SentMessage>();
  /** The delayed messages that were passed over. */
  #delayed: { readonly offset: number; readonly dueAt: number }[] = [];
  /** The offsets of delayed messages that are now due. */
  readonly #due: number[] = [];
  readonly #retained: {
    readonly publication: Publication;
    readonly how: ReceiverFields;
    done(): void;
  }[] = [];
  #releasing: readonly number[] = [];
  #buffer: SessionMessage[] = [];
  /** The bytes that this source has in the client's memory. */
  #bytes = 0;
  /** The memory of the buffer's page, which counts until all of it is sent. */
  #pageBytes = 0;
  /** Whether the buffer's payloads are views, which keep the pages of other sessions in memory. */
  #hasViews = false;
  #next = 0;
  #hasMore = true;
  #state: 'new' | 'idle' | 'running' | 'stopped' = 'new';
  #stopWatching: (() => void) | undefined;
  #stopIdTimer: (() => void) | undefined;
  #stopDelayTimer: (() => void) | undefined;

  constructor(inbox: SessionInbox, shared: Shared) {
    this.#inbox = inbox;
    this.#shared = shared;
    this.#outbox = shared.client.outbox;
  }

  async restore(): Promise<void> {
    const { sent = [], releasing = [] } = await this.#inbox.record({});
    for (const message of sent) {
      this.#repeats.set(message.offset, message);
    }
    this.#shared.unsent += sent.length;
    this.#releasing = releasing;
    for (const packetId of [...sent.map((one) => one.packetId), ...releasing]) {
      this.#outbox.reserve(this, packetId);
    }
  }

  start(): void {
    if (this.#state !== 'new') {
      return;
    }
    this.#state = 'idle';
    this.#outbox.addSource(this);
    for (const packetId of this.#releasing) {
      this.#outbox.release(packetId);
    }
    this.#stopWatching = this.#inbox.watch(() => {
      this.#hasMore = true;
      this.pump();
    });
    this.pump();
  }

  async stop(): Promise<void> {
    this.#state = 'stopped';
    for (const stop of [this.#stopWatching, this.#stopIdTimer, this.#stopDelayTimer]) {
      stop?.();
    }
    for (const { done } of this.#retained.splice(0)) {
      done();
    }
    await this.#record({ sent: this.#takeUnrecorded(), leaves: true });
  }

  async sendRetained(publication: Publication, how: ReceiverFields): Promise<void> {
    if (this.#state === 'stopped') {
      return;
    }
    const bytes = memoryOf([publication.message]);
    this.#shared.client.outgoing?.add(bytes);
    await new Promise<void>((done) => {
      this.#retained.push({ publication, how, done });
      this.pump();
    });
    this.#shared.client.outgoing?.add(-bytes);
  }

  pump(): void {
    if (this.#state === 'idle' && this.#hasWork) {
      this.#run().catch((error) => this.#fail(error));
    }
  }

  acknowledged(packetId: number, step: AckStep): void {
    const message = this.#inFlight.get(packetId);
    this.#inFlight.delete(packetId);
    const acked = message === undefined ? [] : [message.offset];
    // A recorded id stays reserved until its end is committed. Otherwise a crash could leave two
    // messages with it.
    const free = () => this.#outbox.free(packetId);
    if (step === 'pubrec') {
      this.#record({ acked }, () => this.#outbox.release(packetId));
    } else if (step !== 'puback') {
      this.#record({ acked, completed: [packetId] }, free);
    } else if (message?.isRecorded) {
      this.#record({ acked }, free);
    } else {
      // No delivery waits for this commit, because the packet id is free at once.
      this.#inbox.ackSoon(acked).catch((error) => this.#fail(error));
      free();
    }
  }

  get #hasWork(): boolean {
    const hasMessages = this.#hasMore || this.#buffer.length + this.#due.length > 0;
    return this.#retained.length > 0
      ? this.#hasCapacityFor(2)
      : hasMessages && !this.#isPaused && this.#hasCapacityFor(0);
  }

  /**
   * Whether sending must wait. Repeats never wait: a pause may be for retained messages that need
   * their packet ids.
   */
  get #isPaused(): boolean {
    return this.#shared.pauses > 0 && this.#repeats.size === 0;
  }

  #hasCapacityFor(qos: number): boolean {
    const outbox = this.#outbox;
    if (!outbox.hasCapacityFor({ qos: 0, retain: false, subscriptionIds: [] })) {
      return false;
    }
    // Repeats hold their ids already, so they must not wait for free ones.
    const unsent = this.#repeats.size > 0 ? this.#shared.unsent : 0;
    return qos === 0 || outbox.inFlight - unsent < outbox.inFlightMax;
  }

  async #run(): Promise<void> {
    this.#state = 'running';
    while (this.#state === 'running' && this.#hasWork) {
      if (this.#retained.length > 0) {
        await this.#sendRetained();
      } else if (this.#buffer.length === 0) {
        await this.#read();
      } else {
        const batch = this.#prepare();
        if (batch.length === 0) {
          break;
        }
        await this.#send(batch);
        if (this.#buffer.length === 0) {
          this.#fillBuffer([]);
        }
      }
    }
    if (this.#state === 'running') {
      this.#state = 'idle';
    }
    if (this.#hasViews) {
      this.#buffer = this.#buffer.map((one) => ({ ...one, payload: new Uint8Array(one.payload) }));
    }
    this.#hasViews = false;
    this.#countMemory();
  }

  #fillBuffer(messages: SessionMessage[]): void {
    const bytes = memoryOf(messages);
    this.#shared.client.outgoing?.add(bytes - this.#pageBytes);
    this.#pageBytes = bytes;
    this.#buffer = messages;
    this.#hasViews = true;
  }

  #countMemory(): void {
    const bytes =
      this.#buffer.length * heapBytes.queued + this.#delayed.length * heapBytes.inFlight;
    this.#shared.client.memory.add(bytes - this.#bytes);
    this.#bytes = bytes;
  }

  async #sendRetained(): Promise<void> {
    const batch: Prepared[] = [];
    // No message has offset 0, so the inbox records only the packet id.
    for (const { publication, how } of this.#retained) {
      if (!this.#hasCapacityFor(2)) {
        break;
      }
      batch.push({
        offset: 0,
        publication,
        how,
        packetId: this.#packetIdFor(0, 2),
        isRepeat: false,
      });
    }
    await this.#send(batch);
    for (const { done } of this.#retained.splice(0, batch.length)) {
      done();
    }
  }

  async #read(): Promise<void> {
    if (this.#due.length > 0) {
      return this.#readDue();
    }
    // Cleared first, so that an arrival during the read causes another one.
    this.#hasMore = false;
    const { memory, outgoing } = this.#shared.client;
    const hasCapacity = () => memory.hasRoom() && !outgoing?.isShort;
    const page = await this.#inbox.read(this.#next, hasCapacity() ? pageMax : smallPageMax);
    // Many sessions read at once, so the memory may have run out meanwhile.
    const messages = hasCapacity() ? page.messages : page.messages.slice(0, smallPageMax);
    const wait = outgoing?.waitFor(messages);
    if (wait !== undefined) {
      this.#hasMore = true;
      return wait;
    }
    const firstLeft = page.messages[messages.length]?.offset;
    const { earliest } = this.#shared.session.clock;
    this.#hasMore ||= page.hasMore || firstLeft !== undefined;
    this.#next = firstLeft ?? page.next;
    this.#fillBuffer(messages.filter(({ dueAt }) => dueAt <= earliest));
    for (const { offset, dueAt } of messages) {
      if (dueAt > earliest) {
        this.#delayed.push({ offset, dueAt });
      }
    }
    // The inbox has dropped the older ones.
    this.#delayed.splice(0, this.#delayed.length - limits.connectedInboxMessagesMax);
    this.#countMemory();
    this.#awaitDelayed();
  }

  async #readDue(): Promise<void> {
    const offset = this.#due[0]!;
    const { messages, next, hasMore } = await this.#inbox.read(offset, 1);
    const wait = this.#shared.client.outgoing?.waitFor(messages);
    if (wait !== undefined) {
      return wait;
    }
    if (next > offset || !hasMore) {
      this.#due.shift();
    }
    this.#fillBuffer(messages.filter((message) => message.offset === offset));
  }

  #awaitDelayed(): void {
    if (this.#delayed.length === 0 || this.#state === 'stopped') {
      return;
    }
    const { clock } = this.#shared.session;
    this.#stopDelayTimer ??= clock.after(delayedMs, () => {
      const { earliest } = clock;
      this.#stopDelayTimer = undefined;
      for (const { offset, dueAt } of this.#delayed) {
        if (dueAt <= earliest) {
          this.#due.push(offset);
        }
      }
      this.#delayed = this.#delayed.filter(({ dueAt }) => dueAt > earliest);
      this.#awaitDelayed();
      this.pump();
    });
  }

  /** Takes as many buffered messages as the client has capacity for, and gives them packet ids. */
  #prepare(): Prepared[] {
    const batch: Prepared[] = [];
    for (const message of this.#buffer) {
      const { offset } = message;
      const publication = publications.getOrInsertComputed(message, (one) => new Publication(one));
      const position = { partition: this.#inbox.partition, offset, dueAt: message.dueAt };
      const match = message.isWithheld
        ? undefined
        : this.#shared.client.subscriptions.match(publication, position);
      const repeat = this.#repeats.get(offset);
      const qos = ((repeat ?? match)?.qos ?? 0) as ReceiverFields['qos'];
      if (this.#isPaused || !this.#hasCapacityFor(qos)) {
        break;
      }
      const how = repeat && !message.isWithheld ? this.#repeating(publication, match, qos) : match;
      batch.push({
        offset,
        publication,
        how,
        packetId: this.#packetIdFor(offset, qos),
        isRepeat: repeat !== undefined,
      });
    }
    this.#buffer.splice(0, batch.length);
    return batch;
  }

  /**
   * How to send a message again. Its delivery is completed after an UNSUBSCRIBE (§3.10.4), but not
   * without the permission.
   */
  #repeating(
    { topic }: Publication,
    match: ReceiverFields | undefined,
    qos: ReceiverFields['qos'],
  ): ReceiverFields | undefined {
    return this.#shared.client.mayRead(topic)
      ? { retain: false, subscriptionIds: [], ...match, qos, dup: true }
      : undefined;
  }

  #packetIdFor(offset: number, qos: number): number {
    if (qos === 0) {
      return 0;
    }
    const packetId = this.#repeats.get(offset)?.packetId ?? this.#outbox.reserve(this);
    const isRecorded = this.#repeats.delete(offset);
    if (isRecorded) {
      this.#shared.unsent -= 1;
    }
    this.#inFlight.set(packetId, { offset, packetId, qos, isRecorded });
    return packetId;
  }

  async #send(batch: readonly Prepared[]): Promise<void> {
    const acked = batch.filter(({ packetId }) => packetId === 0).map(({ offset }) => offset);
    // QoS 0 and 2 must not arrive twice, so their step is committed first.
    if (batch.some(({ how, isRepeat }) => how !== undefined && how.qos !== 1 && !isRepeat)) {
      await this.#inbox.record({ sent: this.#takeUnrecorded(), acked });
    } else if (acked.length > 0) {
      this.#record({ acked });
    }
    for (const prepared of batch) {
      if (this.#state !== 'stopped') {
        this.#publish(prepared);
      }
    }
    this.#recordIdsLater();
  }

  #publish({ publication, how, packetId, isRepeat }: Prepared): void {
    const isSent = how !== undefined && this.#outbox.publish(publication, how, packetId);
    if (isSent || packetId === 0) {
      return;
    }
    // The client may hold the id of a QoS 2 repeat, and only a PUBREL frees it there.
    const needsRelease = isRepeat && this.#inFlight.get(packetId)?.qos === 2;
    this.acknowledged(packetId, needsRelease ? 'pubrec' : 'refused');
  }

  /** Records the packet ids in flight if the oldest is still unacknowledged after a while. */
  #recordIdsLater(): void {
    if (this.#state === 'stopped' || this.#stopIdTimer !== undefined) {
      return;
    }
    const oldest = [...this.#inFlight.values()].find(({ isRecorded }) => !isRecorded);
    if (oldest === undefined) {
      return;
    }
    this.#stopIdTimer = this.#shared.session.clock.after(recordIdsMs, () => {
      this.#stopIdTimer = undefined;
      if (oldest.isRecorded || this.#inFlight.get(oldest.packetId) !== oldest) {
        this.#recordIdsLater();
      } else {
        this.#record({ sent: this.#takeUnrecorded() });
      }
    });
  }

  #takeUnrecorded(): SentMessage[] {
    const messages = [...this.#inFlight.values()].filter(({ isRecorded }) => !isRecorded);
    for (const message of messages) {
      message.isRecorded = true;
    }
    return messages.map(({ offset, packetId, qos }) => ({ offset, packetId, qos }));
  }

  #record(steps: InboxSteps, onCommitted?: () => void): Promise<void> {
    return this.#inbox.record(steps).then(
      () => (this.#state === 'stopped' ? undefined : onCommitted?.()),
      (error) => this.#fail(error),
    );
  }

  #fail(error: Error): void {
    if (this.#state === 'stopped') {
      return;
    }
    this.#shared.client.close(
      'unspecifiedError',
      `The session's messages are unavailable. ${error.message}`,
    );
  }
}
