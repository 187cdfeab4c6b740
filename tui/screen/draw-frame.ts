import { footerLine, statusLines, tabsLine, topLine } from './header-and-footer.ts';
import { keysOf } from './key-bindings.ts';
import type { Page } from './page.ts';
import { pageActions } from './page-actions.ts';
import type { Screen } from './screen.ts';
import {
  type Area,
  type Box,
  insideOf,
  isTooSmall,
  type Size,
  smallestSize,
  withBorder,
} from './terminal/areas-and-borders.ts';
import { keyLabel } from './terminal/input-events.ts';
import {
  fitLine,
  type Line,
  lineText,
  lineWidth,
  overlayLine,
  paragraph,
  span,
} from './terminal/styled-line.ts';

/** The content of a pane, and its position. */
export interface DrawnPane extends Box {
  readonly area: Area;
  readonly isFocused: boolean;
  /** Whether the pane hides other panes. */
  readonly isDialog: boolean;
}

/** The records that the components in terminal/components/ draw. */
export interface Picture {
  readonly size: Size;
  /** The top line and the tabs. */
  readonly header: readonly Line[];
  /** A later pane lies over the earlier ones. */
  readonly panes: readonly DrawnPane[];
  /** The status and the keys. A long status lies over the panes. */
  readonly footer: readonly Line[];
}

export interface ScreenFrame {
  readonly picture: Picture;
  /**
   * The picture as rows of spans, to find the span that a click hits. Ink draws everything that
   * users see.
   */
  readonly rows: readonly Line[];
  /** The frame for a screen reader: the focused pane, the status and the keys. */
  spoken(): string;
  /**
   * Changes when a screen reader should speak again. Numbers that change by themselves do not
   * change it.
   */
  readonly moment: string;
  /** Whether the focused pane waits for the node. */
  readonly isLoading: boolean;
}

interface InputState {
  /** The number of keys typed ahead, while the user is kept waiting. */
  readonly waiting: number | undefined;
  readonly inputCount: number;
  /** Presses a key, for a click on the footer. */
  press(key: string): void;
}

/** Collects the content of the bars and of the visible panes. */
export function drawFrame(screen: Screen, { waiting, inputCount, press }: InputState): ScreenFrame {
  const { size, pages } = screen;
  if (isTooSmall(size)) {
    return tooSmallFrame(screen);
  }
  const focused = screen.focused();
  const panes = drawPanes(screen);
  // A long status lies over the panes, but not over a dialog. A prompt takes its row.
  const dialogEnds = panes.map(({ isDialog, area }) => (isDialog ? area.top + area.height : 0));
  const statusRows = size.height - 1 - Math.max(0, ...dialogEnds);
  const footer = [...statusLines(screen, waiting).slice(0, statusRows), footerLine(screen, press)];
  const { feedback, notice } = screen.activity;
  const isLoading = focused?.isLoading?.();
  const moment = [
    inputCount,
    pages.length,
    isLoading,
    feedback?.text,
    notice?.text,
    !screen.connection.totals().error,
  ];
  const picture = { size, header: [topLine(screen), tabsLine(screen)], panes, footer };
  return frameOf(picture, moment.join(), () => spokenText(picture), isLoading);
}

function drawPanes(screen: Screen): DrawnPane[] {
  const { pages } = screen;
  const focused = screen.focused();
  const visible = pages.slice(pages.findLastIndex((page) => !page.isDialog));
  const placed = visible.flatMap((page) =>
    screen.layout(page).map(([pane, area]) => ({ page, pane, area })),
  );
  const dialog = placed.findIndex(
    ({ page, pane, area }) => pane === focused && page.isDialog && area.height > 1,
  );
  return placed.map(({ page, pane, area }, index) => {
    const { isDialog = false } = page;
    // A list keeps its cursor under the prompt of its search, because ↓ moves it.
    const hasCursor = pane === focused || (dialog < 0 && pane === screen.focused(page));
    const box = withWorkingKeys(screen, page, pane.draw(insideOf(area), hasCursor));
    return { ...(index < dialog ? dimmed(box) : box), area, isFocused: pane === focused, isDialog };
  });
}

/** Blanks the rows of a pane that teach a key which does not work now. */
function withWorkingKeys(screen: Screen, page: Page, box: Box): Box {
  if (!box.lines.some(([first]) => first?.teaches)) {
    return box;
  }

  const working = pageActions(screen, page)
    .filter((action) => screen.refusalOf(action) === undefined)
    .flatMap(({ key }) => keysOf(key).map(keyLabel));
  const isWrong = ([first]: Line) => first?.teaches && !working.includes(first.teaches);
  return { ...box, lines: box.lines.map((line) => (isWrong(line) ? [] : line)) };
}

/** The cell of the screen at which typed text appears, if the focused pane has a field. */
export function textCursorOf(panes: readonly DrawnPane[]): { x: number; y: number } | undefined {
  const pane = panes.find(({ isFocused }) => isFocused);
  if (pane === undefined) {
    return undefined;
  }
  const { area, lines } = pane;
  const inside = insideOf(area);
  const border = (area.height - inside.height) / 2;
  for (const [row, line] of lines.slice(0, inside.height).entries()) {
    const index = line.findIndex(({ token }) => token === 'cursor');
    if (index < 0) {
      continue;
    }
    const column = Math.min(lineWidth(line.slice(0, index)), inside.width - 1);
    return { x: area.left + border + column, y: area.top + border + row };
  }
  return undefined;
}

function dimmed({ title, foot = [], lines }: Box): Box {
  const dim = (line: Line): Line => [span(lineText(line), 'behind-dialog')];
  return { title: dim(title), foot: dim(foot), lines: lines.map(dim) };
}

function frameOf(
  picture: Picture,
  moment: string,
  spoken: () => string,
  isLoading = false,
): ScreenFrame {
  let rows: Line[] | undefined;
  return {
    picture,
    moment,
    spoken,
    isLoading,
    get rows() {
      rows ??= rowsOf(picture);
      return rows;
    },
  };
}

function rowsOf({ size: { width, height }, header, panes, footer }: Picture): Line[] {
  const rows = Array.from({ length: height }, (_, row) => fitLine(header[row] ?? [], width));
  for (const pane of panes) {
    const { left, top } = pane.area;
    for (const [row, line] of withBorder(pane, pane.area, pane.isFocused)
      .slice(0, height - top)
      .entries()) {
      rows[top + row] = overlayLine(rows[top + row]!, left, line);
    }
  }
  return [...rows.slice(0, height - footer.length), ...footer.map((line) => fitLine(line, width))];
}

function tooSmallFrame({ size, activity }: Screen): ScreenFrame {
  const { width, height } = size;
  const text = `chasqui\ntoo small: ${width}×${height}\nneeds ${smallestSize.width}×${smallestSize.height}\n${activity.feedback?.text ?? 'q quits'}`;
  return frameOf(
    { size, header: paragraph(text, width).slice(0, height), panes: [], footer: [] },
    text,
    () => text,
  );
}

function spokenText({ panes, footer }: Picture): string {
  const { title = [], lines = [], spoken } = panes.find(({ isFocused }) => isFocused) ?? {};
  const texts = [
    lineText(title),
    ...(spoken === undefined ? lines.map(lineText) : [spoken]),
    ...footer.slice(0, -1).map(lineText),
    `Keys: ${lineText(footer.at(-1)!)}`,
  ];
  return texts
    .map((text) => text.replace(/[\s\u2500-\u259f\u2800-\u28ff·]+/g, ' ').trim())
    .filter((text) => text !== '')
    .join('\n');
}
