import type { Delivery, SendResult } from '../../../router/messages/message-types.ts';
import type { NaivePartition } from '../models/naive-partition.ts';
import type { NaiveMessage } from '../models/naive-queue.ts';
import type { Anomaly, AnomalyClass } from './anomaly.ts';

type SendState = 'under way' | 'unknown' | 'confirmed' | 'refused';

interface Asked {
  /** A queue, or the address in a topic. */
  readonly target: string;
  readonly dueAt: number;
  readonly dedupId: string | undefined;
  readonly replace?: boolean;
  /** Time of the send, in ms. */
  readonly at: number;
}

export interface Send extends Asked {
  readonly startedAt: number;
  state: SendState;
  id: string | undefined;
}

/** A queue or topic message in the log. */
interface Stored {
  readonly target: string;
  readonly payload: string;
  readonly dedupId: string;
  /** End of the deduplication window, in ms. */
  readonly dedupUntil: number;
  /** The message itself, in a queue with unique ids. */
  readonly holder?: NaiveMessage;
  /** Whether the job's ack has kept its id. The model of jobs checks when that ends. */
  readonly hasKeptId?: boolean | undefined;
  /** Whether an acked job was keeping the message's id when it was stored. */
  readonly tookKeptId?: boolean;
}

/**
 * Collects the anomalies of a run, and checks the responses to sends against the model of the log.
 */
export class SendLedger {
  readonly anomalies: Anomaly[] = [];
  /** Set once an operator has accepted a loss: the models of the log are wrong from then on. */
  isMuted = false;
  /** A logical clock that orders calls and responses. */
  clock = 0;
  checks = 0;
  /** The ids of the copies of moved dead letters, which `auditMoves` has checked. */
  readonly copies = new Set<string>();
  /** The jobs that a client tried to cancel, as `queue/dedupId`. */
  readonly cancelAsked = new Set<string>();
  protected readonly partitions: ReadonlyMap<number, NaivePartition>;
  protected readonly skewMs: number;
  /** All sends, by their unique payload. */
  protected readonly sends = new Map<string, Send>();

  constructor(partitions: ReadonlyMap<number, NaivePartition>, skewMs: number) {
    this.partitions = partitions;
    this.skewMs = skewMs;
  }

  report(kind: AnomalyClass, detail: string): void {
    if (!this.isMuted) {
      this.insist(kind, detail);
    }
  }

  /** Reports an anomaly that no accepted loss can explain. */
  insist(kind: Anomaly['kind'], detail: string): void {
    this.anomalies.push({ kind, detail });
  }

  tick(): number {
    this.clock += 1;
    return this.clock;
  }

  sendAsked(text: string, asked: Asked): void {
    const known = this.sends.get(text);
    if (known === undefined) {
      this.sends.set(text, { ...asked, startedAt: this.tick(), state: 'under way', id: undefined });
    }
  }

  sendUnknown(text: string): void {
    const send = this.sends.get(text)!;
    if (send.state === 'under way') {
      send.state = 'unknown';
    }
  }

  recordSendResult(text: string, result: SendResult): void {
    const send = this.sends.get(text)!;
    this.checks += 1;
    if ('error' in result) {
      send.state = result.error.code === 'outcome_unknown' ? 'unknown' : 'refused';
      return;
    }
    const { id } = result;
    if (result.duplicate && !result.repeated && this.#isDeduplicated(send, text, id)) {
      send.state = 'refused';
      return;
    }
    send.state = 'confirmed';
    send.id = id;
    const stored = this.stored(id);
    if (stored === undefined) {
      this.report('lost', `${text} was confirmed as ${id}, which is no message in the log`);
    } else if (stored.payload !== text) {
      this.report('lost', `${text} was confirmed as ${id}, which is ${stored.payload}`);
    } else if (stored.target !== send.target) {
      this.report('lost', `${text} for ${send.target} is in ${stored.target}`);
    } else if (stored.tookKeptId && !send.replace) {
      this.report('doubled', `${text} is stored as ${id}, although an acked job keeps its id`);
    }
  }

  /**
   * Checks that no confirmed message is dated more than `earlyMs` before its send. It would expire
   * that much early.
   */
  checkDates(earlyMs: number): void {
    for (const [text, { id, at }] of this.sends) {
      const [partition, offset] = positionOf(id ?? '0-0');
      const publishedAt =
        this.partitions.get(partition)?.messageAt(offset)?.message.publishedAt ?? at;
      if (publishedAt < at - earlyMs) {
        this.report('early', `${text} was sent at ${at}, and is dated ${publishedAt}`);
      }
    }
  }

  /** Checks a job that the response to a cancel lists. */
  jobCancelled(id: string, dedupId: string): void {
    const job = this.stored(id)?.holder;
    this.checks += 1;
    if (job?.dedupId === dedupId && job.reason === 'deleted') {
      return;
    }
    this.report(
      'resurrected',
      `${id} was cancelled as ${dedupId}, and is ${job?.state} ${job?.dedupId}`,
    );
  }

  /**
   * Checks that the response to a receive has no more messages of one key than their queue allows.
   */
  checkKeyLimit(deliveries: readonly Pick<Delivery, 'id' | 'key'>[]): void {
    for (const [key, own] of Map.groupBy(deliveries, ({ key }) => key)) {
      const [partition, offset] = positionOf(own[0]!.id);
      const max = this.partitions.get(partition)?.messageAt(offset)?.queue.maxLeasedPerKey;
      if (key && max && own.length > max) {
        this.report('doubled', `${own.length} messages of ${key} are leased at once`);
      }
    }
  }

  /**
   * Whether the receipt belongs to an earlier message with the same dedup id, within its window or
   * its life.
   */
  #isDeduplicated(
    { target, dedupId, replace, at, startedAt }: Send,
    text: string,
    id: string,
  ): boolean {
    const stored = this.stored(id);
    if (stored === undefined || dedupId === undefined || stored.payload === text) {
      return false;
    }
    const isSameStream = stored.target.split('/')[0] === target.split('/')[0];
    const isHeld = stored.holder
      ? stored.hasKeptId === true || (stored.holder.ackSeenAt ?? startedAt) >= startedAt
      : stored.dedupUntil > at - this.skewMs;
    return isSameStream && stored.dedupId === dedupId && isHeld && !replace;
  }

  protected stored(id: string): Stored | undefined {
    const [partition, offset] = positionOf(id);
    const model = this.partitions.get(partition);
    const published = model?.publishedAt(offset);
    if (published !== undefined) {
      const { address, payload, dedupId, publishedAt, topic } = published;
      return {
        target: address,
        payload,
        dedupId,
        dedupUntil: publishedAt + topic.mostWindow,
      };
    }
    const found = model?.messageAt(offset);
    if (found === undefined) {
      return undefined;
    }
    const { payload, dedupId, publishedAt } = found.message;
    return {
      target: found.queue.name,
      payload,
      dedupId,
      dedupUntil: publishedAt + found.queue.mostWindow,
      ...(found.message.unique && { holder: found.message }),
      hasKeptId: model!.results.all.get(offset)?.hasKeptId,
      tookKeptId: model!.results.takers.has(offset),
    };
  }

  protected checkConfirmed(seen: ReadonlyMap<string, string>): void {
    for (const [text, send] of this.sends) {
      if (send.state === 'confirmed' && !seen.has(text)) {
        this.report('lost', `${text}, confirmed as ${send.id}, is gone`);
      }
    }
  }

  /** Returns the ids of a topic's confirmed messages. */
  confirmedIn(topic: string): string[] {
    const ids: string[] = [];
    for (const { target, state, id } of this.sends.values()) {
      if (state === 'confirmed' && target.split('/')[0] === topic) {
        ids.push(id!);
      }
    }
    return ids;
  }

  /** Counts the sends by outcome. */
  sendTotals(): Record<SendState, number> {
    const totals = { 'under way': 0, unknown: 0, confirmed: 0, refused: 0 };
    for (const { state } of this.sends.values()) {
      totals[state] += 1;
    }
    return totals;
  }

  protected checkWanted(id: string, payload: string): void {
    const send = this.sends.get(payload);
    if (send === undefined) {
      this.report('phantom', `${id} holds ${payload}, which nobody sent`);
    } else if (send.state === 'refused') {
      this.report('phantom', `${payload} was refused and is in the log as ${id}`);
    } else if (send.state === 'confirmed' && send.id !== id) {
      this.report('doubled', `${payload} was confirmed as ${send.id} and is in the log as ${id}`);
    } else if (!send.replace && this.stored(id)?.holder?.unique?.metHolder) {
      this.report(
        'doubled',
        `${payload} is in the log as ${id}, although another message held its id`,
      );
    }
  }
}

/** Parses a message id. */
export function positionOf(id: string): readonly [partition: number, offset: number] {
  const [partition, offset] = id.split('-').map(Number);
  return [partition!, offset!];
}
