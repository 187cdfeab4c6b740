import { type Page, type Pane, placePanes, type ScreenAction, withSpareRows } from '../page.ts';
import type { Screen } from '../screen.ts';
import { clamp, splitColumns, splitRows } from '../terminal/areas-and-borders.ts';
import { factLines, type LabelledValues } from '../terminal/labelled-values.ts';
import type { Line } from '../terminal/styled-line.ts';
import { List, type ListSpec } from './list.ts';
import { TextPane } from './text-pane.ts';

/** From this width on, the details are beside the list and not below it. */
const sideBySideWidth = 180;

interface Parts<Row> {
  readonly list: ListSpec<Row>;
  details(screen: Screen, row: Row): { title: Line; facts: LabelledValues };
  actions(screen: Screen, row: Row | undefined): ScreenAction[];
  /** The pane for the rows that the list and the details do not need. */
  spare?(screen: Screen, row: Row): Pane;
}

/** A page with a list and the details of its selected row. */
export function detailsPage<Row>(screen: Screen, parts: Parts<Row>): Page {
  const details = new TextPane(({ width }) => {
    const { title = [], facts = {} } =
      list.selected === undefined ? {} : parts.details(screen, list.selected);
    return { title, lines: factLines(facts, width) };
  });
  const list: List<Row> = new List(screen, {
    actions: (row) =>
      row ? [{ key: 'open', label: 'details', run: () => screen.focus(details) }] : [],
    ...parts.list,
    onMove: () => {
      details.top = 0;
    },
  });
  return {
    layout: (area) => {
      const row = list.selected;
      if (row === undefined) {
        return [[list, area]];
      }
      const listRows = list.rows.length + 3;
      const spare = parts.spare?.(screen, row);
      const factRows =
        factLines(parts.details(screen, row).facts, Math.min(74, area.width - 2)).length + 2;
      const beside = placePanes([list, details], splitColumns(area, area.width - 76));
      if (area.width >= sideBySideWidth) {
        return withSpareRows(beside, Math.max(listRows, factRows), spare);
      }
      const [upper, lower] = splitRows(area, clamp(listRows, 6, Math.floor(area.height / 2)));
      return [[list, upper], ...withSpareRows([[details, lower]], factRows, spare)];
    },
    actions: () => parts.actions(screen, list.selected),
    select: (name) => list.select(name),
  };
}
