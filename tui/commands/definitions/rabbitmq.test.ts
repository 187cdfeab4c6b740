import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { SkippedItem } from './converter-base.ts';
import { fromRabbitMq, isRabbitMq } from './rabbitmq.ts';
import { grantPatterns } from './rabbitmq-policies-and-permissions.ts';

const reasonsOf = (skipped: readonly SkippedItem[]) =>
  skipped.map(({ reason }) => reason).join('\n');

test('a permission becomes grants only if they allow no more than it does', () => {
  const expected = {
    '.*': ['*'],
    '^.*$': ['*'],
    '': [],
    '^$': [],
    '^a$': ['a'],
    '^a': ['a*'],
    '^a\\..*': ['a.*'],
    '^a$|^b-.*': ['a', 'b-*'],
    '^(?:a|b).*': ['a*', 'b*'],
    '^(a|b.*)$': ['a', 'b*'],
    a: undefined,
    '^a*': undefined,
    '^a.+': undefined,
    '^[ab]$': undefined,
    '^a$|b': undefined,
  };
  for (const [expression, patterns] of Object.entries(expected)) {
    assert.equal(grantPatterns(expression), patterns, expression);
  }
});

test('several virtual hosts become prefixes, which also confine the grants', () => {
  const { definitions, skipped } = fromRabbitMq({
    users: [{ name: 'old', tags: 'monitoring,administrator' }],
    permissions: [{ user: 'old', vhost: '/', configure: '', write: '.*', read: '.*' }],
    queues: [
      { name: 'a', vhost: '/' },
      { name: 'a', vhost: 'test' },
      { name: 'b:', vhost: '/' },
      { name: 'b/', vhost: '/' },
    ],
  });
  assert.equal(
    definitions.queues!.map(({ name }) => name),
    ['default.a', 'test.a', 'default.b-'],
  );
  assert.equal(definitions.users, [{ name: 'old', admin: true }]);
  assert.equal(definitions.grants, [
    { user: 'old', pattern: 'default.*', rights: ['publish', 'consume'] },
  ]);
  assert.match(reasonsOf(skipped), 'Another definition has taken the name default.b-.');
});

test('a star in the key of a direct exchange does not become a wildcard', () => {
  const { definitions, skipped } = fromRabbitMq({
    queues: [{ name: 'a' }],
    bindings: ['*', 'eu.paid'].map((key) => ({
      source: 'amq.direct',
      destination: 'a',
      routing_key: key,
    })),
  });
  assert.equal(definitions.subscriptions, [{ name: 'a', filter: 'amq.direct/eu/paid' }]);
  assert.equal(
    skipped.map(({ path }) => path),
    ['/bindings/0', ''],
  );
});

test("a queue's bindings to one exchange become one subscription, up to its limit", () => {
  const convert = (keys: string[]) =>
    fromRabbitMq({
      queues: [{ name: 'a' }],
      bindings: keys.map((key) => ({ source: 'amq.topic', destination: 'a', routing_key: key })),
    });
  const two = convert(['*.paid', '*.refunded']);
  assert.equal(two.definitions.subscriptions, [
    { name: 'a', filters: ['amq.topic/*/paid', 'amq.topic/*/refunded'] },
  ]);
  assert.not.match(reasonsOf(two.skipped), 'bindings become');

  const many = convert(Array.from({ length: 101 }, (_, n) => `k${n}`));
  assert.equal(many.definitions.subscriptions![1], { name: 'a.2', filter: 'amq.topic/k100' });
  assert.match(reasonsOf(many.skipped), 'its bindings become a, a.2.');
});

/**
 * Converts one queue with policies that all match it. The first policy has the highest priority.
 */
function convertQueue(given: object, ...definitions: object[]) {
  const { definitions: converted, skipped } = fromRabbitMq({
    queues: [{ name: 'q', arguments: given }],
    policies: definitions.map((definition, index) => ({
      name: `p${index}`,
      pattern: '',
      definition,
      priority: -index,
    })),
  });
  const { name: _, ...options } = converted.queues![0]!;
  return {
    options,
    notes: skipped.filter(({ kind }) => kind === 'queue').map(({ reason }) => reason),
  };
}

test("a policy with a key that does not fit the queue's type is passed over, and the next one applies", () => {
  const unfit = {
    quorum: ['queue-mode', 'ha-mode', 'max-age'],
    classic: ['delivery-limit'],
    stream: ['max-length'],
  };
  for (const [type, keys] of Object.entries(unfit)) {
    for (const key of keys) {
      const policies = [{ [key]: 3, 'max-length-bytes': 1 }, { 'max-length-bytes': 2 }];
      const { options, notes } = convertQueue({ 'x-queue-type': type }, ...policies);
      assert.equal(options, { maxBytes: 2, overflow: 'drop-oldest' });
      assert.is(
        notes[0],
        `The policy p0 is passed over, as in RabbitMQ: ${key} does not fit a ${type} queue.`,
      );
    }
  }
  assert.equal(convertQueue({}, { 'queue-mode': 'lazy', 'message-ttl': 2000 }), {
    options: { ttlMs: 2000 },
    notes: [],
  });
});

test("a policy's overflow beats the argument only in a quorum queue", () => {
  const overflowOf = (type: string) =>
    convertQueue(
      { 'x-queue-type': type, 'x-overflow': 'drop-head' },
      { 'max-length': 1, overflow: 'reject-publish' },
    ).options.overflow;
  assert.equal(['quorum', 'classic'].map(overflowOf), [undefined, 'drop-oldest']);
});

test('a delivery limit or timeout beyond our range becomes the highest value, not the default', () => {
  const quorum = (limit: number) => ({ 'x-queue-type': 'quorum', 'x-delivery-limit': limit });
  for (const limit of [-1, 1000]) {
    assert.equal(convertQueue(quorum(limit)), {
      options: { maxAttempts: 1000 },
      notes: [
        `delivery-limit ${limit} has no equivalent. It becomes the highest maxAttempts, 1000.`,
      ],
    });
  }
  assert.equal(convertQueue(quorum(0)).options, { maxAttempts: 1 });
  assert.equal(convertQueue(quorum(-1), { 'delivery-limit': 7 }).options, { maxAttempts: 8 });
  assert.equal(convertQueue({ 'x-consumer-timeout': 86_400_000 }).options, { leaseMs: 43_200_000 });
});

test('a permission follows a queue to all its subscriptions, and a grant that covers a new name by chance is listed', () => {
  const { definitions, skipped } = fromRabbitMq({
    users: [{ name: 'worker' }, { name: 'other' }],
    permissions: [
      { user: 'worker', read: '^audit$' },
      { user: 'other', read: '^audit\\..*' },
    ],
    queues: [{ name: 'audit' }],
    bindings: ['amq.topic', 'amq.direct'].map((source) => ({
      source,
      destination: 'audit',
      routing_key: 'a',
    })),
  });
  assert.equal(
    definitions.grants!.map(({ user, pattern }) => `${user} ${pattern}`),
    ['worker audit', 'worker audit.2', 'other audit.*'],
  );
  assert.match(
    reasonsOf(skipped),
    'audit.2 comes from audit, which read did not match. Narrow the grant.',
  );
});

/** Converts a file in which `intern` may read `read` in the virtual host `shop`. */
function convertIntern(file: object, read = '.*') {
  const permissions = [{ user: 'intern', vhost: 'shop', read }];
  const { definitions, skipped } = fromRabbitMq({
    users: [{ name: 'intern' }],
    permissions,
    ...file,
  });
  return {
    patterns: (definitions.grants ?? []).map(({ pattern }) => pattern),
    notes: reasonsOf(skipped),
  };
}

test('a grant never reaches into another virtual host whose prefix begins alike', () => {
  const orders = { name: 'orders', vhost: 'shop' };
  const queues = [orders, { name: 'cards', vhost: 'shop.prod' }];
  const { patterns, notes } = convertIntern({ queues });
  assert.equal(patterns, ['shop.orders']);
  assert.match(
    notes,
    /reach into the virtual host shop.prod.*chasqui grant add intern 'shop.\*' --consume/,
  );
  assert.equal(convertIntern({ queues }, '^prod\\.cards$').patterns, []);
  assert.equal(convertIntern({ queues: [orders], vhosts: [{ name: 'shop.prod' }] }).patterns, [
    'shop.orders',
  ]);
  assert.equal(convertIntern({ queues: [{ name: 'cards', vhost: '/' }] }).patterns, []);
});

test('a grant for * comes with a warning, and is left out if a topic permission limits its user', () => {
  const file = {
    queues: [{ name: 'orders', vhost: 'shop' }],
    exchanges: [{ name: 'sales', vhost: 'shop' }],
  };
  const limitedTo = (read: string) =>
    convertIntern({
      ...file,
      topic_permissions: [{ user: 'intern', vhost: 'shop', exchange: 'sales', read }],
    });
  assert.equal(limitedTo('.*').patterns, ['*']);
  assert.match(
    limitedTo('.*').notes,
    'A grant for * also holds for names that are not in this file',
  );
  assert.equal(limitedTo('^eu').patterns, ['orders']);
  assert.match(limitedTo('^eu').notes, "chasqui grant add intern '*' --consume");
});

test('an overflow that RabbitMQ keeps is refused by a queue, and a subscription gets no limit', () => {
  const given = { 'x-max-length': 2, 'x-dead-letter-exchange': 'dlx' };
  const { options, notes } = convertQueue(given);
  assert.equal(options, { maxLength: 2 });
  assert.match(notes[0]!, 'refuses new messages');
  const bindings = [{ source: 'amq.fanout', destination: 'q' }];
  for (const kept of [given, { 'x-max-length': 2, 'x-overflow': 'reject-publish' }]) {
    const imported = fromRabbitMq({ queues: [{ name: 'q', arguments: kept }], bindings });
    assert.match(reasonsOf(imported.skipped), 'The length limit is left out.');
    assert.not.match(JSON.stringify(imported), 'maxLength');
  }
});

test('a dead letter exchange becomes deadTo only if every dead letter goes to one queue', () => {
  const cases: [
    exchange: string,
    key: string | undefined,
    bound: Record<string, string>,
    deadTo?: string,
  ][] = [
    ['', 'a', {}, 'a'],
    ['', undefined, {}],
    ['', 'missing', {}],
    ['', 'q', {}],
    ['amq.fanout', undefined, { a: '' }, 'a'],
    ['amq.fanout', 'k', { a: '', b: '' }],
    ['amq.direct', 'k', { a: 'other', b: 'k' }, 'b'],
    ['amq.direct', undefined, { a: 'k' }],
    ['amq.topic', undefined, { a: '#' }, 'a'],
    ['amq.topic', undefined, { a: '#', b: 'eu.*' }],
    ['amq.topic', 'eu.paid.late', { a: 'eu.*', b: '#.paid.#' }, 'b'],
    ['amq.topic', 'eu.paid', { a: 'eu.*', b: '#.paid.#' }],
  ];
  for (const [source, key, bound, deadTo] of cases) {
    const given = { 'x-dead-letter-exchange': source, 'x-dead-letter-routing-key': key };
    const { definitions, skipped } = fromRabbitMq({
      queues: [{ name: 'q', arguments: given }, { name: 'a' }, { name: 'b' }],
      bindings: Object.entries(bound).map(([destination, routing_key]) => ({
        source,
        destination,
        routing_key,
      })),
    });
    const label = JSON.stringify([source, key, bound]);
    assert.is(definitions.queues![0]!.deadTo, deadTo, label);
    assert.is(reasonsOf(skipped).includes('set deadTo'), deadTo === undefined, label);
    if (deadTo) {
      assert.ok(definitions.queues!.map(({ name }) => name).includes(deadTo), label);
    }
  }
});

test('our own file with a wrong list is not mistaken for a RabbitMQ file', () => {
  assert.not.ok(isRabbitMq({ queues: [{ name: 'a' }], permissions: [{ user: 'ana' }] }));
  assert.ok(isRabbitMq({ queues: [{ name: 'a', vhost: '/' }] }));
});

test.run();
