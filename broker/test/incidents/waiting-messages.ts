// The incidents in which messages wait, or are refused.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect as openConnection } from 'node:net';
import { hostname } from 'node:os';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { connect, type ReceivedMessage } from '../../../tui/client/client.ts';
import { registerUser } from '../rig/test-users.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { expectParagraphs, type Incident } from './incident.ts';
import { type } from './on-call.ts';

const mebibyte = 1024 * 1024;
const numbered = (count: number) => Array.from({ length: count }, (_, payload) => ({ payload }));

/** Resolves with the code of a call's error, or with `ok`. */
const outcomeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'ok',
    (error: { code: string }) => error.code,
  );

const hungWorker: Incident = {
  name: 'a hung worker',
  async stage(scene) {
    await scene.client.queues.create({ name: 'reports', leaseMs: limits.leaseMsMin });
    const { id } = await scene.client.queue('reports').send({ payload: 'hangs' });
    const hangs = Promise.withResolvers<void>();
    const hang = () => {
      hangs.resolve();
      return once(scene.signal, 'abort');
    };
    // A worker extends its lease while it hangs. With a long lease, that also holds on a busy
    // machine.
    scene.work('reports', hang, { leaseMs: 600_000 });
    await hangs.promise;
    scene.work('reports', () => {}, { consumer: 'healthy', leaseMs: 600_000 });
    const held = `${hostname()}:${process.pid} has held ${id} for`;
    return {
      causes: [
        new RegExp(
          `^A worker holds a message too long: 1 queue.*\n +queue reports: ${held}[^]*take-back`,
        ),
      ],
      async repair(why) {
        const advice = await why.follow('queue why');
        expectParagraphs(advice, [new RegExp(`^${held}`)]);
        await advice.follow('queue take-back');
        await scene.allDone('reports');
      },
    };
  },
};

export const noWorkers: Incident = {
  name: 'no workers',
  async stage(scene) {
    await scene.client.queues.create({ name: 'invoices', lateAfterMs: 1_000 });
    await scene.client.queues.create({ name: 'empty' });
    await scene.client.queue('invoices').send(numbered(50));
    return {
      causes: [/^No consumers: 1 queue, 50 messages /],
      async repair(why) {
        expectParagraphs(await why.follow('queue why'), [/^No consumers, 50 waiting/, /^Late: /]);
        why.says(/Start the workers/);
        scene.work(why.says(/queue (\S+):/));
      },
    };
  },
};

export const blockedKey: Incident = {
  name: 'a blocked key',
  async stage(scene) {
    await scene.client.queues.create({
      name: 'steps',
      ordered: 'key',
      lateAfterMs: 1_000,
      retryDelayMs: 3_600_000,
    });
    const queue = scene.client.queue('steps');
    const done: unknown[] = [];
    let isFixed = false;
    const handle = (message: ReceivedMessage) => {
      const payload = message.json();
      if (message.key !== 'order-7') {
        return;
      }
      if (payload === 2 && !isFixed) {
        throw new Error('no such article');
      }
      done.push(payload);
    };
    scene.work('steps', handle, { concurrency: 4 });
    const steps = numbered(200);
    const info = () => scene.client.queues.info('steps');
    await queue.send(steps.map((step) => ({ ...step, key: 'order-7' })));
    await waitUntil('the third step has failed', async () => (await info()).retrying === 1);
    await queue.send(steps.slice(0, 20).map((step) => ({ ...step, key: 'order-8' })));
    await waitUntil('another order passes', async () => (await info()).counts.acked === 22);
    return {
      causes: [
        /^A failed message blocks its key: 1 queue, 197 messages .*\n +queue steps: Blocked key "order-7"/,
      ],
      async repair(why) {
        const advice = await why.follow('queue why');
        expectParagraphs(advice, [/^Blocked key "order-7"/]);
        (await advice.follow('queue browse')).says(/order-7/);
        why.says(/chasqui queue retry .* {2}\(first fix the cause of its failure/);
        isFixed = true;
        await why.follow('queue retry');
        await scene.allDone('steps');
        assert.equal(
          done,
          steps.map(({ payload }) => payload),
        );
      },
    };
  },
};

const keyAtLimit: Incident = {
  name: 'a key at its limit',
  async stage(scene) {
    await scene.client.queues.create({ name: 'exports', maxLeasedPerKey: 1, lateAfterMs: 1_000 });
    const queue = scene.client.queue('exports');
    const gate = Promise.withResolvers<void>();
    scene.signal.addEventListener('abort', () => gate.resolve());
    let started = 0;
    const handle = ({ key }: ReceivedMessage) => {
      if (key !== 'acme') {
        return undefined;
      }
      started += 1;
      return gate.promise;
    };
    scene.work('exports', handle, { concurrency: 8, leaseMs: 600_000 });
    await queue.send(numbered(50).map((job) => ({ ...job, key: 'acme' })));
    await queue.send(numbered(20).map((job) => ({ ...job, key: 'zeta' })));
    await waitUntil(
      'another customer passes',
      async () => (await queue.info()).counts.acked === 20,
    );
    return {
      causes: [
        /^A key is at its limit: 1 queue.*\n +queue exports: Key "acme" is at its limit of 1 leased/,
      ],
      async repair(why) {
        const advice = await why.follow('queue why');
        expectParagraphs(advice, [/^Key "acme" is at its limit/]);
        assert.is(started, 1);
        await advice.follow('queue update');
        await waitUntil('more jobs of the key run', () => started > 1);
        gate.resolve();
        await scene.allDone('exports');
      },
    };
  },
};

const secret = `whsec_${Buffer.alloc(24, 'incident').toString('base64')}`;

const targetDown: Incident = {
  name: "a webhook's target down",
  async stage(scene) {
    const statuses = new Map<string, number>();
    for (const [name, status] of Object.entries({ shipments: 503, receipts: 200 })) {
      const server = createServer(({ headers }, response) =>
        response.writeHead(statuses.get(headers.host!)!).end(),
      );
      await once(server.listen({ host: '127.0.0.1', port: 0, signal: scene.signal }), 'listening');
      const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
      statuses.set(host, status);
      await scene.client.queues.create({ name, webhook: `http://${host}/`, webhookSecret: secret });
      await scene.client.queue(name).send(numbered(30));
    }
    await scene.allDone('receipts');
    return {
      causes: [
        /^The webhook target \S+ is down: 1 queue, 30 messages .*\n +queue shipments: Webhook down: HTTP 503/,
      ],
      async repair(why) {
        expectParagraphs(await why.follow('queue why'), [/^Webhook down: HTTP 503/]);
        why.says(/Repair the target/);
        statuses.set(why.says(/webhook target (\S+)/), 200);
        await scene.allDone('shipments');
      },
    };
  },
};

const fullQuota: Incident = {
  name: 'a full quota',
  async stage({ access: { nodes } }) {
    const asBob = { nodes: [...nodes], token: await registerUser(nodes[0]!, 'bob') };
    await using bob = await connect(asBob);
    await type('user', 'quota', 'bob', '--max-bytes', '1MiB');
    await bob.topics.create({ name: 'camera' });
    await bob.queues.create({ name: 'uploads' });
    const picture = { payload: 'x'.repeat(mebibyte / 8) };
    const isRefused = async () =>
      (await outcomeOf(bob.topic('camera').publish('door', picture))) === 'quota_exceeded';
    await waitUntil('the quota refuses a message', isRefused);
    return {
      causes: [
        /^The quota of bob is full: 1 queue .*\n +queue uploads: .*the retention of the topic camera/,
      ],
      async repair(why) {
        (await why.follow('user info')).says(/camera/);
        why.says(/the quota, or raise it/);
        await type('user', 'quota', why.says(/quota of (\w+)/), '--max-bytes', '100MiB');
        await using again = await connect(asBob);
        await waitUntil('the topic takes messages', () =>
          again.topic('camera').publish('door', picture),
        );
      },
    };
  },
};

const usedUpBudget: Incident = {
  name: 'a used-up memory budget',
  async stage({ access: { nodes, token } }) {
    const { hostname: host, port } = new URL(nodes[0]!);
    const head = [
      'POST /v1/messages HTTP/1.1',
      'host: a',
      `authorization: Bearer ${token}`,
      'content-type: application/json',
    ];
    // Large uploads that never finish fill the budget, whatever the size of the heap.
    const uploads = Array.from({ length: limits.bodiesBytesMax / limits.bodyBytesMax }, () => {
      const socket = openConnection(Number(port), host).on('error', () => {});
      socket
        .unref()
        .write(`${head.join('\r\n')}\r\ncontent-length: ${limits.bodyBytesMax}\r\n\r\n`);
      return socket;
    });
    return {
      causes: [/^A user's share of the memory budget "uploads" of node1 is used up/],
      async repair(why) {
        why.says(/Send fewer large requests at once/);
        for (const socket of uploads) {
          socket.destroy();
        }
      },
    };
  },
};

export const waitingMessages: readonly Incident[] = [
  hungWorker,
  keyAtLimit,
  targetDown,
  fullQuota,
  usedUpBudget,
];
