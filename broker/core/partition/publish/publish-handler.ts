import type { ErrorCode } from '../../../../proto/error-catalogue.ts';
import { limits } from '../../../../proto/limits.ts';
import type { IDedupRule, IMessage, ISenderRule } from '../../../../proto/log/protobuf-types.ts';
import { retryContradiction } from '../../../../proto/shared/check-retry-options.ts';
import { DedupTable } from '../../dedup/dedup-table.ts';
import { hasCopyKey } from '../../dedup/keep-id-across-moves.ts';
import type { SequenceVerdict } from '../../dedup/producer-sequences.ts';
import { PendingSenders } from '../../dedup/sender-tables.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { isIndexed, orderFieldsOf } from '../../groups/order/order-index.ts';
import { topicRefusal } from '../../routing/topic-filter.ts';
import type { TrafficCounter } from '../diagnosis/traffic-counter.ts';
import type { InboxOperations } from '../inbox-operations.ts';
import type {
  AcceptedOutcome,
  InputOf,
  OverQuota,
  ProducerIdentity,
  PublishMessage,
  PublishOutcome,
  RefusedOutcome,
} from '../input-and-effect-types.ts';
import type { LeaderContext } from '../leader-context.ts';
import { LeaderPart } from '../leader-part.ts';
import { limitRefusal, type OverflowHandler } from '../overflow/overflow-handler.ts';
import { decideCorrection, lockOriginal, mustCorrectLater } from './message-corrections.ts';
import { refuseOverQuota } from './quota-check.ts';
import { ReorderBuffer } from './reorder-buffer.ts';
import { UniqueIdGate } from './unique-id-gate.ts';
import { UniqueJobs } from './unique-jobs.ts';

/** The refusal of a whole publish because of one of its queues or topics. */
interface TargetRefused extends RefusedOutcome {
  /**
   * The topic's id, if it is closed for deletion. The sender can retry without that topic's
   * messages.
   */
  readonly sealedTopic?: number;
}

const tooManyUncommitted: RefusedOutcome = {
  refused: 'too_many_requests',
  detail: 'Too many bytes are waiting for replication.',
};

/** The number of senders that need no limit of bytes, because so few take little memory. */
const sendersWithoutRule = 16;

const tooManyRetained: RefusedOutcome = {
  refused: 'limit_reached',
  detail:
    'The topic cannot retain more addresses (retainedMax, retainedIndexBytesMax, or the memory budget "retained"). Clear some with an empty retained message.',
};

const strandedId: RefusedOutcome = {
  refused: 'limit_reached',
  detail:
    'An expired job keeps this dedup id, because the dead letters are at their limit. Redrive or delete some of them.',
};

/**
 * Stands for a slash of an Idempotency-Key in the producer id of messages to queues. Otherwise the
 * key `a/t` would have the id of the key `a` in the topic `t`. No key contains this character.
 */
export const escapedSlash = '\x1f';

/**
 * Refusals that pass by themselves. They use up no sequence number of a producer with several open
 * requests.
 */
const temporary: ReadonlySet<ErrorCode> = new Set([
  'not_enough_replicas',
  'too_many_requests',
  'storage_full',
]);

export function isRefusedForNow(outcome: PublishOutcome): boolean {
  return 'refused' in outcome && temporary.has(outcome.refused);
}

const isNew: SequenceVerdict = { kind: 'new' };

/** Whether a message has a dedup id, and replaces no other one. */
const isPlainWithId = ({ message, replace }: PublishMessage): boolean =>
  Boolean(message.dedupId) && !replace && !message.replaces;

const idInStream = ({ message }: PublishMessage): string => `${message.stream}/${message.dedupId}`;

/** How long publishes are refused after the store refused a write. */
const storageRetryMs = 1_000;
/**
 * The interval between checks for expired dedup ids. They also stay this long, so that few log
 * entries drop them.
 */
const dedupSweepMs = 5_000;

/**
 * Handles publish requests: detects duplicates, checks limits, appends, and responds for each
 * message after the commit.
 */
export class PublishHandler extends LeaderPart {
  protected override tickAt = 0;
  readonly #overflow: OverflowHandler;
  readonly #inboxes: InboxOperations;
  readonly #counting: TrafficCounter;
  /**
   * Producers' sequence numbers, including uncommitted ones, so that a retry also finds an
   * uncommitted first try.
   */
  readonly #senders: PendingSenders;
  /** The term nonce of this leader's messages. It is drawn at the first publish. */
  #termNonce = 0;
  /** Dedup ids of uncommitted messages. The replicated state has the committed ones. */
  readonly #dedup: DedupTable;
  /** For each queue and key: the newest uncommitted message with a due time. */
  readonly #delayed = new Map<string, { readonly offset: number; readonly at: number }>();
  readonly unique: UniqueJobs;
  readonly #gate: UniqueIdGate;
  readonly order: ReorderBuffer;
  isDiskFull = false;
  overQuota: OverQuota = new Map();
  lacksReplicas = false;
  #storageRefusal: { readonly code: ErrorCode; until: number } | undefined;

  constructor(
    leader: LeaderContext,
    overflow: OverflowHandler,
    inboxes: InboxOperations,
    counting: TrafficCounter,
  ) {
    super(leader);
    this.#dedup = new DedupTable(Number.POSITIVE_INFINITY, leader.state.dedupExtension);
    this.#counting = counting;
    this.#inboxes = inboxes;
    this.#overflow = overflow;
    this.unique = new UniqueJobs(leader);
    this.#gate = new UniqueIdGate(leader, this.unique);
    this.#senders = new PendingSenders(leader.state.senders, leader.log);
    this.order = new ReorderBuffer(leader, this.#senders.producers);
  }

  /**
   * Rebuilds duplicate detection from committed state and uncommitted entries, at the start and
   * after a rollback.
   */
  override restore(): void {
    const { log } = this.leader;
    this.#senders.reset();
    this.#dedup.restore([]);
    this.unique.forgetAll();
    this.order.rolledBack();
    for (const { offset, entry } of log.suffix()) {
      if (entry.message) {
        this.#remember(entry.message, offset, entry.timestamp ?? 0);
      }
    }
  }

  override get next(): number {
    const isNeeded = this.leader.state.packedIds?.size || this.#dueRule() || this.#dueSenderRule();
    return isNeeded ? this.tickAt : Number.POSITIVE_INFINITY;
  }

  /**
   * Switches to packed dedup ids when the partition has many, and then drops the expired ones.
   * Limits the senders.
   */
  override tick(): void {
    const { state, now, pending } = this.leader;
    if (now < this.next) {
      return;
    }

    const hasExpired =
      this.leader.doubtMs === 0 && state.packedIds?.expired(now - dedupSweepMs).next().value;
    const dedupRule = hasExpired ? {} : this.#dueRule();

    // A commit ends the interval. If the entry is not committed within it, a second one does no
    // harm.
    this.tickAt = now + dedupSweepMs;
    const endInterval = () => {
      this.tickAt = 0;
    };
    if (dedupRule) {
      const offset = this.leader.appendSweep({ dedupRule });
      pending.add(offset, endInterval, () => {});
    }

    const senderRule = this.#dueSenderRule();
    if (senderRule) {
      this.leader.append({ senderRule });
    }
  }

  /**
   * Switches to packed dedup ids under an unconfirmed clock. The plain table forgets ids by each
   * message's timestamp.
   */
  override doubtChanged(): void {
    const { state, doubtMs } = this.leader;
    if (doubtMs === 0 || state.packedIds || state.dedup.size + this.#dedup.size === 0) {
      return;
    }

    const dedupRule = this.leader.dedupRule(Number.POSITIVE_INFINITY);
    if (dedupRule) {
      this.leader.appendSweep({ dedupRule });
    }
  }

  #dueSenderRule(): ISenderRule | undefined {
    const { senders } = this.leader.state;
    if (senders.rule || senders.size < sendersWithoutRule) {
      return undefined;
    }
    const rule = this.leader.senderRule?.();
    return rule && senders.needs(rule) ? rule : undefined;
  }

  #dueRule(): IDedupRule | undefined {
    const { packedIds, dedup } = this.leader.state;
    return packedIds ? undefined : this.leader.dedupRule(Math.max(dedup.size, this.#dedup.size));
  }

  storageRefused(code: ErrorCode): void {
    this.#storageRefusal = { code, until: this.leader.now + storageRetryMs };
    this.restore();
  }

  override clockSet(byMs: number): void {
    super.clockSet(byMs);
    this.#termNonce = 0; // The process may have come back from a snapshot of its virtual machine.
    if (this.#storageRefusal !== undefined) {
      this.#storageRefusal.until += byMs;
    }
  }

  override stepDown(): void {
    this.order.refuseAll();
  }

  storageWorks(): void {
    this.#storageRefusal = undefined;
  }

  publish(input: InputOf<'publish'>): void {
    const unknown = this.#unknownTargetIn(input.messages);
    if (unknown !== undefined) {
      this.leader.reply(input.id, { type: 'refused', ...unknown });
    } else if (this.order.isEarly(input)) {
      this.order.hold(input);
    } else if (this.#canJudge(input.messages)) {
      this.#admit(input);
    } else {
      this.leader.locks.defer(input);
    }
  }

  /**
   * Whether all facts for a decision are known. If not, the request is handled again after a read
   * or a commit.
   */
  #canJudge(messages: readonly PublishMessage[]): boolean {
    if (!this.leader.limited.isEmpty && !this.#overflow.isReadyFor(messages)) {
      return false;
    }

    const needsIds = messages.some(({ message }) => message.dedupId || message.replaces);
    // While the partition takes no entries, the response is a refusal in any case.
    if (!needsIds || this.#refusalForNow() !== undefined) {
      return true;
    }
    return !mustCorrectLater(this.leader, messages) && this.#gate.isOpenFor(messages);
  }

  /**
   * Returns a refusal for the whole publish if this partition lacks one of its queues or topics, or
   * is deleting it.
   */
  #unknownTargetIn(messages: readonly PublishMessage[]): TargetRefused | undefined {
    // The sender's catalog is then ahead, or it is behind and the name may have been reused. The
    // whole request is refused, so that it uses no sequence number and can be repeated. Stream 0
    // marks a target that the sender already knows to be missing.
    let known = 0;
    for (const { message } of messages) {
      const id = message.stream ?? 0;
      if (id === known || id === 0) {
        continue;
      }
      const refused = this.#absenceOf(id, message.address ? 'topic' : 'queue');
      if (refused !== undefined) {
        return refused;
      }
      known = id;
    }
    return undefined;
  }

  #absenceOf(id: number, kind: 'topic' | 'queue'): TargetRefused | undefined {
    const { state, locks } = this.leader;
    const isSealed = this.leader.isSealed(id) || state.topics.get(id)?.isSealed;
    if (isSealed) {
      const detail = `The ${kind} is being deleted.`;
      return {
        refused: 'partition_unavailable',
        detail,
        ...(kind === 'topic' && { sealedTopic: id }),
      };
    }

    const isHere = (kind === 'topic' ? state.topics : state.groups).has(id);
    if (isHere && !locks.isRemoving(id)) {
      return undefined;
    }
    if (isHere || state.hasRemoved(id)) {
      return { refused: `${kind}_not_found` };
    }
    return { refused: 'partition_unavailable', detail: `The ${kind} is being created.` };
  }

  /**
   * Returns the id under which an older release stored the same request, if it did, so that a retry
   * is recognised.
   */
  #asFirstSent(producer: ProducerIdentity | undefined): ProducerIdentity | undefined {
    if (!producer?.oneShot || !producer.id.includes(escapedSlash)) {
      return producer;
    }
    const id = producer.id.replaceAll(escapedSlash, '/');
    const isSameRequest = this.#senders.oneShots.fingerprint(id) === producer.fingerprint;
    return isSameRequest ? { ...producer, id } : producer;
  }

  #admit({ id, messages, producer: given }: InputOf<'publish'>): void {
    const producer = this.#asFirstSent(given);
    const start = this.leader.log.logEnd;
    const unconfirmed = new Set<PublishOutcome>();
    const outcomes = this.#appendAll(messages, producer, unconfirmed);

    // A deposed leader may not know that a message has ended. Its response "duplicate" would lose
    // the new job.
    if (unconfirmed.size > 0 && this.leader.log.logEnd === start) {
      this.leader.append({ leaderConfirmed: {} });
    }
    this.#respond(id, outcomes, unconfirmed);

    if (producer?.decidedBelow === undefined || messages.length === 0) {
      return;
    }
    // A message that is refused for now does not use up its sequence number.
    const open = outcomes.findIndex(isRefusedForNow);
    const nextSequence = open < 0 ? messages.at(-1)!.sequence + 1 : messages[open]!.sequence;
    this.order.usedUp(producer.id, nextSequence);

    const next = this.order.takeDue(producer.id);
    if (next !== undefined) {
      this.publish(next);
    }
  }

  /**
   * Appends the messages that are new and allowed. Returns one outcome per message. It adds the
   * duplicates of unique ids to `unconfirmed`, because they hold only once an entry of this request
   * is committed.
   */
  #appendAll(
    messages: readonly PublishMessage[],
    producer: ProducerIdentity | undefined,
    unconfirmed: Set<PublishOutcome>,
  ): PublishOutcome[] {
    const { log } = this.leader;
    // The switch must come before the unpacked table overflows.
    if (this.#dedup.size > 0) {
      this.tick();
    }
    this.#dedup.forget(({ offset }) => offset < log.highWatermark);

    const judge = producer && this.#sequenceJudge(producer);
    const start = log.logEnd;
    const refusedIds = new Set<string>();
    this.#termNonce ||= this.leader.drawTermNonce();

    return messages.map((item): PublishOutcome => {
      const verdict = judge?.(item.sequence) ?? this.#judgeCopy(item.message);
      if ('kind' in verdict && verdict.kind === 'duplicate') {
        return { ...this.#accepted(verdict.offset, true), repeated: true };
      }

      // The dedup id is checked before a stale sequence is refused: the first try may have been
      // reported as a duplicate. But a send must not overtake a refused replacement of its id.
      const wouldOvertake = 'refused' in verdict && refusedIds.has(idInStream(item));
      const mayBeDuplicate = isPlainWithId(item) && !wouldOvertake;
      const duplicate = mayBeDuplicate && this.#asDuplicate(item, unconfirmed);
      if (duplicate) {
        return duplicate;
      }
      if ('refused' in verdict) {
        refusedIds.add(idInStream(item));
        return verdict;
      }

      const job = this.unique.returningJob(item);
      if (job !== undefined) {
        return this.#appendReturning(job, item);
      }
      return this.#appendIfAllowed(this.#decide(item), producer, log.logEnd === start);
    });
  }

  /** Recognises a repeated move. Its request has no producer, because each copy has its own key. */
  #judgeCopy(message: IMessage): SequenceVerdict {
    return hasCopyKey(message) ? this.#senders.moveKeys.judge(message.producer!, 0) : isNew;
  }

  /** Appends a job that returns to its queue, or else its copy if the job's id is not free. */
  #appendReturning(job: PublishMessage, copy: PublishMessage): PublishOutcome {
    const earlier = this.#gate.earlierCopyOf(job);
    if (earlier !== undefined) {
      return { ...this.#accepted(earlier, true), repeated: true };
    }

    const isFree = this.unique.isFreeFor(job, copy.message.job!);
    const outcome = this.#appendIfAllowed(this.#decide(isFree ? job : copy), undefined, false);
    return isFree || 'refused' in outcome ? outcome : { ...outcome, withoutId: true };
  }

  /**
   * Returns a new message as it is to be stored, with the one that it replaces or corrects. Or else
   * its refusal.
   */
  #decide(given: PublishMessage): PublishMessage | RefusedOutcome {
    const item = given.message.replaces ? decideCorrection(this.leader, given) : given;
    if ('refused' in item || !item.message.dedupId) {
      return item;
    }
    return this.unique.decide(item);
  }

  /** The response to a message whose dedup id is in use. Undefined if the id is free. */
  #asDuplicate(item: PublishMessage, unconfirmed: Set<PublishOutcome>): PublishOutcome | undefined {
    const queue = this.unique.queueOf(item.message);
    const { earliest } = this.leader;
    const original = queue
      ? this.unique.originalOf(queue, item)
      : this.#findDuplicate(item.message, earliest);
    if (original === undefined) {
      return undefined;
    }

    const refusal = queue && (this.#gate.isStranded(original) ? strandedId : this.#refusalForNow());
    if (refusal !== undefined) {
      return refusal;
    }

    const outcome = this.#accepted(original, true);
    this.#counting.addDuplicate(item.message.stream ?? 0);
    if (queue) {
      unconfirmed.add(outcome);
    }
    return outcome;
  }

  /**
   * Delays a message until the newest delayed one with its key is due, so that it joins the key
   * after that one.
   */
  #behindItsKey(item: PublishMessage): PublishMessage {
    const { stream, key, dueAt } = item.message;
    const queue = this.leader.state.groups.get(stream ?? 0);
    const offset = queue?.index?.order.lastDelayed(
      orderFieldsOf(queue.definition, item.message).keyHash ?? 0,
    );
    const committed = offset === undefined ? undefined : queue!.scheduled.get(offset);
    const earlierDueAt = (this.#delayed.get(`${stream}/${key}`) ?? committed)?.at ?? 0;
    if (earlierDueAt === 0) {
      return item;
    }

    return {
      ...item,
      message: { ...item.message, dueAt: Math.max(dueAt ?? 0, earlierDueAt) },
      isBehind: true,
    };
  }

  #appendIfAllowed(
    given: PublishMessage | RefusedOutcome,
    producer: ProducerIdentity | undefined,
    isFirst: boolean,
  ): PublishOutcome {
    if ('refused' in given) {
      return given;
    }

    const item = given.keepsKeyOrder ? this.#behindItsKey(given) : given;
    const packetOutcome = item.message.packetId ? this.#inboxes.judge(item.message) : undefined;
    const withoutEntry = packetOutcome ?? this.#refusalOf(item);
    if (withoutEntry !== undefined) {
      return withoutEntry;
    }

    const offset = this.#append(item, producer, isFirst);
    return this.#accepted(offset, false);
  }

  #accepted(offset: number, duplicate: boolean): AcceptedOutcome {
    const mark = this.#senders.termNonces.at(offset);
    return mark === 0 ? { offset, duplicate } : { offset, duplicate, mark };
  }

  /** Replies to a publish request as soon as all its messages are committed. */
  #respond(
    id: number,
    outcomes: readonly PublishOutcome[],
    unconfirmed: ReadonlySet<PublishOutcome>,
  ): void {
    const { log } = this.leader;
    // The reply waits for the entries from `first` to `last`. If `last` stays -1, there are none.
    let first = unconfirmed.size > 0 ? log.logEnd - 1 : log.logEnd;
    let last = unconfirmed.size > 0 ? first : -1;
    for (const outcome of outcomes) {
      if (!('offset' in outcome) || outcome.offset < log.highWatermark) {
        continue;
      }
      first = Math.min(first, outcome.offset);
      last = Math.max(last, outcome.offset);
    }

    const published = (results: readonly PublishOutcome[]) =>
      ({ type: 'published', outcomes: results, copies: log.durableReplicas }) as const;
    if (last < 0) {
      this.leader.reply(id, published(outcomes));
      return;
    }

    const isOpen = (outcome: PublishOutcome) =>
      unconfirmed.has(outcome) || ('offset' in outcome && outcome.offset >= log.highWatermark);
    this.leader.pending.respond({
      id,
      first,
      last,
      committed: () => published(outcomes),
      refused: (code) =>
        published(outcomes.map((outcome) => (isOpen(outcome) ? { refused: code } : outcome))),
    });
  }

  #append(item: PublishMessage, producer: ProducerIdentity | undefined, isFirst: boolean): number {
    const { now } = this.leader;
    const { message, sequence } = item;
    const ttlMs = this.#ttlOf(item);

    const stored: IMessage = { ...message };
    if ((message.dueAt ?? 0) <= this.leader.earliest && !item.isBehind) {
      stored.dueAt = 0;
    }
    stored.expiresAt = null;
    if (ttlMs) {
      this.#setExpiry(stored, ttlMs);
    }
    stored.mark = this.#termNonce || null;
    if (producer !== undefined) {
      stored.producer = producer.id;
      stored.sequence = sequence;
      stored.oneShot = producer.oneShot;
      stored.fingerprint = producer.fingerprint;
      stored.decidedBelow =
        isFirst && producer.decidedBelow !== undefined ? producer.decidedBelow + 1 : null;
    }

    const offset = this.leader.append({ timestamp: now, message: stored }, message.stream ?? 0);

    this.#remember(stored, offset, now, item.dueBy);
    if (message.replaces) {
      this.#withholdReplaced(message, offset);
    }
    if (message.packetId) {
      this.#inboxes.appended(offset, message);
    }
    if (stored.dueAt && stored.key) {
      this.#rememberDelay(`${stored.stream}/${stored.key}`, offset, stored.dueAt);
    }
    return offset;
  }

  #setExpiry(message: IMessage, ttlMs: number): void {
    message.expiresAt = this.leader.now + ttlMs;
    message.followsTtl = true;
  }

  #withholdReplaced(message: IMessage, offset: number): void {
    if (message.replaces!.isCorrected) {
      lockOriginal(this.leader, message, offset);
    } else {
      this.unique.withhold(message, offset);
    }
  }

  #rememberDelay(key: string, offset: number, at: number): void {
    this.#delayed.set(key, { offset, at });
    this.leader.pending.add(offset, () => {
      if (this.#delayed.get(key)?.offset === offset) {
        this.#delayed.delete(key);
      }
    });
  }

  /** The offset of an earlier message with the same dedup id, if its window is still open. */
  #findDuplicate({ stream, dedupId }: IMessage, now: number): number | undefined {
    if (!dedupId) {
      return undefined;
    }
    const { dedup, packedIds } = this.leader.state;
    return (
      this.#dedup.find(stream ?? 0, dedupId, now) ??
      (packedIds ?? dedup).find(stream ?? 0, dedupId, now)
    );
  }

  /** Records the sequence number and the dedup id of an appended message. */
  #remember(message: IMessage, offset: number, at: number, dueBy?: number): void {
    this.#senders.record(offset, message);
    const queue = this.unique.queueOf(message);
    if (queue) {
      this.unique.remember(queue, message, offset, dueBy);
    } else if (message.dedupId) {
      this.leader.state.recordDedupId(this.#dedup, offset, message, at);
    }
  }

  /**
   * Returns a function that classifies each sequence number of one publish request as new,
   * duplicate or refused.
   */
  #sequenceJudge(
    producer: ProducerIdentity,
  ): (sequence: number) => SequenceVerdict | RefusedOutcome {
    const table = this.#senders.tableOf(producer);
    const known = table.fingerprint(producer.id);
    if (producer.oneShot && known !== undefined && known !== producer.fingerprint) {
      return () => ({ refused: 'idempotency_key_reused' });
    }

    // The first number may skip ahead, because all lower ones are decided by now. A refused message
    // uses up its number. With `decidedBelow`, a repeated request may leave out its decided
    // messages. Otherwise numbers are consecutive.
    const mayLeaveOut = producer.decidedBelow !== undefined;
    let previous: number | undefined;
    let isUnknown = false;

    return (sequence) => {
      const follows =
        previous === undefined || sequence === previous + 1 || (mayLeaveOut && sequence > previous);
      if (!follows) {
        return { refused: 'sequence_gap' };
      }

      const verdict = table.judge(producer.id, sequence);
      if (previous === undefined) {
        isUnknown = verdict.kind === 'unknown' && !producer.oneShot;
      }
      previous = sequence;

      if (isUnknown) {
        return { refused: 'unknown_producer' };
      }
      if (verdict.kind === 'stale') {
        return { refused: 'sequence_stale' };
      }
      return verdict.kind === 'unknown' ? isNew : verdict;
    };
  }

  /**
   * The time to live to store with a message: the shorter of its own and its topic's, or 0 for
   * none.
   */
  #ttlOf({ message, ttlMs = 0 }: PublishMessage): number {
    // The topic's is stored with each message because one subscription may read several topics. A
    // queue's time to live is checked at delivery instead.
    const topic = message.address ? this.leader.state.topics.get(message.stream ?? 0) : undefined;
    const topicMs = topic?.definition.ttlMs ?? 0;
    if (ttlMs === 0) {
      return topicMs;
    }
    return topicMs === 0 ? ttlMs : Math.min(ttlMs, topicMs);
  }

  #refusalOf(item: PublishMessage): RefusedOutcome | undefined {
    const { message } = item;
    const ttlMs = this.#ttlOf(item);

    const size = message.payload?.length ?? 0;
    if (size > limits.payloadBytesMax) {
      return { refused: 'payload_too_large' };
    }
    const contradiction = message.retry && retryContradiction(message.retry);
    if (contradiction) {
      return { refused: 'invalid_options', detail: contradiction };
    }

    const forNow = this.#refusalForNow();
    if (forNow !== undefined) {
      return forNow;
    }
    const overQuota = refuseOverQuota(this.overQuota, this.leader.state, message);
    if (overQuota !== undefined && !item.passesQuota) {
      return overQuota;
    }
    if (message.retain && !this.leader.state.retained.hasCapacityFor(message)) {
      return tooManyRetained;
    }

    return message.address
      ? this.#topicRefusal(message, message.address, ttlMs)
      : this.#queueRefusal(message, ttlMs);
  }

  /** The refusal of every send that needs a log entry, while the partition cannot take one. */
  #refusalForNow(): RefusedOutcome | undefined {
    if (this.lacksReplicas) {
      return { refused: 'not_enough_replicas' };
    }
    if (this.leader.log.unconfirmedBytes > limits.unconfirmedBytesMax) {
      return tooManyUncommitted;
    }
    if (this.isDiskFull) {
      return { refused: 'storage_full' };
    }
    const storage = this.#storageRefusal;
    if (storage !== undefined && this.leader.now < storage.until) {
      return { refused: storage.code };
    }
    return undefined;
  }

  #queueRefusal(message: IMessage, ttlMs: number): RefusedOutcome | undefined {
    const { stream, dueAt, ttlFrom } = message;
    const group = this.leader.liveGroup(stream ?? 0);
    if (group === undefined) {
      return { refused: 'queue_not_found' };
    }

    const usedMs = ttlFrom ? this.leader.now - ttlFrom : 0;
    const ofQueueMs = (group.definition.ttlMs || Number.POSITIVE_INFINITY) - usedMs;
    const shortestMs = Math.min(ttlMs || Number.POSITIVE_INFINITY, ofQueueMs);
    const refusal = this.#dueRefusal(dueAt ?? 0, shortestMs) ?? groupRefusal(group, message, ttlMs);
    if (refusal !== undefined || this.leader.limited.isEmpty) {
      return refusal;
    }

    const limited = this.leader.limited.get(group.id);
    return limited && limitRefusal(limited, message);
  }

  #topicRefusal(message: IMessage, address: string, ttlMs: number): RefusedOutcome | undefined {
    const { stream, dueAt } = message;
    const id = stream ?? 0;
    if (!this.leader.state.topics.has(id) || this.leader.locks.isRemoving(id)) {
      return { refused: topicRefusal(address) };
    }
    if (!dueAt && ttlMs === 0 && !this.leader.state.orderIndexes.mayBeFull) {
      return undefined;
    }

    const refusal = this.#dueRefusal(dueAt ?? 0, ttlMs || Number.POSITIVE_INFINITY);
    if (refusal !== undefined) {
      return refusal;
    }

    for (const group of this.leader.state.subscriptionsOf(address)) {
      const full = groupRefusal(group, message, ttlMs);
      if (full !== undefined) {
        return full;
      }
    }
    return undefined;
  }

  #dueRefusal(dueAt: number, ttlMs: number): RefusedOutcome | undefined {
    return dueAt >= this.leader.now + ttlMs ? { refused: 'expires_before_due' } : undefined;
  }
}

/**
 * Names the limit that this message would exceed, if any: on delayed, expiring, or keyed and
 * prioritised messages.
 */
function reachedLimit(group: DeliveryGroup, message: IMessage, ttlMs: number): string | undefined {
  if (message.dueAt && group.scheduled.count >= limits.scheduledMax) {
    return `${limits.scheduledMax} scheduled messages (scheduledMax)`;
  }
  if (ttlMs > 0 && group.expiries.count >= limits.expiriesMax) {
    return `${limits.expiriesMax} messages with a time to live of their own (expiriesMax)`;
  }
  if ((group.index?.count ?? 0) < limits.indexedMax || !isIndexed(group.definition, message)) {
    return undefined;
  }
  return `${limits.indexedMax} messages with key order, fair turns, a priority or their own retries (indexedMax)`;
}

/** Refuses a message if its group has too many delayed, expiring, or keyed and prioritised ones. */
function groupRefusal(
  group: DeliveryGroup,
  message: IMessage,
  ttlMs: number,
): RefusedOutcome | undefined {
  const held = reachedLimit(group, message, ttlMs);
  if (held === undefined) {
    return undefined;
  }
  const name = group.isSubscription ? `The subscription ${group.definition.name}` : 'The queue';
  return { refused: 'limit_reached', detail: `${name} holds ${held}.` };
}
