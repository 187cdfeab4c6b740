// How a long read leaves the node's one thread to the others.
//
// The problem. A search, a browse or a diagnosis can examine a million messages, on the thread that
// also handles sends, acks and heartbeats. While it computes, nothing else happens, and a node that
// misses its heartbeats is taken for dead.
//
// The simple solution is a pause after every few hundred messages. But one message may cost a
// million times as much as another: a search in a JSON list of 4 MB is a long job by itself. A time
// limit for each read is not enough either, because a hundred reads would each take their time, one
// after the other.
//
// So a read asks the clock after each small step (`giveWay`), and all reads share one allowance of
// 1 ms in each tick of the event loop. When that is used up, they wait in one queue, and each later
// tick wakes only one of them:
//
//     tick 1: [ I/O ][ read A, read B: 1 ms ]
//     tick 2: [ I/O ][ B: 1 ms ]
//     tick 3: [ I/O ][ A: 1 ms ]
//
// More reads therefore make each other slower, but hardly delay a send. The core may not wait, so
// long work there is a generator of `Steps`, which `finish` runs. A `TimeSlicedReader` gives way
// before each row, and fetches rows in batches of limited size. A read whose client has left ends
// at its next step. Testing messages against the rules of `chasqui queue postpone` has queues of
// its own, because deliveries wait for the result.
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Entry, type IEntry } from '../../../proto/log/protobuf-types.ts';
import type { Steps } from '../../../proto/shared/stepwise-work.ts';
import type { StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import { CpuMeter } from './cpu-meter.ts';

/**
 * The time that time-sliced work may take in one tick of the event loop. The simulator lifts it,
 * because it is real time.
 */
export const timeSlicing = { sliceMs: 1 };

/** Time-sliced work that shares one allowance in each tick of the event loop. */
export class TimeSliceQueue {
  /** When its work began in this tick of the event loop. Undefined if none has run in it. */
  #sliceBegan: number | undefined;
  /** The end of the queue of work that waits for a time slice. */
  #last: Promise<void> = Promise.resolve();

  /** Takes a share of this tick. Returns a promise if the caller must wait for a later one. */
  enter(): Promise<void> | undefined {
    if (this.#sliceBegan === undefined) {
      this.#beginSlice();
      return undefined;
    }

    const usedMs = performance.now() - this.#sliceBegan;
    if (usedMs < timeSlicing.sliceMs) {
      return undefined;
    }

    this.#last = this.#last.then(() => nextTurn());
    return this.#last.then(() => this.#beginSlice());
  }

  #beginSlice(): void {
    this.#sliceBegan = performance.now();
    void nextTurn().then(() => {
      this.#sliceBegan = undefined;
    });
  }
}

const lineOfReads = new TimeSliceQueue();

/** Splits long work into short time slices, and stops it when `signal` aborts. */
export class TimeSlicer {
  readonly #signal: AbortSignal | undefined;
  readonly #meter: CpuMeter | undefined;
  readonly #line: TimeSliceQueue;

  constructor(signal?: AbortSignal, line = lineOfReads) {
    this.#signal = signal;
    this.#meter = CpuMeter.of(signal);
    this.#line = line;
  }

  /**
   * Waits for a later tick if time-sliced work has used up this one. Rejects once the signal has
   * aborted.
   */
  async giveWay(): Promise<void> {
    const slice = this.#line.enter();
    if (slice !== undefined) {
      await slice;
    }

    stopIfAborted(this.#signal);
    this.#meter?.step();
  }

  /** Runs all steps, and gives way before each. */
  async finish<Result>(steps: Steps<Result>): Promise<Result> {
    for (;;) {
      await this.giveWay();
      const step = steps.next();
      if (step.done) {
        return step.value;
      }
    }
  }
}

/**
 * Ends a read whose client has left. Nobody gets the error. It is a `BrokerError`, so that it is
 * not logged as a bug.
 */
function stopIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted) {
    throw new BrokerError('shutting_down', { retryAfterMs: 1_000 });
  }
}

/** The log of one partition, and the time slicer of the query that reads it. */
export interface TimeSlicedLog {
  readonly partition: number;
  readonly storage: Pick<StorageAdapter, 'readOffsets' | 'readStreams'>;
  readonly timeSlicer: TimeSlicer;
}

/** The size of one read from the store. It bounds the memory of a walk, and is no limit of time. */
export const batchSize = { rows: 500, bytes: 1024 * 1024 };
/** The rows in one read that leaves out the bodies. */
const streamsAtOnce = 2_000;

/** Reads log entries in the time slices of a query, until it has read its allowance of bytes. */
export class TimeSlicedReader {
  readonly #log: TimeSlicedLog;
  #bytesLeft: number;

  constructor(log: TimeSlicedLog, bytesMax = Number.POSITIVE_INFINITY) {
    this.#log = log;
    this.#bytesLeft = bytesMax;
  }

  get isUsedUp(): boolean {
    return this.#bytesLeft <= 0;
  }

  giveWay(): Promise<void> {
    return this.#log.timeSlicer.giveWay();
  }

  /** Yields the stored rows at these offsets in ascending order, and skips missing ones. */
  async *rows(offsets: Iterable<number>): AsyncGenerator<ReadRow> {
    const { storage, partition } = this.#log;
    const sorted = [...new Set(offsets)].sort((a, b) => a - b);

    let next = 0;
    while (next < sorted.length && !this.isUsedUp) {
      const asked = sorted.slice(next, next + batchSize.rows);
      const rows = await storage.readOffsets(partition, asked, batchSize);
      for (const { offset, bytes } of rows) {
        this.#bytesLeft -= bytes.length;
        await this.giveWay();
        yield { offset, bytes };
      }

      const last = rows.at(-1)?.offset ?? asked.at(-1)!;
      next += asked.indexOf(last) + 1;
    }
  }

  /** Like `rows`, but decodes each row. */
  async *entries(
    offsets: Iterable<number>,
  ): AsyncGenerator<{ readonly offset: number; readonly entry: IEntry }> {
    for await (const { offset, bytes } of this.rows(offsets)) {
      yield { offset, entry: Entry.decode(bytes) };
    }
  }
}

/**
 * Yields the entries of [from, until) that are not messages: acks, retries and the like. With
 * `alsoOf`, it yields the messages of that queue too. Other messages are skipped without reading
 * their bodies.
 */
export async function* readNonMessages(
  log: TimeSlicedLog,
  from: number,
  until: number,
  alsoOf?: number,
) {
  for (let start = from; start < until;) {
    await log.timeSlicer.giveWay();
    const rows = await log.storage.readStreams(log.partition, start, until, streamsAtOnce);

    const wanted = rows.filter(({ stream }) => stream === 0 || stream === alsoOf);
    yield* new TimeSlicedReader(log).entries(wanted.map(({ offset }) => offset));

    start = rows.length < streamsAtOnce ? until : rows.at(-1)!.offset + 1;
  }
}

/** Reads the timestamp of an entry. Undefined if the entry is gone. */
export async function publishTimeOf(
  log: TimeSlicedLog,
  offset: number,
): Promise<number | undefined> {
  for await (const { entry } of new TimeSlicedReader(log).entries([offset])) {
    return entry.timestamp ?? 0;
  }
  return undefined;
}
