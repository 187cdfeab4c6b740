import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { drawSvg } from './draw-svg.ts';
import { readCells } from './terminal-cells.ts';

const draw = (styled: string): string => drawSvg([readCells(styled)], { title: 'a <title>' });

test('text stays text, escaped, each phrase at its column', () => {
  const svg = draw('a<b      &c\n');
  assert.match(svg, /x="18" y="38" textLength="36">a&lt;b<\/text>/);
  assert.match(svg, /x="126" y="38">&amp;c<\/text>/);
  assert.match(svg, /<title>a &lt;title&gt;<\/title>/);
});

test('borders and bars are drawn as shapes', () => {
  const svg = draw('╭──╮\n│▇▁│\n╰──╯\n');
  assert.not.match(svg, /<text/);
  assert.match(svg, 'd="M30 31q-6 0-6 13M30 31h24M54 31q6 0 6 13"');
  assert.match(svg, 'd="M36 70v-23M48 70v-3"');
});

test('Braille is drawn as dots, with one line for each run of them', () => {
  const svg = draw('\n世⣀⣿ ⢀x');
  assert.not.match(svg, /[\u2800-\u28ff]/);
  assert.match(svg, '<path class="dots" stroke="#d7dae0" d="M6 4h2M6 5h2M6 6h2M4 7h4m3 0h1"/>');
  assert.match(svg, /x="90" [^>]*>x</);
});

test('inverse text swaps its colour with the background, dark or light', () => {
  const styled = '\u001b[7mx\u001b[27m\u001b[1;32my';
  assert.match(
    draw(styled),
    /<rect [^>]*fill="#d7dae0".*"#16181d"[^>]*>x<.*"#98c379" font-weight="bold"[^>]*>y</s,
  );
  assert.match(
    drawSvg([readCells(styled)], { title: '', isLight: true }),
    /fill="#000000".*"#ffffff"[^>]*>x</s,
  );
});

test('wide characters take two columns', () => {
  assert.match(draw('世x'), /x="42" [^>]*>x</);
});

test('a moving picture writes a text once for as long as it stays, and shows it only then', () => {
  const svg = drawSvg(['top\none', 'top\ntwo', 'top\ntwo', 'top\none'].map(readCells), {
    title: '',
    frameMs: 100,
  });
  const shown = [...svg.matchAll(/animation:(f\d) 400ms (\d+)ms.*>(\w+)<\/text>/g)].map((match) =>
    match.slice(1).join(),
  );
  assert.equal(shown, ['f4,0,top', 'f1,0,one', 'f2,100,two', 'f1,300,one']);
  assert.match(svg, '@keyframes f2{0%{visibility:visible}50%,to{visibility:hidden}}');
  assert.is(svg.match(/>top</g)?.length, 1);
});

test.run();
