import { footerLine, statusLines, tabsLine, topLine } from './bars.ts';
import type { Screen } from './screen.ts';
import { type Box, isTooSmall, smallestSize, withBorder } from './terminal/box.ts';
import { fitLine, type Line, lineText, overlayLine, paragraph, span } from './terminal/line.ts';

export interface Frame {
  readonly rows: readonly Line[];
  /** The frame for a screen reader: the focused pane, the status and the keys. */
  spoken(): string;
  /** Changes when a screen reader should speak again. Numbers that change by themselves do not change it. */
  readonly moment: string;
}

interface InputState {
  /** The number of keys typed ahead, while the user is kept waiting. */
  readonly waiting: number | undefined;
  readonly inputCount: number;
  /** Presses a key, for a click on the footer. */
  press(key: string): void;
}

/** Draws the whole screen. Ink could overlay the panes, but it measures some scripts differently from terminals. */
export function drawFrame(screen: Screen, { waiting, inputCount, press }: InputState): Frame {
  const { width, height } = screen.size;
  if (isTooSmall(screen.size)) return tooSmallFrame(screen);
  let rows = Array.from({ length: height }, () => fitLine([], width));
  const put = (lines: readonly Line[], top: number, left = 0): void => {
    for (const [index, line] of lines.slice(0, height - top).entries())
      rows[top + index] = overlayLine(rows[top + index]!, left, line);
  };
  const { pages } = screen;
  const focused = screen.focused();
  let focusedBox: Box = { title: [], lines: [] };
  let hasPrompt = false;
  for (const [pane, area] of pages
    .slice(pages.findLastIndex((page) => !page.isDialog))
    .flatMap((page) => screen.layout(page))) {
    const isBare = area.height === 1;
    const inside = isBare ? area : { width: area.width - 2, height: area.height - 2 };
    if (pane === focused && screen.page.isDialog && !isBare) rows = rows.map(dimmed);
    const box = pane.draw(inside, pane === focused);
    put(
      isBare ? [fitLine(box.lines[0] ?? [], area.width)] : withBorder(box, inside, pane === focused),
      area.top,
      area.left,
    );
    if (pane === focused) focusedBox = box;
    hasPrompt ||= area.top === height - 2;
  }
  const status = hasPrompt ? [] : statusLines(screen, waiting);
  const footer = footerLine(screen, press);
  put(
    [topLine(screen), tabsLine(screen)].map((line) => fitLine(line, width)),
    0,
  );
  put(
    [...status, footer].map((line) => fitLine(line, width)),
    height - 1 - status.length,
  );
  const { answer, notice } = screen.activity;
  const moment = [
    inputCount,
    pages.length,
    focused?.isLoading?.(),
    answer?.text,
    notice?.text,
    !screen.connection.totals().error,
  ];
  return { rows, moment: moment.join(), spoken: () => spokenText(focusedBox, status, footer) };
}

const dimmed = (line: Line): Line => [span(lineText(line), 'muted')];

function tooSmallFrame({ size: { width, height }, activity }: Screen): Frame {
  const text = `chasqui\ntoo small: ${width}×${height}\nneeds ${smallestSize.width}×${smallestSize.height}\n${activity.answer?.text ?? 'q quits'}`;
  return { rows: paragraph(text, width).slice(0, height), moment: text, spoken: () => text };
}

function spokenText({ title, lines, spoken }: Box, status: readonly Line[], footer: Line): string {
  const texts = [
    lineText(title),
    ...(spoken === undefined ? lines.map(lineText) : [spoken]),
    ...status.map(lineText),
    `Keys: ${lineText(footer)}`,
  ];
  return texts
    .map((text) => text.replace(/[\s\u2500-\u259f·]+/g, ' ').trim())
    .filter((text) => text !== '')
    .join('\n');
}
