import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../simulation/random.ts';
import { testsOnOneNode } from './sqs-node.ts';

const sqsTest = testsOnOneNode();

sqsTest(
  'the Query protocol reads numbered lists and maps, and writes them without wrappers',
  async (node) => {
    const attribute = { 'Attribute.1.Name': 'DelaySeconds', 'Attribute.1.Value': '0' };
    await node.form({
      Action: 'CreateQueue',
      QueueName: 'form',
      ...attribute,
      'Tag.1.Key': '<a>',
      'Tag.1.Value': '&\x01',
    });
    const path = '/000000000000/form';
    const call = async (Action: string, fields = {}) =>
      (await node.form({ Action, ...fields }, { path })).text;
    assert.match(
      await call('ListQueueTags'),
      '<Tag><Key>&lt;a&gt;</Key><Value>&amp;\ufffd</Value></Tag></ListQueueTagsResult>',
    );
    assert.match(
      await call('GetQueueAttributes', { 'AttributeName.1': 'DelaySeconds' }),
      '<GetQueueAttributesResult><Attribute><Name>DelaySeconds</Name><Value>0</Value></Attribute></Get',
    );
    const entries = Object.entries({
      '10.Id': 'empty',
      '2.Id': 'full',
      '2.MessageBody': '</Body>\r\n+ ñ',
      '2.MessageAttribute.1.Name': 'blob',
      '2.MessageAttribute.1.Value.DataType': 'Binary',
      '2.MessageAttribute.1.Value.BinaryValue': 'AP8=',
    }).map(([name, value]) => [`SendMessageBatchRequestEntry.${name}`, value]);
    assert.match(
      await call('SendMessageBatch', Object.fromEntries(entries)),
      /Result><SendMessageBatchResultEntry><Id>full<.*<BatchResultErrorEntry><Id>empty<\/Id><SenderFault>true</,
    );
    const received = await call('ReceiveMessage', { 'MessageAttributeName.1': 'All' });
    assert.match(received, '<Body>&lt;/Body&gt;&#13;\n+ ñ</Body>');
    assert.match(
      received,
      '<MessageAttribute><Name>blob</Name><Value><BinaryValue>AP8=</BinaryValue><DataType>Binary<',
    );
    assert.match(
      await call('ReceiveMessage', { AttributeNames: '' }),
      '<ReceiveMessageResult></ReceiveMessageResult>',
    );
    assert.match(
      await call('PurgeQueue'),
      /<PurgeQueueResponse [^>]+><ResponseMetadata><RequestId>[\w-]{36}</,
    );
    assert.match(
      await call('<Nope>'),
      /<Error><Type>Sender<\/Type><Code>InvalidAction<\/Code><Message>[^<]+&lt;Nope&gt;/,
    );
  },
);

sqsTest('a signed Content-Type may have a malformed parameter', async (node) => {
  const headers = { 'content-type': 'application/x-www-form-urlencoded; utf-8' };
  const response = await node.raw('Action=ListQueues', { headers });
  assert.is(response.status, 200, response.text);
});

sqsTest('malformed and oversized bodies get an error of SQS', async (node) => {
  const responses = await Promise.all([
    ...[
      '{',
      '[]',
      'null',
      '['.repeat(100_000),
      `{"a":[${'{},'.repeat(9_000)}1]}`,
      '{"QueueNamePrefix":1}',
    ].map((body) => node.json('ListQueues', body)),
    ...[
      '%ff',
      'a=1&a=2',
      'a=1&a.b=2',
      `${'a.'.repeat(9_000)}=1`,
      '&'.repeat(9_000),
      Buffer.of(255),
    ].map((body) => node.raw(body)),
    node.raw('', { headers: { 'content-length': String(4 * 2 ** 20 + 1) } }),
    node.raw('x', { headers: { 'content-type': 'no type' } }),
  ]);
  for (const [index, { status, code }] of responses.entries()) {
    assert.equal([index, status, code], [index, 400, 'InvalidParameterValue;Sender']);
  }
});

const attribute = { DataType: 'String', StringValue: 'x' };
const handle = { ReceiptHandle: '1.2.3.0.1.1.1.1.0123456789abcdef', VisibilityTimeout: 0 };
const message = {
  MessageBody: 'x',
  MessageGroupId: 'g',
  DelaySeconds: 0,
  MessageAttributes: { a: attribute },
};
const requests: Readonly<Record<string, object>> = {
  CreateQueue: {
    QueueName: 'fuzzed',
    Attributes: { DelaySeconds: '0', Policy: '{}' },
    tags: { a: 'b' },
  },
  SetQueueAttributes: { Attributes: { VisibilityTimeout: '0', RedrivePolicy: '' } },
  GetQueueAttributes: { AttributeNames: ['All'] },
  ListQueues: { QueueNamePrefix: '', MaxResults: 1, NextToken: '' },
  TagQueue: { Tags: { a: 'b' } },
  UntagQueue: { TagKeys: ['a'] },
  ListQueueTags: {},
  SendMessage: { ...message, MessageSystemAttributes: { AWSTraceHeader: attribute } },
  SendMessageBatch: { Entries: ['a', 'b'].map((Id) => ({ Id, ...message })) },
  ReceiveMessage: {
    MaxNumberOfMessages: 10,
    MessageAttributeNames: ['All'],
    AttributeNames: ['All'],
  },
  DeleteMessage: handle,
  ChangeMessageVisibilityBatch: { Entries: [{ Id: 'a', ...handle }] },
};
const oddTexts = [
  '',
  '__proto__',
  'constructor',
  'toString',
  '<a>&]]>',
  '\0',
  '\ud800',
  '🦤',
  '%',
  '1',
  'x'.repeat(300),
];
const oddValues = [...oddTexts, null, true, -1, 0.5, 1e300, [], {}, [null], [[]], { a: {} }];

/** Copies a request, and replaces some of its names and values. */
function damaged(value: unknown, random: Random): unknown {
  if (random.chance(0.06)) {
    return random.pick(oddValues);
  }
  if (Array.isArray(value)) {
    return value.map((item) => damaged(item, random));
  }
  if (typeof value !== 'object') {
    return value;
  }
  const name = (key: string) => (random.chance(0.05) ? random.pick(oddTexts) : key);
  return Object.fromEntries(
    Object.entries(value!).map(([key, item]) => [name(key), damaged(item, random)]),
  );
}

/** Writes a request as the fields of a form. */
function formFields(value: unknown, path: string): [string, string][] {
  if (typeof value !== 'object' || value === null) {
    return [[path, String(value)]];
  }
  const item = path.replace(/s$/, '').replace('Entrie', 'SendMessageBatchRequestEntry');
  return Object.entries(value).flatMap(([key, Value], index) => {
    if (Array.isArray(value)) {
      return formFields(Value, `${item}.${index + 1}`);
    }
    if (/(Attribute|Tag)s$/.test(path)) {
      return formFields({ Name: key, Value }, `${item}.${index + 1}`);
    }
    return formFields(Value, path === '' ? key : `${path}.${key}`);
  });
}

/** Checks that a text is XML whose elements all have names of SQS. */
function mustBeXml(xml: string): void {
  const open: string[] = [];
  const text = xml
    .replace('<?xml version="1.0"?>', '')
    .replace(/<(\/?)([A-Z]\w+)(?: xmlns="[^"]+")?>/g, (_, end, name) => {
      if (end) {
        assert.is(open.pop(), name);
      } else {
        open.push(name);
      }
      return '';
    });
  assert.equal(open, []);
  assert.not.match(text.replace(/[\t\n]|&(amp|lt|gt|#13);/g, ''), /[<>&]|[^ -\u{10ffff}]/u);
}

sqsTest(
  'damaged requests of both protocols get a result or an error of the sender',
  async (node) => {
    const seed = Number(process.env.SEED ?? 1);
    const random = new Random(seed);
    const { at } = await node.queue();
    const statuses: number[] = [];
    for (let run = 0; run < 700; run++) {
      const [Action, valid] = random.pick(Object.entries(requests));
      const input = damaged({ ...at, ...valid }, random);
      const isJson = random.chance(0.5);
      const form = () =>
        String(new URLSearchParams([['Action', Action], ...formFields(input, '')]));
      const body = Buffer.from(isJson ? JSON.stringify(input) : form());
      if (random.chance(0.2)) {
        body[Math.floor(random.next() * body.length)] = random.pick([
          ...Buffer.from('"{[\\&=.%0ÿ'),
        ]);
      }
      const { status, text } = await node.raw(
        body,
        isJson ? { headers: { 'x-amz-target': `AmazonSQS.${Action}` } } : {},
      );
      assert.ok(status === 200 || status === 400, `seed ${seed}: ${status} for ${Action} ${body}`);
      if (isJson) {
        JSON.parse(text);
      } else {
        mustBeXml(text);
      }
      statuses.push(status);
    }
    for (const status of [200, 400]) {
      assert.ok(statuses.filter((one) => one === status).length > 150);
    }
  },
);

sqsTest(
  'X-Amzn-Trace-Id becomes the AWSTraceHeader of each message that has none',
  async (node) => {
    const { at } = await node.queue();
    const own = { AWSTraceHeader: { DataType: 'String', StringValue: 'Root=own' } };
    const Entries = [
      { Id: 'a', MessageBody: 'a' },
      { Id: 'b', MessageBody: 'b', MessageSystemAttributes: own },
    ];
    const traced = (trace: string) => ({ headers: { 'x-amzn-trace-id': trace } });
    const { text } = await node.json(
      'SendMessageBatch',
      { ...at, Entries },
      traced('Root=1-5759e988;Sampled=1'),
    );
    assert.not(
      'MD5OfMessageSystemAttributes' in JSON.parse(text).Successful[0],
      'an SDK would compare it',
    );
    await node.json('SendMessage', { ...at, MessageBody: 'c' }, traced('x'.repeat(513)));
    const traces = (await node.receive(at)).map(({ Attributes }) => Attributes!.AWSTraceHeader);
    assert.equal(traces, ['Root=1-5759e988;Sampled=1', 'Root=own', undefined]);
  },
);

sqsTest(
  'an ordered queue without .fifo in its name takes equal messages without ids',
  async (node) => {
    await node.rest('POST', '/queues', { name: 'ordered', ordered: 'key' });
    const at = { QueueUrl: 'ordered' };
    for (let sent = 0; sent < 2; sent++) {
      await node.sqs.sendMessage({ ...at, MessageBody: 'same' });
    }
    assert.is((await node.receive(at)).length, 2);
  },
);

sqsTest('a message that a worker gives back is a failure from the second time', async (node) => {
  const { name, at } = await node.queue();
  await node.sqs.sendMessage({ ...at, MessageBody: 'x' });
  const whyAfterGivingBack = async () => {
    const { ReceiptHandle } = await node.next(at);
    await node.sqs.changeMessageVisibility({ ...at, ReceiptHandle, VisibilityTimeout: 0 });
    return JSON.stringify(await node.rest('GET', `/queues/${name}/why`));
  };
  assert.not.match(await whyAfterGivingBack(), 'failing');
  assert.match(
    await whyAfterGivingBack(),
    'Failing: An SQS worker gave it back. See its log. 100%',
  );
});

sqsTest(
  'deletes that come after the visibility timeout show that it is too short',
  async (node) => {
    const { name, at } = await node.queue();
    for (const MessageBody of ['a', 'b']) {
      await node.sqs.sendMessage({ ...at, MessageBody });
    }
    const receive = { ...at, MaxNumberOfMessages: 2, WaitTimeSeconds: 20 };
    const { Messages: slow = [] } = await node.sqs.receiveMessage({
      ...receive,
      VisibilityTimeout: 1,
    });
    await node.sqs.receiveMessage(receive);
    for (const { ReceiptHandle } of slow) {
      await node.sqs.deleteMessage({ ...at, ReceiptHandle });
    }
    const why = JSON.stringify(await node.rest('GET', `/queues/${name}/why`));
    assert.match(
      why,
      /Jobs outlast their lease: they take up to [\d.]+s, but the lease ends after 1s, so 2 acks came late/,
    );
    assert.not.match(why, 'See its log');
  },
);

test.run();
