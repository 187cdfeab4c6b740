import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../rig/wait-until.ts';
import { errorOf, type SqsNode, testsOnOneNode } from './sqs-node.ts';

const sqsTest = testsOnOneNode();
const allOf = async ({ sqs }: SqsNode, at: { QueueUrl: string }): Promise<Record<string, string>> =>
  (await sqs.getQueueAttributes({ ...at, AttributeNames: ['All'] })).Attributes!;

sqsTest(
  'a new queue has the defaults of SQS, and is an ordinary queue without labels',
  async (node) => {
    const { name, at, arn } = await node.queue();
    assert.is(at.QueueUrl, `${node.endpoint}/000000000000/${name}`);
    const { CreatedTimestamp, LastModifiedTimestamp, ...others } = await allOf(node, at);
    assert.match(CreatedTimestamp!, /^\d{10}$/);
    assert.is(LastModifiedTimestamp, CreatedTimestamp);
    assert.equal(others, {
      QueueArn: arn,
      VisibilityTimeout: '30',
      MessageRetentionPeriod: '345600',
      DelaySeconds: '0',
      ReceiveMessageWaitTimeSeconds: '0',
      MaximumMessageSize: '1048576',
      SqsManagedSseEnabled: 'false',
      ApproximateNumberOfMessages: '0',
      ApproximateNumberOfMessagesNotVisible: '0',
      ApproximateNumberOfMessagesDelayed: '0',
    });
    const { options } = await node.rest('GET', `/queues/${name}`);
    assert.equal(
      [options.maxAttempts, options.ttlMs, options.labels],
      [1000, 345_600_000, undefined],
    );
  },
);

sqsTest(
  'a call of SNS is told that there is no SNS, and not that its signature is wrong',
  async (node) => {
    const authorization = `AWS4-HMAC-SHA256 Credential=k/20300101/us-east-1/sns/aws4_request, SignedHeaders=host, Signature=0`;
    const headers = { authorization, 'content-type': 'application/x-www-form-urlencoded' };
    const response = await fetch(node.endpoint, {
      method: 'POST',
      headers,
      body: 'Action=CreateTopic',
    });
    assert.match(await response.text(), /InvalidAction.*has no SNS/s);
  },
);

sqsTest('a retention period limits dead letters only if CreateQueue has named it', async (node) => {
  for (const [attributes, deadTtlMs] of [
    [{ MessageRetentionPeriod: '60' }, 120_000],
    [{}, undefined],
  ] as const) {
    const { name, at } = await node.queue(attributes);
    await node.sqs.setQueueAttributes({ ...at, Attributes: { MessageRetentionPeriod: '120' } });
    assert.is((await node.rest('GET', `/queues/${name}`)).options.deadTtlMs, deadTtlMs);
  }
});

sqsTest(
  'every attribute is read back as it was set, as Terraform needs, and an empty value removes it',
  async (node) => {
    const dead = await node.queue({ FifoQueue: 'True' });
    const { name, at } = await node.queue({ FifoQueue: 'true' });
    const before = await allOf(node, at);
    const wanted = {
      VisibilityTimeout: '0',
      MessageRetentionPeriod: '60',
      DelaySeconds: '9',
      ReceiveMessageWaitTimeSeconds: '20',
      MaximumMessageSize: '1024',
      ContentBasedDeduplication: 'true',
      DeduplicationScope: 'messageGroup',
      FifoThroughputLimit: 'perMessageGroupId',
      RedrivePolicy: `{"deadLetterTargetArn":"arn:aws:sqs:us-east-2:123456789012:${dead.name}","maxReceiveCount":4}`,
      Policy: '{ "Statement": [] }',
      RedriveAllowPolicy: '{"redrivePermission":"denyAll"}',
      KmsDataKeyReusePeriodSeconds: '300',
    };
    await node.sqs.setQueueAttributes({ ...at, Attributes: wanted });
    const set = await allOf(node, at);
    assert.equal(set, { ...before, ...wanted, LastModifiedTimestamp: set.LastModifiedTimestamp });
    const { options } = await node.rest('GET', `/queues/${name}`);
    assert.equal([options.deadTo, options.maxAttempts, options.leaseMs], [dead.name, 4, 1000]);
    assert.is(options.labels['sqs.no-effect.Policy'], wanted.Policy);
    const emptied = Object.fromEntries(Object.keys(wanted).map((attribute) => [attribute, '']));
    await node.sqs.setQueueAttributes({ ...at, Attributes: emptied });
    assert.equal(
      { ...(await allOf(node, at)), LastModifiedTimestamp: before.LastModifiedTimestamp },
      before,
    );
  },
);

const encrypted = [{ SqsManagedSseEnabled: 'True' }, { KmsMasterKeyId: 'alias/jobs' }];

sqsTest('a call that turns on encryption is refused, and changes nothing', async (node) => {
  const { sqs } = node;
  const off = { SqsManagedSseEnabled: 'false', KmsMasterKeyId: '' };
  const { name, at } = await node.queue({ ...off, KmsDataKeyReusePeriodSeconds: '300' });
  const before = await allOf(node, at);

  for (const encryption of encrypted) {
    const Attributes = { ...encryption, DelaySeconds: '5' };
    for (const call of [
      () => sqs.createQueue({ QueueName: 'encrypted', Attributes }),
      () => sqs.createQueue({ QueueName: name, Attributes }),
      () => sqs.setQueueAttributes({ ...at, Attributes }),
    ]) {
      const refusal = await call().then(() => 'accepted', String);
      assert.match(refusal, /^InvalidAttributeValue: Chasqui does not encrypt .* or omitted/);
    }
  }

  assert.equal(await allOf(node, at), before);
  assert.is(await errorOf(sqs.getQueueUrl({ QueueName: 'encrypted' })), 'QueueDoesNotExist');
});

const allow = { Effect: 'Allow', Principal: '*', Action: 'sqs:SendMessage' };
const deny = { ...allow, Effect: 'Deny' };

sqsTest('a Policy that denies something is refused, unless the queue has it', async (node) => {
  const { sqs } = node;
  const { name, at } = await node.queue({ Policy: JSON.stringify({ Statement: [allow] }) });

  for (const Statement of [deny, [allow, deny]]) {
    const Attributes = { Policy: JSON.stringify({ Statement }) };
    for (const call of [
      () => sqs.createQueue({ QueueName: 'denied', Attributes }),
      () => sqs.setQueueAttributes({ ...at, Attributes }),
    ]) {
      const refusal = await call().then(() => 'accepted', String);
      assert.match(refusal, /^InvalidAttributeValue: Chasqui does not enforce a Policy/);
    }
  }
  assert.is(await errorOf(sqs.getQueueUrl({ QueueName: 'denied' })), 'QueueDoesNotExist');

  // An earlier release stored such a policy as this label.
  const Policy = JSON.stringify({ Statement: [deny] });
  await node.rest('PATCH', `/queues/${name}`, { labels: { 'sqs.no-effect.Policy': Policy } });
  await sqs.createQueue({ QueueName: name, Attributes: { Policy } });
  await sqs.setQueueAttributes({ ...at, Attributes: { Policy, DelaySeconds: '5' } });
});

sqsTest(
  'a stored encryption attribute can be repeated and removed, but not changed',
  async (node) => {
    const { name, at } = await node.queue();
    const set = (Attributes: object) => errorOf(node.sqs.setQueueAttributes({ ...at, Attributes }));
    // An earlier release stored the attributes as these labels.
    const labels = {
      'sqs.no-effect.SqsManagedSseEnabled': 'true',
      'sqs.no-effect.KmsMasterKeyId': 'alias/jobs',
    };
    await node.rest('PATCH', `/queues/${name}`, { labels });

    for (const Attributes of encrypted) {
      await node.sqs.createQueue({ QueueName: name, Attributes });
      assert.is(await set({ ...Attributes, DelaySeconds: '5' }), 'none');
    }
    // Terraform would otherwise set the values at each run, and wait in vain to read them back.
    const { SqsManagedSseEnabled, KmsMasterKeyId } = await allOf(node, at);
    assert.equal([SqsManagedSseEnabled, KmsMasterKeyId], ['true', 'alias/jobs']);

    assert.is(await set({ KmsMasterKeyId: 'alias/other' }), 'InvalidAttributeValue');
    assert.is(await set({ SqsManagedSseEnabled: 'false', KmsMasterKeyId: '' }), 'none');
    for (const Attributes of encrypted) {
      assert.is(await set(Attributes), 'InvalidAttributeValue');
    }
  },
);

sqsTest(
  'creating a queue again compares only the given attributes, also if many workers do it at once',
  async ({ sqs }) => {
    const create = (Attributes = {}) =>
      errorOf(sqs.createQueue({ QueueName: 'shared', Attributes }));
    const wanted = { VisibilityTimeout: '1800', DelaySeconds: '1' };
    assert.equal(await Promise.all([create(wanted), create(wanted), create(wanted)]), [
      'none',
      'none',
      'none',
    ]);
    assert.is(await create(), 'none');
    assert.is(await create({ VisibilityTimeout: '1800' }), 'none');
    assert.is(await create({ DelaySeconds: '2' }), 'QueueNameExists');
  },
);

sqsTest('bad names and attributes get the errors of SQS, and create nothing', async (node) => {
  const fifo = await node.queue({ FifoQueue: 'true' });
  const redrive = (arn: string, count = 3) => ({
    RedrivePolicy: JSON.stringify({ deadLetterTargetArn: arn, maxReceiveCount: count }),
  });
  const cases: [name: string, attributes: object, error: string][] = [
    ['', {}, 'InvalidParameterValue'],
    ['bad.name', {}, 'InvalidParameterValue'],
    ['bad'.repeat(27), {}, 'InvalidParameterValue'],
    ['bad.fifo', {}, 'InvalidParameterValue'],
    ['bad', { FifoQueue: 'true' }, 'InvalidParameterValue'],
    ['bad', { VisibilityTimeOut: '5' }, 'InvalidAttributeName'],
    ['bad', { QueueArn: 'x' }, 'InvalidAttributeName'],
    ['bad', { ContentBasedDeduplication: 'true' }, 'InvalidAttributeName'],
    ['bad', { VisibilityTimeout: '43201' }, 'InvalidAttributeValue'],
    ['bad', { DelaySeconds: '1.5' }, 'InvalidAttributeValue'],
    ['bad', { Policy: 'deny' }, 'InvalidAttributeValue'],
    ['bad', redrive(fifo.arn, 0), 'InvalidAttributeValue'],
    ['bad', redrive(fifo.arn), 'InvalidParameterValue'],
    ['bad', redrive(`${fifo.arn}-missing`), 'InvalidParameterValue'],
  ];
  for (const [QueueName, Attributes, error] of cases) {
    assert.is(
      await errorOf(node.sqs.createQueue({ QueueName, Attributes })),
      error,
      JSON.stringify(Attributes),
    );
  }
  assert.is((await node.sqs.listQueues({ QueueNamePrefix: 'bad' })).QueueUrls, undefined);
  const set = (Attributes: object) =>
    errorOf(node.sqs.setQueueAttributes({ ...fifo.at, Attributes }));
  assert.is(await set({ FifoQueue: 'false' }), 'InvalidAttributeValue');
  assert.is(await set(redrive(fifo.arn)), 'InvalidParameterValue');
});

sqsTest('maxReceiveCount may be a text or a number, and comes back as a number', async (node) => {
  const dead = await node.queue();
  const sources = [];
  for (const maxReceiveCount of ['7', 7]) {
    const { at } = await node.queue({
      RedrivePolicy: JSON.stringify({ maxReceiveCount, deadLetterTargetArn: dead.arn }),
    });
    const { RedrivePolicy } = await allOf(node, at);
    assert.equal(JSON.parse(RedrivePolicy!), { deadLetterTargetArn: dead.arn, maxReceiveCount: 7 });
    sources.push(at.QueueUrl);
  }
  assert.equal(
    (await node.sqs.listDeadLetterSourceQueues(dead.at)).queueUrls!.sort(),
    sources.sort(),
  );
  assert.equal((await node.sqs.listDeadLetterSourceQueues({ QueueUrl: sources[0] })).queueUrls, []);
});

sqsTest('queues of any origin are listed by prefix and in pages', async (node) => {
  for (const name of ['page.a', 'page.b', 'page.c']) {
    await node.rest('POST', '/queues', { name });
  }
  const query = { QueueNamePrefix: 'page.', MaxResults: 2 };
  const first = await node.sqs.listQueues(query);
  const second = await node.sqs.listQueues({ ...query, NextToken: first.NextToken });
  assert.equal([first.QueueUrls!.length, second.NextToken], [2, undefined]);
  assert.equal(second.QueueUrls, [`${node.endpoint}/000000000000/page.c`]);
  assert.is(
    (await allOf(node, { QueueUrl: second.QueueUrls![0]! })).MessageRetentionPeriod,
    '1209600',
  );
  assert.is(await errorOf(node.sqs.listQueues({ NextToken: 'nonsense' })), 'InvalidParameterValue');
});

sqsTest(
  'a URL has the host by which the client came, and any host or account finds the queue',
  async (node) => {
    const { name } = await node.queue();
    const { text } = await node.json(
      'GetQueueUrl',
      { QueueName: name },
      { headers: { host: 'broker:9324' } },
    );
    assert.equal(JSON.parse(text), { QueueUrl: `http://broker:9324/000000000000/${name}` });
    assert.is(
      (await node.json('PurgeQueue', { QueueUrl: `https://queues.invalid/123456789012/${name}/` }))
        .status,
      200,
    );
  },
);

sqsTest(
  'tags are labels, change one by one, and survive changes at the same time',
  async (node) => {
    const { QueueUrl } = await node.sqs.createQueue({
      QueueName: 'tagged',
      tags: { empty: '', quotes: '""', old: '1' },
    });
    const keys = ['a', 'b', 'c', 'd', 'e'];
    await Promise.all(keys.map((key) => node.sqs.tagQueue({ QueueUrl, Tags: { [key]: key } })));
    await node.sqs.untagQueue({ QueueUrl, TagKeys: ['old', 'unknown'] });
    await node.rest('PATCH', '/queues/tagged', { labels: { team: 'shop' } });
    const { Tags } = await node.sqs.listQueueTags({ QueueUrl });
    assert.equal(Tags, {
      empty: '',
      quotes: '""',
      team: 'shop',
      ...Object.fromEntries(keys.map((key) => [key, key])),
    });
    const many = Object.fromEntries(Array.from({ length: 43 }, (_, index) => [`tag${index}`, 'x']));
    for (const bad of [many, { 'sqs.DelaySeconds': '5' }, { '': 'x' }, { long: 'x'.repeat(257) }]) {
      assert.is(await errorOf(node.sqs.tagQueue({ QueueUrl, Tags: bad })), 'InvalidParameterValue');
    }
  },
);

sqsTest('a mistyped label counts as the default', async (node) => {
  const { name, at } = await node.queue();
  await node.rest('PATCH', `/queues/${name}`, { labels: { 'sqs.DelaySeconds': 'soon' } });
  await node.sqs.sendMessage({ ...at, MessageBody: 'now' });
  assert.is((await node.receive(at)).length, 1);
});

sqsTest(
  'the counts tell ready, hidden and delayed messages apart, and a purge drops all three',
  async (node) => {
    const { at } = await node.queue();
    for (const DelaySeconds of [0, 0, 0, 900, 900, 3600]) {
      await node.sqs.sendMessage({ ...at, MessageBody: 'x', DelaySeconds });
    }
    await node.receive({ ...at, MaxNumberOfMessages: 1 });
    const counts = async () => {
      const all = await allOf(node, at);
      return ['', 'NotVisible', 'Delayed'].map(
        (state) => all[`ApproximateNumberOfMessages${state}`],
      );
    };
    assert.equal(await counts(), ['2', '1', '3']);
    await node.sqs.purgeQueue(at);
    assert.equal(await counts(), ['0', '0', '0']);
  },
);

sqsTest('a missing queue has the exact error type and the older code', async (node) => {
  const { name, at } = await node.queue();
  await node.sqs.deleteQueue(at);
  const error = await node.sqs.getQueueUrl({ QueueName: name }).catch((thrown) => thrown);
  assert.equal(
    [error.name, error.Code],
    ['QueueDoesNotExist', 'AWS.SimpleQueueService.NonExistentQueue'],
  );
  assert.is(
    (await node.json('DeleteQueue', at)).code,
    'AWS.SimpleQueueService.NonExistentQueue;Sender',
  );
  assert.is(await errorOf(node.sqs.sendMessage({ ...at, MessageBody: 'x' })), 'QueueDoesNotExist');
});

sqsTest('operations that Chasqui lacks name the command to use', async (node) => {
  assert.match((await node.json('AddPermission', {})).text, /UnsupportedOperation.*chasqui grant/);
  assert.match(
    (await node.json('StartMessageMoveTask', {})).text,
    /UnsupportedOperation.*chasqui queue move/,
  );
  assert.is((await node.json('constructor', {})).code, 'InvalidAction;Sender');
});

sqsTest('postponed messages count as visible as far as their rule lets them run', async (node) => {
  const { name, at } = await node.queue();
  await node.rest('POST', `/queues/${name}/postpone`, { search: 'flood', maxLeased: 2 });
  await node.rest('POST', `/queues/${name}/messages`, {
    messages: Array(5).fill({ payload: 'flood' }),
  });
  await waitUntil(
    'the flood waits',
    async () => (await node.rest('GET', `/queues/${name}`)).postponed === 5,
  );

  const counts = await allOf(node, at);
  assert.is(counts.ApproximateNumberOfMessages, '2');
  assert.is(counts.ApproximateNumberOfMessagesDelayed, '3');
});

test.run();
