import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { clusterPaths, queuePaths, userPaths } from '../../../proto/http/paths.ts';
import type { Chasqui } from '../client.ts';
import { gate } from '../test/gate.ts';
import { problem, type ScriptedRequest } from '../test/scripted-node.ts';
import { type AdvanceClock, takeTime, withClock } from '../test/with-clock.ts';
import { withCluster } from '../test/with-cluster.ts';
import { NodeHealth } from './node-health.ts';

/**
 * Runs two nodes. The first to get a request for `path` freezes. `meanwhile` runs
 * when it has frozen. Returns the nodes that got the request.
 */
async function askedAt(
  path: string,
  ask: (client: Chasqui) => Promise<unknown>,
  meanwhile: (pass: AdvanceClock, pending: Promise<unknown>) => Promise<unknown>,
): Promise<number[]> {
  const end = gate();
  const nodes: number[] = [];
  const script = async (asked: ScriptedRequest, index: number) => {
    if (asked.path === path) {
      nodes.push(index);
    }
    if (index === nodes[0]) {
      await end.opened;
    }
    return { body: asked.path === clusterPaths.readyz ? { status: 'ok' } : { messages: [] } };
  };
  await withClock((pass) =>
    withCluster(2, script, async (rig) => {
      const client = await rig.connect({
        nodes: rig.nodes.map(({ url }) => url),
        learnNodes: false,
      });
      const pending = ask(client);
      await waitUntil('a node has the request', () => nodes.length > 0);
      await meanwhile(pass, pending);
      end.open();
      await pending;
    }),
  );
  return nodes;
}

const nothing = () => {};
const read = (client: Chasqui) => client.users.me();
const receive = (client: Chasqui) => client.queue('q').receiveBatch({ waitMs: 20_000 });

test('a call and a long-poll at a frozen node go on at another one within seconds', async () => {
  const within = (ms: number) => (pass: AdvanceClock, pending: Promise<unknown>) =>
    pass(ms).then(() => pending);
  assert.equal((await askedAt(userPaths.me, read, within(1_750))).sort(), [0, 1]);
  assert.equal((await askedAt(queuePaths.receive('q'), receive, within(3_000))).sort(), [0, 1]);
});

test('a slow call is not given up while its node responds to probes, ready or not, and calls share the probes', () =>
  withClock(async (pass) => {
    let probes = 0;
    let givenUp = 0;
    const health = new NodeHealth(
      async () => ({ status: ++probes % 2 === 0 ? 200 : 503 }),
      nothing,
    );
    const stops = [1, 2, 3].map(() => health.watch(1_000, () => givenUp++));
    await pass(5_000);
    for (const stop of stops) {
      stop();
    }
    assert.equal([probes, givenUp, health.isDown], [5, 0, false]);
  }));

test('a call stays at a node whose probes need two round trips of 600 ms', () =>
  withClock(async (pass) => {
    let givenUp = 0;
    const health = new NodeHealth(() => takeTime(1_200).then(() => ({ status: 200 })), nothing);
    const stop = health.watch(500, () => givenUp++);
    await pass(10_000);
    stop();
    assert.equal([givenUp, health.isDown], [0, false]);
  }));

test('a call stays at a node that responds to other calls while its probe hangs', () =>
  withClock(async (pass) => {
    let givenUp = 0;
    const health = new NodeHealth(() => new Promise(nothing), nothing);
    const stop = health.watch(500, () => givenUp++);
    for (let second = 0; second < 5; second++) {
      await pass(1_000);
      health.responded();
    }
    stop();
    assert.is(givenUp, 0);
  }));

test('a node that no call waits for is probed at most every two seconds', () =>
  withClock(async (pass) => {
    let probes = 0;
    const health = new NodeHealth(async () => {
      probes++;
      return { status: 200 };
    }, nothing);
    for (let step = 0; step < 16; step++) {
      await health.probeAsPrecaution(500);
      await pass(250);
    }
    assert.is(probes, 2);
  }));

for (const electionMs of [1_500, 3_000]) {
  test(`a call that was forwarded to a frozen leader for ${electionMs} ms is not retried there`, () =>
    withClock(async (pass) => {
      const elected = gate();
      const thawed = gate();
      const asked: number[] = [];
      const script = async ({ path }: ScriptedRequest, index: number) => {
        const isCall = path === userPaths.me;
        if (isCall) {
          asked.push(index);
        }
        if (asked.length > 0 && index === (asked[0]! + 1) % 3) {
          await thawed.opened;
        }
        if (isCall && asked.length === 1) {
          await elected.opened;
          return problem('outcome_unknown');
        }
        return { body: {} };
      };

      await withCluster(3, script, async (rig) => {
        const nodes = rig.nodes.map(({ url }) => url);
        const pending = read(await rig.connect({ nodes, learnNodes: false }));
        await waitUntil('a node has the call', () => asked.length > 0);
        await pass(electionMs);
        elected.open();
        await waitUntil('the call is retried', () => asked.length > 1);
        thawed.open();
        await pending;
        assert.is(asked[1], (asked[0]! + 2) % 3);
      });
    }));
}

test('a node that left the cluster, and so cannot be asked any more, counts as silent', async () => {
  const health = new NodeHealth(
    () => Promise.reject(new Error('The connections are closed.')),
    nothing,
  );
  await new Promise<void>((silent) => health.watch(1, silent));
});

test('a node that was already silent before a call is probed without a second quiet period', async () => {
  const health = new NodeHealth(() => Promise.reject(new Error('frozen')), nothing);
  await new Promise<void>((silent) => health.watch(3_600_000, silent));
});

test.run();
