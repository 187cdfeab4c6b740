import { limits } from '../../../../proto/limits.ts';
import type {
  IEntry,
  IGroupDefined,
  IResultsDrop,
  ISettled,
} from '../../../../proto/log/protobuf-types.ts';
import type { NaiveMessage } from './naive-queue.ts';
import { must } from './naive-violation.ts';

/** An acked job with a result or a kept id. */
export interface NaiveResult {
  readonly queue: number;
  readonly message: NaiveMessage;
  readonly ackOffset: number;
  readonly ackedAt: number;
  readonly text: string | undefined;
  readonly hasKeptId: boolean;
  /** Why the result was dropped: `time`, or the name of a limit. Undefined while it is kept. */
  droppedFor?: string;
}

interface QueueRules {
  readonly keepsIds: boolean;
  /** The shortest `keepResultsMs` among the queue's definitions. */
  readonly leastKeepMs: number;
  /** Whether the history's age has applied at any time. */
  readonly hadDefault: boolean;
}

/** The results and kept ids of a partition's queues, as plain lists. */
export class NaiveResults {
  /** All results so far, by the offsets of their messages, in the order of their acks. */
  readonly all = new Map<number, NaiveResult>();
  /** The lowest age at which a result has expired by the history's age, which the log lacks. */
  leastDefaultAgeMs = Number.POSITIVE_INFINITY;
  /** The offsets of the new jobs that took a kept id. Each must be a replacement. */
  readonly takers = new Set<number>();
  readonly #rules = new Map<number, QueueRules>();
  /** The job that keeps each id, by queue and id. */
  readonly #keepers = new Map<string, NaiveResult>();

  /** The results that are still kept, oldest first. */
  kept(queue?: number): NaiveResult[] {
    const kept = [...this.all.values()].filter(({ droppedFor }) => droppedFor === undefined);
    return kept.filter((one) => queue === undefined || one.queue === queue);
  }

  define({ id, options }: IGroupDefined): void {
    const { leastKeepMs = Infinity, hadDefault = false } = this.#rules.get(id ?? 0) ?? {};
    this.#rules.set(id ?? 0, {
      keepsIds: Boolean(options?.keepAckedIds),
      leastKeepMs: Math.min(leastKeepMs, options?.keepResultsMs || Infinity),
      hadDefault: hadDefault || !options?.keepResultsMs,
    });
  }

  remove(queue: number): void {
    this.#rules.set(queue, { ...this.#rules.get(queue)!, hadDefault: true });
  }

  /** Gives an id to a new or redriven job. */
  takeId(queue: number, { dedupId, offset }: NaiveMessage, isRedriven = false): void {
    const key = `${queue}/${dedupId}`;
    const keeper = this.#keepers.get(key);
    this.#keepers.delete(key);
    if (!isRedriven && keeper !== undefined && keeper.droppedFor === undefined) {
      this.takers.add(offset);
    }
  }

  /** Records an ack. `freesId` says whether a job was the last holder of its unique id. */
  ack(
    position: Pick<NaiveResult, 'ackOffset' | 'ackedAt'>,
    { group, kept, results }: ISettled,
    acked: readonly NaiveMessage[],
    freesId: (message: NaiveMessage) => boolean,
  ): void {
    const queue = group ?? 0;
    const keepsIds = this.#rules.get(queue)!.keepsIds;
    const keepsId = (message: NaiveMessage) => keepsIds && freesId(message);

    for (const job of kept ?? []) {
      const message = acked.find(({ offset }) => offset === job.offset);
      must(message !== undefined, `an ack keeps ${job.offset}, which it does not end`);
      const isSame = job.sentAt === message.publishedAt && (job.dedupId ?? '') === message.dedupId;
      must(isSame && Boolean(job.sender), `an ack has wrong facts about ${job.offset}`);

      const payload = results?.find(({ offset }) => offset === job.offset)?.payload;
      must(Boolean(payload) || keepsIds, `an ack keeps ${job.offset}, which leaves nothing`);
      const text = payload ? Buffer.from(payload).toString() : undefined;
      const result = { queue, message, ...position, text, hasKeptId: keepsId(message) };
      this.all.set(message.offset, result);
      if (result.hasKeptId) {
        this.#keepers.set(`${queue}/${message.dedupId}`, result);
      }
    }

    for (const message of acked) {
      const hasResult = results?.some(({ offset }) => offset === message.offset);
      const mustStay = hasResult || keepsId(message);
      must(!mustStay || this.all.has(message.offset), `the ack of ${message.offset} keeps nothing`);
    }
  }

  /** Applies the drops of an entry. `now` is its date, or the true time if that is earlier. */
  drop({ drops }: NonNullable<IEntry['resultsDropped']>, now: number): void {
    const countBefore = this.kept().length;
    for (const drop of drops ?? []) {
      const own = this.kept(drop.group ?? 0);
      const dropped = own.filter(({ ackOffset }) => ackOffset < (drop.below ?? 0));
      must(dropped.length > 0, `an entry drops no result of queue ${drop.group}`);

      this.#mustBeAllowed(drop, dropped, now, countBefore);
      for (const result of dropped) {
        result.droppedFor = drop.limit || 'time';
      }
    }
  }

  #mustBeAllowed(
    { group, limit }: IResultsDrop,
    dropped: readonly NaiveResult[],
    now: number,
    inPartition: number,
  ): void {
    const what = `the results of queue ${group} up to ${dropped.at(-1)!.message.offset}`;
    if (limit === 'queueResults') {
      const isOver = this.kept(group ?? 0).length > limits.queueResultsMax;
      must(isOver, `${what} are cut below the queue's limit`, 'lost');
    } else if (limit === 'partitionResults') {
      must(inPartition > limits.partitionResultsMax, `${what} are cut below the limit`, 'lost');
    } else if (!limit) {
      const ageMs = now - Math.max(...dropped.map(({ ackedAt }) => ackedAt));
      const { leastKeepMs, hadDefault } = this.#rules.get(group ?? 0)!;
      if (ageMs < leastKeepMs) {
        must(hadDefault, `${what} expire after ${ageMs} of ${leastKeepMs} ms`, 'early');
        this.leastDefaultAgeMs = Math.min(this.leastDefaultAgeMs, ageMs);
      }
    }
  }
}
