import type { Message } from '@aws-sdk/client-sqs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { registerUser } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { createKey, errorOf, type SqsNode, sqsClient, testsOnOneNode } from './sqs-node.ts';

const sqsTest = testsOnOneNode();

/** Creates a topic and a subscription of one name. */
async function subscribe(node: SqsNode, name: string, topicOptions = {}, options = {}) {
  await node.rest('POST', '/topics', { name, ...topicOptions });
  await node.rest('PUT', `/subscriptions/${name}`, { filter: `${name}/#`, ...options });
  return { QueueUrl: `${node.endpoint}/subscriptions/${name}` };
}

async function publish(node: SqsNode, topic: string, messages: object[]) {
  const { results } = await node.rest('POST', `/topics/${topic}/messages`, { messages });
  for (const result of results) {
    assert.ok(result.id, JSON.stringify(result));
  }
}

const attributeOf = (message: Message, name: string) =>
  message.MessageAttributes?.[name]?.StringValue;

async function countsOf({ sqs }: SqsNode, at: { QueueUrl: string }) {
  const { Attributes } = await sqs.getQueueAttributes({ ...at, AttributeNames: ['All'] });
  return [
    Attributes!.ApproximateNumberOfMessages,
    Attributes!.ApproximateNumberOfMessagesNotVisible,
  ].map(Number);
}

sqsTest(
  'a subscription over several partitions is received, counted, deleted from and purged',
  async (node) => {
    const at = await subscribe(node, 'wide', { partitions: 4 });
    assert.is((await node.sqs.getQueueUrl({ QueueName: 'wide' })).QueueUrl, at.QueueUrl);
    const paths = Array.from({ length: 10 }, (_, index) => `room${index}`);
    await publish(
      node,
      'wide',
      paths.map((path) => ({ path, payload: path })),
    );
    assert.equal(await countsOf(node, at), [10, 0]);
    const messages: Message[] = [];
    await waitUntil('all have come', async () => messages.push(...(await node.receive(at))) === 10);
    assert.equal(
      messages.map((one) => attributeOf(one, 'chasqui.address')).sort(),
      paths.map((path) => `wide/${path}`),
    );
    assert.ok(new Set(messages.map(({ ReceiptHandle }) => ReceiptHandle!.split('.')[0])).size > 1);
    const [first, ...Entries] = messages.map(({ ReceiptHandle }, index) => ({
      Id: `e${index}`,
      ReceiptHandle,
    }));
    assert.is((await node.sqs.deleteMessageBatch({ ...at, Entries })).Successful?.length, 9);
    assert.equal(await countsOf(node, at), [0, 1]);
    await node.sqs.changeMessageVisibility({
      ...at,
      ReceiptHandle: first!.ReceiptHandle,
      VisibilityTimeout: 0,
    });
    await waitUntil('it is back', async () => (await countsOf(node, at))[0] === 1);
    await node.sqs.purgeQueue(at);
    assert.equal(await countsOf(node, at), [0, 0]);
  },
);

sqsTest('binary and empty payloads arrive, and a header cannot forge the address', async (node) => {
  const at = await subscribe(node, 'raw');
  const bytes = (payloadBase64: string) => ({
    path: 'a',
    payloadBase64,
    headers: { 'chasqui.address': 'raw/b' },
  });
  await publish(node, 'raw', [bytes('/wAB'), bytes('AA=='), bytes('')]);
  const seen = (await node.receive(at)).map((one) => {
    return [one.Body, attributeOf(one, 'chasqui.encoding'), attributeOf(one, 'chasqui.address')];
  });
  assert.equal(seen, [
    ['/wAB', 'base64', 'raw/a'],
    ['AA==', 'base64', 'raw/a'],
    ['', undefined, 'raw/a'],
  ]);
});

sqsTest(
  'a send to a subscription and a change of it are refused, with the command that does it',
  async (node) => {
    const at = await subscribe(node, 'fixed.one');
    const textOf = (call: Promise<unknown>) =>
      call.then(String, ({ name, message }) => `${name}: ${message}`);
    const { sqs } = node;
    assert.match(
      await textOf(sqs.sendMessage({ ...at, MessageBody: 'x' })),
      /^UnsupportedOperation.*topic publish/,
    );
    const changes = [
      () => sqs.deleteQueue(at),
      () => sqs.tagQueue({ ...at, Tags: { a: 'b' } }),
      () => sqs.setQueueAttributes({ ...at, Attributes: { VisibilityTimeout: '5' } }),
    ];
    for (const change of changes) {
      assert.match(await textOf(change()), /^UnsupportedOperation.*sub update/);
    }
    const asQueue = sqs.receiveMessage({ QueueUrl: `${node.endpoint}/000000000000/fixed.one` });
    assert.match(await textOf(asQueue), new RegExp(`^QueueDoesNotExist.*${at.QueueUrl}$`));
    assert.match(
      await textOf(sqs.createQueue({ QueueName: 'fixed.one' })),
      /dots, use chasqui queue create/,
    );
    await node.rest('DELETE', '/subscriptions/fixed.one');
    assert.is(await errorOf(sqs.receiveMessage(at)), 'QueueDoesNotExist');
  },
);

sqsTest(
  'a queue of the same name wins the name, but neither takes the URL or the handles of the other',
  async (node) => {
    const at = await subscribe(node, 'twin');
    await publish(node, 'twin', [{ payload: 1 }]);
    const { QueueUrl } = await node.sqs.createQueue({ QueueName: 'twin' });
    assert.is((await node.sqs.getQueueUrl({ QueueName: 'twin' })).QueueUrl, QueueUrl);
    assert.equal((await node.sqs.listQueues({ QueueNamePrefix: 'twin' })).QueueUrls, [QueueUrl]);
    assert.equal(await node.receive({ QueueUrl }), []);
    const { ReceiptHandle } = await node.next(at);
    assert.is(
      await errorOf(node.sqs.deleteMessage({ QueueUrl, ReceiptHandle })),
      'ReceiptHandleIsInvalid',
    );
    await node.sqs.deleteQueue({ QueueUrl });
    assert.is(await errorOf(node.receive({ QueueUrl })), 'QueueDoesNotExist');
  },
);

sqsTest(
  "another user's newer queue or subscription does not take a name away from a worker",
  async (node) => {
    const { address } = node.node;
    const eve = await registerUser(address, 'eve');
    const third = sqsClient(
      node.endpoint,
      await createKey(address, await registerUser(address, 'third')),
    );
    const urlsFor = async (QueueName: string, sqs = node.sqs) => [
      (await sqs.getQueueUrl({ QueueName })).QueueUrl,
      ...(await sqs.listQueues({ QueueNamePrefix: QueueName })).QueueUrls!,
    ];
    const { QueueUrl: subscription } = await subscribe(node, 'bills');
    await node.rest('POST', '/queues', { name: 'bills' }, eve);
    for (const sqs of [node.sqs, third]) {
      assert.equal(await urlsFor('bills', sqs), [subscription, subscription]);
    }
    await node.rest('DELETE', '/subscriptions/bills');
    await node.rest('PUT', '/subscriptions/bills', { filter: 'bills/#' });
    assert.equal(await urlsFor('bills'), [subscription, subscription]);

    const { QueueUrl: queue } = await node.sqs.createQueue({ QueueName: 'mails' });
    await node.rest('PUT', '/subscriptions/mails', { filter: 'bills/#' }, eve);
    assert.equal(await urlsFor('mails', third), [queue, queue]);
    await node.sqs.deleteQueue({ QueueUrl: queue });
    await node.sqs.createQueue({ QueueName: 'mails' });
    assert.equal(await urlsFor('mails'), [queue, queue]);
  },
);

sqsTest(
  'a handle from before a seek deletes nothing, and an older one from after it does',
  async (node) => {
    const at = await subscribe(node, 'replay');
    await publish(node, 'replay', [{ payload: 1 }]);
    const before = { ...at, ReceiptHandle: (await node.next(at)).ReceiptHandle };
    await node.sqs.deleteMessage(before);
    await node.rest('POST', '/subscriptions/replay/seek', { to: 'earliest' });
    const after = {
      ...at,
      ReceiptHandle: (await node.next({ ...at, VisibilityTimeout: 0 })).ReceiptHandle,
    };
    assert.is(await errorOf(node.sqs.deleteMessage(before)), 'InvalidParameterValue');
    const { ReceiptHandle } = await node.next(at);
    await node.sqs.changeMessageVisibility({ ...at, ReceiptHandle, VisibilityTimeout: 600 });
    await node.sqs.deleteMessage(after);
    assert.equal(await countsOf(node, at), [0, 0]);
  },
);

sqsTest(
  'failed messages are delivered again once their dead-letter queue is deleted',
  async (node) => {
    const target = await node.queue();
    await node.rest('PATCH', `/queues/${target.name}`, { maxBytes: 1 });
    const at = await subscribe(
      node,
      'orphaned',
      { partitions: 2 },
      { deadTo: target.name, maxAttempts: 1 },
    );
    await publish(node, 'orphaned', [{ payload: 1 }]);
    await node.next({ ...at, VisibilityTimeout: 0 });
    assert.equal(await node.receive(at), []);
    await node.sqs.deleteQueue(target.at);
    for (const count of ['2', '3']) {
      assert.is(
        (await node.next({ ...at, VisibilityTimeout: 0 })).Attributes!.ApproximateReceiveCount,
        count,
      );
    }
  },
);

sqsTest('pages of any size list each queue and then each subscription once', async (node) => {
  const urls: unknown[] = [];
  for (const QueueName of ['page-c', 'page-d']) {
    urls.push((await node.sqs.createQueue({ QueueName })).QueueUrl);
  }
  for (const name of ['page-a', 'page-b', 'page-e']) {
    urls.push((await subscribe(node, name)).QueueUrl);
  }
  for (const MaxResults of [1, 2, 3, 5]) {
    const listed: string[] = [];
    let NextToken: string | undefined;
    do {
      const page = await node.sqs.listQueues({ QueueNamePrefix: 'page-', MaxResults, NextToken });
      assert.is(page.QueueUrls!.length, Math.min(MaxResults, urls.length - listed.length));
      listed.push(...page.QueueUrls!);
      NextToken = page.NextToken;
    } while (NextToken);
    assert.equal(listed, urls);
  }
});

sqsTest('a key has the permissions of its pattern to a subscription', async (node) => {
  const at = await subscribe(node, 'guarded', { private: true });
  await publish(node, 'guarded', [{ payload: 1 }]);
  const clientWith = async (pattern: string, permission: string) =>
    sqsClient(
      node.endpoint,
      await createKey(node.node.address, node.node.token, { pattern, rights: [permission] }),
    );
  const stranger = await clientWith('other', 'consume');
  assert.is(await errorOf(stranger.getQueueUrl({ QueueName: 'guarded' })), 'QueueDoesNotExist');
  assert.is(await errorOf(stranger.receiveMessage(at)), 'QueueDoesNotExist');
  assert.is((await stranger.listQueues()).QueueUrls, undefined);
  assert.is(
    await errorOf((await clientWith('guarded', 'publish')).receiveMessage(at)),
    'AccessDenied',
  );
  const reader = await clientWith('guarded', 'consume');
  assert.is(await errorOf(reader.purgeQueue(at)), 'AccessDenied');
  assert.is((await reader.receiveMessage(at)).Messages?.length, 1);
});

sqsTest(
  'a message outlasts five receives, and its newest handle deletes it in one subscription only',
  async (node) => {
    const at = await subscribe(node, 'patient', { partitions: 2 });
    await node.rest('PUT', '/subscriptions/second', { filter: 'patient/#' });
    await publish(node, 'patient', [{ payload: 1 }]);
    let last: Message | undefined;
    for (let count = 0; count < 7; count++) {
      last = await node.next({ ...at, VisibilityTimeout: 0 });
    }
    const scope = { pattern: 'patient', rights: ['consume'] };
    const reader = sqsClient(
      node.endpoint,
      await createKey(node.node.address, node.node.token, scope),
    );
    await reader.deleteMessage({ ...at, ReceiptHandle: last!.ReceiptHandle });
    assert.equal(await countsOf(node, at), [0, 0]);
    assert.equal(
      await countsOf(node, { QueueUrl: `${node.endpoint}/subscriptions/second` }),
      [1, 0],
    );
  },
);

test.run();
