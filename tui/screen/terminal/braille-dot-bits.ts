/** The Braille cell without dots. Any other cell is this code plus the bits of its dots. */
export const emptyCell = 0x2800;

/** The bits of a cell's dots: the left column and the right one, each from the top. */
export const dotBits = [
  [0x01, 0x02, 0x04, 0x40],
  [0x08, 0x10, 0x20, 0x80],
] as const;

/** The dots of a Braille cell, counted from its top left. Any other character gives `undefined`. */
export function dotsOf(cell: string): { column: number; row: number }[] | undefined {
  const bits = cell.charCodeAt(0) - emptyCell;
  if (bits < 0 || bits > 0xff) {
    return undefined;
  }
  return dotBits.flatMap((rows, column) =>
    rows.flatMap((bit, row) => (bits & bit ? [{ column, row }] : [])),
  );
}
