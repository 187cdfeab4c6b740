/**
 * Makes pictures of the screen as SVG files.
 *
 *     npm run picture [-- FILE]                  the moving picture of the README; needs tmux and ZooKeeper
 *     npm run picture -- --view topics [--size 80x24] [--light] FILE       one frame of the current context
 *     tmux capture-pane -pe | npm run picture -- --stdin [--light] FILE    whatever a terminal shows
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { drawSvg } from './draw-svg.ts';
import { frameMs, main, recordDemo } from './record-demo.ts';
import { readCells } from './terminal-cells.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    view: { type: 'string' },
    size: { type: 'string', default: '120x40' },
    stdin: { type: 'boolean' },
    light: { type: 'boolean' },
  },
});
const { view, size, stdin, light: isLight } = values;
const isStill = stdin || view !== undefined;
const [file = isStill ? `${view ?? 'screen'}.svg` : 'docs/tools/pictures/screen.svg'] = positionals;
const bytesMax = 500_000;

function still(): string {
  if (view === undefined) {
    return readFileSync(0, 'utf8');
  }
  const words = [main, 'ui', '--snapshot', '--color', '--view', view, '--size', size];
  const env = { ...process.env, COLORFGBG: isLight ? '0;15' : '15;0' };
  const { status, stdout } = spawnSync(process.execPath, words, {
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  return status === 0 ? stdout.toString() : process.exit(status ?? 1);
}

const title = isStill
  ? 'chasqui'
  : 'chasqui: a flood, a failing currency and an unhealthy worker are named and repaired, and a node dies';
const frames = isStill ? [still()] : await recordDemo();
writeFileSync(file, drawSvg(frames.map(readCells), { title, isLight, frameMs }));
const { size: bytes } = statSync(file);
console.log(`wrote ${file}, ${Math.round(bytes / 1_000)} kB`);
if (bytes > bytesMax) {
  throw new Error(
    `The picture is larger than ${bytesMax / 1_000} kB. Shorten a scene in record-demo.ts.`,
  );
}
