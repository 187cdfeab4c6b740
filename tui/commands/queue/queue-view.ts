import { groupOptions } from '../../../proto/options.ts';
import type { Queue } from '../../client/client.ts';
import { optionColumns, optionDetails } from '../option-flags.ts';
import { bytesText, rateText } from '../print/units.ts';
import { details, table } from '../print/view.ts';

export const queueTable = table<Queue>('There are no queues.', [
  { title: 'NAME', cell: (queue) => queue.name },
  { title: 'OWNER', cell: (queue) => queue.owner },
  { title: 'READY', align: 'right', cell: ({ counts }) => String(counts.ready) },
  { title: 'LEASED', align: 'right', cell: ({ counts }) => String(counts.leased) },
  { title: 'SCHEDULED', align: 'right', cell: ({ counts }) => String(counts.scheduled) },
  { title: 'DEAD', align: 'right', cell: ({ counts }) => String(counts.dead) },
  { title: 'IN/S', align: 'right', cell: ({ rates }) => rateText(rates.inPerSecond) },
  { title: 'OUT/S', align: 'right', cell: ({ rates }) => rateText(rates.outPerSecond) },
  { title: 'CONSUMERS', align: 'right', cell: ({ consumers }) => String(consumers) },
  ...optionColumns(groupOptions),
]);

/** The output of `queue info`. */
export function queueDetails(queue: Queue): string {
  const { counts, options, rates } = queue;
  return details([
    ['name', queue.name],
    ['owner', queue.owner],
    ['created', queue.createdAt],
    ['partition', queue.partition],
    ...optionDetails(groupOptions, options),
    ...countFields(counts),
    ['size', bytesText(queue.bytes)],
    ['oldest', queue.oldestAt],
    ['in', `${rateText(rates.inPerSecond)}/s`],
    ['out', `${rateText(rates.outPerSecond)}/s`],
    ['consumers', queue.consumers],
    ['pending', queue.pending ? 'yes, its definition has not reached its partition yet' : undefined],
  ]);
}

export function countFields(counts: Queue['counts']): [string, number][] {
  return [
    ['ready', counts.ready],
    ['leased', counts.leased],
    ['scheduled', counts.scheduled],
    ['dead', counts.dead],
    ['acked', counts.acked],
    ['expired', counts.expired],
    ['dropped', counts.dropped],
    ['accepted', counts.accepted],
  ];
}
