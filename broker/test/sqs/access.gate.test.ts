import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BrokerError } from '../../core/broker-error.ts';
import { toListenAddress } from '../../listeners/address-and-tls-setup.ts';
import { replace } from '../mqtt/mqtt-node.ts';
import { registerUser } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { withNode } from '../rig/with-node.ts';
import {
  createKey,
  errorOf,
  type RawRequest,
  type SqsNode,
  sqsClient,
  testsOnOneNode,
  withSqsNode,
} from './sqs-node.ts';

const sqsTest = testsOnOneNode();
const madeUp = { accessKeyId: 'test', secretAccessKey: 'test' };
const listWith = (node: SqsNode, key: typeof madeUp) =>
  errorOf(sqsClient(node.endpoint, key).listQueues());

sqsTest('a key is safe in a URL, and only the right secret of a known id works', async (node) => {
  const { key } = node;
  assert.match(`${key.accessKeyId}:${key.secretAccessKey}`, /^CQ[\dA-F]{32}:[\da-f]{40}$/);
  assert.is(await listWith(node, key), 'none');
  assert.is(
    await errorOf(sqsClient(node.endpoint, key, { region: 'elasticmq' }).listQueues()),
    'none',
  );
  const other = await createKey(node.node.address, node.node.token);
  assert.is(
    await listWith(node, { ...key, secretAccessKey: other.secretAccessKey }),
    'SignatureDoesNotMatch',
  );
  assert.is(
    await listWith(node, { ...key, accessKeyId: `CQ${'0'.repeat(32)}` }),
    'InvalidClientTokenId',
  );
  assert.is(
    await listWith(node, { accessKeyId: 'ana', secretAccessKey: 'correct horse battery' }),
    'InvalidClientTokenId',
  );
  const short = await node.rest('POST', '/tokens', {
    name: 'both',
    rights: ['publish'],
    sqs: true,
    short: true,
  });
  assert.is(short.code, 'invalid_options');
  assert.not(
    'secretAccessKey' in
      (await node.rest('POST', '/tokens', { name: 'plain', rights: ['publish'] })),
  );
});

sqsTest('REST revokes a key by its accessKeyId', async (node) => {
  const key = await createKey(node.node.address, node.node.token);
  await node.rest('DELETE', `/tokens/${key.accessKeyId}`);
  assert.is(await listWith(node, key), 'InvalidClientTokenId');
});

sqsTest('a request that is unsigned, changed, old or from a web page is refused', async (node) => {
  const minutes = (count: number) => new Date(Date.now() + count * 60_000);
  const inHeader = (from: string, to: string) => (headers: Record<string, string>) => {
    headers.authorization = headers.authorization!.replace(from, to);
  };
  const cases: [RawRequest, string | undefined][] = [
    [{ path: '/a%20b/c?z=1&a-b=%C3%B1&a=*', headers: { 'x-amz-note': 'two  spaces' } }, undefined],
    [{ tamper: (headers) => delete headers.authorization }, 'MissingAuthenticationToken'],
    [
      {
        tamper: (headers) => Object.assign(headers, { authorization: `Bearer ${node.node.token}` }),
      },
      'SignatureDoesNotMatch',
    ],
    [{ tamper: (headers) => Object.assign(headers, { host: 'proxy' }) }, 'SignatureDoesNotMatch'],
    [
      { tamper: (headers) => Object.assign(headers, { 'x-amz-target': 'AmazonSQS.PurgeQueue' }) },
      'SignatureDoesNotMatch',
    ],
    [{ tamper: inHeader('/sqs/', '/s3/') }, 'SignatureDoesNotMatch'],
    [{ tamper: inHeader('/sqs/', '/sns/') }, 'InvalidAction'],
    [{ sent: 'Action=PurgeQueue' }, 'SignatureDoesNotMatch'],
    [{ signedAt: minutes(-16) }, 'RequestExpired'],
    [{ signedAt: minutes(60) }, 'RequestExpired'],
    [{ headers: { origin: 'http://127.0.0.1:8080' } }, 'AccessDenied'],
  ];
  for (const [index, [request, code]] of cases.entries()) {
    assert.is(
      (await node.form({ Action: 'ListQueues' }, request)).code,
      code && `${code};Sender`,
      `case ${index}`,
    );
  }
});

sqsTest(
  "a key has its token's pattern and permissions, and ends with it, also during a wait",
  async (node) => {
    const own = await node.queue();
    const hidden = await node.queue();
    const key = await createKey(node.node.address, node.node.token, {
      pattern: own.name,
      rights: ['consume'],
    });
    const sqs = sqsClient(node.endpoint, key);
    assert.equal((await sqs.listQueues()).QueueUrls, [own.at.QueueUrl]);
    assert.is(await errorOf(sqs.receiveMessage(hidden.at)), 'QueueDoesNotExist');
    const refused = [
      sqs.sendMessage({ ...own.at, MessageBody: 'x' }),
      sqs.sendMessageBatch({ ...own.at, Entries: [{ Id: 'a', MessageBody: 'x' }] }),
      sqs.createQueue({ QueueName: hidden.name }),
      sqs.setQueueAttributes({ ...own.at, Attributes: { DelaySeconds: '1' } }),
      sqs.tagQueue({ ...own.at, Tags: { a: 'b' } }),
      sqs.purgeQueue(own.at),
      sqs.deleteQueue(own.at),
    ];
    assert.equal(new Set(await Promise.all(refused.map(errorOf))), new Set(['AccessDenied']));
    const waiting = sqs.receiveMessage({ ...own.at, WaitTimeSeconds: 20 });
    await waitUntil(
      'the receive waits',
      async () => (await node.rest('GET', `/queues/${own.name}`)).consumers === 1,
    );
    await node.rest('DELETE', `/tokens/${key.id}`);
    await node.sqs.sendMessage({ ...own.at, MessageBody: 'x' });
    assert.is((await waiting).Messages, undefined);
    assert.is(await listWith(node, key), 'InvalidClientTokenId');
  },
);

sqsTest(
  'a call waits for a new leader, but a send without an invocation id is not repeated in doubt',
  async (node) => {
    const { name, at } = await node.queue();
    const { router } = node.node.running;
    const send = router.send.bind(router);
    const faults = [
      'partition_unavailable',
      'outcome_unknown',
      undefined,
      'outcome_unknown',
    ] as const;
    let calls = 0;
    using _ = replace(router, 'send', async (...args: Parameters<typeof send>) => {
      const fault = faults[calls++];
      const results = fault === 'partition_unavailable' ? [] : await send(...args);
      if (fault) {
        throw new BrokerError(fault);
      }
      return results;
    });
    await node.sqs.sendMessage({ ...at, MessageBody: 'x' });
    const { status, code } = await node.json('SendMessage', { ...at, MessageBody: 'y' });
    assert.equal(
      [status, code, (await node.counts(name)).accepted],
      [503, 'ServiceUnavailable;Receiver', 2],
    );
  },
);

test('a new signing key ends the SQS keys, and its response lists them', () =>
  withSqsNode({}, async (node) => {
    assert.is(await listWith(node, node.key), 'none');
    const { endedTokens } = await node.rest(
      'POST',
      '/cluster/signing-key/replace',
      undefined,
      node.node.adminToken,
    );
    assert.is(endedTokens[0].id, node.key.id);
    assert.is(await listWith(node, node.key), 'InvalidClientTokenId');
  }));

test('with an anonymous user any key works, but a web page is still refused', () =>
  withSqsNode({ sqsAnonymousUser: 'ana' }, async (node) => {
    await sqsClient(node.endpoint, madeUp).createQueue({ QueueName: 'jobs' });
    assert.is((await node.rest('GET', '/queues/jobs')).owner, 'ana');
    assert.is(
      (await node.form({ Action: 'ListQueues' }, { headers: { origin: 'null' } })).status,
      403,
    );
    assert.is(
      (await fetch(node.endpoint, { method: 'POST', body: 'Action=ListQueues' })).status,
      403,
    );
    await node.rest('PATCH', '/users/ana', { disabled: true }, node.node.adminToken);
    assert.is(await listWith(node, madeUp), 'AccessDenied');
    assert.is(await listWith(node, node.key), 'InvalidClientTokenId');
  }));

test('the rate limit throttles SQS calls', () =>
  withSqsNode({ rateLimit: 5 }, async ({ sqs }) => {
    const burst = () => Promise.all(Array.from({ length: 20 }, () => errorOf(sqs.listQueues())));
    await waitUntil('a call is throttled', async () =>
      (await burst()).includes('RequestThrottled'),
    );
  }));

test('SQS without TLS is refused beyond loopback, and with TLS it needs a certificate', async () => {
  assert.throws(() => toListenAddress(new URL('sqs://0.0.0.0'), { insecure: false }), /Use sqss:/);
  assert.match(
    await withNode({ listen: ['sqss://127.0.0.1:0'] }, async () => '').catch(String),
    'needs a certificate',
  );
});

sqsTest(
  "CreateQueue moves a RedrivePolicy to the next key, but not to another user's new queue",
  async (node) => {
    const { address, token } = node.node;
    const target = await node.queue();
    const RedrivePolicy = JSON.stringify({ deadLetterTargetArn: target.arn, maxReceiveCount: 1 });
    const declare = (sqs = node.sqs) =>
      sqs.createQueue({ QueueName: 'declared', Attributes: { RedrivePolicy } });
    const old = await createKey(address, token, { name: 'rotated' });
    const { QueueUrl } = await declare(sqsClient(node.endpoint, old));
    const hasPolicy = async () =>
      'RedrivePolicy' in
      (await node.sqs.getQueueAttributes({ QueueUrl, AttributeNames: ['All'] })).Attributes!;
    await declare(sqsClient(node.endpoint, await createKey(address, token, { name: 'rotated' })));
    await node.rest('DELETE', `/tokens/${old.id}`);
    assert.ok(await hasPolicy());

    await node.sqs.deleteQueue(target.at);
    assert.is(await errorOf(declare()), 'InvalidParameterValue');
    await node.rest(
      'POST',
      '/queues',
      { name: target.name },
      await registerUser(address, 'squatter'),
    );
    await declare();
    assert.not(await hasPolicy());
  },
);

test.run();
