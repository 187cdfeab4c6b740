import { timeOfDayText, zoneSuffix } from '../../text/number-text.ts';
import { List } from '../lists/list.ts';
import { TextPane } from '../lists/text-pane.ts';
import { type Page, placePanes } from '../page.ts';
import type { Screen } from '../screen.ts';
import { type LogEntry, toneSigns } from '../status-log-and-jobs.ts';
import { splitRows } from '../terminal/areas-and-borders.ts';
import { paragraph, span } from '../terminal/styled-line.ts';

/** Opens `@`: the user's actions as shell commands. */
export function openActivityLog(screen: Screen): void {
  const page = screen.keep(logPage);
  screen.close(page);
  screen.open(page);
}

function logPage(screen: Screen): Page {
  const list = new List<LogEntry>(screen, {
    title: 'Your actions as shell commands',
    noun: 'command',
    id: ({ id }) => String(id),
    scope: () => String(screen.activity.log[0]?.id),
    rows: () => ({ value: screen.activity.log }),
    searchText: ({ command = '', text }) => `${command} ${text}`,
    columns: [
      { title: `time${zoneSuffix()}`, text: ({ at }) => timeOfDayText(at), token: () => 'muted' },
      {
        title: '',
        text: ({ tone }) => toneSigns[tone][0],
        token: ({ tone }) => toneSigns[tone][1],
      },
      { title: 'command', cut: 'end', text: ({ command, text }) => command ?? `# ${text}` },
    ],
    empty: () => [
      'Nothing yet. Each of your actions appears here with the command that does the same in a shell.',
    ],
    copy: ({ command, text }) =>
      command === undefined ? [text, 'the text'] : [command, 'the command'],
  });
  const result = new TextPane(({ width }) => {
    const { command = '', text = '', tone = 'note', requestId } = list.selected ?? {};
    const request =
      requestId === undefined ? [] : paragraph(`Request ${requestId}`, width, 'muted');
    const lines = [
      ...paragraph(text, width, toneSigns[tone][1]),
      ...request,
      ...paragraph(command.slice(0, 10_000), width),
    ];
    return { title: [span('Result', 'title')], lines };
  });
  return { layout: (area) => placePanes([list, result], splitRows(area, area.height - 7)) };
}
