import { Box, type BoxProps } from 'ink';
import { use } from 'react';
import type { DrawnPane } from '../../draw-frame.ts';
import { borderLabel, insideOf } from '../areas-and-borders.ts';
import { toAscii } from '../ascii.ts';
import { type Line, lineWidth } from '../styled-line.ts';
import type { TerminalStyle } from '../terminal-style.ts';
import { styleChange, styleOf } from '../theme.ts';
import { memoByContent, Row, TerminalStyleContext } from './row.tsx';

/**
 * A pane or a dialog: a border with a title and a foot, around the rows of a table, a chart or a
 * text.
 */
export const Pane = memoByContent(function Pane({
  area,
  title,
  foot = [],
  lines,
  isFocused,
  isDialog,
}: DrawnPane) {
  const terminalStyle = use(TerminalStyleContext);
  const { width, height } = insideOf(area);
  const rows = Array.from(
    { length: isDialog ? height : Math.min(height, lines.length) },
    (_, row) => (
      // biome-ignore lint/suspicious/noArrayIndexKey: a row is identified by its position
      <Row key={row} line={lines[row] ?? []} width={width} isOpaque={isDialog} />
    ),
  );
  if (area.height === 1) {
    return (
      <Box position="absolute" {...area}>
        {rows}
      </Box>
    );
  }
  return (
    <Box
      position="absolute"
      {...area}
      flexDirection="column"
      borderStyle={borderOf(terminalStyle, isFocused)}
    >
      {rows}
      <Label line={borderLabel(title, width)} position={{ top: -1, left: 0 }} />
      <Label line={borderLabel(foot, width)} position={{ bottom: -1, right: 0 }} />
    </Box>
  );
});

/**
 * The characters of a border, in the theme's style. The style of an edge begins and ends in its
 * corners.
 */
function borderOf(
  terminalStyle: TerminalStyle,
  isFocused: boolean,
): NonNullable<BoxProps['borderStyle']> {
  const style = styleOf({ token: isFocused ? 'border-focused' : 'border' }, terminalStyle);
  const sign = (text: string) => (terminalStyle.isAscii ? toAscii(text) : text);
  const start = styleChange([], style);
  const end = styleChange(style, []);
  return {
    topLeft: start + sign('╭'),
    top: sign('─'),
    topRight: sign('╮') + end,
    left: start + sign('│') + end,
    right: start + sign('│') + end,
    bottomLeft: start + sign('╰'),
    bottom: sign('─'),
    bottomRight: sign('╯') + end,
  };
}

/** A text on a border. */
function Label({ line, position }: { readonly line: Line; readonly position: BoxProps }) {
  const width = lineWidth(line);
  return (
    width > 0 && (
      <Box position="absolute" width={width} {...position}>
        <Row line={line} width={width} isOpaque />
      </Box>
    )
  );
}
