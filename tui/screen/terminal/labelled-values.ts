import { type Line, lineWidth, span } from './styled-line.ts';
import { wrapWords } from './text-width.ts';

/** Wraps text after `start`. The following rows are indented as far, and begin with `stem`. */
export function hangingIndent(start: Line, text: string, width: number, stem = ''): Line[] {
  const indent = lineWidth(start);
  const below = [span(stem.padEnd(indent), 'muted')];
  return wrapWords(text, width - indent - 1).map((row, index) => [
    ...(index === 0 ? start : below),
    span(row),
  ]);
}

/** Values by their labels. A list takes a row for each item, and an empty value is left out. */
export type LabelledValues = Readonly<
  Record<string, string | readonly string[] | false | undefined>
>;

/** Draws labels in a column, with their values beside them. */
export function factLines(facts: LabelledValues, width: number): Line[] {
  const labelWidth = Math.max(...Object.keys(facts).map(({ length }) => length)) + 3;
  return Object.entries(facts).flatMap(([label, value]) => {
    const text = [value || []].flat().join('\n');
    return text === ''
      ? []
      : hangingIndent([span(` ${label}`.padEnd(labelWidth), 'muted')], text, width);
  });
}
