// Runs the example application of flows through deploys, refusals, cancels and a failover.
import { randomUUID } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { unpackRelease } from '../../broker/test/compat/releases.ts';
import { withCluster } from '../../broker/test/rig/cluster/with-cluster.ts';
import { slowly, waitUntil } from '../../broker/test/rig/wait-until.ts';
import { partitionOfQueue } from '../../proto/log/partition-hash.ts';
import { type Chasqui, connect } from '../../tui/client/client.ts';
import { withFailureRig } from '../test/failure-rig.ts';
import { FlowApplication, sendAlbum } from '../test/flow-application.ts';

/** Runs `body` on a closed broker, with the token of a user who is no admin. */
function withFlow(
  provider: NodeJS.ProcessEnv,
  body: (app: FlowApplication, chasqui: Chasqui) => Promise<void>,
): Promise<void> {
  return withFailureRig(async (rig) => {
    await rig.allow('*', 'admin', 'publish', 'consume');
    await using chasqui = await rig.connect();
    using app = new FlowApplication(rig.addresses[0], rig.token);
    await app.startProvider(provider);
    await body(app, chasqui);
  });
}

/** Runs an album of 20 pictures, and replaces the workers seven times while a call is open. */
async function deploySevenTimes(app: FlowApplication, chasqui: Chasqui, changes = {}) {
  let workers = await app.startWorkers(changes);
  const expectThumbnails = await sendAlbum(chasqui, 'a');

  let began = 0;
  for (let deploy = 1; deploy <= 7; deploy++) {
    await app.untilCalls('began', began + 1);
    workers.interrupt('SIGTERM');
    assert.is(await workers.end(), 0, workers.output);
    began = app.calls('began');
    workers = await app.startWorkers(changes);
  }
  await expectThumbnails();
}

test('a flow of 20 children makes 20 successful calls through seven deploys and some refusals', () =>
  withFlow({ LIMIT: '5', WINDOW_MS: '10000' }, async (app, chasqui) => {
    await deploySevenTimes(app, chasqui);

    await app.untilCalls('finished', 20);
    assert.equal([app.calls('began'), app.calls('aborted')], [20, 0]);
  }));

test('workers with the SDK of the previous release finish a flow through seven deploys', () =>
  withFlow({ LIMIT: '5', WINDOW_MS: '5000' }, async (app, chasqui) => {
    const creator = await app.startWorkers();
    creator.interrupt();
    await creator.end();

    const oldSdk = `${unpackRelease().dist}/tui/client/client.js`;
    await deploySevenTimes(app, chasqui, { "'chasqui-client'": JSON.stringify(oldSdk) });
  }));

test('500 jobs against a limit of 100 calls in 30 seconds cause at most 30 refusals', () =>
  withFlow({ CALL_MS: '20' }, async (app, chasqui) => {
    await app.startWorkers();

    const albums = Array.from({ length: 25 }, (_, index) => sendAlbum(chasqui, `a${index}`));
    await Promise.all(albums.map(async (expectThumbnails) => (await expectThumbnails)()));

    await app.untilCalls('finished', 500);
    const refusals = app.calls('refused');
    console.log(`${refusals} refusals`);
    assert.is(app.calls('began'), 500);
    assert.ok(refusals > 0 && refusals <= 30, `${refusals} refusals`);
  }));

/** Makes the workers print the number of their open calls. The provider sees an abort later. */
const countingCalls = {
  'await fetch(': 'await countedFetch(',
  'const childWorker': `let open = 0;
    function countedFetch(...args) {
      console.log('open calls:', ++open);
      return fetch(...args).finally(() => open--);
    }
    const childWorker`,
};

test('a tenant with a limit of 2 never runs 3, though it cancels and starts again ten times', () =>
  withFlow({ CALL_MS: '600000' }, async (app) => {
    const workers = await app.startWorkers(countingCalls);
    const site = await app.startSite();
    const post = async (path: string) =>
      (await (await fetch(site + path, { method: 'POST' })).json()) as Record<string, string>;

    for (let round = 1; round <= 10; round++) {
      const { id } = await post('/albums');
      await app.untilCalls('began', 2 * round);
      assert.is((await post(`/albums/${id}/cancel`)).state, 'dropped');
    }

    await app.untilCalls('aborted', 20);
    const open = workers.output.match(/(?<=open calls: )\d+/g)!.map(Number);
    assert.equal([open.length, Math.max(...open)], [20, 2]);
  }));

test('a parent that is cancelled alone cancels its children, and no others', () =>
  withFlow({ CALL_MS: '600000' }, async (app, chasqui) => {
    await app.startWorkers();
    await sendAlbum(chasqui, 'a');
    await sendAlbum(chasqui, 'ab');
    await app.untilCalls('began', 4);

    await chasqui.queue('albums').cancel('a');

    await app.untilCalls('aborted', 2);
    const { ready, leased, dropped } = (await chasqui.queue('thumbnails').info()).counts;
    assert.equal([ready, leased, dropped], [18, 2, 20]);
  }));

/** The steps from which a test builds a restart of one album. */
interface Restart {
  cancelParent(): Promise<unknown>;
  cancelChildren(): Promise<unknown>;
  cancelAtSite(): Promise<unknown>;
  /** Sends the album. Resolves with a function that awaits its thumbnails. */
  start(): ReturnType<typeof sendAlbum>;
  /** Resolves when the newest run of the album has a finished child. */
  untilProgress(): Promise<unknown>;
}

const restarts: Record<string, (steps: Restart) => ReturnType<Restart['start']>> = {
  awaited: ({ cancelParent, start }) => cancelParent().then(start),
  'not awaited': async ({ cancelParent, start }) => {
    const [, started] = await Promise.all([cancelParent(), start()]);
    return started;
  },
  'twice, not awaited': async ({ cancelParent, start }) => {
    const [, , , started] = await Promise.all([cancelParent(), start(), cancelParent(), start()]);
    return started;
  },
  'by the site': ({ cancelAtSite, start }) => cancelAtSite().then(start),
  'as the site does, not awaited': async ({ cancelParent, cancelChildren, start }) => {
    const [, started] = await Promise.all([cancelParent().then(cancelChildren), start()]);
    return started;
  },
  'as a slow site does': async ({ cancelParent, cancelChildren, start, untilProgress }) => {
    const started = await cancelParent().then(start);
    await untilProgress();
    await cancelChildren();
    return started;
  },
};

for (const leaseMs of [undefined, 1_000]) {
  test(`a flow that is cancelled and at once started again finishes, with ${leaseMs ? 'short' : 'default'} leases`, () =>
    withFlow({ CALL_MS: '500', LIMIT: '100000' }, async (app, chasqui) => {
      await app.startWorkers({
        'concurrency: 4,': `concurrency: 60, leaseMs: ${leaseMs},`,
        'concurrency: 100,': `concurrency: 100, leaseMs: ${leaseMs},`,
      });
      const site = await app.startSite();
      const albums = chasqui.queue('albums');
      const stepsOf = (id: string): Restart => ({
        cancelParent: () => albums.cancel(id),
        cancelChildren: () => chasqui.queue('thumbnails').cancelPrefix(`${id}/`),
        cancelAtSite: () => fetch(`${site}/albums/${id}/cancel`, { method: 'POST' }),
        start: () => sendAlbum(chasqui, id),
        untilProgress: () =>
          waitUntil('a child is done', async () => !!(await albums.find(id))?.progress, slowly),
      });

      const failures: string[] = [];
      const run = async ([name, restart]: [string, (typeof restarts)[string]]) => {
        const steps = stepsOf(randomUUID());
        await steps.start();
        await steps.untilProgress();

        const expectThumbnails = await restart(steps);
        await expectThumbnails().catch((error) =>
          failures.push(`${name}: ${JSON.stringify(error.actual)}`),
        );
      };
      for (let round = 1; round <= 3; round++) {
        await Promise.all(Object.entries(restarts).map(run));
      }
      assert.equal(failures, []);
    }));
}

test("a flow finishes although the leader of its children's queue is killed", () =>
  withCluster(async (rig) => {
    const nodes = [...rig.nodes.values()].map(({ address }) => address);
    await using chasqui = await connect({ nodes, token: rig.token });
    using app = new FlowApplication(nodes.join(), rig.token);
    await app.startProvider({ CALL_MS: '500', LIMIT: '8', WINDOW_MS: '5000' });
    await app.startWorkers();
    const { partitions } = await rig.map('n1');
    const wanted = partitionOfQueue('thumbnails', partitions.length - 1);
    const { leader } = partitions.find(({ partition }) => partition === wanted)!;

    const expectThumbnails = await sendAlbum(chasqui, 'a');
    await app.untilCalls('finished', 5);
    await rig.nodes.get(leader!)!.kill('SIGKILL');

    await expectThumbnails();
  }));

for (const failures of [0, 1]) {
  test(`a parent gets the results of children that outgrow the history, after ${failures} failures`, () =>
    withFlow({ CALL_MS: '50', LIMIT: '1000' }, async (app, chasqui) => {
      const workers = await app.startWorkers({
        'payload: file,': 'payload: file.padEnd(1_000_000),',
        'const failed =': `if (job.attempt <= ${failures}) throw new Error('crash');\nconst failed =`,
      });

      const expectThumbnails = await sendAlbum(chasqui, 'a', 100);

      await expectThumbnails();
      assert.is(workers.count(/albums .*attempt/), failures, workers.output);
    }));
}

test.run();
