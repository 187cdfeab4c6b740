import { dotsOf } from '../../../tui/screen/terminal/braille-dot-bits.ts';
import { graphemes, textWidth } from '../../../tui/screen/terminal/text-width.ts';
import type { CellRun, Colour } from './terminal-cells.ts';

/**
 * The size of a cell in the picture's own units. They keep coordinates whole, and so the file
 * small.
 */
const cell = { width: 12, height: 26 } as const;
const margin = 18;
const pixelsPerUnit = 0.7;
/** The background, the colour of plain text, and the terminal's sixteen colours. */
const palettes = {
  dark: [
    '#16181d',
    '#d7dae0',
    '#3f4451',
    '#e06c75',
    '#98c379',
    '#e5c07b',
    '#61afef',
    '#c678dd',
    '#56b6c2',
    '#d7dae0',
    '#5c6370',
    '#ff7b86',
    '#b1e18b',
    '#efcf8a',
    '#79c0ff',
    '#d68fe8',
    '#6fd3df',
    '#ffffff',
  ],
  light: [
    '#ffffff',
    '#000000',
    '#000000',
    '#990000',
    '#00a600',
    '#999900',
    '#0000b2',
    '#b200b2',
    '#00a6b2',
    '#bfbfbf',
    '#666666',
    '#e50000',
    '#00d900',
    '#e5e500',
    '#0000ff',
    '#e500e5',
    '#00e5e5',
    '#e5e5e5',
  ],
} as const;

interface PictureOptions {
  readonly title: string;
  readonly isLight?: boolean | undefined;
  /** The time for which each frame of a moving picture is shown. */
  readonly frameMs?: number;
}

/**
 * Converts screens to SVG. Several screens become a moving picture, which stands still if the
 * viewer wishes that.
 */
export function drawSvg(
  frames: readonly CellRun[][][],
  { title, isLight, frameMs = 500 }: PictureOptions,
): string {
  const width = Math.max(...frames.flat().map(widthOf)) + 2 * margin;
  const height = Math.max(...frames.map(({ length }) => length)) * cell.height + 2 * margin;
  const palette = palettes[isLight ? 'light' : 'dark'];
  const drawRow = (runs: readonly CellRun[], row: number) =>
    runs.flatMap((run, at) =>
      drawRun(run, margin + widthOf(runs.slice(0, at)), margin + row * cell.height, palette),
    );
  const drawn = frames.map((rows) => rows.flatMap(drawRow));
  const layer = (isBackground: boolean) =>
    showings(
      drawn.map((all) => new Set(all.filter((each) => each.startsWith('<rect') === isBackground))),
    );
  const groups = [...layer(true), ...layer(false)].map(({ from, length, elements }) => {
    const animation = `f${length} ${frames.length * frameMs}ms ${from * frameMs}ms step-end infinite`;
    return `<g${from > 0 ? ' class="later"' : ''} style="animation:${animation}">${elements.join('')}</g>`;
  });
  const keyframes = (length: number) =>
    `@keyframes f${length}{0%{visibility:visible}${(100 * length) / frames.length}%,to{visibility:hidden}}`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${Math.round(width * pixelsPerUnit)}" height="${Math.round(height * pixelsPerUnit)}" viewBox="0 0 ${width} ${height}" xml:space="preserve">`,
    `<title>${escapeXml(title)}</title>`,
    `<style>svg{font:20px ui-monospace,Menlo,Consolas,'DejaVu Sans Mono',monospace}text{white-space:pre}path{fill:none}`,
    dotStyle,
    '.later{visibility:hidden}@media (prefers-reduced-motion:no-preference){',
    ...frames.slice(1).map((_, index) => keyframes(index + 1)),
    `}</style><rect width="100%" height="100%" rx="12" fill="${palette[0]}"/>`,
    ...groups,
    '</svg>\n',
  ].join('\n');
}

const widthOf = (runs: readonly CellRun[]): number =>
  cell.width * textWidth(runs.map(({ text }) => text).join(''));

/**
 * Groups elements by the stretch of frames in which they stay the same, so that each is written
 * once.
 */
function showings(frames: readonly Set<string>[]) {
  return frames.flatMap((frame, from) => {
    const lengthOf = (element: string): number => {
      const end = frames.findIndex((later, index) => index > from && !later.has(element));
      return (end < 0 ? frames.length : end) - from;
    };
    const added = [...frame].filter((element) => !frames[from - 1]?.has(element));
    return [...Map.groupBy(added, lengthOf)].map(([length, elements]) => ({
      from,
      length,
      elements,
    }));
  });
}

/**
 * The paths that replace borders and bars, because fonts leave gaps between them. Each starts at a
 * cell's top left.
 */
const strokes: Readonly<
  Record<string, readonly [width: number, dx: number, dy: number, path: string]>
> = {
  '─': [1.7, 0, 13, 'h12'],
  '│': [1.7, 6, 0, 'v26'],
  '┃': [4, 6, 0, 'v26'],
  '╭': [1.7, 12, 13, 'q-6 0-6 13'],
  '╮': [1.7, 0, 13, 'q6 0 6 13'],
  '╰': [1.7, 12, 13, 'q-6 0-6-13'],
  '╯': [1.7, 0, 13, 'q6 0 6-13'],
  ...Object.fromEntries(
    [...'▁▂▃▄▅▆▇█'].map((bar, index) => [bar, [11, 6, 26, `v-${Math.round(3.25 * (index + 1))}`]]),
  ),
};

/** The style of Braille. Its paths count in dots, and a dashed line draws a whole row of them. */
const dotStyle =
  `.dots{transform:translate(${margin}px,${margin + cell.height / 8}px) scale(${cell.width / 2},${cell.height / 4});` +
  'stroke-width:.68;stroke-linecap:round;stroke-dasharray:.01 .99;stroke-dashoffset:.5}';

/**
 * The path of all Braille in a text that begins at this cell. It has one line for each run of dots.
 */
function dotPath(text: string, column: number, row: number): string {
  const dotRows: string[] = ['', '', '', ''];
  let x = 2 * column;
  for (const each of graphemes(text)) {
    for (const dot of dotsOf(each) ?? []) {
      dotRows[dot.row] = `${dotRows[dot.row]!.padEnd(x + dot.column)}o`;
    }
    x += 2 * textWidth(each);
  }
  const lineOf = (dots: string, y: number): string =>
    dots.replace(/( *)(o+)/g, (_, gap: string, run: string, at: number) =>
      at === 0 ? `M${gap.length} ${4 * row + y}h${run.length}` : `m${gap.length} 0h${run.length}`,
    );
  return dotRows.map(lineOf).join('');
}

function drawRun(
  { text, style }: CellRun,
  left: number,
  top: number,
  palette: readonly string[],
): string[] {
  const css = (colour: Colour) => (typeof colour === 'number' ? palette[colour + 2] : colour);
  const front = css(style.foreground) ?? palette[1];
  const back = css(style.background);
  const [ink, paper] = style.inverse ? [back ?? palette[0], front] : [front, back];
  const faint = style.dim ? ' opacity=".6"' : '';
  const font = `${style.bold ? ' font-weight="bold"' : ''}${style.underline ? ' text-decoration="underline"' : ''}`;
  let end = left;
  const drawn = pieces(text.replace(/[\u2800-\u28ff]/g, ' ')).flatMap((piece) => {
    const x = end;
    end += textWidth(piece) * cell.width;
    const [thickness] = strokes[piece[0]!] ?? [];
    if (thickness) {
      return `<path stroke="${ink}" stroke-width="${thickness}"${faint} d="${pathOf(piece, x, top)}"/>`;
    }
    const position = `x="${x}" y="${top + 20}"${piece.length > 2 ? ` textLength="${end - x}"` : ''}`;
    return piece.trim() === ''
      ? []
      : `<text fill="${ink}"${faint}${font} ${position}>${escapeXml(piece)}</text>`;
  });
  const dots = dotPath(text, (left - margin) / cell.width, (top - margin) / cell.height);
  if (dots !== '') {
    drawn.push(`<path class="dots" stroke="${ink}"${faint} d="${dots}"/>`);
  }
  if (paper) {
    drawn.push(
      `<rect x="${left}" y="${top}" width="${end - left}" height="${cell.height}" fill="${paper}"/>`,
    );
  }
  return drawn;
}

/**
 * Splits text into words, gaps and rows of shapes. A rare character stands alone, because its font
 * may be wider.
 */
function pieces(text: string): string[] {
  const all = [...graphemes(text)];
  const kindOf = (each: string) =>
    /^[ -~·]$/.test(each) ? 'text' : (strokes[each]?.[0] ?? Number.NaN);
  const found: string[] = [];
  for (const [index, each] of all.entries()) {
    found.push((index > 0 && kindOf(all[index - 1]!) === kindOf(each) ? found.pop() : '') + each);
  }
  return found.flatMap((piece) => piece.split(/(^ +| {5,}| +$)/)).filter((piece) => piece !== '');
}

function pathOf(shapes: string, left: number, top: number): string {
  const parts = [...shapes.matchAll(/─+|./g)].map(({ 0: part, index }) => {
    const [, dx, dy, path] = strokes[part[0]!]!;
    return `M${left + index * cell.width + dx} ${top + dy}${part.length > 1 ? `h${part.length * cell.width}` : path}`;
  });
  return parts.join('');
}

function escapeXml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
