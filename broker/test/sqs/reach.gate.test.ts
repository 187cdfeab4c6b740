// Every stored message is in a count and can be reached, and a delete that succeeds has its effect.
import type { SQS } from '@aws-sdk/client-sqs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../rig/wait-until.ts';
import { Random } from '../simulation/random.ts';
import { createKey, errorOf, region, type SqsNode, sqsClient, testsOnOneNode } from './sqs-node.ts';

const sqsTest = testsOnOneNode();
const fifo = { FifoQueue: 'true', ContentBasedDeduplication: 'true' };
type At = { readonly QueueUrl: string };

const policyFor = (deadLetterTargetArn: string, maxReceiveCount = 1) => ({
  RedrivePolicy: JSON.stringify({ deadLetterTargetArn, maxReceiveCount }),
});
const attributesOf = async ({ sqs }: SqsNode, at: At): Promise<Record<string, string>> =>
  (await sqs.getQueueAttributes({ ...at, AttributeNames: ['All'] })).Attributes!;

/** The counts of visible, hidden and delayed messages. */
async function countsOf(node: SqsNode, at: At): Promise<number[]> {
  const all = await attributesOf(node, at);
  return ['', 'NotVisible', 'Delayed'].map((state) =>
    Number(all[`ApproximateNumberOfMessages${state}`]),
  );
}

async function createOverRest(node: SqsNode, name: string, options = {}): Promise<At> {
  assert.is((await node.rest('POST', '/queues', { name, ...options })).name, name);
  return { QueueUrl: `${node.endpoint}/000000000000/${name}` };
}

/**
 * Receives with a visibility of 0 until nothing comes, at most `max` times. Returns the last
 * receive count.
 */
async function failRepeatedly(node: SqsNode, at: At, max: number): Promise<number> {
  let count = 0;
  for (let times = 0; times < max; times++) {
    const [message] = await node.receive({ ...at, VisibilityTimeout: 0 });
    if (message === undefined) {
      break;
    }
    count = Number(message.Attributes!.ApproximateReceiveCount);
  }
  return count;
}

async function newKey(node: SqsNode): Promise<{ readonly sqs: SQS; remove(): Promise<void> }> {
  const key = await createKey(node.node.address, node.node.token);
  return {
    sqs: sqsClient(node.endpoint, key),
    remove: () => node.rest('DELETE', `/tokens/${key.id}`),
  };
}

sqsTest(
  'the default of five attempts does not end SQS deliveries, and a chosen limit does',
  async (node) => {
    const target = await node.queue();
    const receivesIn = async (name: string, options: object, change?: object, message?: object) => {
      const at = await createOverRest(node, name, options);
      if (change) {
        await node.rest('PATCH', `/queues/${name}`, change);
      }
      await node.rest('POST', `/queues/${name}/messages`, {
        messages: [{ payload: 1, ...message }],
      });
      return failRepeatedly(node, at, 8);
    };
    assert.is(await receivesIn('default', {}), 8);
    assert.is(await receivesIn('renamed', {}, { description: 'x' }), 8);
    assert.is(await receivesIn('chosen', { maxAttempts: 5 }), 5);
    assert.is(await receivesIn('chosen-later', {}, { maxAttempts: 5 }), 5);
    assert.is(await receivesIn('own-limit', {}, undefined, { maxAttempts: 2 }), 2);
    assert.is(await receivesIn('moving', { deadTo: target.name }), 5);
  },
);

sqsTest(
  'the default of five attempts still ends the deliveries of other consumers',
  async (node) => {
    const at = await createOverRest(node, 'mixed');
    await node.sqs.sendMessage({ ...at, MessageBody: 'x' });
    await failRepeatedly(node, at, 4);
    const [{ lease }] = (await node.rest('POST', '/queues/mixed/receive', {})).messages;
    await node.rest('POST', '/queues/mixed/settle', { nack: [{ lease }] });
    assert.equal([await node.receive(at), await countsOf(node, at)], [[], [0, 1, 0]]);
    await node.sqs.purgeQueue(at);
    assert.equal([await countsOf(node, at), (await node.counts('mixed')).dead], [[0, 0, 0], 0]);
  },
);

sqsTest(
  'a policy whose key is removed is gone, its messages stay receivable, and a new key repairs it',
  async (node) => {
    const dead = await node.queue();
    const key = await newKey(node);
    const creation = { QueueName: 'rotated', Attributes: policyFor(dead.arn) };
    const at = { QueueUrl: (await key.sqs.createQueue(creation)).QueueUrl! };
    await node.sqs.sendMessage({ ...at, MessageBody: 'x' });
    const { ReceiptHandle } = await node.next(at);
    await key.remove();
    await node.sqs.changeMessageVisibility({ ...at, ReceiptHandle, VisibilityTimeout: 0 });
    assert.is((await attributesOf(node, at)).RedrivePolicy, undefined);
    assert.equal((await node.sqs.listDeadLetterSourceQueues(dead.at)).queueUrls, []);
    assert.equal(await countsOf(node, at), [0, 1, 0]);
    assert.is(await failRepeatedly(node, at, 3), 4);
    assert.equal(await countsOf(node, at), [1, 0, 0]);
    await node.sqs.createQueue(creation);
    assert.is((await attributesOf(node, at)).RedrivePolicy, creation.Attributes.RedrivePolicy);
    assert.is(await failRepeatedly(node, at, 3), 5);
    assert.is((await node.next(dead.at)).Body, 'x');
  },
);

sqsTest(
  'after its target and then its policy are deleted, only exhausted letters return',
  async (node) => {
    const dead = await node.queue();
    const { name, at } = await node.queue(policyFor(dead.arn));
    await node.rest('PATCH', `/queues/${name}`, { expiredTo: 'dead' });
    const messages = [
      { payload: 'rejected' },
      { payload: 'exhausted' },
      { payload: 'own limit', maxAttempts: 1 },
    ];
    await node.rest('POST', `/queues/${name}/messages`, { messages });
    const [rejected, ...failed] = (await node.receive(at)).map(({ ReceiptHandle: lease }) => ({
      lease,
    }));
    await node.sqs.deleteQueue(dead.at);
    await node.rest('POST', `/queues/${name}/settle`, { reject: [rejected], nack: failed });
    await node.rest('POST', `/queues/${name}/messages`, {
      messages: [{ payload: 'expired', ttlMs: 1 }],
    });
    await waitUntil('all are dead', async () => (await node.counts(name)).dead === 4);
    await node.sqs.setQueueAttributes({ ...at, Attributes: { RedrivePolicy: '' } });
    assert.equal(
      (await node.receive(at)).map(({ Body }) => Body),
      ['"exhausted"'],
    );
    assert.equal([await countsOf(node, at), (await node.counts(name)).dead], [[0, 4, 0], 3]);
  },
);

sqsTest("a policy that the queue's owner lacks a permission for is refused", async (node) => {
  const { at } = await node.queue();
  await node.rest('POST', '/queues', { name: 'secret', private: true }, node.node.adminToken);
  const admin = sqsClient(node.endpoint, await createKey(node.node.address, node.node.adminToken));
  const Attributes = policyFor(`arn:aws:sqs:${region}:000000000000:secret`);
  assert.is(await errorOf(admin.setQueueAttributes({ ...at, Attributes })), 'AccessDenied');
});

sqsTest('the newest handle deletes however its lease ended, also twice', async (node) => {
  const ends: Record<string, (at: At) => Promise<string | undefined>> = {
    'a visibility of 0': async (at) =>
      (await node.next({ ...at, VisibilityTimeout: 0 })).ReceiptHandle,
    async 'a change to 0'(at) {
      const { ReceiptHandle } = await node.next(at);
      await node.sqs.changeMessageVisibility({ ...at, ReceiptHandle, VisibilityTimeout: 0 });
      return ReceiptHandle;
    },
    async 'a timeout'(at) {
      const { ReceiptHandle } = await node.next({ ...at, VisibilityTimeout: 1 });
      await waitUntil(
        'it ends',
        async () => (await node.counts(at.QueueUrl.split('/').at(-1)!)).leased === 0,
      );
      return ReceiptHandle;
    },
  };
  const kinds = [{}, { ordered: 'key' }, { maxAttempts: 1 }, { retryDelayMs: 60_000 }];
  const cases = Object.entries(ends).flatMap(([how, end]) =>
    kinds.map((options) => ({ how, end, options })),
  );
  const check = async ({ how, end, options }: (typeof cases)[number], index: number) => {
    const at = await createOverRest(node, `ended${index}`, options);
    await node.rest('POST', `/queues/ended${index}/messages`, {
      messages: [{ payload: 1, key: 'a' }],
    });
    const ReceiptHandle = await end(at);
    for (const _ of [1, 2]) {
      await node.sqs.deleteMessage({ ...at, ReceiptHandle });
    }
    const { acked } = await node.counts(`ended${index}`);
    assert.equal(
      [await countsOf(node, at), acked],
      [[0, 0, 0], 1],
      `${how} ${JSON.stringify(options)}`,
    );
  };
  await Promise.all(cases.map(check));
});

sqsTest(
  'in a FIFO queue, an older or forged handle is refused while its message exists',
  async (node) => {
    const { at } = await node.queue(fifo);
    await node.sqs.sendMessage({ ...at, MessageBody: 'x', MessageGroupId: 'a' });
    const old = {
      ...at,
      ReceiptHandle: (await node.next({ ...at, VisibilityTimeout: 0 })).ReceiptHandle!,
    };
    const newest = { ...at, ReceiptHandle: (await node.next(at)).ReceiptHandle! };
    const forged = {
      ...at,
      ReceiptHandle: `${newest.ReceiptHandle.slice(0, -16)}${'0'.repeat(16)}`,
    };
    assert.is(await errorOf(node.sqs.deleteMessage(forged)), 'ReceiptHandleIsInvalid');
    assert.is(await errorOf(node.sqs.deleteMessage(old)), 'InvalidParameterValue');
    assert.is(
      await errorOf(node.sqs.changeMessageVisibility({ ...old, VisibilityTimeout: 0 })),
      'InvalidParameterValue',
    );
    await node.sqs.changeMessageVisibility({ ...newest, VisibilityTimeout: 0 });
    assert.is(await errorOf(node.sqs.deleteMessage(old)), 'InvalidParameterValue');
    for (const handle of [newest, old]) {
      await node.sqs.deleteMessage(handle);
    }
  },
);

sqsTest('a delete of a message that has moved is refused, and leaves the copy', async (node) => {
  const dead = await node.queue();
  const { name, at } = await node.queue(policyFor(dead.arn));
  await node.sqs.sendMessage({ ...at, MessageBody: 'x' });
  const { ReceiptHandle } = await node.next({ ...at, VisibilityTimeout: 0 });
  await waitUntil('it has moved', async () => (await node.counts(name)).dropped === 1);
  const error = await node.sqs.deleteMessage({ ...at, ReceiptHandle }).catch((thrown) => thrown);
  assert.match(`${error.name} ${error.message}`, /^InvalidParameterValue .*dead-letter queue/);
  assert.equal(await countsOf(node, dead.at), [1, 0, 0]);
});

sqsTest(
  'a handle of a subscription deletes after a visibility of 0, and only there',
  async (node) => {
    await node.rest('POST', '/topics', { name: 'news' });
    for (const name of ['news-a', 'news-b']) {
      await node.rest('PUT', `/subscriptions/${name}`, { filter: 'news/#' });
    }
    const [a, b] = ['a', 'b'].map((letter) => ({
      QueueUrl: `${node.endpoint}/subscriptions/news-${letter}`,
    }));
    await node.rest('POST', '/topics/news/messages', { messages: [{ payload: 1 }] });
    assert.is(await failRepeatedly(node, a!, 6), 6);
    const { ReceiptHandle } = await node.next({ ...a!, VisibilityTimeout: 0 });
    await node.sqs.deleteMessage({ ...a!, ReceiptHandle });
    assert.equal(
      [...(await countsOf(node, a!)), ...(await countsOf(node, b!))],
      [0, 0, 0, 1, 0, 0],
    );
  },
);

sqsTest(
  'a FIFO message waits for the delayed ones of its group, and other groups do not',
  async (node) => {
    const { name, at } = await node.queue({ ...fifo, DelaySeconds: '900' });
    const send = (MessageBody: string) =>
      node.sqs.sendMessage({ ...at, MessageBody, MessageGroupId: MessageBody[0] });
    const bodies = async () => (await node.receive(at)).map(({ Body }) => Body);
    await send('a1');
    await node.sqs.setQueueAttributes({ ...at, Attributes: { DelaySeconds: '0' } });
    for (const body of ['a2', 'b1']) {
      await send(body);
    }
    assert.equal([await bodies(), await countsOf(node, at)], [['b1'], [0, 1, 2]]);
    await node.rest('POST', `/queues/${name}/retry`, { delayed: true });
    assert.equal(await bodies(), ['a1']);
  },
);

/**
 * A queue with a dead-letter queue, random operations on it, and what its client may conclude from
 * the responses.
 */
class RandomClient {
  /** The bodies that were sent, and neither deleted nor purged. */
  readonly stored = new Set<string>();
  readonly #handles: { readonly body: string; readonly ReceiptHandle: string }[] = [];
  readonly #node: SqsNode;
  readonly #random: Random;
  readonly #at: At;
  readonly #deadArn: string;
  #sent = 0;
  #hasHadPolicy = false;

  constructor(node: SqsNode, random: Random, at: At, deadArn: string) {
    this.#node = node;
    this.#random = random;
    this.#at = at;
    this.#deadArn = deadArn;
  }

  step(): Promise<unknown> {
    const weights = { send: 4, receive: 6, release: 3, remove: 4, setPolicy: 1, removePolicy: 0.5 };
    return this[this.#random.weighted(weights)]();
  }

  async send(): Promise<void> {
    const MessageBody = `m${++this.#sent}`;
    await this.#node.sqs.sendMessage({
      ...this.#at,
      MessageBody,
      MessageGroupId: this.#random.pick(['a', 'b']),
    });
    this.stored.add(MessageBody);
  }

  async receive(): Promise<void> {
    const input = {
      ...this.#at,
      MaxNumberOfMessages: 2,
      VisibilityTimeout: this.#random.pick([0, 0, 600]),
    };
    for (const { Body, ReceiptHandle } of await this.#node.receive(input)) {
      assert.ok(this.stored.has(Body!), `${Body} came after its delete`);
      this.#handles.push({ body: Body!, ReceiptHandle: ReceiptHandle! });
    }
  }

  async release(): Promise<void> {
    if (this.#handles.length === 0) {
      return;
    }
    const { ReceiptHandle } = this.#random.pick(this.#handles.slice(-4));
    await errorOf(
      this.#node.sqs.changeMessageVisibility({ ...this.#at, ReceiptHandle, VisibilityTimeout: 0 }),
    );
  }

  async remove(): Promise<void> {
    if (this.#handles.length === 0) {
      return;
    }
    const handle = this.#random.pick(this.#handles.slice(-4));
    const { body, ReceiptHandle } = handle;
    const error = await errorOf(this.#node.sqs.deleteMessage({ ...this.#at, ReceiptHandle }));
    if (error === 'none') {
      return void this.stored.delete(body);
    }
    assert.equal([error, this.stored.has(body)], ['InvalidParameterValue', true]);
    const isNewest = this.#handles.findLast((one) => one.body === body) === handle;
    assert.ok(!isNewest || this.#hasHadPolicy, `the newest handle of ${body} was refused`);
  }

  /** Sets a policy with a key of its own, and often ends it by removing that key. */
  async setPolicy(): Promise<void> {
    const key = await newKey(this.#node);
    await key.sqs.setQueueAttributes({
      ...this.#at,
      Attributes: policyFor(this.#deadArn, this.#random.between(1, 2)),
    });
    this.#hasHadPolicy = true;
    await this.receive();
    if (this.#random.chance(0.6)) {
      await key.remove();
    }
  }

  async removePolicy(): Promise<void> {
    await this.#node.sqs.setQueueAttributes({ ...this.#at, Attributes: { RedrivePolicy: '' } });
  }

  async releaseAll(): Promise<void> {
    for (const { ReceiptHandle } of this.#handles) {
      await errorOf(
        this.#node.sqs.changeMessageVisibility({
          ...this.#at,
          ReceiptHandle,
          VisibilityTimeout: 0,
        }),
      );
    }
  }
}

const firstSeed = Number(process.env.SEED ?? 1) * 4;
for (let seed = firstSeed; seed < firstSeed + 4; seed++) {
  sqsTest(
    `after random operations, exactly the undeleted messages are counted and received (seed ${seed})`,
    async (node) => {
      const isFifo = seed % 2 === 1;
      const dead = await node.queue(isFifo ? fifo : {});
      const at = isFifo ? (await node.queue(fifo)).at : await createOverRest(node, `random${seed}`);
      const client = new RandomClient(node, new Random(seed), at, dead.arn);
      const areAllCounted = async () => {
        const counts = [...(await countsOf(node, at)), ...(await countsOf(node, dead.at))];
        return counts.reduce((sum, count) => sum + count) === client.stored.size;
      };
      for (let step = 1; step <= 60; step++) {
        await client.step();
        // A letter that is moving can be in both counts, or move between the two calls.
        if (step % 10 === 0) {
          await waitUntil('every message is counted', areAllCounted);
        }
      }
      await client.releaseAll();
      await waitUntil('every message is received', async () => {
        for (const from of [at, dead.at]) {
          for (const { Body, ReceiptHandle } of await node.receive(from)) {
            assert.ok(client.stored.delete(Body!), `${Body} came after its delete`);
            await node.sqs.deleteMessage({ ...from, ReceiptHandle });
          }
        }
        return client.stored.size === 0 && areAllCounted();
      });
    },
  );
}

test.run();
