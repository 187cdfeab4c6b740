import { graphemes, textWidth } from './text.ts';

/** Each ASCII character with the signs that it replaces. The first match counts, so whole blocks of Unicode come last. */
const replacements = Object.entries({
  '.': /[·…▂░◌\u2800-\u28ff]/,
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

/** Replaces all other characters with ASCII of the same width. Letters lose their accents, and the rest becomes `?`. */
export function toAscii(text: string): string {
  if (!/[^\n -~]/.test(text)) return text;
  const ascii = (each: string): string =>
    /^[\n -~]/.exec(each.normalize('NFD'))?.[0] ??
    replacements.find(([, signs]) => signs.test(each))?.[0] ??
    '?'.repeat(textWidth(each));
  return graphemes(text).map(ascii).join('');
}
