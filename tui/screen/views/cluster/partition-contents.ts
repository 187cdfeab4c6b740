// The queues and topics of partitions, in words.
import type { PartitionContents } from '../../../client/client.ts';
import { hiddenText } from '../../../text/no-access-count-text.ts';
import { commaCountText, thousandsText } from '../../../text/number-text.ts';
import { errorText } from '../../broker-connection.ts';
import type { PollCall, PollResult } from '../../data-poller.ts';
import { zeroSign } from '../../lists/draw-table.ts';
import type { Screen } from '../../screen.ts';
import type { LabelledValues } from '../../terminal/labelled-values.ts';
import { truncateText } from '../../terminal/text-width.ts';

type Content = PartitionContents['partitions'][number];
type Names = Content['queues'];

const catalogText = 'users, permissions, and the definitions of queues and topics';

/** Reads one partition's content. `isWhole` asks for it alone, which gives more names. */
function readContent(screen: Screen, partition: number, isWhole: boolean): PollResult<Content> {
  const query = isWhole ? { partition } : {};
  const fetch = (call: PollCall) => screen.client.partitionContents(query, call);
  const polled = screen.read(`contents ${query.partition}`, fetch, {
    everyMs: 5_000,
    delayMs: isWhole ? 60 : 0,
  });
  return {
    ...polled,
    value: polled.value?.partitions.find((each) => each.partition === partition),
  };
}

const unknownText = (error: unknown): string =>
  error === undefined ? '…' : `unknown. ${errorText(error)}`;

/** A partition's queues and topics in one line. The counts stay if the names do not fit. */
export function contentText(screen: Screen, partition: number, width: number): string {
  if (partition === 0) {
    return truncateText(`catalog: ${catalogText}`, width);
  }
  const { value, error } = readContent(screen, partition, false);
  if (value === undefined) {
    return error === undefined ? '…' : 'unknown';
  }

  const { queues, topics } = value;
  const hidden = queues.hidden + topics.hidden;
  const textWith = (count: number): string =>
    [
      namesText('queue', queues, count),
      namesText('topic', topics, count),
      hidden > 0 && `${thousandsText(hidden)} hidden`,
    ]
      .filter(Boolean)
      .join(' · ');

  let count = Math.max(queues.names.length, topics.names.length);
  while (count > 0 && textWith(count).length > width) {
    count -= 1;
  }
  return truncateText(textWith(count) || zeroSign, width);
}

/** Formats up to `count` names: `queues a, b`, or `312 queues: a, b, …`. */
function namesText(noun: string, { names, total }: Names, count: number): string {
  if (total === 0) {
    return '';
  }
  const shown = names.slice(0, count);
  if (shown.length === total) {
    return `${noun}${total === 1 ? '' : 's'} ${shown.join(', ')}`;
  }
  return commaCountText(total, noun) + (count === 0 ? '' : `: ${shown.join(', ')}, …`);
}

/** A partition's queues and topics, for its details. */
export function contentFacts(screen: Screen, partition: number): LabelledValues {
  if (partition === 0) {
    return { Holds: catalogText };
  }
  const { value, error } = readContent(screen, partition, true);
  if (value === undefined) {
    return { Holds: unknownText(error) };
  }
  return {
    Topics: allNamesText('topic', value.topics),
    Queues: allNamesText('queue', value.queues),
  };
}

function allNamesText(noun: string, { names, total, hidden }: Names): string {
  const more = total > names.length && `${thousandsText(total - names.length)} more`;
  const parts = [names.join(', '), more, hiddenText({ [noun]: hidden })];
  return parts.filter(Boolean).join(', and ') || 'none';
}
