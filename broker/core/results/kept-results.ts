// How a queue keeps its results and the ids of its acked jobs, whatever its neighbours write.
//
// A result is stored in the entry of its ack. The history of a partition would keep that entry only
// until other queues have filled it. So an ack lists its jobs that have a result or a kept id, with
// the facts that decide who may read them. The state has a packed row for each listed job, and
// pruning and snapshots keep every entry that has a row. The job's message goes with the history.
//
//     ·  ·  ack  ·  ·  ack  · │ ■ ■ ■ ■ ■ ■ ■ ■      rows of a queue: oldest ─▶ newest
//            ▲          ▲     floor
//            └── rows ──┘
//
// One row has both the id and the way to the result, so they end together. Only an entry of the
// leader removes rows (result-expiry.ts): the oldest of a queue, and all rows of an ack at once.
// An ack belongs to one queue, so each removal frees the bytes that the queue was charged.
// A deleted queue has no options, so its results end at the history's age.
import type { IKeptJob, ISettled } from '../../../proto/log/protobuf-types.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { hashOf, idIn } from '../dedup/id-hash-table.ts';
import { senderIn } from '../dedup/unique-job-ids.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { MessageEndObserver } from '../log/prunable-entries.ts';
import { CheckpointBlocks } from '../packed/checkpoint-blocks.ts';
import { SortedTable, sortPositions, type TableRow } from '../packed/sorted-table.ts';
import { type KeptResult, QueueResults, resultRowWidth } from './queue-results.ts';

/** The first key under which a checkpoint stores blocks of results: above queue ids. */
const firstPart = 2 ** 46;

/**
 * The bytes that an entry takes besides its texts and results: for itself with its row in the
 * store, for each listed job, and for each offset. Checkpoints have the sums, so these never change.
 */
const overheadBytes = { entry: 60, job: 50, offset: 5 };

/** Estimates the stored size of an ack. Its jobs without a result count too. */
function storedBytesOf({ kept, results, intervals, exceptions, by }: ISettled): number {
  const lengthOf = (text: string | null | undefined) => text?.length ?? 0;
  const ofJob = ({ sender, dedupId }: IKeptJob) =>
    overheadBytes.job + lengthOf(sender) + lengthOf(dedupId);
  const offsets = (intervals?.length ?? 0) + (exceptions?.length ?? 0);

  return (
    overheadBytes.entry +
    lengthOf(by) +
    offsets * overheadBytes.offset +
    sumOf(kept ?? [], ofJob) +
    sumOf(results ?? [], (one) => lengthOf(one.contentType) + (one.payload?.length ?? 0))
  );
}

/** The position and the date of an ack's entry. */
type AckPosition = Pick<KeptResult, 'ackOffset' | 'ackedAt'>;

/** The kept results of a partition's queues. Part of the replicated state. */
export class KeptResults extends CheckpointBlocks {
  count = 0;
  bytes = 0;
  readonly #queues = new Map<number, QueueResults>();
  /** Rows of a message's offset, its queue, and its serial number. It is rebuilt at a start. */
  readonly #byOffset = new SortedTable(3, 1);
  /** The offsets of the entries that have rows. It is rebuilt at a start. */
  readonly #acks = new SortedTable(1);
  readonly #garbage: Pick<MessageEndObserver, 'messageEnded'>;

  constructor(garbage: Pick<MessageEndObserver, 'messageEnded'>, dirty: Set<number>) {
    super(firstPart, resultRowWidth, dirty);
    this.#garbage = garbage;
  }

  /** The results by queue id. Invariant: none is empty. A queue may have been deleted. */
  get queues(): ReadonlyMap<number, QueueResults> {
    return this.#queues;
  }

  get memoryBytes(): number {
    const inQueues = sumOf([...this.#queues.values()], (queue) => queue.memoryBytes);
    return inQueues + this.#byOffset.memoryBytes + this.#acks.memoryBytes;
  }

  /** Whether the log must keep the entry at this offset. */
  holdsAck(offset: number): boolean {
    return this.count > 0 && this.#acks.get([offset]) !== undefined;
  }

  /** The first job of any queue whose message is at or after an offset. */
  firstFrom(offset: number): KeptResult | undefined {
    const [, queue, serial] = this.#byOffset.first([offset]) ?? [];
    return queue === undefined ? undefined : this.#queues.get(queue)!.get(serial!);
  }

  /** The job whose message has this offset. */
  get(offset: number): KeptResult | undefined {
    const first = this.firstFrom(offset);
    return first?.offset === offset ? first : undefined;
  }

  /** The acked job that keeps a dedup id, so that a send with this id is a duplicate. */
  keeperOf({ id, keptIdsFrom }: DeliveryGroup, dedupId: string): KeptResult | undefined {
    const job = this.#queues.get(id)?.withId(dedupId);
    return job?.sender !== undefined && job.ackOffset >= keptIdsFrom ? job : undefined;
  }

  /** Keeps the jobs that an ack lists. `freed` are the rows of `UniqueJobIds` that it has freed. */
  keep(group: DeliveryGroup, ack: ISettled, position: AckPosition, freed: TableRow[]): void {
    const { dedupUntil, keepAckedIds } = group.definition;
    const queue = this.#queues.getOrInsertComputed(
      group.id,
      () => new QueueResults(this.observerOf(group.id)),
    );
    const holders = new Map(freed.map((row) => [row[0]!, row]));
    const jobs = ack.kept!;
    const entryBytes = storedBytesOf(ack);

    for (const job of jobs) {
      const offset = job.offset ?? 0;
      const holder = holders.get(offset);
      // A unique job that frees no id has a successor, or has run without its id.
      const plainId = job.dedupId && !dedupUntil ? hashOf(job.dedupId) : undefined;
      const serial = queue.add({
        ...position,
        offset,
        sentAt: job.sentAt ?? 0,
        bytes: job === jobs.at(-1) ? entryBytes : 0,
        id: holder ? idIn(holder) : plainId,
        sender: holder && keepAckedIds ? senderIn(holder) : undefined,
      });
      this.#byOffset.set([offset, group.id, serial]);
    }

    this.#acks.set([position.ackOffset]);
    this.count += jobs.length;
    this.bytes += entryBytes;
  }

  /** Removes the results of a queue that were acked below an offset. Returns their number. */
  drop(id: number, below: number): number {
    const queue = this.#queues.get(id);
    if (queue === undefined) {
      return 0;
    }

    const countBefore = queue.count;
    while (queue.oldest !== undefined && queue.oldest.ackOffset < below) {
      const { offset, ackOffset, bytes } = queue.oldest;
      queue.removeOldest();
      this.#byOffset.remove([offset]);
      if (bytes > 0) {
        this.bytes -= bytes;
        this.#acks.remove([ackOffset]);
        this.#garbage.messageEnded(ackOffset);
      }
    }

    if (queue.count === 0) {
      this.#queues.delete(id);
    }
    this.count -= countBefore - queue.count;
    return countBefore - queue.count;
  }

  /** Builds the tables of a checkpoint. Call it once all blocks are loaded. */
  attach(): void {
    for (const [id, blocks] of this.byGroup()) {
      const queue = new QueueResults(this.observerOf(id), blocks);
      this.#queues.set(id, queue);
      this.count += queue.count;
      this.bytes += queue.bytes;
    }

    const offsets = this.#column((queue) => queue.column('offset'));
    const queues = this.#column((queue, id) => new Float64Array(queue.count).fill(id));
    const serials = this.#column((queue) => queue.column('serial'));
    this.#byOffset.load(ascendingPositions(offsets), offsets, queues, serials);

    const bytes = this.#column((queue) => queue.column('bytes'));
    const acks = this.#column((queue) => queue.column('ackOffset')).filter((_, at) => bytes[at]);
    this.#acks.load(ascendingPositions(acks), acks);
  }

  /** Joins one column of all queues. */
  #column(of: (queue: QueueResults, id: number) => Float64Array): Float64Array {
    const values = new Float64Array(this.count);
    let end = 0;
    for (const [id, queue] of this.#queues) {
      values.set(of(queue, id), end);
      end += queue.count;
    }
    return values;
  }
}

/** The indices of an array, sorted by their values. Offsets may be 2^32 or higher. */
function ascendingPositions(values: Float64Array): Uint32Array {
  const positions = new Uint32Array(values.length).map((_, index) => index);
  const lowWords = values.map((value) => value >>> 0);
  const highWords = values.map((value) => Math.floor(value / 2 ** 32));
  return sortPositions(sortPositions(positions, lowWords), highWords);
}
