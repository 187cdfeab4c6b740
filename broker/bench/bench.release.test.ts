import { existsSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { previousRelease } from '../test/compat/releases.ts';
import { testUnless } from '../test/rig/test-unless.ts';
import { startBroker } from './bench-broker.ts';
import { distance, stores } from './distance.bench.ts';
import { failures } from './failures.bench.ts';
import { features } from './features.bench.ts';
import type { Scale } from './harness/benchmark.ts';
import { reportResult } from './harness/report.ts';
import { atTheLimits } from './limits.bench.ts';
import { matches } from './matches.bench.ts';
import { receive, send } from './node.bench.ts';
import { screen } from './screen.bench.ts';
import { chasqui } from './steady/contenders.ts';
import { compareSteady } from './steady.bench.ts';
import { topics } from './topics.bench.ts';

const test = testUnless(
  existsSync('/proc/self/schedstat') ? undefined : 'no /proc/PID/task/TID/schedstat here',
);

/** A scale that runs every line of a benchmark, but is far too small for real results. */
const tinyScale: Scale = {
  seconds: 0.05,
  rounds: 1,
  peerRounds: 1,
  queues: 8,
  partitions: 16,
  backlog: 3_000,
  backlogMegabytes: 1,
  sendsPerSecond: 10,
  warmUp: 100,
  logProgress: () => {},
};

for (const benchmark of [send, receive]) {
  test(`the benchmark ${benchmark.name} reports rates and CPU times of a durable node`, async () => {
    const result = await benchmark.run(tinyScale);
    assert.ok(result.rows.length > 0);
    for (const { work, perSecond, clientMicros, nodeMicros } of result.rows) {
      const stats = [perSecond, clientMicros, nodeMicros.main, nodeMicros.writer];
      assert.ok(Math.min(...stats) > 0, `${work}: ${stats}`);
    }
    for (const { what, value } of result.findings) {
      assert.ok(Number.isFinite(value), `${what}: ${value}`);
    }
    assert.is(result.durability.synchronous, 'FULL');
    assert.match(reportResult(benchmark.name, result), result.findings[0]!.what);
  });
}

test('the benchmark steady fills every row for Chasqui', async () => {
  const ours = { name: 'Chasqui', start: chasqui(tinyScale, startBroker) };
  const { table } = await compareSteady([ours], tinyScale, { hasBacklog: true });
  assert.is(table!.length, 27);
  for (const [title, cell] of table!.slice(1)) {
    assert.match(cell!, /^(?:-?\d|falls behind)/, `${title}: ${cell}`);
  }
});

test('the benchmark distance has a value in every row, and names the stores that it leaves out', async () => {
  // Each start of a node takes seconds, so one database stands for all.
  const only = /^(a worker|an open).*Chasqui|^(?!an open).*PostgreSQL$|INSERT, MariaDB$/;
  const { table, remarks } = await distance.run({ ...tinyScale, only });
  const [headings, ...lines] = table!;
  for (const [title, ...cells] of lines) {
    assert.match(cells.join(''), /^\d[\d.,/ ×]*$/, `${title}: ${cells}`);
  }
  assert.ok(lines.some(([title]) => title!.endsWith(`Chasqui : ${previousRelease.version}`)));
  for (const store of ['SQLite', 'PostgreSQL', 'MariaDB', 'MySQL']) {
    assert.is.not(headings!.includes(store), remarks!.join().includes(`${store} is left out`));
  }
});

test('the benchmark stores measures only the rows that are asked for', async () => {
  const { table } = await stores.run({ ...tinyScale, only: /^one send.*SQLite/ });
  assert.equal(
    table!.slice(1).map(([title]) => title),
    ['one send, 0 ms away: p50 / p99 ms, Chasqui'],
  );
});

test('the benchmark topics reports CPU time, delays and syncs for each kind of consumer', async () => {
  const { table, remarks } = await topics.run({ ...tinyScale, only: /^(?!1,000).*Chasqui$/ });
  assert.is(table!.length, 6);
  for (const [title, ...cells] of table!.slice(1)) {
    assert.ok(Math.min(...cells.map(Number)) > 0, `${title}: ${cells} ${remarks!.at(-1)}`);
  }
});

test('the benchmark matches postpones, readies and deletes four fifths of the messages', async () => {
  const { findings } = await matches.run(tinyScale);
  assert.is(findings.filter(({ what, value }) => what.endsWith(': time') && value > 0).length, 3);
});

test('the benchmark features measures each feature with and without it, at two sizes', async () => {
  const { table } = await features.run(tinyScale);
  assert.ok(table!.length > 2);
  for (const [what, size, ...cells] of table!.slice(1)) {
    assert.match(`${cells[0]} ${cells[1]}`, /^-?[\d.]+ -?[\d.]+$/, `${what}, ${size}`);
  }
});

test('the benchmark failures times a comparison that finds the planted value', async () => {
  const { findings, remarks } = await failures.run(tinyScale);
  for (const { what, value } of findings) {
    assert.ok(value > 0, `${what}: ${value}`);
  }
  assert.match(remarks![0]!, 'have currency JPY');
});

test('the benchmark limits reports the CPU time and the memory of each heavy request', async () => {
  const { table, remarks } = await atTheLimits.run(tinyScale);
  const lines = table!.slice(1);
  assert.not.match(remarks!.join(), 'got no message');
  assert.ok(lines.length > 12);
  for (const [what, ...cells] of lines) {
    assert.match(cells.join(' '), /^[\d.]+ s \d+ ms [1-9]\d+ MB$/, what);
  }
});

test('the benchmark screen sees the result of each key, and measures its CPU time', async () => {
  const { findings } = await screen.run({ ...tinyScale, queues: 30, seconds: 0.2 });

  assert.ok(findings.some(({ what }) => what.startsWith('the feed')));
  for (const { what, value } of findings) {
    assert.ok(Number.isFinite(value), `${what}: ${value}`);
  }
});

test.run();
