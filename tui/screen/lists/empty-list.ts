import { type HiddenCount, unlistedText } from '../../text/no-access-count-text.ts';
import type { Size } from '../terminal/areas-and-borders.ts';
import { type Line, paragraph, span } from '../terminal/styled-line.ts';

interface EmptyList {
  readonly noun: string;
  readonly search: string;
  readonly hidden: HiddenCount | undefined;
  empty(): readonly string[];
}

/** Draws the explanation of a list that has no rows. */
export function emptyListLines(list: EmptyList, { width, height }: Size): Line[] {
  const lines = paragraphsOf(list).flatMap((text): Line[] => {
    const [, key, rest] = /^(\S+)( {2}.*)/.exec(text) ?? [];
    return key === undefined
      ? paragraph(text, width)
      : [[{ ...span(` ${key}`, 'key'), teaches: key }, span(rest!)]];
  });
  return lines.length < height ? [[], ...lines] : lines;
}

function paragraphsOf({ noun, search, hidden = 0, empty }: EmptyList): readonly string[] {
  const unlisted = unlistedText(noun, hidden);
  if (search !== '') {
    return [`No ${noun} matches the filter. ${unlisted}`.trim(), 'Esc  clear the filter'];
  }
  if (hidden === 0) {
    return empty();
  }
  return [unlisted || `No ${noun}s that you may see.`, ...empty().slice(1)];
}
