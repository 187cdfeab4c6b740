import { existsSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { testUnless } from '../test/rig/test-unless.ts';
import type { Scale } from './harness/benchmark.ts';
import { interfaces } from './interfaces.bench.ts';

const test = testUnless(
  existsSync('/proc/self/schedstat') ? undefined : 'no /proc/PID/task/TID/schedstat here',
);

test('the benchmark interfaces measures each protocol, the feed and the commands', async () => {
  const only = /^(SDK|REST|SQS|MQTT), (256 B|1 MiB)|^feed.*256 B|^command/;
  const scale: Partial<Scale> = { seconds: 0.2, rounds: 1, queues: 8, only, logProgress() {} };
  const { table, findings } = await interfaces.run(scale as Scale);

  const lines = table!.slice(1);
  assert.is(lines.length, 8);
  for (const [title, ...cells] of lines) {
    const cell = title!.startsWith('SDK') ? /^[\d.,]+$/ : /^[\d.,]+ \([\d.]+\)$/;
    assert.ok(
      cells.every((text) => cell.test(text)),
      `${title}: ${cells}`,
    );
  }

  assert.is(findings.length, 13);
  for (const { what, value } of findings) {
    assert.ok(value >= 0, `${what}: ${value}`);
  }
});

test.run();
