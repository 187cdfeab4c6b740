import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Router } from '../router/router-interface.ts';
import { settled } from '../runtime/test/runner-rig.ts';
import { type RunningNode, superviseNode } from './supervise-node.ts';

class Curable extends Error {}

/** One start of a node. The test decides how it ends. */
class Run {
  readonly started = Promise.withResolvers<RunningNode>();
  readonly failure = Promise.withResolvers<Error>();
  readonly router = {} as Router;
  isClosed = false;
  renewals = 0;

  serve(...addresses: string[]): void {
    this.started.resolve({
      addresses,
      router: this.router,
      failed: this.failure.promise,
      hadUsers: true,
      hadAdmin: true,
      renewCertificates: () => {
        this.renewals += 1;
      },
      close: async () => {
        this.isClosed = true;
      },
    });
  }
}

/**
 * Keeps a node whose starts are the given runs. A start that still waits rejects when its signal
 * aborts.
 */
function keep(runs: readonly Run[], listen: string[] = [], signal?: AbortSignal) {
  const starts: { listen: readonly string[]; after: unknown; openRuns: number }[] = [];
  const kept = superviseNode(listen, signal, {
    isCurable: (error) => error instanceof Curable,
    start(listen, stop, after) {
      const { started } = runs[starts.length]!;
      starts.push({
        listen,
        after,
        openRuns: runs.slice(0, starts.length).filter((run) => !run.isClosed).length,
      });
      stop?.addEventListener('abort', () => started.reject(stop.reason));
      return started.promise;
    },
  });
  return { kept, starts };
}

/** Keeps a node whose first run serves, and whose second run waits for the test. */
async function running(listen: string[] = [], addresses: string[] = []) {
  const first = new Run();
  const second = new Run();
  first.serve(...addresses);
  const { kept, starts } = keep([first, second], listen);
  return { node: await kept, first, second, starts };
}

test('a start is repeated after a curable error, and is notified of that error', async () => {
  const first = new Run();
  const second = new Run();
  const error = new Curable();
  const { kept, starts } = keep([first, second]);
  first.started.reject(error);
  second.serve('http://127.0.0.1:7000');
  assert.equal((await kept).addresses, ['http://127.0.0.1:7000']);
  assert.is(starts[0]!.after, undefined);
  assert.is(starts[1]!.after, error);
});

test('a start is not repeated after any other error, or when it was aborted', async () => {
  const run = new Run();
  const error = new Error('the port is taken');
  const { kept } = keep([run]);
  run.started.reject(error);
  assert.is(await kept.catch((thrown) => thrown), error);
  const stop = new AbortController();
  const reason = new Curable();
  const aborted = keep([new Run()], [], stop.signal);
  stop.abort(reason);
  assert.is(await aborted.kept.catch((thrown) => thrown), reason);
});

test('after a curable failure the node is closed, and its next run takes over', async () => {
  const { node, first, second, starts } = await running();
  const error = new Curable();
  second.serve();
  first.failure.resolve(error);
  await settled();
  assert.is(starts[1]!.after, error);
  assert.is(starts[1]!.openRuns, 0);
  assert.is(node.router, second.router);
  node.renewCertificates();
  assert.equal([first.renewals, second.renewals], [0, 1]);
  await node.close();
  assert.is(second.isClosed, true);
});

test('the next run listens on the ports that the system chose for the first', async () => {
  const listen = ['http://127.0.0.1:7000', 'mqtt://127.0.0.1:0', 'http://127.0.0.1:0'];
  const actual = ['http://127.0.0.1:7000', 'http://127.0.0.1:4001', 'mqtt://127.0.0.1:4002'];
  const { first, starts } = await running(listen, actual);
  first.failure.resolve(new Curable());
  await settled();
  assert.equal(starts[1]!.listen, [
    'http://127.0.0.1:7000',
    'mqtt://127.0.0.1:4002',
    'http://127.0.0.1:4001/',
  ]);
});

test('the node fails with the first error that is not curable', async () => {
  const { node, first, second, starts } = await running();
  const fatal = new Error('the disk failed');
  second.serve();
  first.failure.resolve(new Curable());
  second.failure.resolve(fatal);
  assert.is(await node.failed, fatal);
  assert.is(starts.length, 2);
});

test('the node fails when its next run cannot start', async () => {
  const { node, first, second } = await running();
  const refusal = new Error('the port is taken');
  first.failure.resolve(new Curable());
  await settled();
  second.started.reject(refusal);
  assert.is(await node.failed, refusal);
});

test('closing a node whose next run still waits ends that run, and is no failure', async () => {
  const { node, first, starts } = await running();
  first.failure.resolve(new Curable());
  await settled();
  await node.close();
  assert.is(await Promise.race([node.failed, settled().then(() => 'no failure')]), 'no failure');
  assert.is(starts.length, 2);
});

test('a closed node does not start again', async () => {
  const { node, first, starts } = await running();
  await node.close();
  first.failure.resolve(new Curable());
  await node.failed;
  assert.is(starts.length, 1);
});

test.run();
