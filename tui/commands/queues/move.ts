import type { CallOptions, Chasqui, Delivery } from '../../client/client.ts';
import { errorOfItem } from '../../client/internal.ts';
import { countText } from '../../text/number-text.ts';
import { defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { integer, one } from '../option.ts';
import { text } from '../print/output-view.ts';

interface Moved {
  readonly from: string;
  readonly to: string;
  readonly moved: number;
  readonly left: number;
  /** The unique jobs among the moved messages that did not get their dedup ids back. */
  readonly withoutId?: number;
}

/** The outcome of one copy. It is neither stored nor failed if its original has ended meanwhile. */
interface CopyOutcome {
  readonly lease: string;
  readonly isStored: boolean;
  readonly withoutId?: boolean | undefined;
  readonly error?: unknown;
}

function movedText({ moved, left, withoutId }: Moved): string {
  const summary = `Moved ${countText(moved, 'message')}, ${left} left.`;
  return withoutId
    ? `${summary} ${countText(withoutId, 'job')} will run without a dedup id. Another job holds or keeps each id.`
    : summary;
}

export const move = defineCommand({
  name: 'queue move',
  summary: 'Move the ready messages of a queue to another queue',
  details:
    'Each message keeps its key, headers, priority and retry options. A unique job that returns to its own queue gets its dedup id back if that is free. Postponed messages stay. An interruption loses nothing. No messages are moved out of a paused queue.',
  arguments: { from: one('Queue to take from', 'queue'), to: one('Queue to send to', 'queue') },
  options: { count: integer('Maximum number of messages to move; default all that are ready now') },
  examples: ['chasqui queue move orders-dead orders --count 10'],
  client: true,
  needs: ({ from }) => ({ action: 'receive', kind: 'queue', name: from }),
  view: () => text(movedText),
  async run({
    args: { from, to },
    options: { count = Number.POSITIVE_INFINITY },
    context: { client, call, note },
  }) {
    if (from === to) {
      throw usageError('Name two different queues.');
    }

    const { queues } = await client();
    // Messages that die again may come back meanwhile, so the end is fixed now.
    const total = Math.min(count, (await queues.info(from, call)).counts.ready);

    let moved = 0;
    let withoutId = 0;
    while (moved < total) {
      const max = Math.min(100, total - moved);
      const request = { max, waitMs: 1_000, leaseMs: 30_000, readyOnly: true };
      const batch = await queues.messages.receive(from, request, call);
      if (batch.length === 0) {
        break;
      }

      const outcomes = await copyBatch(queues, { from, to }, batch, call);
      const stored = outcomes.filter(({ isStored }) => isStored);
      const others = outcomes.filter(({ isStored }) => !isStored);
      await queues.messages.settle(from, {
        ack: stored.map(({ lease }) => lease),
        release: others.map(({ lease }) => lease),
      });
      moved += stored.length;
      withoutId += stored.filter((outcome) => outcome.withoutId).length;

      const failure = others.find(({ error }) => error !== undefined);
      if (failure !== undefined) {
        note(`Moved ${countText(moved, 'message')}. The others stay in ${from}.`);
        throw failure.error;
      }
    }

    const { ready, leased, scheduled } = (await queues.info(from, call)).counts;
    const left = ready + leased + scheduled;
    return { from, to, moved, left, ...(withoutId > 0 && { withoutId }) };
  },
});

/** Stores a copy of each message. Returns one outcome for each, and never rejects. */
async function copyBatch(
  queues: Chasqui['queues'],
  { from, to }: Pick<Moved, 'from' | 'to'>,
  batch: readonly Delivery[],
  call: CallOptions,
): Promise<CopyOutcome[]> {
  try {
    const results = await queues.copyMessages(from, { to, ids: batch.map(({ id }) => id) }, call);

    return results.map((result, at) => {
      const { lease } = batch[at]!;
      if (!('error' in result)) {
        return { lease, isStored: true, withoutId: result.withoutId };
      }
      const hasEnded = result.error.code === 'message_gone';
      const error = hasEnded ? undefined : errorOfItem(result.error, `queue ${to}`);
      return { lease, isStored: false, error };
    });
  } catch (error) {
    return batch.map(({ lease }) => ({ lease, isStored: false, error }));
  }
}
