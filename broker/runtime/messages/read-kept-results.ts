import { Entry, type IKeptJob, type IResult } from '../../../proto/log/protobuf-types.ts';
import type { KeptResult } from '../../core/results/queue-results.ts';
import { type QuerySource, readEntries } from '../queries/query-source.ts';

/** An acked job that its queue still keeps, as the entry of its ack describes it. */
export interface KeptAck {
  readonly queue: number;
  readonly job: IKeptJob;
  readonly result: IResult | undefined;
  /** The date of the ack, in ms. */
  readonly at: number;
  /** The user who has acked the job. */
  readonly by: string;
}

/** Reads the acks of the jobs at these offsets, as far as their queues keep them. */
export async function* readKeptAcks(
  source: QuerySource,
  offsets: readonly number[],
): AsyncGenerator<KeptAck> {
  const rows = offsets.flatMap((offset) => source.log.state.results.get(offset) ?? []);
  const wanted = new Set(rows.map(({ offset }) => offset));

  for await (const { timestamp, settled } of entriesAt(source, rows)) {
    const results = new Map(settled?.results?.map((result) => [result.offset, result]));
    for (const job of settled?.kept?.filter(({ offset }) => wanted.has(offset ?? 0)) ?? []) {
      const result = results.get(job.offset);
      yield { queue: settled!.group ?? 0, job, result, at: timestamp ?? 0, by: settled!.by ?? '' };
    }
  }
}

/** Reads the entries of acks, from memory where possible. */
async function* entriesAt(source: QuerySource, rows: readonly KeptResult[]) {
  const stored: number[] = [];
  for (const offset of new Set(rows.map(({ ackOffset }) => ackOffset))) {
    const bytes = source.cached(offset);
    if (bytes === undefined) {
      stored.push(offset);
    } else {
      await source.timeSlicer.giveWay();
      yield Entry.decode(bytes);
    }
  }

  for await (const { entry } of readEntries(source, stored)) {
    yield entry;
  }
}
