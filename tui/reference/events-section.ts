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
    'A node writes one line to its log for each event. The field `event` of that line has the code, and each name in braces below is a further field. `chasqui cluster events` shows the newest thousand events of each node, and `--follow` waits for more. Programs can use `GET /v1/cluster/events`.',
    'Codes and field names are stable; the texts may change. Each code links to the section that says what you can do.',
    table(['code', 'level', 'what it says'], rows),
  );
}
