import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { clusterPaths, queuePaths, userPaths } from '../../../proto/http/paths.ts';
import type { Chasqui } from '../client.ts';
import { gate } from '../test/gate.ts';
import type { Asked, Scripted } from '../test/scripted-node.ts';
import { withCluster } from '../test/with-cluster.ts';
import { SilenceWatch } from './silence-watch.ts';
import { unlessAborted } from './timers.ts';

/** Runs two nodes. The first to get a request for `path` freezes, completely or for that path only. */
async function askedAt(
  path: string,
  stops: 'everything' | 'the call',
  answer: Scripted,
  ask: (client: Chasqui) => Promise<unknown>,
): Promise<{ readonly nodes: readonly number[]; readonly tookMs: number }> {
  const end = gate();
  const nodes: number[] = [];
  let questions = 0;
  const script = async (asked: Asked, index: number): Promise<Scripted> => {
    if (asked.path === path) nodes.push(index);
    const isFirst = index === nodes[0];
    const isReadyz = asked.path === clusterPaths.readyz;
    // By then the call has taken two seconds.
    if (isReadyz && stops === 'the call' && ++questions === 2) end.open();
    if (isFirst && (stops === 'everything' || asked.path === path)) await end.opened;
    return isReadyz ? { body: { status: 'ok' } } : answer;
  };
  let tookMs = 0;
  await withCluster(2, script, async (rig) => {
    const client = await rig.connect({ nodes: rig.nodes.map(({ url }) => url) });
    const begun = performance.now();
    await ask(client);
    tookMs = performance.now() - begun;
    end.open();
  });
  return { nodes, tookMs };
}

const read = (client: Chasqui) => client.users.me();
const receive = (client: Chasqui) => client.queue('q').receiveBatch({ waitMs: 20_000 });
const nothing: Scripted = { body: { messages: [] } };

test('a call and a long-poll at a frozen node go on at another one within seconds', async () => {
  const [reading, receiving] = await Promise.all([
    askedAt(userPaths.me, 'everything', { body: {} }, read),
    askedAt(queuePaths.receive('q'), 'everything', nothing, receive),
  ]);
  for (const { nodes, tookMs } of [reading, receiving]) {
    assert.is(new Set(nodes).size, 2);
    assert.ok(tookMs < 9_000, `${tookMs} ms, where 10 s is the limit of every call`);
  }
});

test('a slow call is not sent again while its node still answers', async () => {
  const { nodes } = await askedAt(userPaths.me, 'the call', { body: {} }, read);
  assert.is(nodes.length, 1);
});

test('a node that left the cluster, and so cannot be asked any more, counts as silent', async () => {
  const watch = new SilenceWatch(() => Promise.reject(new Error('The connections are closed.')));
  await new Promise<void>((silent) => watch.watch(1, silent));
});

test('a node that was already silent before a call is probed without a second quiet period', async () => {
  const watch = new SilenceWatch(() => Promise.reject(new Error('frozen')));
  const { promise: silent, resolve } = Promise.withResolvers<void>();
  const stop = watch.watch(3_600_000, resolve);
  await unlessAborted(silent, AbortSignal.timeout(30_000)).finally(stop);
});

test.run();
