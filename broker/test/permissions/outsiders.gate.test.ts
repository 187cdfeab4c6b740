// Tries every way to read a queue and a subscription that have default options. The REST routes
// come from the node's OpenAPI document, so a new route is tried too.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PacketClient } from '../mqtt/packet-client.ts';
import { requestWithRetries } from '../rig/http/request-with-retries.ts';
import { openSocket } from '../rig/network/open-socket.ts';
import { registerUser } from '../rig/test-users.ts';
import { createKey, errorOf, type SqsNode, sqsClient, withSqsNode } from '../sqs/sqs-node.ts';

/** Every text that only consumers may read contains this word. */
const secret = 'confidential';
/** The payload of the public topic, which nobody but a consumer gets through its subscription. */
const published = 'published';
const name = 'payroll';
const roots = [`/queues/${name}`, `/subscriptions/${name}`];
const kinds = ['queue', 'subscription'];
const listen = ['http://127.0.0.1:0', 'sqs://127.0.0.1:0', 'mqtt://127.0.0.1:0'];

interface Staged {
  readonly ids: readonly string[];
  /** A running lease of the queue, and one of the subscription. */
  readonly leases: readonly string[];
}

interface Request {
  readonly route: string;
  readonly path: string;
  readonly body?: object;
}

interface Parameter {
  readonly name: string;
  readonly schema: { readonly enum?: readonly string[]; readonly type?: string };
}

/** Gives Ana a queue and a subscription with a message in each state. */
async function stage(node: SqsNode): Promise<Staged> {
  await node.rest('POST', '/queues', { name, dedupUntil: 'end' });
  await node.rest('POST', '/topics', { name: 'news', partitions: 1 });
  await node.rest('PUT', roots[1]!, { filter: 'news/#' });
  const message = { payload: secret, headers: { token: secret } };
  await node.rest('POST', '/schedules', { name, queue: name, cron: '0 0 1 1 *', message });

  const jobs = Array.from({ length: 7 }, (_, at) => ({ ...message, dedupId: `job-${at}` }));
  const messages = [...jobs, { ...message, delayMs: 3_600_000 }];
  const { results } = await node.rest('POST', `${roots[0]}/messages`, { messages });
  await node.rest('POST', '/topics/news/messages', {
    messages: jobs.map(() => ({ payload: published })),
  });

  const leases: string[] = [];
  for (const root of roots) {
    const received = await node.rest('POST', `${root}/receive`, { max: 4, leaseMs: 3_600_000 });
    const [acked, dead, failed, running] = received.messages.map(({ lease }: never) => lease);
    await node.rest('POST', `${root}/settle`, {
      ...(root === roots[0]
        ? { ackWithResult: [{ lease: acked, result: { payload: secret } }] }
        : { ack: [acked] }),
      reject: [{ lease: dead, reason: secret }],
      nack: [{ lease: failed, error: secret, delayMs: 3_600_000 }],
      extend: [{ lease: running, progress: secret }],
    });
    leases.push(running);
  }
  return { ids: results.map(({ id }: never) => id), leases };
}

/** The queries with which to call a route: each choice of each parameter, and each target. */
function queriesFor(parameters: readonly Parameter[]): object[] {
  const known = { dedupId: 'job-3', prefix: 'job', payloadText: 'true', waitMs: '0', max: '1' };
  const has = (wanted: string) => parameters.some((parameter) => parameter.name === wanted);
  const base = Object.fromEntries(Object.entries(known).filter(([key]) => has(key)));
  const choices = parameters.flatMap(({ name: key, schema }) =>
    (schema.type === 'boolean' ? ['true'] : (schema.enum ?? [])).map((one) => ({ [key]: one })),
  );
  const targets = kinds.filter(has).map((kind) => ({ [kind]: name }));
  return [{}, ...choices, ...targets].map((query) => ({ ...base, ...query }));
}

/** Every GET route with its queries, and the other routes that return or pass on messages. */
async function readingRequests(node: SqsNode, staged: Staged): Promise<Request[]> {
  const { paths } = (await requestWithRetries('GET', `${node.node.address}/openapi.json`)).body;
  const gets = Object.entries<{ get?: { parameters?: Parameter[] } }>(paths).flatMap(
    ([route, { get }]) => {
      const queries = get ? queriesFor(get.parameters ?? []) : [];
      const filled = staged.ids.map((id) => route.replace('{id}', id).replace(/{\w+}/g, name));
      return [...new Set(filled)].flatMap((path) =>
        queries.map((query) => ({ route, path: `${path}?${new URLSearchParams({ ...query })}` })),
      );
    },
  );
  const post = (route: string, body: object) => ({
    route,
    path: route.replace('{name}', name),
    body,
  });
  return [
    post('/v1/messages/ends', { ids: staged.ids }),
    post('/v1/queues/{name}/receive', { waitMs: 0 }),
    post('/v1/subscriptions/{name}/receive', { waitMs: 0 }),
    ...gets,
  ];
}

/** The text of a response. An event stream is read up to its first message. */
async function responseText(node: SqsNode, token: string, { path, body }: Request) {
  const response = await fetch(node.node.address + path, {
    headers: {
      ...(token && { authorization: `Bearer ${token}` }),
      ...(body && { 'content-type': 'application/json' }),
    },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  });
  let text = '';
  for await (const chunk of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    text += chunk;
    if (path.includes('/events?') && text.includes('payload')) {
      break;
    }
  }
  return text;
}

/** The routes that show a caller any text which is for consumers. */
async function routesThatReveal(node: SqsNode, token: string, requests: readonly Request[]) {
  const revealing = new Set<string>();
  for (const request of requests) {
    const text = await responseText(node, token, request);
    const words = request.path.includes('subscription') ? [secret, published] : [secret];
    if (words.some((word) => text.includes(word))) {
      revealing.add(request.route);
    }
  }
  return [...revealing].sort();
}

/** The numbers of new messages that a caller gets from the two feeds, with Ana's cursors. */
async function watchedCounts(node: SqsNode, token: string): Promise<number[]> {
  const counts: number[] = [];
  for (const kind of kinds) {
    const feed = `/feed?${kind}=${name}`;
    const { cursor } = await node.rest('GET', feed);
    const target = kind === 'queue' ? roots[0] : '/topics/news';
    await node.rest('POST', `${target}/messages`, { messages: [{ payload: 'new' }] });
    const { messages = [] } = await node.rest('GET', `${feed}&cursor=${cursor}`, undefined, token);
    counts.push(messages.length);
  }
  return counts;
}

/** The counts of the queue and the subscription that only a consumer changes. */
function takenCounts(node: SqsNode): Promise<number[][]> {
  return Promise.all(
    roots.map(async (root) => {
      const { leased, scheduled, acked, dead } = (await node.rest('GET', root)).counts;
      return [leased, scheduled, acked, dead];
    }),
  );
}

/** Tries the calls that take or pass on a message, and returns those that are not refused. */
async function acceptedCalls(node: SqsNode, token: string, { ids, leases }: Staged) {
  const calls: [path: string, body: object][] = [
    ...roots.map((root, at): [string, object] => [`${root}/settle`, { ack: [leases[at]] }]),
    [`${roots[0]}/copy`, { to: 'loot', ids }],
    [`${roots[0]}/messages/${ids[1]}/correct`, { messages: [{ payload: 1 }] }],
    ['/feed/tickets', { queue: name }],
    ['/feed/tickets', { subscription: name }],
  ];
  const accepted: string[] = [];
  for (const [path, body] of calls) {
    const { code } = await node.rest('POST', path, body, token);
    if (code !== 'forbidden' && code !== 'unauthenticated') {
      accepted.push(`${path}: ${code}`);
    }
  }
  return accepted;
}

/** The status of a receive and of a settle on the SDK's socket, or that of a refused socket. */
async function socketStatuses(node: SqsNode, token: string, { leases }: Staged) {
  const opened = await openSocket({ address: node.node.address, token }).catch(String);
  if (typeof opened === 'string') {
    return [Number(/\d{3}/.exec(opened))];
  }
  const statuses = new Set<number>();
  for (const [at, head] of [{ queue: name }, { subscription: name }].entries()) {
    statuses.add((await opened.call('receiveJson', head, '{"waitMs":0}')).status);
    statuses.add((await opened.call('settle', head, `{"ack":["${leases[at]}"]}`)).status);
  }
  opened.socket.terminate();
  return [...statuses];
}

/** The reason code with which MQTT ends an attempt to join the subscription. */
async function mqttReasonCode(node: SqsNode, token: string) {
  const client = new PacketClient(node.node.running.addresses[2]!);
  await client.connect(token ? { username: 'any', password: Buffer.from(token) } : {});
  const code = client.connack.reasonCode || (await client.subscribe(`$share/${name}/news/#`));
  client.socket.destroy();
  return code;
}

async function sqsErrors(node: SqsNode, key: Parameters<typeof sqsClient>[1]) {
  const sqs = sqsClient(node.endpoint, key);
  const errors = new Set<string>();
  for (const QueueUrl of [`000000000000/${name}`, `subscriptions/${name}`]) {
    errors.add(await errorOf(sqs.receiveMessage({ QueueUrl: `${node.endpoint}/${QueueUrl}` })));
  }
  sqs.destroy();
  return [...errors];
}

test('a stranger, another user and a token that may only publish read and take nothing by default', () =>
  withSqsNode({ listen }, async (node) => {
    const { address, token: ana } = node.node;
    const staged = await stage(node);
    const requests = await readingRequests(node, staged);
    const bob = await registerUser(address, 'bob');
    await node.rest('POST', '/queues', { name: 'loot' }, bob);
    const publisher = { name: 'shop', pattern: '*', rights: ['publish'] };
    const before = await takenCounts(node);

    const outsiders = [
      { token: '', key: { accessKeyId: 'test', secretAccessKey: 'test' } },
      { token: bob, key: await createKey(address, bob) },
      {
        token: (await node.rest('POST', '/tokens', publisher)).token,
        key: await createKey(address, ana, publisher),
      },
    ];
    for (const { token, key } of outsiders) {
      assert.equal(await routesThatReveal(node, token, requests), []);
      assert.equal(await watchedCounts(node, token), [0, 0]);
      assert.equal(await acceptedCalls(node, token, staged), []);
      assert.equal(await socketStatuses(node, token, staged), [token ? 403 : 401]);
      assert.is(await mqttReasonCode(node, token), 0x87);
      assert.equal(await sqsErrors(node, key), [token ? 'AccessDenied' : 'InvalidClientTokenId']);
    }
    assert.equal(await takenCounts(node), before);

    // Ana's grant lets Bob's requests reach the messages, which proves that they are valid.
    await node.rest('PUT', `/grants/bob/${name}`, { rights: ['consume'] });
    const granted = await routesThatReveal(node, bob, requests);
    for (const route of ['receive', 'events', 'messages', 'finished']) {
      assert.ok(granted.includes(`/v1/queues/{name}/${route}`), route);
      assert.ok(granted.includes(`/v1/subscriptions/{name}/${route}`), route);
    }
    for (const route of ['feed/latest', 'messages/{id}', 'schedules/{name}']) {
      assert.ok(granted.includes(`/v1/${route}`), route);
    }
    assert.equal(await watchedCounts(node, bob), [1, 1]);
    assert.is(await mqttReasonCode(node, bob), 1);
    assert.equal(await sqsErrors(node, outsiders[1]!.key), ['none']);
    assert.equal(await socketStatuses(node, bob, staged), [200]);
  }));

test.run();
