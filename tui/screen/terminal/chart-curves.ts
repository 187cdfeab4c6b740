// The parts that all charts share: curves of Braille dots, the scale beside them, and the time axis
// below them.

import { timeOfDayText, zoneSuffix } from '../../text/number-text.ts';
import { dotBits, emptyCell } from './braille-dot-bits.ts';
import { type Line, overlayLine, span, type TextSpan } from './styled-line.ts';
import { textWidth } from './text-width.ts';

/**
 * The lowest and the highest dot of one column of a curve, counted from 0 at the bottom. `null` is
 * unknown.
 */
export type Stroke = readonly [low: number, high: number] | null;

/** The sign at the bottom of a chart for a time about which nothing is known. */
export const unknownSign = '·';

/** Draws two strokes in each cell, the top row first. A row is four dots high. */
export function curveRows(strokes: readonly Stroke[], height: number): string[] {
  const cells = Array.from({ length: height }, () =>
    new Array<number>(Math.ceil(strokes.length / 2)).fill(0),
  );
  for (const [x, stroke] of strokes.entries()) {
    if (stroke === null) {
      continue;
    }
    for (let y = stroke[0]; y <= stroke[1]; y++) {
      cells[height - 1 - (y >> 2)]![x >> 1]! |= dotBits[x % 2]![3 - (y % 4)]!;
    }
  }
  const blank = (row: number, x: number) =>
    row === height - 1 && !strokes[2 * x] && !strokes[2 * x + 1] ? unknownSign : ' ';
  return cells.map((bits, row) =>
    bits
      .map((dots, x) => (dots === 0 ? blank(row, x) : String.fromCharCode(emptyCell + dots)))
      .join(''),
  );
}

/** One row of the bracket at the right of a curve, with the values at its ends. */
export function scaleLabel(row: number, height: number, top: string, bottom: string): TextSpan {
  return span(row === 0 ? `┌ ${top}` : row === height - 1 ? `└ ${bottom}` : '│', 'muted');
}

/** A text, and the column at which it begins. */
export interface AxisLabel {
  readonly text: TextSpan;
  readonly column: number;
}

/** The seconds between two ticks. Each divides a day. */
const tickSteps = [
  1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 10_800, 21_600, 43_200, 86_400,
];

/**
 * The round local times from `from` to `until`, spread over `columns`. A tick moves with its time.
 */
export function timeTicks(from: number, until: number, columns: number): AxisLabel[] {
  const columnMs = Math.max(1, until - from) / columns;
  const fits = (seconds: number) => (1_000 * seconds) / columnMs >= (seconds < 60 ? 13 : 8);
  const stepMs = 1_000 * (tickSteps.find(fits) ?? 86_400 * Math.ceil((8 * columnMs) / 86_400_000));
  const offsetMs = 60_000 * new Date(until).getTimezoneOffset();
  const ticks: AxisLabel[] = [];
  for (
    let at = Math.ceil((from - offsetMs) / stepMs) * stepMs + offsetMs;
    at < until;
    at += stepMs
  ) {
    const time = timeOfDayText(at).slice(0, stepMs < 60_000 ? 8 : 5);
    const text = stepMs < 86_400_000 ? time : new Date(at).toDateString().slice(4, 10);
    ticks.push({ text: span(`└${text}`, 'muted'), column: Math.floor((at - from) / columnMs) });
  }
  return ticks;
}

/** The local time zone at an instant: `UTC`, `UTC-5` or `UTC+5:30`. */
export const zoneName = (at: number): string => zoneSuffix(new Date(at)).trim() || 'UTC';

/**
 * Puts labels into one row. A label that would touch an earlier one, or leave the row, is left out.
 */
export function labelLine(labels: readonly AxisLabel[], width: number): Line {
  const endOf = ({ text, column }: AxisLabel) => column + textWidth(text.text);
  const placed: AxisLabel[] = [];
  for (const label of labels) {
    const isFree = placed.every(
      (other) => endOf(other) < label.column || endOf(label) < other.column,
    );
    if (isFree && endOf(label) <= width) {
      placed.push(label);
    }
  }
  return placed.reduce<Line>(
    (line, { text, column }) => overlayLine(line, column, [text]),
    [span(' '.repeat(width))],
  );
}
