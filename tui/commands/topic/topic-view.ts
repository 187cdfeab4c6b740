import { topicOptions } from '../../../proto/options.ts';
import type { Topic } from '../../client/client.ts';
import { optionColumns, optionDetails } from '../option-flags.ts';
import { bytesText, rateText } from '../print/units.ts';
import { details, table } from '../print/view.ts';

export const topicTable = table<Topic>('There are no topics.', [
  { title: 'NAME', cell: ({ name }) => name },
  { title: 'OWNER', cell: ({ owner }) => owner },
  { title: 'PARTITIONS', align: 'right', cell: ({ partitions }) => String(partitions.length) },
  { title: 'ACCEPTED', align: 'right', cell: ({ accepted }) => String(accepted) },
  { title: 'KEPT', align: 'right', cell: ({ bytes }) => bytesText(bytes) },
  { title: 'IN/S', align: 'right', cell: ({ inPerSecond }) => rateText(inPerSecond) },
  ...optionColumns(topicOptions),
]);

/** The output of `topic info`. */
export function topicDetails(topic: Topic): string {
  return details([
    ['name', topic.name],
    ['owner', topic.owner],
    ['created', topic.createdAt],
    ['partitions', topic.partitions.join(' ')],
    ...optionDetails(topicOptions, topic.options),
    ['accepted', topic.accepted],
    ['kept', bytesText(topic.bytes)],
    ['in', `${rateText(topic.inPerSecond)}/s`],
    ['pending', topic.pending ? 'yes, its definition has not reached its partitions yet' : undefined],
  ]);
}
