import type { IInboxChange, IMessage } from '../../../proto/log/protobuf-types.ts';
import type { Inbox, ReceivedQos2 } from '../mqtt/inbox.ts';
import { incomingOf } from '../mqtt/inboxes.ts';
import type { ChangedInbox, InputOf, PublishOutcome } from './input-and-effect-types.ts';
import type { LeaderContext } from './leader-context.ts';
import { LeaderPart } from './leader-part.ts';

/** The timeout of the long poll with which a node learns that MQTT sessions have new messages. */
const pollMs = 5_000;
/**
 * How many message arrivals in MQTT sessions a leader remembers for long polls. An older poll scans
 * all sessions.
 */
const arrivalsMax = 20_000;

/**
 * An MQTT session's state that is logged but not committed: its newest connection and incoming QoS
 * 2 messages.
 */
interface Uncommitted {
  epoch: number;
  entries: number;
  readonly incoming: Map<number, ReceivedQos2>;
}

/**
 * Serves persistent MQTT sessions on a partition's leader: logs their acks and packet ids, detects
 * repeated QoS 2 publishes, and reports to nodes which sessions have new messages.
 */
export class InboxOperations extends LeaderPart {
  readonly #uncommitted = new Map<number, Uncommitted>();
  /** The open long polls for new messages of MQTT sessions, oldest first. Each node has one. */
  readonly #polls: { readonly id: number; readonly from: number; deadline: number }[] = [];
  /**
   * The offsets of recent messages, each with the MQTT sessions (inboxes) that got it. Used to
   * respond to long polls.
   */
  #arrivals: { readonly offset: number; readonly inboxes: readonly Inbox[] }[] = [];
  #arrivalsFrom: number;
  #arrivalCount = 0;
  #hasNews = false;

  constructor(leader: LeaderContext) {
    super(leader);
    this.#arrivalsFrom = leader.log.highWatermark;
  }

  /** When the oldest long poll for new messages of MQTT sessions times out, in ms since 1970. */
  override get next(): number {
    return this.#polls[0]?.deadline ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Logs the acks and packet ids of many MQTT sessions as one entry. Changes from a connection that
   * was taken over have no effect, and the reply says so.
   */
  change({ id, changes, waitMs = 0 }: InputOf<'changeInboxes'>): void {
    const offset = this.leader.append({ inboxesChanged: { changes } });
    this.leader.allowWait(offset, waitMs);
    for (const { session, epoch } of changes) {
      this.#recordUncommitted(session ?? 0, epoch ?? 0, offset);
    }
    this.leader.afterCommit(id, offset, () => {
      this.leader.reply(id, {
        type: 'inboxesChanged',
        inboxes: changes.map((change) => this.#resultOf(change)),
      });
    });
  }

  #resultOf({ session, epoch, sequence }: IInboxChange): ChangedInbox {
    const inbox = this.leader.state.inboxes.bySession.get(session ?? 0);
    const isFenced = (inbox?.epoch ?? 0) > (epoch ?? 0);
    if (inbox === undefined || sequence !== 1) {
      return { isFenced };
    }
    return { isFenced, sent: [...inbox.sent.values()], releasing: [...inbox.releasing] };
  }

  /**
   * The outcome of a QoS 2 publish that is a repeat or comes from a replaced connection. Undefined
   * for a new one.
   */
  judge(message: IMessage): PublishOutcome | undefined {
    const uncommitted = this.#uncommitted.get(message.session ?? 0);
    const inbox = this.leader.state.inboxes.bySession.get(message.session ?? 0);
    if ((message.sessionEpoch ?? 0) < Math.max(uncommitted?.epoch ?? 0, inbox?.epoch ?? 0)) {
      return { refused: 'stale_lease', detail: 'A newer connection has taken over the session.' };
    }
    const known =
      uncommitted?.incoming.get(message.packetId!) ?? inbox?.incoming.get(message.packetId!);
    if (known === undefined || known.fingerprint !== incomingOf(0, message).fingerprint) {
      return undefined;
    }
    return { offset: known.offset, duplicate: true };
  }

  /**
   * Remembers an incoming QoS 2 message until it is committed, so that a repeat is detected
   * meanwhile.
   */
  appended(offset: number, message: IMessage): void {
    const { incoming } = this.#recordUncommitted(
      message.session ?? 0,
      message.sessionEpoch ?? 0,
      offset,
    );
    const one = incomingOf(offset, message);
    incoming.set(one.packetId, one);
    this.leader.pending.add(offset, () => {
      if (incoming.get(one.packetId) === one) {
        incoming.delete(one.packetId);
      }
    });
  }

  #recordUncommitted(session: number, epoch: number, offset: number): Uncommitted {
    const state = this.#uncommitted.get(session) ?? { epoch, entries: 0, incoming: new Map() };
    state.epoch = Math.max(state.epoch, epoch);
    state.entries += 1;
    this.#uncommitted.set(session, state);
    this.leader.pending.add(offset, () => {
      state.entries -= 1;
      if (state.entries === 0) {
        this.#uncommitted.delete(session);
      }
    });
    return state;
  }

  /**
   * Records which MQTT sessions got the newly committed message at `offset`, for the nodes that
   * poll for them.
   */
  override onPublished(offset: number, { address }: IMessage): void {
    const inboxes = this.leader.state.inboxes.reached;
    if (!address || inboxes.length === 0) {
      return;
    }
    if (this.#arrivalCount > arrivalsMax) {
      this.#arrivals = [];
      this.#arrivalsFrom = offset;
      this.#arrivalCount = 0;
    }
    this.#arrivals.push({ offset, inboxes });
    this.#arrivalCount += inboxes.length;
    this.#hasNews = true;
  }

  poll({ id, from }: InputOf<'pollInboxes'>): void {
    if (from < this.#arrivalsFrom || from <= (this.#arrivals.at(-1)?.offset ?? -1)) {
      this.#respond(id, from);
    } else {
      this.#polls.push({ id, from, deadline: this.leader.now + pollMs });
    }
  }

  /**
   * Responds to the nodes' long polls if MQTT sessions have new messages, or if the polls have
   * timed out.
   */
  override tick(): void {
    while (this.#polls.length > 0 && (this.#hasNews || this.next <= this.leader.now)) {
      const { id, from } = this.#polls.shift()!;
      this.#respond(id, from);
    }
    this.#hasNews = false;
  }

  #respond(id: number, from: number): void {
    const { state, log } = this.leader;
    const first = this.#arrivals.findLastIndex(({ offset }) => offset < from) + 1;
    const reached =
      from < this.#arrivalsFrom
        ? [...state.inboxes.bySession.values()].filter(
            ({ waiting }) => waiting.indexFrom(from) < waiting.count,
          )
        : new Set(this.#arrivals.slice(first).flatMap(({ inboxes }) => inboxes));
    const sessions = Array.from(reached, ({ session }) => session);
    this.leader.reply(id, { type: 'arrivals', sessions, end: log.highWatermark });
  }

  override clockSet(byMs: number): void {
    for (const poll of this.#polls) {
      poll.deadline += byMs;
    }
  }

  override stepDown(): void {
    for (const { id } of this.#polls.splice(0)) {
      this.leader.refuse(id, 'partition_unavailable');
    }
  }
}
