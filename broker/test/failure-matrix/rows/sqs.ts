import type { Message, SQS } from '@aws-sdk/client-sqs';
import * as assert from 'uvu/assert';
import { registerUser } from '../../rig/test-users.ts';
import { waitUntil } from '../../rig/wait-until.ts';
import { sqsClient } from '../../sqs/sqs-node.ts';
import type { Cell } from '../cell.ts';
import { type Clients, idsOf, leaseMs, messagesOf, roundSize } from '../clients.ts';
import type { Row } from '../row.ts';
import { urlOf } from '../stage.ts';

const hiddenSeconds = leaseMs / 1000;

function connectSqs(cell: Cell): SQS {
  const { ports, token } = cell.stage;
  const key = { accessKeyId: token.accessKeyId!, secretAccessKey: token.secretAccessKey! };
  const client = sqsClient(`http://127.0.0.1:${ports.sqs}`, key, { maxAttempts: 10 });
  cell.cleanup.defer(() => client.destroy());
  return client;
}

/** Creates a dead-letter queue, and returns a redrive policy whose limit no message reaches. */
async function createPolicy(cell: Cell, client: SQS): Promise<string> {
  const { QueueUrl } = await client.createQueue({ QueueName: cell.stage.newName('spared') });
  const { Attributes } = await client.getQueueAttributes({
    QueueUrl,
    AttributeNames: ['QueueArn'],
  });
  return JSON.stringify({ deadLetterTargetArn: Attributes!.QueueArn, maxReceiveCount: 100 });
}

/**
 * Opens a worker. Its old handles are used while some new messages are hidden, some have timed out,
 * and the others were never received.
 */
function openWorker(
  cell: Cell,
  QueueUrl: string | undefined,
  client: () => SQS,
): Pick<Clients, 'hold' | 'letGo'> {
  const closing = new AbortController();
  cell.cleanup.defer(() => closing.abort());
  const receive = async (
    MaxNumberOfMessages: number,
    VisibilityTimeout: number,
    WaitTimeSeconds = 0,
  ) => {
    const request = { QueueUrl, MaxNumberOfMessages, VisibilityTimeout, WaitTimeSeconds };
    const { Messages = [] } = await client().receiveMessage(request, {
      abortSignal: closing.signal,
    });
    for (const { Body, MessageId } of Messages) {
      cell.named(JSON.parse(Body!), MessageId!);
    }
    return Messages;
  };
  const finish = async ({ Body, ReceiptHandle }: Message) => {
    cell.arrived(JSON.parse(Body!));
    // The delete is refused if the message has ended, and its queue moves dead letters.
    await client()
      .deleteMessage({ QueueUrl, ReceiptHandle })
      .catch((error) => {
        if (error.name !== 'InvalidParameterValue') {
          throw error;
        }
      });
  };
  const work = async () => {
    while (!closing.signal.aborted) {
      await Promise.all((await receive(10, hiddenSeconds, 20)).map(finish));
    }
  };
  const isLeased = async ({ MessageId }: Message) =>
    (await cell.client.messages.status(MessageId!)).groups.some(({ state }) => state === 'leased');
  const held: Message[] = [];
  return {
    hold: () =>
      waitUntil(
        'all are held',
        async () => held.push(...(await receive(10, hiddenSeconds))) === roundSize,
      ),
    async letGo() {
      const hidden = await receive(3, hiddenSeconds);
      for (const message of await receive(3, 1)) {
        await waitUntil('it times out', async () => !(await isLeased(message)));
      }
      await Promise.all(held.map(finish));
      // An old handle has deleted its message, even if that was received again.
      for (const { ReceiptHandle } of hidden.filter(
        ({ Body }) => !held.some((old) => old.Body === Body),
      )) {
        await client().changeMessageVisibility({ QueueUrl, ReceiptHandle, VisibilityTimeout: 0 });
      }
      cell.inBackground(work());
    },
  };
}

export const sqs: Row = {
  name: 'SQS',
  async open(cell) {
    let client = connectSqs(cell);
    const name = cell.stage.newName();
    const Attributes = { RedrivePolicy: await createPolicy(cell, client) };
    const { QueueUrl } = await client.createQueue({ QueueName: name, Attributes });
    const hasPolicy = async () =>
      'RedrivePolicy' in
      (await client.getQueueAttributes({ QueueUrl, AttributeNames: ['All'] })).Attributes!;
    const first = client;
    return {
      ...openWorker(cell, QueueUrl, () => client),
      group: async () => cell.client.queue(name),
      async send(payloads) {
        const Entries = payloads.map((payload, at) => ({
          Id: String(at),
          MessageBody: JSON.stringify(payload),
        }));
        const { Successful = [], Failed = [] } = await client.sendMessageBatch({
          QueueUrl,
          Entries,
        });
        assert.ok(Failed.length === 0, JSON.stringify(Failed));
        for (const { Id, MessageId } of Successful) {
          cell.named(payloads[Number(Id)]!, MessageId!);
        }
        return idsOf((await cell.client.queue(name).browse()).messages);
      },
      async deploy() {
        client = connectSqs(cell);
        await client.setQueueAttributes({ QueueUrl, Attributes });
      },
      async renew() {
        // A successor has set the policy already.
        if (client !== first) {
          return;
        }
        assert.match(
          await hasPolicy().then(String, String),
          'InvalidClientTokenId',
          'the ended key still works',
        );
        client = connectSqs(cell);
        assert.not.ok(await hasPolicy(), 'the redrive policy of the ended key is still shown');
        await client.setQueueAttributes({ QueueUrl, Attributes });
      },
      check: async () => assert.ok(await hasPolicy(), 'the redrive policy is gone'),
    };
  },
};

/**
 * Another user creates a queue with the subscription's name. The name must still lead the worker to
 * the subscription.
 */
export const sqsSubscription: Row = {
  name: 'subscription over SQS',
  async open(cell) {
    let client = connectSqs(cell);
    const { name } = await cell.client.topics.create({ name: cell.stage.newName(), partitions: 1 });
    await cell.client.subscription(name).put({ filter: `${name}/#` });
    const lookUp = async () => (await client.getQueueUrl({ QueueName: name })).QueueUrl;
    const QueueUrl = await lookUp();
    const token = await registerUser(urlOf(cell.stage.ports, 'http'), 'neighbour');
    await cell.cleanup.use(await cell.stage.connect({ token })).queues.create({ name });
    const useNewKey = async () => {
      client = connectSqs(cell);
    };
    return {
      ...openWorker(cell, QueueUrl, () => client),
      send: (payloads) => cell.client.topic(name).publish('news', messagesOf(payloads)).then(idsOf),
      deploy: useNewKey,
      renew: useNewKey,
      check: async () => assert.is(await lookUp(), QueueUrl),
    };
  },
};
