import type { Stats } from '../../client/client.ts';
import { omitUndefined } from '../../operations/omit-undefined.ts';
import { bytesText, rateText } from '../../text/number-text.ts';
import { defineCommand } from '../command.ts';
import { any, flag, integer } from '../option.ts';
import { text } from '../print/output-view.ts';

const waitMs = 20_000;

export const stats = defineCommand({
  name: 'stats',
  summary: 'Show rates and depths of the busiest queues',
  arguments: { queue: any('Only these queues', 'queue') },
  options: {
    follow: flag('Show them again whenever something changed, until Ctrl-C'),
    count: integer('How many queues; default 10'),
  },
  examples: ['chasqui stats', 'chasqui stats orders --follow --json'],
  client: true,
  stopsWithReader: true,
  stopsCleanly: ({ follow }) => follow,
  view: () => text(statsText),
  async *run({ args: { queue: names }, options: { follow, count = 10 }, context }) {
    const client = await context.client();
    const scope =
      names.length === 0
        ? { scope: 'top' as const, limit: count }
        : { scope: 'names' as const, names: [...names] };
    let cursor: string | undefined;
    do {
      const response = await client.stats(
        { ...scope, ...omitUndefined({ cursor }), ...(cursor === undefined ? {} : { waitMs }) },
        context.call,
      );
      if (response.cursor !== cursor) {
        yield response;
      }
      cursor = response.cursor;
    } while (follow);
  },
});

function statsText({ at, node, queues }: Stats): string {
  const width = Math.max(0, ...queues.map(({ name }) => name.length));
  const rates = ({ inPerSecond, outPerSecond }: { inPerSecond: number; outPerSecond: number }) =>
    `in ${rateText(inPerSecond)}/s, out ${rateText(outPerSecond)}/s`;
  return [
    `${at}  ${node.queues} queues, ${node.messages} messages, ${node.dead} dead, ${rates(node)}, redelivered ${rateText(node.redeliveredPerSecond)}/s, ${bytesText(node.rssBytes)} of memory`,
    ...queues.map(({ name, counts, postponed, rates: flow }) => {
      const { ready, leased, scheduled, dead } = counts;
      const part = postponed ? ` (${postponed} postponed)` : '';
      return `  ${name.padEnd(width)}  ${ready} ready, ${leased} leased, ${scheduled} scheduled${part}, ${dead} dead, ${rates(flow)}`;
    }),
  ].join('\n');
}
