import { fitLine, type Line, lineWidth, span } from './styled-line.ts';

export interface Size {
  readonly width: number;
  readonly height: number;
}

export interface Area extends Size {
  readonly left: number;
  readonly top: number;
}

/** The content of a pane. Missing lines are blank, and surplus lines and columns are cut. */
export interface Box {
  readonly title: Line;
  /** Text at the right end of the lower border. */
  readonly foot?: Line;
  readonly lines: readonly Line[];
  /** The text for a screen reader, if it should not read all lines. */
  readonly spoken?: string | undefined;
}

/** Splits an area into its first `height` rows and the rest. */
export const splitRows = (area: Area, height: number): [Area, Area] => [
  { ...area, height },
  { ...area, top: area.top + height, height: area.height - height },
];

/** Splits an area into its first `width` columns and the rest. */
export const splitColumns = (area: Area, width: number): [Area, Area] => [
  { ...area, width },
  { ...area, left: area.left + width, width: area.width - width },
];

export function centered(area: Area, size: Size): Area {
  const width = Math.min(size.width, area.width);
  const height = Math.min(size.height, area.height);
  const left = area.left + Math.floor((area.width - width) / 2);
  return { left, top: area.top + Math.floor((area.height - height) / 2), width, height };
}

export const contains = (
  { left, top, width, height }: Area,
  column: number,
  row: number,
): boolean => column >= left && column < left + width && row >= top && row < top + height;

/** The space inside the border. An area of one row has no border. */
export const insideOf = ({ width, height }: Size): Size =>
  height === 1 ? { width, height } : { width: width - 2, height: height - 2 };

/** A title or a foot, cut to fit into a border of this inner width. */
export const borderLabel = (line: Line, width: number): Line =>
  lineWidth(line) === 0
    ? []
    : [span(' '), ...fitLine(line, Math.min(lineWidth(line), width - 2)), span(' ')];

/** Draws a box of this outer size as rows. */
export function withBorder(
  { title, foot = [], lines }: Box,
  size: Size,
  isFocused: boolean,
): Line[] {
  const { width, height } = insideOf(size);
  if (size.height === 1) {
    return [fitLine(lines[0] ?? [], width)];
  }
  const border = (text: string) => span(text, isFocused ? 'border-focused' : 'border');
  const rule = (beside: Line) => border('─'.repeat(Math.max(0, width - lineWidth(beside))));
  const upper = borderLabel(title, width);
  const lower = borderLabel(foot, width);
  const side = border('│');
  return [
    [border('╭'), ...upper, rule(upper), border('╮')],
    ...Array.from({ length: height }, (_, row) => [
      side,
      ...fitLine(lines[row] ?? [], width),
      side,
    ]),
    [border('╰'), rule(lower), ...lower, border('╯')],
  ];
}

export const smallestSize: Size = { width: 60, height: 16 };

export const isTooSmall = ({ width, height }: Size): boolean =>
  width < smallestSize.width || height < smallestSize.height;

/** Limits a value to a range. `min` wins if the range is empty. */
export const clamp = (value: number, min: number, max: number): number =>
  Math.max(min, Math.min(max, value));
