import type { Message, MessageAttributeValue, SendMessageCommandInput } from '@aws-sdk/client-sqs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { fromMessageUuid, toMessageUuid } from '../../../proto/log/message-uuid.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { errorOf, testsOnOneNode } from './sqs-node.ts';

const sqsTest = testsOnOneNode();
const string = (StringValue: string, DataType = 'String'): MessageAttributeValue => ({
  DataType,
  StringValue,
});
const attributes = {
  'año.nombre': string('Ñandú 🦤'),
  price: string('-1.50', 'Number.float'),
  blob: { DataType: 'Binary.gzip', BinaryValue: Uint8Array.of(0, 255, 1) },
};
/** The digest of `attributes`, computed with another program. */
const digest = '14b9fefd87f6635090c2d4614df7bd4d';

test('a message id and its UUID convert into each other', () => {
  assert.is(toMessageUuid('7-1234'), '00000007-0000-8000-8000-0000000004d2');
  for (const id of ['1-0', `1000-${Number.MAX_SAFE_INTEGER}`]) {
    assert.is(fromMessageUuid(toMessageUuid(id)), id);
  }
  assert.is(fromMessageUuid('7-1234'), '7-1234');
});

sqsTest(
  'non-ASCII text and custom types arrive unchanged with the right digests, also in a batch',
  async (node) => {
    const { name, at } = await node.queue();
    const message = { MessageBody: '\ufeff<año>\r\n&🦤', MessageAttributes: attributes };
    const MessageSystemAttributes = { AWSTraceHeader: string('Root=1-2-3') };
    const sent = await node.sqs.sendMessage({ ...at, ...message, MessageSystemAttributes });
    const Entries = [
      { Id: 'plain', MessageBody: 'x' },
      { Id: 'full', ...message },
    ];
    const { Successful } = await node.sqs.sendMessageBatch({ ...at, Entries });
    assert.equal(
      [sent, ...Successful!].map((one) => one.MD5OfMessageAttributes),
      [digest, undefined, digest],
    );
    assert.is(sent.MD5OfMessageSystemAttributes, '3f71502e2b401dca4ffefa0d1f324c78');
    const [got] = await node.receive(at);
    assert.equal(
      [got!.MessageId, got!.Body, got!.MD5OfMessageAttributes],
      [sent.MessageId, message.MessageBody, digest],
    );
    assert.equal(got!.MessageAttributes, attributes);
    const { SentTimestamp, ApproximateFirstReceiveTimestamp, ...facts } = got!.Attributes!;
    assert.match(`${SentTimestamp} ${ApproximateFirstReceiveTimestamp}`, /^\d{13} \d{13}$/);
    assert.equal(facts, {
      SenderId: 'ana',
      ApproximateReceiveCount: '1',
      AWSTraceHeader: 'Root=1-2-3',
    });
    const { consumers } = await node.rest('GET', `/queues/${name}/consumers`);
    assert.match(consumers[0].consumer, /^sqs 127\.0\.0\.1 aws-sdk-js/);
  },
);

sqsTest(
  'a response has no empty map and no digest without attributes, because they break PHP',
  async (node) => {
    const { at } = await node.queue();
    const keysOf = async (operation: string, input = {}) => {
      const response = JSON.parse((await node.json(operation, { ...at, ...input })).text);
      return Object.keys(response.Messages?.[0] ?? response);
    };
    assert.equal(await keysOf('ReceiveMessage'), []);
    assert.equal(await keysOf('ListQueueTags'), []);
    assert.equal(await keysOf('SendMessage', { MessageBody: 'x', MessageAttributes: [] }), [
      'MessageId',
      'MD5OfMessageBody',
    ]);
    const received = await keysOf('ReceiveMessage', { MessageAttributeNames: ['All'] });
    assert.equal(received, ['MessageId', 'ReceiptHandle', 'MD5OfBody', 'Body']);
  },
);

sqsTest('a receive returns only the attributes that it asks for', async (node) => {
  const { at } = await node.queue({ VisibilityTimeout: '0' });
  await node.sqs.sendMessage({ ...at, MessageBody: 'x', MessageAttributes: attributes });
  const namesFor = async (...MessageAttributeNames: string[]) =>
    Object.keys((await node.receive({ ...at, MessageAttributeNames }))[0]!.MessageAttributes ?? {});
  assert.equal(await namesFor(), []);
  assert.equal(await namesFor('año.*', 'blob'), ['año.nombre', 'blob']);
  for (const all of ['*', '.*']) {
    assert.equal(await namesFor(all), Object.keys(attributes));
  }
});

sqsTest('messages cross between SQS and REST unchanged', async (node) => {
  const { name, at } = await node.queue();
  for (const MessageBody of ['{"id": 1}', '{broken', '12']) {
    await node.sqs.sendMessage({
      ...at,
      MessageBody,
      MessageAttributes: { kind: string('order') },
    });
  }
  const queues = node.node.running.router.queues;
  const request = { max: 10, waitMs: 0, leaseMs: undefined, consumer: 'rest' };
  const got = await queues.receive(
    { user: 'ana', admin: false },
    name,
    request,
    new AbortController().signal,
  );
  assert.equal(
    got.map(({ payload, contentType }) => `${contentType} ${Buffer.from(payload)}`),
    ['application/json {"id": 1}', 'text/plain {broken', 'text/plain 12'],
  );
  assert.equal(JSON.stringify(got[0]!.headers), '[{"name":"kind","value":"order"}]');
  const headers = {
    kind: 'order',
    'not allowed': 'x',
    empty: '',
    'aws.sqs': '{"types":7,"trace":[]}',
  };
  const messages = [{ payload: { id: 2 }, headers, key: 'k' }, { payloadBase64: 'AP8=' }];
  await node.rest('POST', `/queues/${name}/messages`, { messages });
  const [json, bytes] = await node.receive(at);
  assert.equal([json!.Body, json!.MessageAttributes], ['{"id":2}', { kind: string('order') }]);
  assert.is(json!.Attributes!.MessageGroupId, 'k');
  assert.equal(
    [bytes!.Body, bytes!.MessageAttributes],
    ['AP8=', { 'chasqui.encoding': string('base64') }],
  );
});

sqsTest(
  'a message over the limit of SQS, which another client sent, is received whole',
  async (node) => {
    const { name, at } = await node.queue();
    const payloadBase64 = Buffer.alloc(4 * 2 ** 20, 0xff).toString('base64');
    await node.rest('POST', `/queues/${name}/messages`, { messages: [{ payloadBase64 }] });
    assert.ok((await node.next(at)).Body === payloadBase64);
  },
);

sqsTest(
  'a message that is received too often moves with its id, count and large attributes',
  async (node) => {
    const dead = await node.queue();
    const source = await node.queue({
      RedrivePolicy: `{"deadLetterTargetArn":"${dead.arn}","maxReceiveCount":2}`,
    });
    for (const size of [1, 6_000, 8_100, 100_000]) {
      const MessageAttributes = { ...attributes, large: string('x'.repeat(size)) };
      const { MessageId } = await node.sqs.sendMessage({
        ...source.at,
        MessageBody: 'job',
        MessageAttributes,
      });
      for (const _ of [1, 2]) {
        await node.next({ ...source.at, VisibilityTimeout: 0 });
      }
      const got = await node.next(dead.at);
      assert.equal(
        [got.MessageId, got.Body, got.MessageAttributes],
        [MessageId, 'job', MessageAttributes],
      );
      assert.equal(
        [got.Attributes!.ApproximateReceiveCount, got.Attributes!.DeadLetterQueueSourceArn],
        ['3', source.arn],
      );
    }
  },
);

sqsTest('bad messages get the errors of SQS, and 1 MiB is accepted', async (node) => {
  const { name, at } = await node.queue();
  const eleven = Object.fromEntries([...'abcdefghijk'].map((letter) => [letter, string('x')]));
  const badNames = ['AWS.x', 'amazon.x', '.x', 'x.', 'x..y', 'x y', 'chasqui-dead-id'];
  const badValues = [
    string(''),
    string('x', 'Text'),
    string('x', 'Number'),
    string('x', 'Binary'),
    string('\0'),
  ];
  const invalid: Partial<SendMessageCommandInput>[] = [
    { MessageBody: 'x'.repeat(2 ** 20 + 1) },
    { MessageBody: 'x'.repeat(2 ** 20), MessageAttributes: { a: string('x') } },
    { MessageAttributes: eleven },
    { DelaySeconds: -1 },
    { DelaySeconds: 400_000 },
    { MessageDeduplicationId: 'only-for-fifo' },
    { MessageGroupId: 'a space' },
    ...badNames.map((bad) => ({ MessageAttributes: { [bad]: string('x') } })),
    ...badValues.map((a) => ({ MessageAttributes: { a } })),
  ];
  const send = (input: object) =>
    errorOf(node.sqs.sendMessage({ ...at, MessageBody: 'x', ...input }));
  for (const input of invalid) {
    assert.is(await send(input), 'InvalidParameterValue', JSON.stringify(input).slice(0, 99));
  }
  assert.is(await send({ MessageBody: '' }), 'MissingParameter');
  for (const MessageBody of ['\0', '\ud800', '\uffff']) {
    assert.is(await send({ MessageBody }), 'InvalidMessageContents');
  }
  assert.is(await send({ MessageBody: 'x'.repeat(2 ** 20) }), 'none');
  assert.is((await node.counts(name)).accepted, 1);
});

sqsTest('a bad entry fails alone, and a bad batch fails whole', async (node) => {
  const { name, at } = await node.queue({ MaximumMessageSize: '1024' });
  const entries = (ids: string[], MessageBody = 'x') => ids.map((Id) => ({ Id, MessageBody }));
  const Entries = [...entries(['a']), ...entries(['b'], 'x'.repeat(1025)), ...entries(['c'])];
  const { Successful, Failed } = await node.sqs.sendMessageBatch({ ...at, Entries });
  assert.equal(
    Successful!.map(({ Id }) => Id),
    ['a', 'c'],
  );
  assert.equal(
    Failed!.map(({ Id, Code, SenderFault }) => [Id, Code, SenderFault]),
    [['b', 'InvalidParameterValue', true]],
  );
  const bad = {
    EmptyBatchRequest: [],
    TooManyEntriesInBatchRequest: entries([...'abcdefghijk']),
    BatchEntryIdsNotDistinct: entries(['a', 'a']),
    InvalidBatchEntryId: entries(['a.b']),
    BatchRequestTooLong: entries(['a', 'b'], 'x'.repeat(2 ** 19 + 1)),
  };
  for (const [type, Entries] of Object.entries(bad)) {
    assert.is(await errorOf(node.sqs.sendMessageBatch({ ...at, Entries })), type);
  }
  await node.rest('PATCH', `/queues/${name}`, { maxLength: 2 });
  assert.is(
    await errorOf(node.sqs.sendMessageBatch({ ...at, Entries: entries(['a']) })),
    'OverLimit',
  );
});

sqsTest('a retry with the same invocation id creates no duplicate', async (node) => {
  const { name, at } = await node.queue();
  const headers = { 'amz-sdk-invocation-id': crypto.randomUUID() };
  const send = () => node.json('SendMessage', { ...at, MessageBody: 'x' }, { headers });
  assert.equal(await send(), await send());
  assert.is((await node.counts(name)).accepted, 1);
});

sqsTest("a queue's delay applies unless the message has its own", async (node) => {
  const { at } = await node.queue({ DelaySeconds: '900' });
  await node.sqs.sendMessage({ ...at, MessageBody: 'later' });
  await node.sqs.sendMessage({ ...at, MessageBody: 'now', DelaySeconds: 0 });
  assert.equal(
    (await node.receive(at)).map(({ Body }) => Body),
    ['now'],
  );
});

sqsTest('a rate for each key limits each message group of a standard queue', async (node) => {
  await node.rest('POST', '/queues', { name: 'rated', ratePerKey: '1/h' });
  const { QueueUrl } = await node.sqs.getQueueUrl({ QueueName: 'rated' });
  for (const MessageBody of ['a1', 'a2', 'b1']) {
    await node.sqs.sendMessage({ QueueUrl, MessageBody, MessageGroupId: MessageBody[0] });
  }
  const received = await node.receive({ QueueUrl: QueueUrl! });
  assert.equal(received.map(({ Body }) => Body).sort(), ['a1', 'b1']);
});

sqsTest('a FIFO queue gives one message of each group, and drops duplicates', async (node) => {
  const { name, at } = await node.queue({ FifoQueue: 'true' });
  const send = (MessageBody: string, MessageDeduplicationId?: string) =>
    node.sqs.sendMessage({
      ...at,
      MessageBody,
      MessageGroupId: MessageBody[0],
      MessageDeduplicationId,
    });
  const a1 = await send('a1', '1');
  const a2 = await send('a2', '2');
  await send('b1', '3');
  assert.ok(/^\d{20}$/.test(a1.SequenceNumber!) && a1.SequenceNumber! < a2.SequenceNumber!);
  assert.is((await send('b2', '1')).MessageId, a1.MessageId);
  assert.is(await errorOf(send('a3')), 'InvalidParameterValue');
  const withoutGroup = [{ Id: 'a', MessageBody: 'x', MessageDeduplicationId: '9' }];
  assert.is(
    await errorOf(node.sqs.sendMessageBatch({ ...at, Entries: withoutGroup })),
    'MissingParameter',
  );
  const first = await node.receive(at);
  assert.equal(
    first.map(({ Body, Attributes }) => [Body, Attributes!.MessageDeduplicationId]),
    [
      ['a1', '1'],
      ['b1', '3'],
    ],
  );
  for (const _ of [1, 2]) {
    await node.sqs.deleteMessage({ ...at, ReceiptHandle: first[0]!.ReceiptHandle });
  }
  assert.is((await node.next(at)).Body, 'a2');
  const Attributes = { ContentBasedDeduplication: 'true', DeduplicationScope: 'messageGroup' };
  await node.sqs.setQueueAttributes({ ...at, Attributes });
  for (const [body, id] of [['c1'], ['c1'], ['d1', '7'], ['e1', '7'], ['e2', '7']]) {
    await send(body!, id);
  }
  assert.is((await node.counts(name)).accepted, 6);
});

sqsTest(
  'a change of visibility wakes a waiting receive, whether to 0 or to a shorter time',
  async (node) => {
    const { name, at } = await node.queue({
      VisibilityTimeout: '43200',
      ReceiveMessageWaitTimeSeconds: '20',
    });
    await node.sqs.sendMessage({ ...at, MessageBody: 'x' });
    let { ReceiptHandle } = await node.next(at);
    for (const VisibilityTimeout of [0, 1]) {
      const waiting = node.receive(at);
      const waits = async () =>
        (await node.rest('GET', `/queues/${name}/consumers`)).consumers[0].waiting === 1;
      await waitUntil('the receive waits', waits);
      await node.sqs.changeMessageVisibility({ ...at, ReceiptHandle, VisibilityTimeout });
      ({ ReceiptHandle } = (await waiting)[0]!);
    }
  },
);

sqsTest(
  'the delete of a slow worker ends a message that another worker has received since',
  async (node) => {
    const { name, at } = await node.queue();
    await node.sqs.sendMessage({ ...at, MessageBody: 'x' });
    const slow = await node.next({ ...at, VisibilityTimeout: 0 });
    const other = await node.next(at);
    for (const { ReceiptHandle } of [slow, other]) {
      await node.sqs.deleteMessage({ ...at, ReceiptHandle });
      const { acked, leased } = await node.counts(name);
      assert.equal([acked, leased], [1, 0]);
    }
  },
);

sqsTest('a handle from before a take-back deletes nothing, and the next one does', async (node) => {
  const { name, at } = await node.queue();
  await node.sqs.sendMessage({ ...at, MessageBody: 'x' });
  const [{ id }] = (await node.rest('GET', `/queues/${name}/messages`)).messages;
  const remove = ({ ReceiptHandle }: Message) =>
    errorOf(node.sqs.deleteMessage({ ...at, ReceiptHandle }));
  const hung = await node.next(at);
  await node.rest('POST', `/queues/${name}/messages/${id}/take-back`, {});
  const next = await node.next(at);
  assert.equal([await remove(hung), await remove(next)], ['InvalidParameterValue', 'none']);
});

sqsTest('each entry of a batch of handles gets its own outcome', async (node) => {
  const { name, at } = await node.queue();
  const other = await node.queue();
  await node.sqs.sendMessageBatch({
    ...at,
    Entries: [...'abc'].map((Id) => ({ Id, MessageBody: Id })),
  });
  const [a, b, c] = (await node.receive(at)).map(({ ReceiptHandle }) => ReceiptHandle);
  assert.is(
    await errorOf(node.sqs.deleteMessage({ ...other.at, ReceiptHandle: a })),
    'ReceiptHandleIsInvalid',
  );
  const deletes = [a, 'nonsense'].map((ReceiptHandle, index) => ({
    Id: `${index}`,
    ReceiptHandle,
  }));
  const deleted = await node.sqs.deleteMessageBatch({ ...at, Entries: deletes });
  assert.equal(
    [deleted.Successful, deleted.Failed![0]!.Code],
    [[{ Id: '0' }], 'ReceiptHandleIsInvalid'],
  );
  const Entries = [
    { Id: 'gone', ReceiptHandle: a, VisibilityTimeout: 60 },
    { Id: 'longer', ReceiptHandle: b, VisibilityTimeout: 600 },
    { Id: 'back', ReceiptHandle: c, VisibilityTimeout: 0 },
  ];
  for (const _ of [1, 2]) {
    const { Failed } = await node.sqs.changeMessageVisibilityBatch({ ...at, Entries });
    assert.equal(
      Failed!.map(({ Id, Code }) => [Id, Code]),
      [['gone', 'InvalidParameterValue']],
    );
  }
  const { acked, leased, ready } = await node.counts(name);
  assert.equal([acked, leased, ready], [1, 1, 1]);
});

sqsTest('a client that leaves during its wait takes no message', async (node) => {
  const { name, at } = await node.queue();
  const waiting = async () =>
    (await node.rest('GET', `/queues/${name}/consumers`)).consumers[0]?.waiting ?? 0;
  const leave = new AbortController();
  const ended = errorOf(
    node.sqs.receiveMessage({ ...at, WaitTimeSeconds: 20 }, { abortSignal: leave.signal }),
  );
  await waitUntil('the receive waits', async () => (await waiting()) === 1);
  leave.abort();
  await ended;
  await waitUntil('the wait ends', async () => (await waiting()) === 0);
  await node.sqs.sendMessage({ ...at, MessageBody: 'x' });
  assert.is((await node.receive(at))[0]!.Attributes!.ApproximateReceiveCount, '1');
});

test.run();
