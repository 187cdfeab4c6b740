// biome-ignore-all lint/suspicious/noArrayIndexKey: rows and panes are identified by their position
import { Box, useCursor } from 'ink';
import { type Picture, textCursorOf } from '../../draw-frame.ts';
import { type Area, contains } from '../areas-and-borders.ts';
import type { Line } from '../styled-line.ts';
import { Pane } from './pane.tsx';
import { memoByContent, Row } from './row.tsx';

/** The whole screen. If nothing in it has changed, Ink does no work. */
export const ScreenLayout = memoByContent(function ScreenLayout({
  size,
  header,
  panes,
  footer,
}: Picture) {
  const cursor = textCursorOf(panes);
  const shown = panes.filter(
    ({ area }, index) => !panes.slice(index + 1).some((over) => covers(over.area, area)),
  );
  return (
    <Box {...size} flexShrink={0} flexDirection="column" justifyContent="space-between">
      <Bar lines={header} width={size.width} />
      {shown.map((pane, index) => (
        <Pane key={panes.indexOf(pane)} {...pane} isDialog={pane.isDialog && index > 0} />
      ))}
      <Bar lines={footer} width={size.width} />
      {cursor && <TextCursor {...cursor} />}
    </Box>
  );
});

/** Shows the terminal's own cursor, at which an input method opens. */
function TextCursor(position: { readonly x: number; readonly y: number }) {
  useCursor().setCursorPosition(position);
  return null;
}

const covers = (over: Area, { left, top, width, height }: Area): boolean =>
  contains(over, left, top) && contains(over, left + width - 1, top + height - 1);

/** The rows at the top or at the bottom. More than two of them reach into the panes. */
const Bar = memoByContent(function Bar({
  lines,
  width,
}: {
  readonly lines: readonly Line[];
  readonly width: number;
}) {
  return (
    <Box flexDirection="column">
      {lines.map((line, row) => (
        <Row key={row} line={line} width={width} isOpaque={lines.length > 2} />
      ))}
    </Box>
  );
});
