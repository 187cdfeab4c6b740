import { eventHelp, eventTable } from '../../proto/event-table.ts';
import { code, page, prose, table } from './markdown.ts';

export function eventsSection(): string {
  const rows = Object.entries(eventTable).map(([name, { level, text }]) => [
    `[${code(name)}](${eventHelp(name)})`,
    level,
    prose(text),
  ]);
  return page(
    '## Events',
    'A node logs one line for each event, with the code in `event` and the values in braces as fields. `chasqui cluster events` shows the newest thousand of each node, and `--follow` waits for more. Programs can use `GET /v1/cluster/events`.',
    'Codes and field names are stable; the texts may change. Each code links to what you can do.',
    table(['code', 'level', 'what it says'], rows),
  );
}
