import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { password as rigPassword, withBrokerEdge } from '../../test/rig/http/with-broker-edge.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { auditedFields, fieldForms } from '../audited-fields.ts';
import { attributeNames } from '../sqs/queue-attributes.ts';
import { isAudited } from './request-middleware.ts';

test('the log says who changed what, refused or not, and leaves out messages, passwords and strangers', () =>
  withBrokerEdge(async ({ as, call, audited }) => {
    const alice = await as('alice');
    const bob = await as('bob');
    const admin = await as('admin');
    await alice('POST', '/v1/queues', { json: { name: 'orders' } });
    await alice('POST', '/v1/queues/orders/messages', {
      json: { messages: [{ payload: 'geheim' }] },
    });
    await alice('POST', '/v1/queues/orders/receive', { json: {} });
    await bob('DELETE', '/v1/queues/orders');
    await call('DELETE', '/v1/queues/orders');
    await admin('PATCH', '/v1/users/bob', { json: { password: 'geheimes Wort' } });
    await admin('GET', '/v1/users');
    const entry = (
      audit: string,
      by: string | undefined,
      on: string,
      status: number,
      change?: object,
    ) => ({
      audit,
      by,
      on,
      status,
      ...(change && { change }),
    });
    const password = 'changed';
    assert.equal(withoutLogIns(audited), [
      entry('register', undefined, 'alice', 201, { password }),
      entry('register', undefined, 'bob', 201, { password }),
      entry('createQueue', 'alice', 'orders', 201),
      entry('deleteQueue', 'bob', 'orders', 403),
      entry('updateUser', 'admin', 'bob', 200, { password }),
    ]);
    assert.not.match(JSON.stringify(audited), /geheim/);
  }));

test('a change has its line even if the connection closes before the response', () =>
  withBrokerEdge(async ({ app, as, call, audited }) => {
    const alice = await as('alice');
    await alice('POST', '/v1/queues', { json: { name: 'orders' } });
    const session = await call('POST', '/v1/sessions', {
      json: { username: 'alice', password: rigPassword },
    });
    const url = await app.listen({ host: '127.0.0.1', port: 0 });
    app.server.once('request', ({ socket }) => socket.destroy());

    const outcome = await fetch(`${url}/v1/queues/orders`, {
      method: 'DELETE',
      headers: { authorization: `Bearer ${session.body.accessToken}` },
    }).catch(() => 'no response');
    await waitUntil(
      'the queue is deleted',
      async () => (await alice('GET', '/v1/queues/orders')).status === 404,
    );

    assert.is(outcome, 'no response');
    assert.equal(withoutLogIns(audited).slice(-2), [
      { audit: 'createQueue', by: 'alice', on: 'orders', status: 201 },
      { audit: 'deleteQueue', by: 'alice', on: 'orders', status: 204 },
    ]);
  }));

test('the line of a cancel has the dedup id in any script, and the ids of the dropped messages', () =>
  withBrokerEdge(async ({ as, audited }) => {
    const alice = await as('alice');
    const job = { dedupId: 'josé-42' };
    await alice('POST', '/v1/queues', { json: { name: 'q', dedupUntil: 'end' } });
    const sent = await alice('POST', '/v1/queues/q/messages', {
      json: { messages: [{ ...job, payload: 1 }] },
    });
    await alice('POST', '/v1/queues/q/cancel', { json: job });
    await alice('POST', '/v1/queues/q/cancel', { json: { dedupId: 'a\u202eb' } });
    const line = { audit: 'cancelJob', by: 'alice', on: 'q', status: 200 };
    assert.equal(withoutLogIns(audited).slice(-2), [
      { ...line, change: job, dropped: [sent.body.results[0].id] },
      line,
    ]);
  }));

test('a cancel by prefix has a line with its prefix and an event, and an empty prefix is refused', () =>
  withBrokerEdge(async ({ as, audited }) => {
    const alice = await as('alice');
    const admin = await as('admin');
    await alice('POST', '/v1/queues', { json: { name: 'q', dedupUntil: 'end' } });
    await alice('POST', '/v1/queues/q/messages', {
      json: { messages: [{ dedupId: 'a/1', payload: 1 }] },
    });
    for (const prefix of ['', 'a/']) {
      await alice('POST', '/v1/queues/q/cancel-prefix', { json: { prefix } });
    }

    assert.equal(withoutLogIns(audited).slice(-2), [
      { audit: 'cancelPrefix', by: 'alice', on: 'q', status: 400 },
      { audit: 'cancelPrefix', by: 'alice', on: 'q', status: 200, change: { prefix: 'a/' } },
    ]);
    assert.match(
      JSON.stringify((await admin('GET', '/v1/cluster/events')).body),
      'matches_deleted',
    );
  }));

test('the log says what was changed, and names the token that did it', () =>
  withBrokerEdge(async ({ as, audited }) => {
    const alice = await as('alice');
    const admin = await as('admin');
    const wish = { name: 'ci', pattern: '*', rights: ['admin'] };
    const { id, token } = (await alice('POST', '/v1/tokens', { json: wish })).body;
    await alice('POST', '/v1/queues', { token, json: { name: 'orders', leaseMs: 2_000 } });
    await admin('PATCH', '/v1/users/alice', { json: { admin: true, disabled: false } });
    await admin('PUT', '/v1/grants/alice/bills*', { json: { rights: ['consume'] } });
    assert.equal(withoutLogIns(audited).slice(1), [
      {
        audit: 'createServiceToken',
        by: 'alice',
        on: 'ci',
        change: { pattern: '*', rights: ['admin'] },
        status: 201,
      },
      {
        audit: 'createQueue',
        by: 'alice',
        token: 'ci',
        tokenId: id,
        on: 'orders',
        change: { leaseMs: 2_000 },
        status: 201,
      },
      {
        audit: 'updateUser',
        by: 'admin',
        on: 'alice',
        change: { admin: true, disabled: false },
        status: 200,
      },
      {
        audit: 'grant',
        by: 'admin',
        on: 'alice',
        change: { rights: ['consume'], pattern: 'bills*' },
        status: 200,
      },
    ]);
  }));

test('the log shows only the known fields of a refused body, whatever its form', () =>
  withBrokerEdge(async ({ as, audited }) => {
    const alice = await as('alice');
    const nested = {
      name: 'q',
      unknown: 1,
      leaseMs: [[1, 2]],
      webhook: ['https://shop.example/token'],
    };
    for (const json of ['one long text', [1, 2], 7, nested]) {
      await alice('POST', '/v1/queues', { json });
    }
    const refused = { audit: 'createQueue', by: 'alice', on: undefined, status: 400 };
    assert.equal(withoutLogIns(audited).slice(1), [
      ...Array(3).fill(refused),
      { ...refused, on: 'q', change: { leaseMs: [undefined] } },
    ]);
  }));

test('each field of an audited route and each SQS attribute has a safe form, and no form is unused', () =>
  withBrokerEdge(async ({ app }) => {
    const { paths, components } = app.swagger() as unknown as ApiDocument;
    const fields: string[] = [...attributeNames];
    for (const [path, methods] of Object.entries(paths)) {
      for (const [method, { operationId, requestBody }] of Object.entries(methods)) {
        if (!isAudited(method.toUpperCase(), operationId)) {
          continue;
        }
        const body = requestBody?.content['application/json']?.schema;
        const schema = body?.$ref ? components.schemas[body.$ref.split('/').at(-1)!] : body;
        fields.push(...Object.keys(schema?.properties ?? {}));
        fields.push(...(path.match(/(?<=\{)\w+/g) ?? []));
      }
    }

    assert.equal(
      Object.keys(fieldForms).sort(),
      [...new Set(fields)].sort(),
      'Give each field its form in broker/listeners/audited-fields.ts',
    );
  }));

test('the log omits a field that has no safe form', () => {
  const input = { leaseMs: 1, apiKey: 'geheim', constructor: 'geheim' };
  assert.equal(auditedFields(input, Object.keys(input)), { leaseMs: 1 });
});

test('the log shows no search and no message, even of a refused request', () =>
  withBrokerEdge(async ({ as, audited }) => {
    const alice = await as('alice');
    await alice('POST', '/v1/queues', { json: { name: 'q' } });

    const rule = { search: 'geheim', or: ['json.card:geheim'], rate: '5/s' };
    await alice('POST', '/v1/queues/q/postpone', { json: rule });
    await alice('POST', '/v1/queues/q/messages/1-1/correct', { json: { messages: ['geheim'] } });
    await alice('POST', '/v1/schedules', { json: { name: 's', queue: 'q', message: 'geheim' } });

    const changes = audited.slice(-3).map((line) => Reflect.get(line, 'change'));
    assert.equal(changes, [{ rate: '5/s' }, { id: '1-1' }, { queue: 'q' }]);
  }));

test('no route logs more than a short line, whatever the body', () =>
  withBrokerEdge(async ({ as, app, audited }) => {
    const alice = await as('alice');
    const { token } = (
      await alice('POST', '/v1/tokens', { json: { name: 'page', rights: ['watch'] } })
    ).body;
    const long = 'x'.repeat(5_000);
    const named = [
      'name',
      'username',
      'rights',
      'pattern',
      'webhook',
      'description',
      'message',
      'to',
      'ids',
      long,
    ];
    const values = [long, [...long], [long], { ...[...long].slice(0, 500) }];
    const objects = values.map((value) => Object.fromEntries(named.map((name) => [name, value])));
    const bodies = [...values, ...objects, { name: long }, null].map((json) => [
      'application/json',
      JSON.stringify(json),
    ]);
    for (const type of ['application/json', 'text/plain', 'application/octet-stream']) {
      bodies.push([type, long]);
    }
    for (const [path, methods] of Object.entries(app.swagger().paths!)) {
      for (const method of Object.keys(methods!).filter((one) => one !== 'get')) {
        for (const [type, payload] of bodies) {
          const headers = { authorization: `Bearer ${token}`, 'content-type': type! };
          await app.inject({
            method: method as 'post',
            url: path.replace(/\{\w+\}/g, '1'),
            headers,
            payload: payload!,
          });
        }
      }
    }
    assert.ok(audited.length > 30 * bodies.length, `only ${audited.length} lines`);
    for (const line of audited) {
      assert.ok(JSON.stringify(line).length < 400, JSON.stringify(line).slice(0, 400));
    }
  }));

test('a user logs out and a token for programs cannot, and both leave a line', () =>
  withBrokerEdge(async ({ as, audited }) => {
    const alice = await as('alice');
    const { id, token } = (
      await alice('POST', '/v1/tokens', { json: { name: 'page', rights: ['watch'] } })
    ).body;
    assert.match(
      (await alice('DELETE', '/v1/sessions', { token })).body.detail,
      'chasqui token rm',
    );
    await alice('DELETE', '/v1/sessions');
    assert.is((await alice('GET', '/v1/me', { token })).status, 200);
    assert.equal(withoutLogIns(audited).slice(2), [
      { audit: 'logOut', by: 'alice', token: 'page', tokenId: id, on: undefined, status: 403 },
      { audit: 'logOut', by: 'alice', on: undefined, status: 204 },
    ]);
  }));

test('log-ins are logged; failed ones in bounded number and without unknown user names', () =>
  withBrokerEdge(async ({ as, call, audited, clock }) => {
    await as('alice');
    const from = '127.0.0.1';
    const tryAs = (username: string) =>
      call('POST', '/v1/sessions', { json: { username, password: 'wrong' } });
    const logIns = () =>
      audited
        .filter((fields) => 'audit' in fields && fields.audit === 'logIn')
        .map(({ requestId: _, ...rest }: Fields) => rest);
    await tryAs('Alice');
    await tryAs('my-password');
    assert.equal(logIns(), [
      { audit: 'logIn', by: undefined, on: 'alice', from, status: 201 },
      { audit: 'logIn', on: 'alice', from, status: 401, notLogged: undefined },
      { audit: 'logIn', on: undefined, from, status: 401, notLogged: undefined },
    ]);
    for (let count = 0; count < 40; count++) {
      await tryAs(`nobody-${count}`);
    }
    assert.is(logIns().length, 21);
    clock.tick(6_000);
    await tryAs('alice');
    assert.equal(logIns().at(-1), {
      audit: 'logIn',
      on: 'alice',
      from,
      status: 401,
      notLogged: 22,
    });
  }));

interface Schema {
  readonly $ref?: string;
  readonly properties?: object;
}

interface Operation {
  readonly operationId: string;
  readonly requestBody?: { readonly content: Record<string, { readonly schema: Schema }> };
}

interface ApiDocument {
  readonly paths: Record<string, Record<string, Operation>>;
  readonly components: { readonly schemas: Record<string, Schema> };
}

interface Fields {
  readonly audit?: string;
  readonly requestId?: unknown;
}

function withoutLogIns(audited: readonly Fields[]): object[] {
  return audited.filter(({ audit }) => audit !== 'logIn').map(({ requestId: _, ...rest }) => rest);
}

test.run();
