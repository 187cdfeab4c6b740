import { limits } from '../../../proto/limits.ts';
import type { TopicMessageJson } from '../../client/client.ts';
import { defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { pageByPage } from '../connection/page-by-page.ts';
import { flag, integer, type Option, text } from '../option.ts';
import { defined } from '../parse/defined.ts';
import { instantOf, unixTime } from '../parse/instant.ts';
import { SearchProgress } from '../print/search-progress.ts';
import { table } from '../print/view.ts';
import { payloadText } from '../queue/message-view.ts';
import { searchOption } from '../search-option.ts';
import { topicArgument } from './topic-argument.ts';

const countDefault = 100;

const from: Option<string | undefined> = {
  describe: 'Begin at an offset, a time, or 2h for two hours ago; default the first message that is kept',
  placeholder: 'where',
  absent: undefined,
  parse: (typed) => {
    const [, named, offset] = /^(offset:)?(\d{1,15})$/.exec(typed) ?? [];
    if (offset !== undefined) {
      const time = named === undefined ? unixTime(offset) : undefined;
      if (time === undefined) return offset;
      throw usageError(
        `${typed} looks like a Unix time. For messages since then, write --from ${time}; for that offset, --from offset:${typed}.`,
      );
    }
    const time = instantOf(typed, Date.now());
    if (time !== undefined) return time;
    throw usageError(`"${typed}" is not an offset, a time like 2030-01-31T12:00:00Z or a duration like 2h.`);
  },
};

export const read = defineCommand({
  name: 'topic read',
  summary: 'Read the messages that a topic keeps, without consuming them',
  details: 'In order within each partition.',
  arguments: { topic: topicArgument },
  options: {
    from,
    filter: text('filter', 'Only addresses that match it; quote it'),
    search: searchOption,
    newest: flag(`The latest messages, newest first; at most ${limits.browsePayloadsMax}`),
    count: integer(`Show at most this many; default ${countDefault}`),
  },
  examples: [
    'chasqui topic read orders',
    "chasqui topic read orders --filter 'orders/*/created' --from 2h",
    "chasqui topic read orders --search 'key:order-42 !test'",
    "chasqui topic read orders --newest --count 10 --json | jq -c '.payload'",
  ],
  client: true,
  view: () =>
    table<TopicMessageJson>('There is no such message.', [
      { title: 'MESSAGE', cell: ({ id }) => id },
      { title: 'PUBLISHED', cell: ({ publishedAt }) => publishedAt },
      { title: 'ADDRESS', cell: ({ address = '' }) => address },
      { title: 'KEY', cell: ({ key = '' }) => key },
      { title: 'PAYLOAD', cell: payloadText },
    ]),
  async *run({ args: { topic }, options, context }) {
    const { count = countDefault, newest, ...place } = options;
    if (newest && (place.from ?? place.search) !== undefined)
      throw usageError('--newest cannot be combined with --from or --search.');
    const query = { ...defined(place), ...(newest ? ({ order: 'newest' } as const) : {}) };
    const { topics } = await context.client();
    using progress = new SearchProgress(context, async () => (await topics.info(topic, context.call)).kept);
    const isMore = yield* pageByPage(count, limits.browsePayloadsMax, async (page) => {
      const answer = await topics.read(topic, { ...query, ...page }, context.call);
      await progress.answered(answer);
      return { rows: answer.messages, cursor: answer.cursor };
    });
    if (isMore) context.note('There are more; see further with --count or --from.');
  },
});
