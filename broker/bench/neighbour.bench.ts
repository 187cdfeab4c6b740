import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout as pause } from 'node:timers/promises';
import { limits } from '../../proto/limits.ts';
import type { Chasqui } from '../../tui/client/client.ts';
import { Neighbour, sendFigures } from '../test/rig/neighbour.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { type BenchBroker, startBroker } from './bench-broker.ts';
import { createQueues } from './create-queues.ts';
import type { Answer, Finding, Question, Scale } from './question.ts';
import { textPayload } from './traffic.ts';

const everyMs = 10;
/** The longest p99 that a neighbour's sends may have, whatever other users do. */
const p99MsMax = 50;
const busy = 'busy';

const fillersAtOnce = 4;
const deadlineMs = 300_000;
const largePayload = 'x'.repeat(900_000);

/** A typical payload of about 256 bytes: an object with a few fields. */
const objectPayload = {
  order: 'order-4711',
  customer: { id: 90210, name: 'Quispe', city: 'Cusco' },
  lines: [
    { sku: 'A-100', count: 2, price: 12.5 },
    { sku: 'B-230', count: 1, price: 99 },
  ],
  total: 124,
  paid: false,
  placedAt: '2026-01-31T09:30:00.000Z',
  note: textPayload.slice(0, 20),
};

/** Work of one user, during which another one's sends are measured. */
interface Work {
  readonly name: string;
  /** Runs before the measurement starts. */
  readonly prepare?: (node: BenchBroker, scale: Scale) => Promise<void>;
  readonly run: (node: BenchBroker, scale: Scale) => Promise<void>;
}

const works: readonly Work[] = [
  { name: 'nothing', run: (_, { seconds }) => pause(seconds * 2_000) },
  largeBatches('of text', (bytes) => 'x'.repeat(bytes)),
  largeBatches('of small objects', (bytes) =>
    Array.from(
      { length: Math.floor(bytes / JSON.stringify(objectPayload).length) },
      () => objectPayload,
    ),
  ),
  {
    name: 'deleting a queue of large messages',
    prepare: fillWithLarge,
    run: deleteAndWaitForSpace,
  },
  sameInstant('due', 'scheduled', (at) => ({ deliverAt: new Date(at).toISOString() })),
  sameInstant('expiring', 'ready', (at) => ({ ttlMs: Math.max(1, at - Date.now()) })),
];

async function answer(scale: Scale): Promise<Answer> {
  const findings: Finding[] = [];
  let durability: Answer['durability'] = {};
  for (const work of works) {
    await using node = await startBroker(scale);
    await createQueues(node.client, ['neighbour', busy]);
    scale.note(`${work.name}: preparing`);
    await work.prepare?.(node, scale);
    scale.note(`${work.name}: measuring`);
    const since = performance.now();
    const plan = { nodes: [node.url], token: node.token, queue: 'neighbour', everyMs };
    const neighbour = await Neighbour.start(plan);
    await work.run(node, scale);
    const { p50, p99, max } = sendFigures(await neighbour.stop());
    const seconds = (performance.now() - since) / 1000;
    findings.push(
      { what: `beside ${work.name}: p50`, value: p50, unit: 'ms' },
      { what: `beside ${work.name}: p99`, value: p99, unit: 'ms', atMost: p99MsMax },
      { what: `beside ${work.name}: longest`, value: max, unit: 'ms' },
      { what: `${work.name}: took`, value: seconds, unit: 's' },
    );
    durability = node.durability;
  }
  return { rows: [], findings, durability };
}

/** One producer sends batches of the maximum size, one after the other. */
function largeBatches(kind: string, payloadOf: (bytes: number) => unknown): Work {
  const count = limits.batchMessagesMax;
  return {
    name: `batches of 8 MB ${kind}`,
    run: async ({ client }, { seconds }) => {
      const payload = payloadOf(Math.floor((limits.batchBytesMax * 0.99) / count));
      const body = bodyOf(Array.from({ length: count }, () => ({ payload })));
      for (const until = performance.now() + seconds * 5_000; performance.now() < until; ) {
        await send(client, body);
      }
    },
  };
}

/**
 * A backlog of messages that are all due, or all expire, at one instant. Until then they count as
 * `state`.
 */
function sameInstant(
  what: string,
  state: 'scheduled' | 'ready',
  fieldsAt: (at: number) => object,
): Work {
  return {
    name: `a backlog ${what} at one instant`,
    prepare: async ({ client }, { backlog }) => {
      const batches = Math.ceil(backlog / limits.batchMessagesMax);
      // The whole backlog must be sent before the instant. If the machine is too slow, try again
      // with a later one.
      for (let leadMs = 3_000 + backlog / 25; ; leadMs *= 2) {
        const at = Date.now() + leadMs;
        const batch = () =>
          Array(limits.batchMessagesMax).fill({ payload: textPayload, ...fieldsAt(at) });
        await fill(batches, () => send(client, bodyOf(batch())));
        if (Date.now() < at) {
          return pause(Math.max(0, at - Date.now() - 1_000));
        }
        await client.queues.purge(busy);
      }
    },
    run: async ({ client }) => {
      const isOver = async () => (await client.queues.info(busy)).counts[state] === 0;
      await waitUntil(`nothing is ${state}`, isOver, { deadlineMs, everyMs: 200 });
    },
  };
}

/** Fills the queue with large messages: 2,500 bytes for each message of the scale's backlog. */
async function fillWithLarge({ client }: BenchBroker, { backlog }: Scale): Promise<void> {
  const body = bodyOf(Array.from({ length: 8 }, () => ({ payload: largePayload })));
  await fill(Math.ceil((backlog * 2_500) / (8 * largePayload.length)), () => send(client, body));
}

async function deleteAndWaitForSpace(node: BenchBroker): Promise<void> {
  const before = usedBytes(node);
  await node.client.queues.remove(busy);
  await waitUntil('the disk space is free', () => usedBytes(node) < before / 5, {
    deadlineMs,
    everyMs: 200,
  });
}

/** Size of the data file without its free pages. */
function usedBytes({ folder }: BenchBroker): number {
  using database = new DatabaseSync(join(folder, 'chasqui.db'), { readOnly: true });
  const read = (name: string) => Number(database.prepare(`pragma ${name}`).get()![name]);
  return (read('page_count') - read('freelist_count')) * read('page_size');
}

async function fill(batches: number, sendBatch: () => Promise<void>): Promise<void> {
  let left = batches;
  const lane = async () => {
    while (left-- > 0) {
      await sendBatch();
    }
  };
  await Promise.all(Array.from({ length: fillersAtOnce }, lane));
}

const bodyOf = (messages: readonly object[]) =>
  JSON.stringify({ messages: messages.map((message) => ({ queue: busy, ...message })) });

async function send(client: Chasqui, body: string): Promise<void> {
  const { results } = await client.messages.sendText(body, {
    repeatable: false,
    timeoutMs: 60_000,
  });
  const refused = results.find((result) => 'error' in result);
  if (refused !== undefined) {
    throw new Error(`a message was refused: ${JSON.stringify(refused)}`);
  }
}

export const neighbour: Question = {
  name: 'neighbour',
  asks: 'How long one small send takes while another user works: large batches, a clean-up, a million due or expiring at once',
  answer,
};
