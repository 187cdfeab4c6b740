import type { Framed } from '../components/frame-lines.ts';
import { concernsHeight, type Panes } from '../layout/arrange-panes.ts';
import { fitText } from '../layout/fit-text.ts';
import { formatCount } from '../layout/format-quantity.ts';
import { wrapWords } from '../layout/wrap-text.ts';
import type { Concern, UiState } from '../state/ui-state.ts';
import { fitLine, type Line, span } from '../theme/line.ts';

/** What needs attention, the worst first. */
export function concernsView(state: UiState, panes: Panes): Framed {
  const { concerns } = state;
  const { all, selected, top } = concerns;
  const at = panes.messages;
  const height = concernsHeight(panes);
  const width = at.width - 2;
  const focused = state.focus === 'messages' && state.dialogs.length === 0;
  const aboutWidth = Math.min(Math.floor(width * 0.4), Math.max(8, ...all.map(({ about }) => about.length)));
  const row = all.findIndex(({ id }) => id === selected) + 1;
  return {
    at,
    title: [span(' Needs attention ', 'title'), span(all.length === 0 ? '' : `${formatCount(all.length)} `)],
    foot: all.length > height ? [span(` ${formatCount(row)} of ${formatCount(all.length)} `, 'muted')] : [],
    focused,
    lines:
      all.length === 0
        ? emptyLines(state, width)
        : all
            .slice(top, top + height)
            .map((concern) =>
              concernLine(concern, { width, aboutWidth, focused, isSelected: concern.id === selected }),
            ),
  };
}

const marks = { danger: '✖', warn: '!' } as const;

function concernLine(
  { about, text, tone }: Concern,
  row: { readonly width: number; readonly aboutWidth: number; readonly focused: boolean; readonly isSelected: boolean },
): Line {
  const name = fitText(about, row.aboutWidth);
  if (!row.isSelected) return [span('  '), span(`${marks[tone]} `, tone), span(`${name}  `), span(text, 'muted')];
  const token = row.focused ? 'selected' : 'selected-elsewhere';
  return fitLine([span(`▸ ${marks[tone]} ${name}  ${text}`, token)], row.width, token);
}

function emptyLines({ connection, home }: UiState, width: number): Line[] {
  if (!home.known) return [[], [span(connection.phase === 'live' ? '  Reading …' : '  Not known yet.', 'muted')]];
  const rest =
    'Dead letters, messages that nobody receives, paused queues, partitions without all copies and a full store show up here.';
  return [
    [],
    [span('  ✔ Nothing does.', 'ok')],
    ...wrapWords(rest, width - 4).map((text): Line => [span(`  ${text}`, 'muted')]),
  ];
}
