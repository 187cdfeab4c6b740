import { setTimeout as wait } from 'node:timers/promises';
import type { CallOptions, ClusterEvents } from '../../client/client.ts';
import { omitUndefined } from '../../operations/omit-undefined.ts';
import { safeText } from '../../text/safe-text.ts';
import { defineCommand } from '../command.ts';
import { flag } from '../option.ts';
import { type TableView, table, text, withCommandHints } from '../print/output-view.ts';
import { retryUntilResponse } from './retry-until-response.ts';

type ClusterEvent = ClusterEvents['events'][number];

const againMs = 1_000;

const eventTable: TableView<ClusterEvent> = table('Nothing has happened yet.', [
  { title: 'TIME', cell: ({ at }) => at },
  { title: 'NODE', cell: ({ node }) => node },
  { title: 'LEVEL', cell: ({ level }) => level },
  { title: 'EVENT', cell: ({ text }) => text },
]);

/** One event as a line. Columns have fixed widths, because later lines are not known yet. */
const line = ({ at, node, level, text }: ClusterEvent): string =>
  `${at}  ${node.padEnd(4)}  ${level.padEnd(5)}  ${safeText(text)}`;

export const events = defineCommand({
  name: 'cluster events',
  summary: 'Show events, such as failed nodes and deleted queues; for admins',
  details:
    'The command shows the newest thousand events of each node. After a restart, a node still has the events of the last day. The page docs/codes.md#events lists all kinds.',
  arguments: {},
  options: { follow: flag('Also show what happens from now on, until Ctrl-C') },
  examples: [
    'chasqui cluster events',
    'chasqui cluster events --follow',
    `chasqui cluster events --json | jq -r 'select(.level == "error").text'`,
  ],
  client: true,
  stopsWithReader: true,
  stopsCleanly: ({ follow }) => follow,
  view: ({ follow }) => withCommandHints(follow ? text(line) : eventTable),
  async *run({ options: { follow }, context }) {
    const client = await context.client();
    // Several nodes may report the same event, in different pages.
    const shown = new Set<string>();
    let cursor: string | undefined;
    for (;;) {
      const ask = (options: CallOptions) =>
        client.clusterEvents(omitUndefined({ cursor }), options);
      const page = await (cursor === undefined
        ? ask(context.call)
        : retryUntilResponse(context, ask));
      for (const event of page.events) {
        if (shown.has(event.id)) {
          continue;
        }
        shown.add(event.id);
        yield event;
      }
      cursor = page.cursor;
      if (!follow) {
        return;
      }
      await wait(againMs, undefined, { signal: context.signal });
    }
  },
});
