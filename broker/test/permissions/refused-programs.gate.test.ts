// Needs its own process: it moves the machine's clock.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { clientRowOf } from '../../../proto/shared/diagnosis/client-causes.ts';
import { type BrokerCause, connect, type Reason } from '../../../tui/client/client.ts';
import { endedTokensMax } from '../../core/catalog/record-collections.ts';
import { trackedMax } from '../../router/diagnosis/client-symptom-tracker.ts';
import type { NodeRouter } from '../../router/node-router.ts';
import { machineClock } from '../../runtime/time/clock.ts';
import { numbers } from '../mqtt/mqtt-node.ts';
import { metricsPage } from '../rig/http/metrics-page.ts';
import { requestWithRetries } from '../rig/http/request-with-retries.ts';
import { openSocket } from '../rig/network/open-socket.ts';
import { registerUser, userToken } from '../rig/test-users.ts';
import { errorOf, type SqsNode, sqsClient, withSqsNode } from '../sqs/sqs-node.ts';
import { grantPath } from './people.ts';

let aheadMs = 0;

const { steady, date } = machineClock;
machineClock.steady = () => steady() + aheadMs;
machineClock.date = () => date() + aheadMs;

/** A node without MQTT. The admin owns the private queue `orders`, and `ana` may consume it. */
class Scene {
  readonly rig: SqsNode;
  readonly router: NodeRouter;

  constructor(rig: SqsNode) {
    this.rig = rig;
    this.router = rig.node.running.router as NodeRouter;
  }

  asAdmin(method: string, path: string, body?: object) {
    return this.rig.rest(method, path, body, this.rig.node.adminToken);
  }

  grant(rights = ['consume']) {
    return this.asAdmin('PUT', grantPath('ana', 'orders'), { rights });
  }

  removeGrant() {
    return this.asAdmin('DELETE', grantPath('ana', 'orders'));
  }

  createToken(more = {}) {
    return this.rig.rest('POST', '/tokens', { name: 'worker', rights: ['consume'], ...more });
  }

  receive(token?: string, queue = 'orders') {
    return this.rig.rest('POST', `/queues/${queue}/receive`, {}, token);
  }

  logIn(username: string, password = 'a wrong password') {
    return requestWithRetries('POST', `${this.rig.node.address}/v1/sessions`, {
      username,
      password,
    });
  }

  /** The causes of clients. The moved clock may also look like a pause of the node. */
  async causes(token = this.rig.node.adminToken): Promise<BrokerCause[]> {
    const { causes } = await this.rig.rest('GET', '/why', undefined, token);
    return causes.filter(({ kind }: BrokerCause) => clientRowOf(kind));
  }

  async warnings(token?: string): Promise<string[]> {
    return (await this.causes(token)).flatMap(({ details = [] }) => details.map(withoutAddress));
  }

  verdict(token = this.rig.node.adminToken, queue = 'orders'): Promise<Reason[]> {
    return this.rig.rest('GET', `/queues/${queue}/why`, undefined, token);
  }

  async queueWarnings(token?: string, queue?: string): Promise<string[]> {
    const [first] = await this.verdict(token, queue);
    return (first!.refusals ?? []).flatMap(({ details }) => details.map(withoutAddress));
  }
}

const withoutAddress = (line: string) => line.replace(' from 127.0.0.1', '');

const scenario = (title: string, body: (scene: Scene) => Promise<void>) =>
  test(title, () =>
    withSqsNode({ store: 'memory:', trustedProxies: ['127.0.0.1'] }, async (rig) => {
      const scene = new Scene(rig);
      await scene.asAdmin('POST', '/queues', { name: 'orders', private: true });
      await scene.grant();
      await body(scene);
    }),
  );

async function keepTrying(attempt: () => unknown, times = 3, everyMs = 3_000): Promise<void> {
  for (const _ of numbers(times)) {
    aheadMs += everyMs;
    await attempt();
  }
}

const lacksConsume = (protocol: string) =>
  `A program of user ana (${protocol}) lacks the consume permission on the queue orders (3 attempts).`;
const cannotLogIn = (protocol: string, reason: string) =>
  `A program of user ana (${protocol}) cannot log in to use the queue orders: ${reason} (3 attempts).`;
const wrongPassword =
  'A program of user ana (REST) cannot log in: its password is wrong (3 attempts).';

scenario('a worker without its grant is a warning, until the grant is back', async (scene) => {
  const { address, token } = scene.rig.node;
  const ofBob = await registerUser(address, 'bob');
  await scene.asAdmin('PUT', grantPath('bob', 'orders'), { rights: ['admin'] });
  await scene.grant(['publish']);
  await keepTrying(() => scene.receive());

  for (const reader of [undefined, token]) {
    assert.equal(await scene.warnings(reader), [lacksConsume('REST')]);
    assert.equal(await scene.queueWarnings(reader), [lacksConsume('REST')]);
  }
  assert.equal([await scene.warnings(ofBob), await scene.queueWarnings(ofBob)], [[], []]);

  const { token: forMonitoring } = await scene.createToken({ rights: [] });
  assert.not.match(JSON.stringify(await scene.causes(forMonitoring)), /\bana\b|orders/);
  assert.equal(await scene.queueWarnings(forMonitoring), []);

  await scene.grant();
  assert.equal(await scene.warnings(), []);
});

scenario(
  'wrong passwords change the open metrics alike for a user and an unknown name',
  async (scene) => {
    const { address, token } = scene.rig.node;
    const measured = /^#|^process_|_seconds(?:_bucket|_sum)?[ {]|^chasqui_(?:storage|journal)_/;
    const read = async () => {
      const lines = (await metricsPage({ address })).trim().split('\n');
      const series = lines.filter((line) => line !== '' && !measured.test(line));
      return new Map(series.map((line) => line.split(/ (?=\S+$)/) as [string, string]));
    };
    const changesBy = async (name: string) => {
      const before = await read();
      await keepTrying(() => scene.logIn(name), 4, 20_000);
      await scene.router.examiner.settled();
      await keepTrying(() => scene.router.examiner.settled(), 1, 20_000);
      return [...(await read())]
        .map(([series, value]) => `${series} ${Number(value) - Number(before.get(series) ?? 0)}`)
        .filter((line) => !line.endsWith(' 0') && !line.includes('/metrics'));
    };

    const ofUnknown = await changesBy('nobody');
    assert.ok(ofUnknown.includes('chasqui_http_refusals_total{code="invalid_credentials"} 4'));
    assert.equal(await changesBy('ana'), ofUnknown);
    assert.match(await metricsPage({ address, token }), 'cause="program_logins_fail"');
  },
);

scenario("a queue's owner learns the user and the permission, and nothing else", async (scene) => {
  const { address } = scene.rig.node;
  const ofOlga = await registerUser(address, 'olga');
  const ofBob = await registerUser(address, 'bob');
  const asOlga = (method: string, path: string, body?: object) =>
    scene.rig.rest(method, path, body, ofOlga);
  await asOlga('POST', '/queues', { name: 'bills', private: true });
  await asOlga('PUT', grantPath('ana', 'bills'), { rights: ['publish'] });
  await asOlga('PUT', grantPath('bob', 'bills'), { rights: ['admin', 'consume'] });

  const { token, id } = await scene.createToken({ name: 'secret-name' });
  const revoked = await scene.createToken({ name: 'revoked-name' });
  await scene.rig.rest('DELETE', `/tokens/${revoked.id}`);
  await scene.removeGrant();
  await keepTrying(async () => {
    await scene.receive(token, 'bills');
    await scene.receive(undefined, 'bills');
    await scene.receive(revoked.token, 'bills');
    await scene.receive(token, 'orders');
    await scene.logIn('bob');
  });

  const [first] = await scene.verdict(ofOlga, 'bills');
  assert.is(first!.cause, 'keeping_up');
  assert.equal(await scene.queueWarnings(ofOlga, 'bills'), [
    'A program of user ana lacks the consume permission on the queue bills (6 attempts).',
  ]);
  assert.is(
    first!.refusals![0]!.advice,
    'chasqui grant add ana bills --publish --consume  (first check that ana should have the consume permission)',
  );
  assert.not.match(JSON.stringify(first), /127\.0|REST|token|-name|log in|orders|bob/);
  assert.not.match(JSON.stringify(first), id);

  const { token: forOlga } = await asOlga('POST', '/tokens', { name: 't', rights: ['admin'] });
  assert.equal(await scene.queueWarnings(forOlga, 'bills'), []);
  assert.equal(await scene.queueWarnings(ofBob, 'bills'), []);
  assert.equal(await scene.warnings(ofOlga), []);
  assert.match(
    (await scene.verdict(scene.rig.node.token, 'bills'))[0]!.refusals!.at(-1)!.advice,
    'Ask the owner of bills or an admin to grant ana the consume permission.',
  );

  aheadMs += 1_000;
  await asOlga('DELETE', '/queues/bills');
  await scene.rig.rest('POST', '/queues', { name: 'bills', private: true }, ofBob);
  assert.equal(await scene.queueWarnings(ofBob, 'bills'), [], 'those calls named another queue');
});

scenario("a subscription's owner is not told to grant what only a token lacks", async (scene) => {
  const ofOlga = await registerUser(scene.rig.node.address, 'olga');
  await scene.asAdmin('POST', '/topics', { name: 'news' });
  await scene.rig.rest('PUT', '/subscriptions/mail', { filter: 'news/#', shared: true }, ofOlga);
  const { token } = await scene.createToken({ name: 'secret-name', rights: ['publish'] });
  await keepTrying(() => scene.rig.rest('POST', '/subscriptions/mail/receive', {}, token));

  const [{ refusals }] = await scene.rig.rest('GET', '/subscriptions/mail/why', undefined, ofOlga);
  assert.equal(refusals[0].details, [
    'A program of user ana lacks the consume permission on the subscription mail (3 attempts).',
  ]);
  assert.match(refusals[0].advice, /^Ask ana to check the program/);
  assert.not.match(JSON.stringify(refusals), /token|secret/);
});

scenario('a warning leaves the verdict as it is, and concerns no other queue', async (scene) => {
  await scene.asAdmin('POST', '/queues', { name: 'mail' });
  await scene.removeGrant();
  const before = await scene.verdict();
  await keepTrying(() => scene.receive());

  const [{ refusals, ...first }, ...others] = (await scene.verdict()) as [Reason];
  assert.equal([refusals!.length, [first, ...others]], [1, before]);
  assert.equal((await scene.causes())[0]!.affected, []);
  assert.equal(await scene.queueWarnings(undefined, 'mail'), []);
});

scenario('a missing permission is seen on the socket, on streams and on SQS', async (scene) => {
  const { socket, call } = await openSocket(scene.rig.node);
  await scene.removeGrant();
  await keepTrying(async () => {
    await call('receiveJson', { queue: 'orders' });
    await scene.rig.rest('GET', '/queues/orders/events');
    assert.is(await errorOf(scene.rig.receive({ QueueUrl: 'orders' })), 'QueueDoesNotExist');
  });
  socket.terminate();

  assert.equal(await scene.queueWarnings(), ['SQS', 'SSE', 'socket'].map(lacksConsume));
});

scenario('programs of the SDK that are restarted after each refusal are seen', async (scene) => {
  const nodes = scene.rig.node.address;
  const { token } = await scene.createToken({ rights: ['consume', 'publish', 'admin'] });
  await scene.asAdmin('POST', '/topics', { name: 'news', private: true });
  await scene.removeGrant();
  await keepTrying(
    async () => {
      await using client = await connect({ nodes, token });
      await errorOf(client.queue('orders').work(() => {}));
      await errorOf(client.topic('news').publish('today', { payload: 1, key: 'a' }));
      await errorOf(client.queues.create({ name: 'orders' }, { ifNotExists: true }));
    },
    3,
    200_000,
  );

  aheadMs += 200_000;
  assert.equal(await scene.warnings(), [
    'A program of user ana (REST) has no permission on the queue orders (3 attempts).',
    lacksConsume('REST'),
    'A program of user ana (REST) lacks the publish permission on the topic news (3 attempts).',
  ]);
});

scenario(
  'a send that is refused in part names the queue, and the token at fault',
  async (scene) => {
    await scene.asAdmin('POST', '/queues', { name: 'mail' });
    await scene.grant(['publish']);
    const { token } = await scene.createToken({ pattern: 'mail', rights: ['publish'] });
    const messages = ['mail', 'orders', 'orders'].map((queue) => ({ queue, payload: 1 }));
    await keepTrying(() => scene.rig.rest('POST', '/messages', { messages }, token));

    assert.equal(await scene.warnings(), [
      'A program of user ana (REST) uses the token worker, which lacks the publish permission on the queue orders (3 attempts).',
    ]);
  },
);

scenario('a revoked token is seen on each protocol, though it was never used', async (scene) => {
  const signed = await scene.createToken({ sqs: true });
  const short = await scene.createToken({ short: true });
  const { socket, call, useToken } = await openSocket(scene.rig.node);
  const sqs = sqsClient(scene.rig.endpoint, signed);
  for (const { id } of [signed, short]) {
    await scene.rig.rest('DELETE', `/tokens/${id}`);
  }

  useToken(signed.token);
  await keepTrying(async () => {
    await scene.receive(short.token);
    await call('receiveJson', { queue: 'orders' });
    assert.is(await errorOf(sqs.receiveMessage({ QueueUrl: 'orders' })), 'InvalidClientTokenId');
  });
  socket.terminate();
  sqs.destroy();

  assert.equal(
    await scene.queueWarnings(),
    ['REST', 'SQS', 'socket'].map((one) => cannotLogIn(one, 'its token worker was revoked')),
  );
  assert.not.match(JSON.stringify(await scene.causes()), short.id);

  aheadMs += 30_000;
  assert.equal(await scene.warnings(), []);
});

scenario('an expired token and a wrong secret are told apart', async (scene) => {
  const { token } = await scene.createToken({ lifetimeMs: 60_000 });
  const sqs = sqsClient(scene.rig.endpoint, { ...scene.rig.key, secretAccessKey: 'wrong' });
  aheadMs += 60_000;
  await keepTrying(async () => {
    await scene.receive(token);
    await errorOf(sqs.receiveMessage({ QueueUrl: 'orders' }));
  });
  sqs.destroy();

  assert.equal(await scene.warnings(), [
    cannotLogIn('REST', 'its token worker has expired'),
    cannotLogIn('SQS', 'its token worker is wrong'),
  ]);
});

scenario('a wrong password shows at the queues that lack this consumer', async (scene) => {
  await scene.asAdmin('POST', '/queues', { name: 'vault', private: true });
  await keepTrying(() => scene.logIn('ANA'));
  assert.equal(await scene.warnings(await userToken(scene.rig.node.address)), [wrongPassword]);
  assert.equal(await scene.queueWarnings(), []);

  for (const queue of ['orders', 'vault']) {
    await scene.asAdmin('POST', `/queues/${queue}/messages`, { messages: [{ payload: 1 }] });
  }
  aheadMs += 20_000;
  assert.equal(await scene.queueWarnings(), [wrongPassword]);
  assert.equal(await scene.queueWarnings(undefined, 'vault'), []);
});

scenario('mistyped passwords, one burst and a refused read stay quiet', async (scene) => {
  await keepTrying(() => scene.logIn('ana'), 2);
  await userToken(scene.rig.node.address);
  await keepTrying(() => scene.logIn('ana'), 2);

  await scene.removeGrant();
  await keepTrying(() => scene.rig.rest('GET', '/queues/orders/messages'));
  const ana = { user: 'ana', admin: false };
  const orders = { kind: 'queue', name: 'orders' } as const;
  for (const _ of numbers(10)) {
    scene.router.programs.noteForbidden(ana, { protocol: 'REST', ip: '' }, 'receive', orders);
  }
  assert.equal(await scene.warnings(), []);
});

scenario('a warning is logged once, and one mistake does not revive it', async (scene) => {
  await keepTrying(() => scene.logIn('ana'), 6);
  aheadMs += 30_000;
  await scene.logIn('ana');

  const { events } = await scene.asAdmin('GET', '/cluster/events');
  assert.is(events.filter(({ code }: { code: string }) => code === 'program_refused').length, 1);
  assert.equal(await scene.warnings(), []);
});

scenario('a refused caller learns nothing, and none of its text is kept', async (scene) => {
  const { address } = scene.rig.node;
  const { id, token } = await scene.createToken();
  await scene.rig.rest('DELETE', `/tokens/${id}`);
  await scene.removeGrant();
  const headers = { authorization: `Bearer ${token}`, 'x-forwarded-for': 'fe80::1%call-me' };
  const withoutId = ({ requestId: _, ...problem }: { requestId: string }) => problem;

  await keepTrying(async () => {
    await scene.logIn('call-me');
    await scene.receive(`cq_${'a'.repeat(44)}`);
    const problems = [];
    for (const queue of ['orders', 'call-me']) {
      const url = `${address}/v1/queues/${queue}/receive`;
      problems.push(await (await fetch(url, { method: 'POST', headers })).json());
    }
    assert.equal(withoutId(problems[0] as never), withoutId(problems[1] as never));
  });

  assert.equal(await scene.warnings(), [
    'A program of user ana (REST from fe80::1) cannot log in: its token worker was revoked (3 attempts).',
  ]);
  assert.is(scene.router.clients.symptoms().length, 1);
});

scenario('a noisy user fills neither the memory nor the report of others', async (scene) => {
  const { programs } = scene.router;
  await registerUser(scene.rig.node.address, 'aaron');
  await scene.removeGrant();
  await keepTrying(() => {
    for (const client of numbers(trackedMax.clients + 1)) {
      programs.recordFilterRefused('aaron', client, 'vault/#');
    }
  }, 4);
  await keepTrying(() => scene.receive());

  assert.is(programs.all[1]!.list('aaron').length, trackedMax.clients);
  assert.ok((await scene.warnings()).includes(lacksConsume('REST')));
});

scenario("one user's revoked tokens do not push out those of another", async (scene) => {
  const revoke = async (owner?: string) => {
    const request = { name: 'worker', rights: [], short: true };
    const { id } = await scene.rig.rest('POST', '/tokens', request, owner);
    await scene.rig.rest('DELETE', `/tokens/${id}`, undefined, owner);
    return id;
  };
  const ids = [await revoke(scene.rig.node.adminToken)];
  for (const _ of numbers(endedTokensMax.ofEachUser + 1)) {
    ids.push(await revoke());
  }

  const { sessions } = scene.router.sessions.log.catalog;
  assert.equal(
    ids.slice(0, 3).map((id) => sessions.endedToken(id)?.user),
    ['admin', undefined, 'ana'],
  );
});

test.after.each(() => {
  aheadMs = 0;
});

test.run();
