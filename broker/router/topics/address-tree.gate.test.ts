import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { AddressesQuery, AddressPage } from '../../../proto/http/topics.ts';
import {
  admin,
  type MqttNode,
  numbers,
  replace,
  testsOnOneNode,
} from '../../test/mqtt/mqtt-node.ts';
import { grantPath, signUp } from '../../test/permissions/people.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';

const onNode = testsOnOneNode({ store: 'memory:' });

async function publish(
  { router }: MqttNode,
  messages: (readonly [string, string])[],
  retain = false,
  ttlMs?: number,
) {
  const all = messages.map(([name, text]) => ({
    name,
    payload: Buffer.from(text),
    qos: 1 as const,
    retain,
    ttlMs,
  }));
  for (const result of await router.mqttTopics.publish(admin, all)) {
    assert.not.ok('error' in result);
  }
}

const treeOf = (node: MqttNode, query: AddressesQuery): Promise<AddressPage> =>
  waitUntil('the tree is read', async () => {
    const page = await node.router.topics.addresses(admin, query);
    return page.incomplete !== 'reading' && page;
  });

async function linesOf(node: MqttNode, query: AddressesQuery): Promise<string[]> {
  return (await treeOf(node, query)).rows.map(({ depth, name, addresses, open, values }) => {
    const texts = values.map(({ payloadBase64 }) => atob(payloadBase64));
    return [
      '  '.repeat(depth) + name,
      ...(open === undefined ? [] : [`(${addresses})`]),
      ...texts,
    ].join(' ');
  });
}

onNode(
  'the tree nests addresses, joins levels without a fork, and closes branches on request',
  async (node) => {
    const names = [
      'home/a',
      'home/a-b',
      'home/a/x',
      'home/b/c/d',
      'home/b/c/e',
      'home//z',
      'home',
      '/dev/1',
    ];
    await publish(node, [...names.map((name, at) => [name, `${at}`] as const), ['home/a', 'new']]);
    const whole = [
      'home (7) 6',
      '  /z 5',
      '  a (2) new',
      '    x 2',
      '  a-b 1',
      '  b/c (2)',
      '    d 3',
      '    e 4',
    ];
    assert.equal(await linesOf(node, {}), ['@mqtt//dev/1 7', ...whole]);
    assert.equal(await linesOf(node, { openUpTo: 2 }), ['@mqtt//dev/1 7', whole[0]]);
    assert.equal(
      await linesOf(node, { openUpTo: 1, open: ['home'], limit: 2, part: 'last' }),
      whole.slice(4, 6),
    );
    assert.equal(
      await linesOf(node, { under: 'home', closed: ['home/a'], cursor: 'home/a', limit: 1 }),
      [whole[4]],
    );
    assert.equal(await linesOf(node, { around: 'home/a/x', limit: 3 }), whole.slice(2, 5));
    assert.equal(await linesOf(node, { under: 'home/a', values: 5 }), [
      'home/a (2) new 0',
      '  x 2',
    ]);
    assert.equal(await linesOf(node, { search: 'B/C !d' }), ['home/b/c/e 4']);
    const refusal = await node.call('GET', '/addresses?values=40').catch(String);
    assert.match(refusal, 'times the limit must be at most 500');
  },
);

onNode(
  'a quiet sensor is found behind thousands of newer messages, and each message counts once',
  async (node) => {
    await publish(node, [['plant/quiet', 'still here']]);
    await publish(
      node,
      numbers(4_500).map((number) => ['plant/loud', number]),
    );
    assert.equal(await linesOf(node, { under: 'plant', values: 2 }), [
      'plant (2)',
      '  loud 4499 4498',
      '  quiet still here',
    ]);
    const [, loud, quiet] = (await treeOf(node, { under: 'plant' })).rows;
    assert.ok(quiet!.inPerSecond === 0 && loud!.inPerSecond > 1 && loud!.inPerSecond < 4_500 / 4);
  },
);

onNode('an address outlasts the retention only while it has a retained message', async (node) => {
  await node.router.topics.create(admin, 'short', {});
  await publish(
    node,
    [
      ['short/kept', 'old'],
      ['short/cleared', 'old'],
    ],
    true,
  );
  await publish(node, [
    ['short/kept', 'passing'],
    ['short/gone', 'passing'],
  ]);
  assert.equal(await linesOf(node, { under: 'short' }), [
    'short (3)',
    '  cleared old',
    '  gone passing',
    '  kept passing',
  ]);
  await node.router.topics.update(admin, 'short', { retentionMs: 1_000 });
  await waitUntil(
    'the messages are dropped',
    async () => (await node.router.topics.get(admin, 'short')).kept === 0,
  );
  assert.equal(await linesOf(node, { under: 'short' }), [
    'short (2)',
    '  cleared old',
    '  kept old',
  ]);
  await publish(node, [['short/cleared', '']], true);
  assert.equal(await linesOf(node, { under: 'short' }), ['short/kept old']);
  await node.router.topics.purge(admin, 'short');
  assert.equal(await linesOf(node, { under: 'short' }), []);
});

onNode(
  'the tree takes memory only when asked, stays within its budget, and frees a deleted topic',
  async (node) => {
    const budget = node.router.memory.addresses;
    const before = budget.total;
    await publish(
      node,
      numbers(500).map((number) => [`many/${number}`, 'x']),
    );
    assert.is(budget.total, before);
    using _ = replace(budget, 'bytesMax', 2 * before + 40_000);
    const { incomplete, addresses } = await treeOf(node, { under: 'many' });
    assert.ok(
      incomplete === 'memory' &&
        addresses > 0 &&
        addresses < 500 &&
        budget.total <= budget.bytesMax,
    );
    await node.router.topics.delete(admin, 'many');
    await treeOf(node, { under: 'short' }).catch(() => treeOf(node, {}));
    assert.ok(budget.total <= before);
  },
);

onNode('a large payload is cut, and its size is given', async (node) => {
  await publish(
    node,
    numbers(3).map(() => ['camera/picture', 'x'.repeat(600_000)]),
  );
  const { values } = (await treeOf(node, { under: 'camera', values: 4 })).rows[0]!;
  assert.equal(
    values.map(({ size, payloadBase64 }) => [size, atob(payloadBase64).length]),
    Array(3).fill([600_000, 349_525]),
  );
});

onNode('clients are listed as receivers by their filters and permissions', async (node) => {
  await node.router.topics.create(admin, 'closed', { private: true });
  await node.call('PUT', grantPath('ana', 'closed/a/#'), { rights: ['consume'] });
  const filters = {
    all: '#',
    exact: 'open/a/1',
    part: 'closed/#',
    shared: '$share/g/open/+/1',
    slash: '/x',
  };
  for (const [clientId, filter] of Object.entries(filters)) {
    await (await node.connect({ clientId })).subscribe(filter);
  }
  const receivers = async (receives: string) =>
    (await node.router.clients.list(admin, { receives, limit: 9 })).items
      .map(({ client }) => client)
      .join(' ');
  const asked = [
    'open/#',
    'open/b/1',
    'closed/#',
    'closed/a/1',
    'closed/b/1',
    '@mqtt/#',
    '@mqtt//x',
  ];
  const expected = [
    'all exact shared',
    'all shared',
    'all part',
    'all part',
    '',
    'all slash',
    'all slash',
  ];
  assert.equal(await Promise.all(asked.map(receivers)), expected);
  await node.call('DELETE', grantPath('ana', 'closed/a/#'));
  assert.is(await receivers('closed/#'), '');
});

onNode(
  'the totals count each delivery to an MQTT client once, for its user and for admins',
  async (node) => {
    const eve = await signUp(node, 'eve');
    const fay = await signUp(node, 'fay');
    const readers = [
      await eve.connect(),
      await eve.connect({ clean: false, clientId: 'kept', protocolVersion: 4 }),
      await eve.connect(),
    ];
    for (const [at, filter] of ['out/#', 'out/#', '$share/g/out/#'].entries()) {
      await readers[at]!.subscribe(filter);
    }
    await publish(
      node,
      numbers(5).map((number) => ['out/x', number]),
    );
    for (const reader of readers) {
      await reader.payloads(5);
    }
    assert.is(node.router.clients.meterOf('eve').total, 10);
    const outOf = async (person: typeof eve) => {
      const { traffic } = (await person.call('GET', '/stats?seconds=100')).body.node;
      return traffic.out.reduce((sum: number, count: number | null) => sum + (count ?? 0), 0);
    };
    assert.ok((await node.call('GET', '/stats')).node.outPerSecond > 0);
    await waitUntil(
      'only eve sees her ten deliveries',
      async () => (await outOf(eve)) - (await outOf(fay)) === 10,
    );
  },
);

test.run();
