// The first page of the help: the keys of the current pane, under the headings of their groups.
import { keyGroups, keysOf } from '../key-bindings.ts';
import type { ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import type { Size } from '../terminal/areas-and-borders.ts';
import { keyLabel } from '../terminal/input-events.ts';
import { fitLine, type Line, lineWidth, span } from '../terminal/styled-line.ts';

interface ShownKey {
  readonly keys: string;
  readonly label: string;
  readonly isRefused: boolean;
}

interface ShownGroup {
  readonly heading: string;
  readonly keys: readonly ShownKey[];
}

interface Layout {
  /** The distance between the tab stops at which keys begin. */
  readonly tabWidth: number;
  readonly showsRefused: boolean;
  readonly hasBlankLines: boolean;
}

/** The layouts, from the most generous to the tightest. */
const layouts: readonly Layout[] = [
  { tabWidth: 23, showsRefused: true, hasBlankLines: true },
  { tabWidth: 17, showsRefused: false, hasBlankLines: true },
  { tabWidth: 17, showsRefused: false, hasBlankLines: false },
  { tabWidth: 1, showsRefused: false, hasBlankLines: false },
];
const headingWidth = 10;
const gapWidth = 2;

/** Draws the keys in the first layout that fits. If none fits, the caller must scroll. */
export function keyOverview(screen: Screen, actions: readonly ScreenAction[], size: Size): Line[] {
  const groups = shownGroups(screen, actions);
  const drawn = layouts.map((layout) =>
    groups.flatMap((group) => groupLines(group, layout, size.width)),
  );
  return drawn.find(({ length }) => length <= size.height) ?? drawn.at(-1)!;
}

function shownGroups(screen: Screen, actions: readonly ScreenAction[]): ShownGroup[] {
  const works = (action: ScreenAction): boolean => screen.refusalOf(action) === undefined;
  const shownKey = (meaning: string): ShownKey[] => {
    const bound = actions.filter(({ key }) => key === meaning);
    const action = bound.find(works) ?? bound[0];
    if (action === undefined) {
      return [];
    }
    return [{ keys: shortKeysText(action), label: action.label, isRefused: !works(action) }];
  };
  const views = { keys: `0-${screen.views.length - 1}`, label: 'switch view', isRefused: false };

  return Object.entries(keyGroups).map(([heading, table]) => {
    const keys = Object.keys(table).flatMap(shownKey);
    return { heading, keys: table === keyGroups.Move ? [views, ...keys] : keys };
  });
}

/** The first key of an action, and its further keys of one character. */
function shortKeysText({ key }: ScreenAction): string {
  const labels = keysOf(key).map(keyLabel);
  const short = labels.filter((label, index) => index === 0 || label.length === 1);
  return short.join(' ').replace('Shift-', '⇧');
}

/** Draws a heading, and wraps its keys beside it. A group without keys has no lines. */
function groupLines(group: ShownGroup, layout: Layout, width: number): Line[] {
  const { tabWidth, showsRefused, hasBlankLines } = layout;
  const cells = group.keys.filter(({ isRefused }) => showsRefused || !isRefused).map(keyCell);

  const rows: Line[] = [];
  for (const cell of cells) {
    const last = rows.at(-1) ?? [];
    const start = Math.ceil((lineWidth(last) + gapWidth) / tabWidth) * tabWidth;
    if (rows.length > 0 && headingWidth + start + lineWidth(cell) <= width) {
      rows[rows.length - 1] = [...fitLine(last, start), ...cell];
    } else {
      rows.push(cell);
    }
  }

  const heading = [span(` ${group.heading}`, 'title')];
  const lines = rows.map((row, at) => [...fitLine(at === 0 ? heading : [], headingWidth), ...row]);
  return hasBlankLines && lines.length > 0 ? [[], ...lines] : lines;
}

const keyCell = ({ keys, label, isRefused }: ShownKey): Line =>
  isRefused ? [span(`${keys} ${label}`, 'muted')] : [span(keys, 'key'), span(` ${label}`)];
