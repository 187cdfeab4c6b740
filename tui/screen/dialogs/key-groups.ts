import { groupOf, type Meaning } from '../keys.ts';
import { fitLine, type Line, span } from '../terminal/line.ts';

/** Arranges the keys of the help under headings. Each group goes to the shortest column. */
export function groupedKeys(cells: readonly (readonly [Meaning, Line])[], columnCount: number, width: number): Line[] {
  const columns = Array.from({ length: columnCount }, (): Line[] => []);
  for (const [heading, group] of Map.groupBy(cells, ([key]) => groupOf(key))) {
    const column = columns.reduce((a, b) => (b.length < a.length ? b : a));
    column.push(
      ...(column.length > 0 ? [[]] : []),
      [span(`${' '.repeat(10)}${heading}`, 'title')],
      ...group.map(([, line]) => line),
    );
  }
  return Array.from({ length: Math.max(...columns.map(({ length }) => length)) }, (_, row) =>
    columns.flatMap((column) => fitLine(column[row] ?? [], Math.floor(width / columnCount))),
  );
}
