import { execFileSync } from 'node:child_process';
import * as assert from 'uvu/assert';
import { testUnless } from '../test/rig/test-unless.ts';

const test = testUnless(
  Number.parseInt(process.versions.v8, 10) < 14 ? 'the flags need V8 14' : undefined,
);

/**
 * Runs a program in a new process, and returns the number that it prints. `fill` takes mebibytes of
 * heap.
 */
function numberFrom(program: string, ...flags: string[]): number {
  const start = `
    import { GCProfiler, getHeapStatistics } from 'node:v8';
    import { tuneCollector } from ${JSON.stringify(import.meta.resolve('./tune-collector.js'))};
    const fill = (length) => Array.from({ length }, () => new Array(128 * 1024).fill(1));`;
  const args = [...flags, '--input-type=module', '-e', start + program];
  return Number(
    execFileSync(process.execPath, args, {
      encoding: 'utf8',
      env: { ...process.env, FORCE_COLOR: '0' },
    }),
  );
}

/**
 * Counts the full collections while 600 payloads of a mebibyte pass a node whose heap grew to
 * `live` mebibytes.
 */
function collectionsWith({ live, limit }: { live: number; limit: number }): number {
  const program = `
    tuneCollector({ cluster: {} });
    globalThis.kept = fill(${live});
    // These count as the start of a flood.
    for (let round = 0; round < 8; round++) {
      await gc({ type: 'major', execution: 'async' });
      await new Promise(setImmediate);
    }
    const profiler = new GCProfiler();
    profiler.start();
    const inFlight = [];
    for (let sent = 0; sent < 600; sent++) {
      inFlight[sent % 16] = Buffer.allocUnsafeSlow(2 ** 20);
      if (sent % 4 === 0) await gc({ type: 'minor', execution: 'async' });
    }
    console.log(profiler.stop().statistics.filter(({ gcType }) => gcType === 'MarkSweepCompact').length);`;
  return numberFrom(program, '--expose-gc', `--max-old-space-size=${limit}`);
}

test('a flood of large payloads causes few full collections in a small heap', () => {
  // There are 4 with both flags, and at least 8 if V8 ignores one.
  const collections = collectionsWith({ live: 40, limit: 2_048 });
  assert.ok(collections <= 6, `${collections} collections`);
});

test('a large heap, and a node with little memory, do not grow fourfold between collections', () => {
  // With a limit below 2 GiB, V8's own choice is at most twofold.
  assert.ok(collectionsWith({ live: 120, limit: 1_200 }) > 2);
  assert.ok(collectionsWith({ live: 40, limit: 512 }) > 6);
});

test('without a flood, the young generation stays smaller than V8 would make it', () => {
  const youngMebibytes = (isTuned: boolean) =>
    numberFrom(`
      import { getHeapSpaceStatistics } from 'node:v8';
      if (${isTuned}) tuneCollector({ cluster: {} });
      const recent = [];
      for (let made = 0; made < 12e6; made++) {
        recent[made % 30_000] = { made, text: [made, made, made] };
        if (made % 20_000 === 0) await new Promise(setImmediate);
      }
      console.log(getHeapSpaceStatistics().find((space) => space.space_name === 'new_space').space_size / 2 ** 20);`);
  const tuned = youngMebibytes(true);
  const usual = youngMebibytes(false);
  assert.ok(tuned < 0.7 * usual, `${tuned} MiB instead of ${usual}`);
});

test('a single node returns the memory that its start has left in the heap', () => {
  const freed = numberFrom(`
    globalThis.kept = fill(30);
    globalThis.kept = undefined;
    const before = getHeapStatistics().total_physical_size;
    tuneCollector({});
    console.log((before - getHeapStatistics().total_physical_size) / 2 ** 20);`);
  assert.ok(freed > 25, `${freed} MiB`);
});

/** Counts the calls of a small function until one of V8's compilers has optimized it. */
function callsUntil(tier: 'Maglev' | 'Turbofan', isTuned: boolean): number {
  const program = `
    if (${isTuned}) tuneCollector({ cluster: {} });
    const total = (order) => order.price * order.count + order.fee;
    function countCalls() {
      let calls = 0;
      for (; calls < 100_000 && !%ActiveTierIs${tier}(total); calls++) total({ price: calls, count: 2, fee: 1 });
      return calls;
    }
    %NeverOptimizeFunction(countCalls);
    console.log(countCalls());`;
  return numberFrom(program, '--allow-natives-syntax', '--no-concurrent-recompilation');
}

test('both compilers optimize a function after less than half the usual calls', () => {
  for (const tier of ['Maglev', 'Turbofan'] as const) {
    const tuned = callsUntil(tier, true);
    const usual = callsUntil(tier, false);
    assert.ok(tuned < usual / 2, `${tier}: ${tuned} calls instead of ${usual}`);
  }
});

test.run();
