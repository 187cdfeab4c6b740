import { dotsOf } from './braille-dot-bits.ts';
import { graphemes, textWidth } from './text-width.ts';

/**
 * Each ASCII character with the signs that it replaces. The first match counts, so whole blocks of
 * Unicode come last.
 */
const replacements = Object.entries({
  '.': /[·…▂░◌]/,
  _: /[▁]/,
  ':': /[▃▄]/,
  '=': /[▅▆‖]/,
  '-': /[─━╌┄–—−]/,
  '|': /[│┃╎┆┊▏]/,
  x: /[✖✗×]/,
  o: /[○◇□]/,
  '<': /[←◀◂◃≤]/,
  '>': /[→▶▸▹▷›≥]/,
  '^': /[↑⇧▲▴△]/,
  v: /[↓▼▾▿▽]/,
  '+': /[✔✓\u2500-\u257f]/,
  '#': /[■\u2580-\u259f]/,
  '*': /[•★\u25a0-\u25fc]/,
});

/**
 * The character that is as high as the dots of a Braille cell. Dots that do not stand on the bottom
 * are a line.
 */
function brailleAscii(cell: string): string | undefined {
  const rows = dotsOf(cell)?.map(({ row }) => row);
  if (rows === undefined) {
    return undefined;
  }
  return (rows.includes(3) ? '#=:_' : '"--')[Math.min(...rows)] ?? ' ';
}

/**
 * Replaces all other characters with ASCII of the same width. Letters lose their accents, and the
 * rest becomes `?`.
 */
export function toAscii(text: string): string {
  if (!/[^\n -~]/.test(text)) {
    return text;
  }
  const ascii = (each: string): string =>
    /^[\n -~]/.exec(each.normalize('NFD'))?.[0] ??
    brailleAscii(each) ??
    replacements.find(([, signs]) => signs.test(each))?.[0] ??
    '?'.repeat(textWidth(each));
  return graphemes(text).map(ascii).join('');
}
