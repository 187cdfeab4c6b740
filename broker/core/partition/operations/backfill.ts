import { Entry, type IEntry, type IFilledMessage } from '../../../../proto/log/protobuf-types.ts';
import { messageSize } from '../../groups/data-partition-state.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { orderFieldsOf } from '../../groups/order/order-index.ts';
import { isHiddenByAdoption, lacksTopicChange } from '../../topics/adopted-topic-privacy.ts';
import { matchedAt } from '../../topics/filter-periods.ts';
import { skippableMessages } from '../../topics/skip-to-time-hint.ts';
import type { InputOf } from '../input-and-effect-types.ts';
import { LeaderPart } from '../leader-part.ts';

/** The delay before a subscription's backfill is retried after a failed write. */
const retryMs = 1_000;

/**
 * Backfills a subscription that starts in the past. It reads the log in batches, and appends one
 * entry per batch that lists the matching messages. Replay and followers therefore never search the
 * log. New messages do not reach the subscription during the backfill. The last entry covers the
 * log up to itself, so no message is missed or counted twice. Each message is matched by the
 * filters at its offset, so a change of filters during the backfill applies only to later ones.
 */
export class Backfill extends LeaderPart {
  /**
   * Subscriptions for which a batch of backfilled messages is being read or waits to be committed.
   */
  readonly #busy = new Set<number>();

  /** Resumes the backfill of all subscriptions that start in the past and have not caught up. */
  override restore(): void {
    this.tickAt = Number.POSITIVE_INFINITY;
    for (const group of this.leader.state.filling) {
      this.#resume(group.id);
    }
  }

  override onGroupDefined({ id }: DeliveryGroup): void {
    this.#resume(id);
  }

  override tick(): void {
    if (this.leader.now >= this.tickAt) {
      this.restore();
    }
  }

  /**
   * Reads the next batch of old messages for a subscription's backfill, unless one is under way.
   */
  #resume(id: number): void {
    const group = this.leader.liveGroup(id);
    if (group?.fillFrom === undefined || this.#busy.has(id)) {
      return;
    }
    this.#busy.add(id);

    const until = this.leader.log.highWatermark;
    const { fill } = group.definition;
    const isFirstRead = group.fillFrom === fill?.from;
    const skip = isFirstRead
      ? skippableMessages(this.leader.state, group, fill.time, until)
      : undefined;
    this.leader.emit({ type: 'readLog', group: id, from: group.fillFrom, until, skip });
  }

  logRead({ group: id, rows, next }: InputOf<'logRead'>): void {
    const group = this.leader.liveGroup(id);
    if (group?.fillFrom === undefined) {
      this.#busy.delete(id);
      return;
    }
    if (lacksTopicChange(this.leader.state, this.leader.catalog?.())) {
      this.#retryLater(id);
      return;
    }
    const { highWatermark, logEnd } = this.leader.log;
    const suffix = this.leader.log.suffix();
    const kept = this.leader.retentionStarts();
    const messages = rows.flatMap(({ offset, bytes }) =>
      this.#matching(group, offset, Entry.decode(bytes), kept),
    );
    const done = next >= highWatermark;
    if (done && suffix.some(({ entry }) => entry.groupDefined?.id === id)) {
      // That entry may change the filters for the messages after it.
      this.#retryLater(id);
      return;
    }
    if (!done && messages.length === 0) {
      // An empty slice gets no entry. Otherwise many parallel fills could grow the log faster than
      // they read it.
      this.leader.emit({ type: 'readLog', group: id, from: next, until: highWatermark });
      return;
    }
    if (done) {
      for (const { offset, entry } of suffix) {
        messages.push(...this.#matching(group, offset, entry, kept));
      }
    }
    const until = done ? logEnd : next;
    const offset = this.leader.append({ filled: { group: id, messages, until, done } });
    this.leader.pending.add(
      offset,
      () => {
        this.#busy.delete(id);
        this.#resume(id);
      },
      () => this.#retryLater(id),
    );
  }

  #retryLater(id: number): void {
    this.#busy.delete(id);
    this.tickAt = this.leader.now + retryMs;
  }

  #matching(
    group: DeliveryGroup,
    offset: number,
    { timestamp, message }: IEntry,
    kept: ReadonlyMap<number, number>,
  ): IFilledMessage[] {
    const { state, earliest } = this.leader;
    if (!message?.address || (timestamp ?? 0) < (group.definition.fill?.time ?? 0)) {
      return [];
    }
    if (offset < (kept.get(message.stream ?? 0) ?? Number.POSITIVE_INFINITY)) {
      return [];
    }
    if (!matchedAt(state, group, offset, message.address)) {
      return [];
    }
    if (isHiddenByAdoption(state, this.leader.catalog?.(), group, message)) {
      return [];
    }
    const dueAt = (message.dueAt ?? 0) > earliest ? message.dueAt! : 0;
    const times = { expiresAt: message.expiresAt ?? 0, followsTtl: message.followsTtl || null };
    const fields = orderFieldsOf(group.definition, message);
    return [
      {
        offset,
        size: messageSize(message),
        dueAt,
        ...times,
        publishedAt: timestamp ?? 0,
        ...fields,
      },
    ];
  }
}
