import type { CallOptions, Chasqui, Delivery } from '../../client/client.ts';
import { ChasquiError } from '../../client/internal.ts';
import { countText } from '../../text/number-text.ts';
import { defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { integer, one } from '../option.ts';
import { text } from '../print/output-view.ts';
import { MessageCopier } from './message-copier.ts';

interface Moved {
  readonly from: string;
  readonly to: string;
  readonly moved: number;
  readonly left: number;
  /** The unique jobs among the moved messages that did not get their dedup ids back. */
  readonly withoutId?: number;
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

    const chasqui = await client();
    const { queues } = chasqui;
    const copier = new MessageCopier(chasqui, { from, to }, call);
    // Messages that die again may come back meanwhile, so the end is fixed now.
    const total = Math.min(count, (await queues.info(from, call)).counts.ready);

    let moved = 0;
    let withoutId = 0;
    while (moved < total) {
      const batch = await receiveReady(chasqui, from, Math.min(100, total - moved), call);
      if (batch.length === 0) {
        break;
      }

      const outcomes = await copier.copy(batch);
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

/** Leases ready messages. A node before 0.7.0 refuses `readyOnly`, and is asked without it. */
async function receiveReady(
  { queues }: Chasqui,
  from: string,
  max: number,
  call: CallOptions,
): Promise<Delivery[]> {
  const request = { max, waitMs: 1_000, leaseMs: 30_000 };
  try {
    return await queues.messages.receive(from, { ...request, readyOnly: true }, call);
  } catch (error) {
    if (error instanceof ChasquiError && error.code === 'invalid_request') {
      return queues.messages.receive(from, request, call);
    }
    throw error;
  }
}
