import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { extname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { withNodeSettings } from '../../tui/commands/serve/v8-and-malloc-settings.ts';
import type { Benchmark, Finding } from './harness/benchmark.ts';
import { readKilobytes, readThreadTimes, sumTimes } from './harness/measure.ts';

const program = join(import.meta.dirname, `../../tui/main${extname(import.meta.filename)}`);

export const idle: Benchmark = {
  name: 'idle',
  asks: 'The start time of chasqui serve, and its memory and CPU while nothing happens',
  async run({ seconds }) {
    using data = mkdtempDisposableSync(join(tmpdir(), 'chasqui-'));
    const since = performance.now();
    const args = [
      'serve',
      '--data',
      data.path,
      '--listen',
      'http://127.0.0.1:0',
      '--stop-with-parent',
    ];
    const settings = withNodeSettings({ execArgv: [], env: process.env });
    const node = fork(program, args, { ...settings, stdio: 'ignore' });
    const ended = once(node, 'exit');
    await using _node = { [Symbol.asyncDispose]: async () => void (node.kill() && (await ended)) };
    await Promise.race([once(node, 'message'), ended]);
    const findings: Finding[] = [
      { what: 'start', value: performance.now() - since, unit: 'ms', atMost: 2_000 },
    ];
    await sleep(seconds * 1_000);
    const before = sumTimes(readThreadTimes([node.pid!]));
    await sleep(seconds * 5_000);
    const percent = (sumTimes(readThreadTimes([node.pid!])) - before) / (seconds * 50_000);
    findings.push({
      what: 'resident memory',
      value: readKilobytes(node.pid!),
      unit: 'KB',
      atMost: 130 * 1024,
    });
    findings.push({ what: 'CPU', value: percent, unit: '% of a core', atMost: 0.3 });
    return { rows: [], findings, durability: { store: 'sqlite' } };
  },
};
