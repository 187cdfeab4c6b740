import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { PublishMessage } from '../../core/partition/input-and-effect-types.ts';
import { NodeMemory } from '../../runtime/node-memory.ts';
import { withRuntime } from '../../runtime/test/with-runtime.ts';
import type { CatalogService } from '../catalog-service.ts';
import type { MessageToSend, SendResult } from './message-types.ts';
import { producerOf, sendMessages } from './send-messages.ts';

const recordOf = (name: string, id: number) => ({
  id,
  name,
  owner: 'ann',
  options: { private: false },
});

/**
 * One partition with the queue ids `there`, behind a node whose catalog is `believed` until it
 * catches up.
 */
function staleNode(
  there: readonly number[],
  believed: Record<string, number>,
  caughtUp: Record<string, number> | ErrorCode,
) {
  let names = believed;
  const taken: PublishMessage[] = [];
  const port = {
    partition: 1,
    request: async ({ messages }: { readonly messages: readonly PublishMessage[] }) => {
      const strange = messages.some(
        ({ message }) => message.stream !== 0 && !there.includes(message.stream!),
      );
      if (strange) {
        return { type: 'refused', refused: 'queue_not_found' };
      }
      const outcomes = messages.map((item) => {
        if (item.message.stream === 0) {
          return { refused: 'queue_not_found' };
        }
        return { offset: taken.push(item) - 1, duplicate: false };
      });
      return { type: 'published', outcomes, copies: 1 };
    },
  };
  const catalog = {
    runtime: { inFlightBytes: 0, memory: new NodeMemory() },
    state: {
      queues: { get: (name: string) => (name in names ? recordOf(name, names[name]!) : undefined) },
    },
    ports: { ofQueue: () => port, ofName: () => port },
    catchUp: async () => {
      if (typeof caughtUp === 'string') {
        throw new BrokerError(caughtUp);
      }
      names = caughtUp;
    },
  };
  return { catalog: catalog as unknown as CatalogService, taken };
}

const said = (result: SendResult) => ('error' in result ? result.error.code : result.offset);

async function sendTo(node: ReturnType<typeof staleNode>, ...queues: string[]) {
  const messages = queues.map((queue, sequence): MessageToSend => {
    const payload = new Uint8Array();
    return { queue, payload, contentType: 'text/plain', headers: [], key: '', dueAt: 0, sequence };
  });
  return (
    await sendMessages(node.catalog, { user: 'ann', admin: false }, messages, { producerId: 'p' })
  ).map(said);
}

test('a queue recreated through another node accepts messages at once, and the batch keeps its numbers', async () => {
  const node = staleNode([3, 7], { kept: 3, renewed: 4 }, { kept: 3, renewed: 7 });
  assert.equal(await sendTo(node, 'kept', 'renewed', 'kept'), [0, 1, 2]);
  assert.equal(
    node.taken.map(({ message, sequence }) => [message.stream, sequence]),
    [
      [3, 0],
      [7, 1],
      [3, 2],
    ],
  );
});

test('a queue deleted through another node is not found, and the rest of the batch is accepted', async () => {
  const node = staleNode([3], { kept: 3, removed: 4 }, { kept: 3 });
  assert.equal(await sendTo(node, 'kept', 'removed', 'kept'), [0, 'queue_not_found', 1]);
});

test('no queue is reported missing while the node or its partition is behind', async () => {
  const cutOff = staleNode([3], { kept: 3, removed: 4 }, 'catalog_unavailable');
  assert.equal(await sendTo(cutOff, 'kept', 'removed'), [
    'catalog_unavailable',
    'catalog_unavailable',
  ]);
  const early = staleNode([3], { kept: 3, fresh: 9 }, { kept: 3, fresh: 9 });
  assert.equal(await sendTo(early, 'kept', 'fresh'), [
    'partition_unavailable',
    'partition_unavailable',
  ]);
});

test('the key a/t of a queue is not the key a of the topic t, and a retry across an upgrade is recognised', () =>
  withRuntime(async ({ router, runtime }) => {
    const ann = { user: 'ann', admin: false };
    const { partition } = await router.createQueue(ann, 't', {});
    assert.equal((await router.topics.create(ann, 't', {})).partitions, [partition]);
    const blank = {
      payload: new Uint8Array(),
      contentType: 'text/plain',
      headers: [],
      key: '',
      dueAt: 0,
      sequence: undefined,
    };
    const send = async (idempotencyKey: string, to: Pick<MessageToSend, 'queue' | 'topic'>) => {
      const result = (await router.send(ann, [{ ...blank, ...to }], { idempotencyKey }))[0]!;
      return 'error' in result ? result.error.code : result.duplicate;
    };
    for (const isRetry of [false, true]) {
      assert.is(await send('a', { queue: '', topic: { name: 't', path: '' } }), isRetry);
      assert.is(await send('a/t', { queue: 't' }), isRetry);
    }

    // Below feature level 3, the slash of a key was stored as it is.
    const producer = producerOf(ann, [{ ...blank, queue: 't' }], { idempotencyKey: 'b/c' })!;
    await runtime.runner(partition)!.request({
      type: 'publish',
      messages: [
        { message: { stream: runtime.catalog.log.state.queues.get('t')!.id }, sequence: 0 },
      ],
      producer: { ...producer, id: 'ann/b/c' },
    });
    assert.is(await send('b/c', { queue: 't' }), true);
  }));

test.run();
