import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { queuePaths } from '../../../proto/http/paths.ts';
import { connect } from '../browser.ts';
import type { Chasqui } from '../chasqui.ts';
import type { ReceivedMessage } from '../receive/received-message.ts';
import type { QueueClient } from '../resources/queue-client.ts';
import { gate } from '../test/gate.ts';
import { withNodeAndClient } from '../test/with-node.ts';
import { nextTick } from '../transport/timers.ts';

interface Rig {
  readonly client: Chasqui;
  readonly queue: QueueClient;
  /** A second client of this process. */
  readonly other: Chasqui;
  readonly url: string;
  readonly token: string;
  /** Acks a lease by plain REST, as another process would. */
  ackOutside(lease: string): Promise<unknown>;
  /** Resolves when the client has handled a heartbeat's response with this many ended leases. */
  untilRefused(count: number): Promise<void>;
}

interface Network {
  /** Hides the field `acked`, as a new leader does. */
  readonly hidesAcked?: boolean;
  /** Delays the responses to cancels, and to acks by `settle`, until a lease was refused. */
  readonly isHeartbeatFirst?: boolean;
  readonly losesCancelResponses?: boolean;
}

const job = (dedupId: string) => ({ payload: dedupId, dedupId });
const ignoringErrors = { onError: () => {} };

function withQueue(body: (rig: Rig) => Promise<void>, network: Network = {}): Promise<void> {
  return withNodeAndClient(async (other, { url }) => {
    await other.queues.create({ name: 'q', dedupUntil: 'end' });
    const { token } = await other.tokens.create({
      name: 't',
      rights: ['admin', 'publish', 'consume'],
    });

    const refused = new Set<string>();
    const untilRefused = async (count: number) => {
      await waitUntil('a heartbeat is refused', () => refused.size >= count);
      // A late extension may follow the refusal.
      await client.queue('q').info();
      await client.queue('q').info();
    };
    const watchedFetch: typeof fetch = async (address, init) => {
      const response = await fetch(address, init);
      const request = await new Response(init?.body).text();
      const isCancel = String(address).includes('/cancel');
      if (network.isHeartbeatFirst && (isCancel || request.includes('"ack"'))) {
        await untilRefused(1);
      }
      if (network.losesCancelResponses && isCancel) {
        throw new TypeError('fetch failed');
      }
      if (!request.includes('"extend"')) {
        return response;
      }

      const { results } = (await response.json()) as { results: Record<string, unknown>[] };
      for (const { lease } of results.filter((result) => 'error' in result)) {
        refused.add(String(lease));
      }
      const shown = results.map((one) => (network.hidesAcked ? { ...one, acked: undefined } : one));
      return Response.json({ results: shown });
    };
    await using client = await connect({ nodes: url, token, fetch: watchedFetch });

    const ackOutside = (lease: string) =>
      fetch(url + queuePaths.settle('q'), {
        method: 'POST',
        headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
        body: JSON.stringify({ ack: [lease] }),
      }).then((response) => response.json());
    await body({ client, queue: client.queue('q'), other, url, token, ackOutside, untilRefused });
  });
}

type Action = (message: ReceivedMessage, id: string) => Promise<unknown>;

/**
 * Runs a named job for each action, until the heartbeat has found all leases gone. Returns the
 * reasons of the aborted jobs.
 */
async function abortsAfter(rig: Rig, actions: Record<string, Action>) {
  const ids = Object.keys(actions);
  await rig.queue.send(ids.map((id) => ({ ...job(id), name: 'run' })));

  const aborts: Record<string, string> = {};
  let ended = 0;
  const run = async (message: ReceivedMessage, { signal }: { signal: AbortSignal }) => {
    const id = message.dedupId!;
    await nextTick();
    await actions[id]!(message, id);
    await rig.untilRefused(ids.length);

    assert.is(message.signal.aborted, signal.aborted);
    if (signal.aborted) {
      aborts[id] = signal.reason.kind;
    }
    ended += 1;
  };
  const worker = rig.queue.work({ run }, { ...ignoringErrors, concurrency: ids.length });

  await waitUntil('all jobs have ended', () => ended === ids.length).finally(worker.stop);
  return aborts;
}

const ownEnds = ({ client, queue, other }: Rig): Record<string, Action> => ({
  cancel: (_, id) => queue.cancel(id),
  twice: (_, id) => Promise.all([queue.cancel(id), queue.cancel(id)]),
  'other client': (_, id) => other.queues.cancelJob('q', id),
  'a/prefix': () => queue.cancelPrefix('a/'),
  'b/prefix': () => client.queues.cancelPrefix('q', 'b/'),
  settle: ({ lease }) => queue.settle({ ack: [lease] }),
  result: ({ lease }) =>
    other.messages.settle('q', { release: ['none'], ackWithResult: [{ lease, result: 1 }] }),
});

test('a job goes on after its own cancel or ack, also if the node does not report the ack', () =>
  withQueue(async (rig) => assert.equal(await abortsAfter(rig, ownEnds(rig)), {}), {
    hidesAcked: true,
  }));

test('a job goes on if the heartbeat learns of its own cancel or ack before the call does', () =>
  withQueue(async (rig) => assert.equal(await abortsAfter(rig, ownEnds(rig)), {}), {
    hidesAcked: true,
    isHeartbeatFirst: true,
  }));

test('a job goes on if the response to its own cancel is lost', () =>
  withQueue(
    async (rig) => {
      const cancel: Action = (_, id) => rig.queue.cancel(id).catch(() => {});
      assert.equal(await abortsAfter(rig, { cancel }), {});
    },
    { losesCancelResponses: true },
  ));

test("a job goes on after an ack of its lease from outside, but not after another consumer's ack", () =>
  withQueue(async (rig) => {
    const queue = rig.other.queue('q');
    const aborts = await abortsAfter(rig, {
      outside: ({ lease }) => rig.ackOutside(lease),
      'taken back': async ({ id }) => {
        // The worker has no free slot for the second delivery.
        await queue.takeBack(id);
        const [again] = await queue.receiveBatch({ waitMs: 30_000 });
        await again!.ack();
      },
    });

    assert.equal(aborts, { 'taken back': 'lease_lost' });
  }));

test("a job is aborted by another handler's cancel, even if it then cancels itself", () =>
  withQueue(async (rig) => {
    const { queue } = rig;
    const cancelled = gate();
    const aborts = await abortsAfter(rig, {
      victim: async () => {},
      late: (_, id) => cancelled.opened.then(() => queue.cancel(id)),
      'a/victim': async () => {},
      'a/killer': async () => {
        await Promise.all([queue.cancel('victim'), queue.cancel('late'), queue.cancelPrefix('a/')]);
        cancelled.open();
      },
    });

    assert.equal(aborts, { victim: 'cancelled', late: 'cancelled', 'a/victim': 'cancelled' });
  }));

test("a cancel in another job's abort listener aborts a job that has reported progress", () =>
  withQueue(async ({ queue }) => {
    const ended: string[] = [];
    const worker = queue.work(
      async (message, { signal }) => {
        if (message.dedupId === 'parent') {
          signal.addEventListener('abort', () => void queue.cancel('child'));
          await queue.send(job('child'));
        } else {
          // The heartbeat's timers now stem from this handler.
          message.progress(1);
        }
        await once(signal, 'abort');
        ended.push(`${message.dedupId} ${signal.reason.kind}`);
      },
      { ...ignoringErrors, concurrency: 2 },
    );
    await queue.send(job('parent'));
    await waitUntil('the child runs', async () => (await queue.find('child'))?.progress === 1);

    await queue.cancel('parent');
    await waitUntil('both have ended', () => ended.length === 2).finally(worker.stop);
    assert.equal(ended, ['parent cancelled', 'child cancelled']);
  }));

test('a batch goes on after it has cancelled its messages, and a loop after an ack by settle', () =>
  withQueue(async ({ queue, untilRefused, ackOutside }) => {
    await queue.send(['settle', 'outside', 'a', 'b'].map(job));
    const [settled, outside] = await queue.receiveBatch({ max: 2 });
    const signals = [settled!.signal, outside!.signal];
    await queue.settle({ ack: [settled!.lease] });
    await ackOutside(outside!.lease);

    const worker = queue.workBatch(async (messages, { signal }) => {
      signals.push(signal, ...messages.map((message) => message.signal));
      await Promise.all([queue.cancel('a'), queue.cancel('b')]);
      await untilRefused(4);
      await worker.stop();
    }, ignoringErrors);
    await worker;

    assert.equal(
      signals.map(({ aborted }) => aborted),
      [false, false, false, false, false],
    );
  }));

for (const canceller of ['itself', 'another client']) {
  for (const ending of ['returns', 'throws']) {
    test(`a job that is cancelled by ${canceller} keeps its slot until its handler ${ending}`, () =>
      withQueue(async ({ queue, other, untilRefused }) => {
        await queue.send(job('x'));
        const started = gate();
        const mayEnd = gate();
        const worker = queue.work(async (_, { signal }) => {
          void worker.stop();
          if (canceller === 'itself') {
            await queue.cancel('x');
          }
          started.open();
          await mayEnd.opened;
          assert.is(ending, 'returns', String(signal.reason));
        }, ignoringErrors);

        await started.opened;
        await Promise.all([other.queue('q').cancel('x'), other.queue('q').send(job('x'))]);
        await untilRefused(1);
        const early = await queue.receiveBatch().finally(mayEnd.open);

        await worker;
        assert.equal([early.length, (await queue.receiveBatch()).length], [0, 1]);
      }));
  }
}

test('without AsyncLocalStorage, a job goes on after a cancel before its first await', () =>
  withQueue(async ({ queue, url, token }) => {
    await queue.send(['id', 'a/prefix', 'acks', 'victim'].map(job));
    const program = `
      process.getBuiltinModule = undefined;
      const { connect } = await import('./dist/tui/client/browser.js');
      const chasqui = await connect({ nodes: '${url}', token: '${token}' });
      const queue = chasqui.queue('q');
      const signals = {};
      const worker = queue.work(async (job, { signal }) => {
        signals[job.dedupId] = signal;
        if (job.dedupId === 'id') await queue.cancel('id');
        if (job.dedupId === 'a/prefix') await queue.cancelPrefix('a/');
        if (job.dedupId === 'acks') await queue.info().then(() => queue.settle({ ack: [job.lease] }));
        await victimAborted.promise;
      }, { concurrency: 4, onError() {} });
      const victimAborted = Promise.withResolvers();
      while (!signals.victim || (await queue.info()).counts.leased > 1) await queue.info();
      signals.victim.onabort = () => queue.info().then(victimAborted.resolve);
      await queue.cancel('victim');
      await worker.stop();
      console.log(Object.keys(signals).filter((id) => signals[id].aborted).join());`;

    const args = ['--input-type=module', '--eval', program];
    const { stdout } = await promisify(execFile)(process.execPath, args);
    assert.is(stdout, 'victim\n');
  }));

test.run();
