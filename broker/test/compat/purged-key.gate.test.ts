// A program purges an SQS FIFO queue, and then sends to the key of a purged message.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withSqsNode } from '../sqs/sqs-node.ts';

test('after a purge, a leased message blocks its key no longer than its visibility timeout', () =>
  withSqsNode({ store: 'memory:' }, async (node) => {
    const fifo = { FifoQueue: 'true', ContentBasedDeduplication: 'true', VisibilityTimeout: '3' };
    const { at } = await node.queue(fifo);
    const send = (MessageBody: string) =>
      node.sqs.sendMessage({ ...at, MessageBody, MessageGroupId: 'customer' });

    await send('old');
    await node.next(at);
    await node.sqs.purgeQueue(at);
    await send('new');

    // The wait ends after the visibility timeout, and before the ten seconds for which a cancelled
    // job keeps its slot.
    const received = await node.receive({ ...at, WaitTimeSeconds: 6 });
    assert.equal(
      received.map(({ Body }) => Body),
      ['new'],
    );
  }));

test.run();
