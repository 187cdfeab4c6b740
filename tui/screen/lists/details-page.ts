import type { Action, Page } from '../page.ts';
import type { Screen } from '../screen.ts';
import { splitColumns, splitRows } from '../terminal/box.ts';
import { type Facts, factLines } from '../terminal/facts.ts';
import type { Line } from '../terminal/line.ts';
import { clamp } from '../terminal/numbers.ts';
import { List, type ListSpec } from './list.ts';
import { TextPane } from './text-pane.ts';

/** From this width on, the details are beside the list and not below it. */
const sideBySideWidth = 180;

interface Parts<Row> {
  readonly list: ListSpec<Row>;
  details(screen: Screen, row: Row): { title: Line; facts: Facts };
  actions(screen: Screen, row: Row | undefined): Action[];
}

/** A page with a list and the details of its selected row. */
export function detailsPage<Row>(screen: Screen, parts: Parts<Row>): Page {
  const details = new TextPane(({ width }) => {
    const { title = [], facts = {} } = list.selected === undefined ? {} : parts.details(screen, list.selected);
    return { title, lines: factLines(facts, width) };
  });
  const list: List<Row> = new List(screen, {
    actions: (row) => (row ? [{ key: 'open', label: 'details', run: () => screen.focus(details) }] : []),
    ...parts.list,
    onMove: () => {
      details.top = 0;
    },
  });
  return {
    layout: (area) => {
      if (list.selected === undefined) return [[list, area]];
      const [first, second] =
        area.width >= sideBySideWidth
          ? splitColumns(area, area.width - 76)
          : splitRows(area, clamp(list.rows.length + 3, 6, Math.floor(area.height / 2)));
      return [
        [list, first],
        [details, second],
      ];
    },
    actions: () => parts.actions(screen, list.selected),
    select: (name) => list.select(name),
  };
}
