import type { Message, SQS } from '@aws-sdk/client-sqs';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../rig/wait-until.ts';
import { sqsClient } from '../../sqs/sqs-node.ts';
import type { Cell } from '../cell.ts';
import { idsOf, leaseMs, roundSize } from '../clients.ts';
import type { Row } from '../row.ts';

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
  const { Attributes } = await client.getQueueAttributes({ QueueUrl, AttributeNames: ['QueueArn'] });
  return JSON.stringify({ deadLetterTargetArn: Attributes!.QueueArn, maxReceiveCount: 100 });
}

/** The old handles are used while some new messages are hidden, some have timed out, and the others were never received. */
export const sqs: Row = {
  name: 'SQS',
  async open(cell) {
    let client = connectSqs(cell);
    const closing = new AbortController();
    cell.cleanup.defer(() => closing.abort());
    const name = cell.stage.newName();
    const Attributes = { RedrivePolicy: await createPolicy(cell, client) };
    const { QueueUrl } = await client.createQueue({ QueueName: name, Attributes });
    const hasPolicy = async () =>
      'RedrivePolicy' in (await client.getQueueAttributes({ QueueUrl, AttributeNames: ['All'] })).Attributes!;
    const receive = async (MaxNumberOfMessages: number, VisibilityTimeout: number, WaitTimeSeconds = 0) => {
      const request = { QueueUrl, MaxNumberOfMessages, VisibilityTimeout, WaitTimeSeconds };
      const { Messages = [] } = await client.receiveMessage(request, { abortSignal: closing.signal });
      for (const { Body, MessageId } of Messages) cell.named(JSON.parse(Body!), MessageId!);
      return Messages;
    };
    const finish = async ({ Body, ReceiptHandle }: Message) => {
      cell.arrived(JSON.parse(Body!));
      // The delete is refused if the message was delivered again.
      await client.deleteMessage({ QueueUrl, ReceiptHandle }).catch((error) => {
        if (error.name !== 'InvalidParameterValue') throw error;
      });
    };
    const work = async () => {
      while (!closing.signal.aborted) await Promise.all((await receive(10, hiddenSeconds, 20)).map(finish));
    };
    const isLeased = async ({ MessageId }: Message) =>
      (await cell.client.messages.status(MessageId!)).groups.some(({ state }) => state === 'leased');
    const held: Message[] = [];
    return {
      async send(payloads) {
        const Entries = payloads.map((payload, at) => ({ Id: String(at), MessageBody: JSON.stringify(payload) }));
        const { Successful = [], Failed = [] } = await client.sendMessageBatch({ QueueUrl, Entries });
        assert.ok(Failed.length === 0, JSON.stringify(Failed));
        for (const { Id, MessageId } of Successful) cell.named(payloads[Number(Id)]!, MessageId!);
        return idsOf((await cell.client.queue(name).browse()).messages);
      },
      hold: () => waitUntil('all are held', async () => held.push(...(await receive(10, hiddenSeconds))) === roundSize),
      async letGo() {
        const hidden = await receive(3, hiddenSeconds);
        for (const message of await receive(3, 1))
          await waitUntil('it times out', async () => !(await isLeased(message)));
        await Promise.all(held.map(finish));
        for (const { ReceiptHandle } of hidden)
          await client.changeMessageVisibility({ QueueUrl, ReceiptHandle, VisibilityTimeout: 0 });
        cell.inBackground(work());
      },
      async renew() {
        assert.match(await hasPolicy().then(String, String), 'InvalidClientTokenId', 'the ended key still works');
        client = connectSqs(cell);
        assert.not.ok(await hasPolicy(), 'the redrive policy of the ended key is still shown');
        await client.setQueueAttributes({ QueueUrl, Attributes });
      },
      check: async () => assert.ok(await hasPolicy(), 'the redrive policy is gone'),
    };
  },
};
