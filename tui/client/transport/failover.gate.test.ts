import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { type ErrorCode, errorCatalogue } from '../../../proto/error-catalogue.ts';
import { clusterPaths, messagePaths, queuePaths, userPaths } from '../../../proto/http/paths.ts';
import type { Chasqui } from '../chasqui.ts';
import { connect } from '../connect.ts';
import { gate } from '../test/gate.ts';
import { rejection } from '../test/rejection.ts';
import { ScriptedLog } from '../test/scripted-log.ts';
import { problem, type ScriptedRequest, type ScriptedResponse } from '../test/scripted-node.ts';
import { ScriptedQueue } from '../test/scripted-queue.ts';
import { type ClusterRig, type MemberScript, withCluster } from '../test/with-cluster.ts';
import { retryRules } from './retry-rules.ts';
import type { Retry } from './transport.ts';

const fine: ScriptedResponse = { body: {} };
const read = (client: Chasqui) => client.users.me();
/** A call that is not idempotent. */
const write = (client: Chasqui) => client.queues.create({ name: 'q' });

/**
 * Gives `response` to the first request and success to later ones. Returns how the client reacted.
 */
async function afterFirst(response: ScriptedResponse, ask: (client: Chasqui) => Promise<unknown>) {
  const retries: Retry[] = [];
  const asked: number[] = [];
  let outcome = '';
  const script: MemberScript = ({ path }, index) => {
    if (path === clusterPaths.readyz) {
      return fine;
    }
    asked.push(index);
    return asked.length === 1 ? response : fine;
  };
  await withCluster(2, script, async (rig) => {
    const nodes = rig.nodes.map(({ url }) => url);
    const client = await rig.connect({
      nodes,
      backoff: { baseMs: 20, maxMs: 20 },
      onRetry: (one) => retries.push(one),
    });
    outcome = await ask(client).then(
      () => 'done',
      (error: { code: string }) => error.code,
    );
  });
  const [retry] = retries;
  const paused = retry === undefined ? 'never' : retry.delayMs === 0 ? 'at once' : 'later';
  return { outcome, again: paused, elsewhere: asked.length > 1 && asked[0] !== asked[1] };
}

/**
 * The expected handling of a read and of a non-idempotent write, by the first node's error code.
 */
const courses: Partial<Record<ErrorCode, { read: string; write: string }>> = {
  shutting_down: { read: 'at once', write: 'at once' },
  catalog_unavailable: { read: 'at once', write: 'at once' },
  storage_failed: { read: 'at once', write: 'at once' },
  invalid_token: { read: 'at once', write: 'at once' },
  invalid_refresh_token: { read: 'at once', write: 'at once' },
  partition_unavailable: { read: 'at once', write: 'at once' },
  not_enough_replicas: { read: 'at once', write: 'at once' },
  too_many_requests: { read: 'later', write: 'later' },
  sequence_early: { read: 'later', write: 'later' },
  request_timeout: { read: 'later', write: 'later' },
  outcome_unknown: { read: 'at once', write: 'never' },
  timed_out: { read: 'at once', write: 'never' },
  unreachable: { read: 'at once', write: 'never' },
};

test('each error code is retried as the retry table says', async () => {
  for (const code of Object.keys(errorCatalogue) as ErrorCode[]) {
    const { read: ofRead, write: ofWrite } = courses[code] ?? { read: 'never', write: 'never' };
    const reading = await afterFirst(problem(code), read);
    assert.equal([code, reading.again], [code, ofRead]);
    assert.is(reading.outcome, ofRead === 'never' ? code : 'done');
    const writing = await afterFirst(problem(code), write);
    assert.equal([code, writing.again], [code, ofWrite]);
    const mayHaveHappened = retryRules[code]?.done === 'maybe';
    const refused = mayHaveHappened ? 'outcome_unknown' : code;
    assert.is(writing.outcome, ofWrite === 'never' ? refused : 'done', code);
    if (ofRead !== 'never') {
      assert.ok(reading.elsewhere, `${code}: the same node was asked again`);
    }
  }
});

test('a refusal for lack of space is retried only if the node names a retry delay', async () => {
  for (const code of ['limit_reached', 'storage_full'] as const) {
    const { outcome, again } = await afterFirst(problem(code, { retryAfterMs: 5 }), write);
    assert.equal([outcome, again], ['done', 'later']);
  }
});

test('the Retry-After of a stopping node applies to that node only', async () => {
  for (const code of ['shutting_down', 'catalog_unavailable'] as const) {
    const { outcome, again } = await afterFirst(problem(code, { retryAfterMs: 60_000 }), write);
    assert.equal([outcome, again], ['done', 'at once']);
  }
});

test('a response that is cut in its middle is a lost one: reads go elsewhere, of writes the outcome is unknown', async () => {
  const cut: ScriptedResponse = { body: { a: 'long enough to be cut' }, cut: true };
  const reading = await afterFirst(cut, read);
  assert.equal(reading, { outcome: 'done', again: 'at once', elsewhere: true });
  assert.is((await afterFirst(cut, write)).outcome, 'outcome_unknown');
});

test('an unknown temporary error code becomes outcome_unknown', async () => {
  const newer = {
    status: 503,
    body: { type: 'about:blank', code: 'no_quorum_of_disks', detail: 'Two of three are gone.' },
  };
  assert.is((await afterFirst(newer, read)).outcome, 'done');
  assert.is((await afterFirst(newer, write)).outcome, 'outcome_unknown');
});

test('a call fails over when a foreign server responds', async () => {
  const others: ScriptedResponse[] = [
    { status: 200, body: 'a page', headers: { 'content-type': 'text/html' } },
    { status: 404, body: 'not here' },
    { status: 302 },
  ];
  for (const other of others) {
    assert.equal(await afterFirst(other, write), {
      outcome: 'done',
      again: 'at once',
      elsewhere: true,
    });
  }
  // A proxy's error does not show whether the node acted.
  assert.is(
    (await afterFirst({ status: 502, body: 'bad gateway' }, write)).outcome,
    'outcome_unknown',
  );
  assert.is((await afterFirst({ status: 502, body: 'bad gateway' }, read)).outcome, 'done');
});

test('a token that no node knows is refused, each node asked once', () =>
  withCluster(
    3,
    () => problem('invalid_token'),
    async (rig) => {
      const client = await rig.connect({ nodes: rig.nodes.map(({ url }) => url) });
      assert.is((await rejection(read(client))).code, 'invalid_token');
      assert.equal(
        rig.nodes.map(({ asked }) => asked.length),
        [1, 1, 1],
      );
    },
  ));

test('when all are down the error names each address and why', () =>
  withCluster(
    3,
    () => fine,
    async (rig) => {
      const urls = rig.nodes.map(({ url }) => url);
      // The backoff exceeds the timeout, so each node is tried once.
      const client = await rig.connect({
        nodes: urls,
        timeoutMs: 3_600_000,
        backoff: { baseMs: 1e8, maxMs: 1e8 },
      });
      await Promise.all(rig.nodes.map((node) => node.stop()));
      for (const ask of [read, write]) {
        const error = await rejection(ask(client));
        assert.is(error.code, 'unreachable');
        assert.is(error.message, urls.map((url) => `${url}: connection refused`).join('; '));
      }
    },
  ));

test('a node that is down is left alone, and asked in the background whether it serves until it does', async () => {
  let isBroken = true;
  const script: MemberScript = (_, index) => (index === 0 && isBroken ? { drop: true } : fine);
  await withCluster(2, script, async ({ nodes, connect: open }) => {
    const reported: Retry[] = [];
    const client = await open({
      nodes: nodes.map(({ url }) => url),
      onRetry: (retry) => reported.push(retry),
    });
    const calls = () => nodes[0]!.askedOf(userPaths.me).length;
    const probes = () => nodes[0]!.askedOf(clusterPaths.readyz).length;
    await waitUntil('it was asked again', async () => {
      await read(client);
      return probes() >= 2;
    });
    assert.equal([calls(), reported.length], [1, 1], 'one call met it, all others went elsewhere');
    isBroken = false;
    await waitUntil('it serves calls again', async () => {
      await read(client);
      return calls() > 1;
    });
    assert.is(reported.length, 1);
  });
});

test('a node that is starting is not used before it says that it serves', async () => {
  let isReady = false;
  const script: MemberScript = ({ path }, index) => {
    if (index === 1 || isReady) {
      return fine;
    }
    return path === clusterPaths.readyz
      ? { status: 503, body: { status: 'unavailable', reason: 'reading the log' } }
      : problem('shutting_down');
  };
  await withCluster(2, script, async ({ nodes, connect: open }) => {
    const client = await open({ nodes: nodes.map(({ url }) => url) });
    await waitUntil('it was asked twice', async () => {
      await read(client);
      return nodes[0]!.askedOf(clusterPaths.readyz).length >= 2;
    });
    assert.is(nodes[0]!.askedOf(userPaths.me).length, 1);
    isReady = true;
    await waitUntil('it is used', async () => {
      await read(client);
      return nodes[0]!.askedOf(userPaths.me).length > 1;
    });
  });
});

test('a short timeout does not mark a node as failed', async () => {
  const never = gate();
  let isSlow = true;
  const script: MemberScript = async (_, index) => {
    if (index === 0 && isSlow) {
      await never.opened;
    }
    return fine;
  };
  await withCluster(2, script, async ({ nodes, connect: open }) => {
    const client = await open({ nodes: nodes.map(({ url }) => url) });
    const calls = () => nodes[0]!.askedOf(userPaths.me).length;
    await waitUntil('a call has met it', async () => {
      await client.users.me({ timeoutMs: 100 }).catch(() => {});
      return calls() > 0;
    });
    isSlow = false;
    for (let n = 0; n < 4; n++) {
      await read(client);
    }
    assert.ok(calls() > 1, 'it is used as before');
    never.open();
  });
});

test('concurrent calls all finish while a node dies', () =>
  withCluster(
    3,
    () => fine,
    async (rig) => {
      const client = await rig.connect({ nodes: rig.nodes.map(({ url }) => url) });
      const calls = Array.from({ length: 60 }, () => read(client));
      await waitUntil('the first responses are there', () =>
        rig.nodes.every(({ asked }) => asked.length > 0),
      );
      await rig.nodes[1]!.stop();
      await Promise.all([...calls, ...Array.from({ length: 60 }, () => read(client))]);
    },
  ));

interface LeavingRig extends ClusterRig {
  /** Adds a message for the next receive. */
  push(payload: number): void;
  /** The node ends its long-polls empty, and refuses from then on. */
  leave(index: number): void;
  rejoin(index: number): void;
}

/** Runs nodes that serve one shared queue. One of them can shut down cleanly. */
async function withLeavingNode(action: (rig: LeavingRig) => Promise<void>): Promise<void> {
  const queue = new ScriptedQueue('jobs');
  const log = new ScriptedLog();
  const leaving = new Set<number>();
  const waiting = new Map<number, () => void>();
  const accept = (asked: ScriptedRequest): ScriptedResponse => {
    const before = log.accepted.length;
    const response = log.accept(asked);
    for (const { payload } of log.accepted.slice(before)) {
      push(payload as number);
    }
    return response;
  };
  const script: MemberScript = async (asked, index) => {
    if (asked.path === clusterPaths.readyz) {
      return leaving.has(index) ? { status: 503, body: {} } : fine;
    }
    if (leaving.has(index)) {
      return problem('shutting_down', { retryAfterMs: 60_000 });
    }
    if (asked.path === messagePaths.all) {
      return accept(asked);
    }
    if (asked.path !== queuePaths.receive('jobs')) {
      return queue.script(asked);
    }
    if (queue.waiting === 0) {
      await new Promise<void>((resolve) => waiting.set(index, resolve));
    }
    if (leaving.has(index)) {
      return { body: { messages: [] }, headers: { connection: 'close' } };
    }
    return queue.receive({ ...asked, body: { ...asked.body, waitMs: 0 } });
  };
  const push = (payload: number): void => {
    queue.push(payload);
    for (const wake of waiting.values()) {
      wake();
    }
  };
  const leave = (index: number): void => {
    leaving.add(index);
    waiting.get(index)?.();
  };
  const rejoin = (index: number): void => void leaving.delete(index);
  await withCluster(3, script, (rig) => action({ ...rig, push, leave, rejoin }));
}

test('a rolling restart under load loses no call and delivers nothing twice', () =>
  withLeavingNode(async ({ nodes, connect: open, leave, rejoin }) => {
    const client = await open();
    const stop = new AbortController();
    const handled: number[] = [];
    const troubles: unknown[] = [];
    const work = client.queue('jobs').work((message) => void handled.push(message.json()), {
      signal: stop.signal,
      concurrency: 4,
      leaseMs: 30_000,
      onError: (error) => troubles.push(error),
    });
    let isOver = false;
    let sent = 0;
    const sender = async () => {
      while (!isOver) {
        await client.queue('jobs').send({ payload: sent++ });
      }
    };
    const sending = Promise.all([sender(), sender(), sender()]);
    for (const index of [0, 1, 2, 0, 1, 2]) {
      const goal = handled.length + 50;
      await waitUntil('it goes on', () => handled.length >= goal);
      leave(index);
      await waitUntil('it goes on without the node', () => handled.length >= goal + 50);
      await nodes[index]!.stop();
      await nodes[index]!.restart();
      rejoin(index);
    }
    isOver = true;
    await sending;
    await waitUntil('all are handled', () => handled.length >= sent);
    stop.abort();
    await work;
    assert.equal(troubles, []);
    assert.equal(
      handled.toSorted((a, b) => a - b),
      Array.from({ length: sent }, (_, n) => n),
    );
  }));

test('a receive that ends empty because its node goes away goes on elsewhere at once', () =>
  withLeavingNode(async ({ nodes: all, connect: open, push, leave }) => {
    const nodes = [...all];
    const client = await open({ nodes: nodes.map(({ url }) => url) });
    const loop = client.queue('jobs').receive({ leaseMs: 30_000 });
    const next = loop.next();
    const at = () => nodes.findIndex((node) => node.askedOf(queuePaths.receive('jobs')).length > 0);
    await waitUntil('it waits somewhere', () => at() >= 0);
    const [first] = nodes.splice(at(), 1);
    leave(all.indexOf(first!));
    await waitUntil('it waits at another node', () => at() >= 0);
    push(7);
    assert.is((await next).value?.json(), 7);
    await loop.return();
  }));

test('a client that is closed during a retry says so', () =>
  withCluster(
    1,
    () => ({ drop: true }),
    async ({ nodes }) => {
      const client = await connect({
        nodes: nodes[0]!.url,
        token: 't',
        backoff: { baseMs: 50, maxMs: 50 },
      });
      const error = rejection(read(client));
      await waitUntil('it has failed once', () => nodes[0]!.asked.length > 0);
      await client.close();
      assert.is((await error).code, 'unreachable');
    },
  ));

test.run();
