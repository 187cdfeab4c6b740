import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withLimits } from '../../../broker/router/test/mqtt-calls.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { Chasqui } from '../chasqui.ts';
import { sendUntilOnSocket } from '../test/send-until-on-socket.ts';
import { withNodeAndClient } from '../test/with-node.ts';

type QueueOptions = Omit<Parameters<Chasqui['queues']['create']>[0], 'name'>;

interface Rig {
  readonly client: Chasqui;
  readonly jobs: ReturnType<Chasqui['queue']>;
  /** Reads the number of transactions that the node has synced. */
  countSyncs(): Promise<number>;
  countLeased(): Promise<number>;
}

/** Defines a test in which acks may wait for an hour, so that all work behind one would hang. */
function scenario(title: string, options: QueueOptions, body: (rig: Rig) => Promise<void>): void {
  test(title, () =>
    withLimits({ ackWaitMs: 3_600_000 }, () =>
      withNodeAndClient(async (client, { url }) => {
        await sendUntilOnSocket(client);
        await client.queues.create({ name: 'jobs', ...options } as never);
        const jobs = client.queue('jobs');

        const countSyncs = async () => {
          const page = await (await fetch(`${url}/metrics`)).text();
          return Number(/^chasqui_journal_write_seconds_count\S* (\d+)/m.exec(page)![1]);
        };
        const countLeased = async () => (await jobs.info()).counts.leased;
        await body({ client, jobs, countSyncs, countLeased });
      }),
    ),
  );
}

/** Starts a worker, and returns once the node has the ack of its first job. */
async function runOneJob({ jobs, countLeased }: Rig, options = {}, message = {}) {
  const handled: unknown[] = [];
  const worker = jobs.work((job) => handled.push(job.json()), options);
  const receipt = await jobs.send({ payload: 'first', ...message });
  await waitUntil('the job has run', () => handled.length === 1);
  await countLeased();
  return { worker, handled, receipt };
}

const untilAllAcked = ({ countLeased }: Rig) =>
  waitUntil('the acks are committed', async () => (await countLeased()) === 0);

scenario("a worker's ack shares the sync of the next send", {}, async (rig) => {
  const { worker, handled } = await runOneJob(rig);

  const before = await rig.countSyncs();
  for (let sent = 1; sent <= 30; sent++) {
    await rig.jobs.send({ payload: sent });
    await waitUntil('the job has run', () => handled.length > sent);
  }
  const syncs = (await rig.countSyncs()) - before;
  assert.ok(syncs < 40, `${syncs} syncs`);
  await worker.stop();
});

scenario('a deferred ack does not count before its commit', {}, async (rig) => {
  const { worker } = await runOneJob(rig);
  assert.is(await rig.countLeased(), 1);

  await worker.stop();
  assert.is(await rig.countLeased(), 0);
});

scenario('a worker never reaches its limit of unconfirmed acks', {}, async ({ jobs }) => {
  await Promise.all(Array.from({ length: 100 }, (_, payload) => jobs.send({ payload })));

  let handled = 0;
  const worker = jobs.work(() => handled++);
  await waitUntil('all jobs have run', () => handled === 100);
  await worker.stop();
});

scenario("a handler's own ack or nack does not wait behind deferred acks", {}, async ({ jobs }) => {
  const payloads = ['returns', 'acks', 'returns', 'nacks', 'returns'];
  await Promise.all(payloads.map((payload) => jobs.send({ payload })));

  let ended = 0;
  const worker = jobs.work(async (job) => {
    if (job.json() === 'acks') {
      await job.ack();
    } else if (job.json() === 'nacks') {
      await job.nack({ delayMs: 3_600_000 });
    }
    ended += 1;
  });
  await waitUntil('all jobs have ended', () => ended === payloads.length);
  await worker.stop();
});

scenario('an ack that onDone waits for is committed at once', {}, async (rig) => {
  let isDone = false;
  const { worker } = await runOneJob(rig, { onDone: () => (isDone = true) });
  await waitUntil('onDone has run', () => isDone);
  await worker.stop();
});

scenario('a sender who waits for the end of a job commits its deferred ack', {}, async (rig) => {
  const { worker, receipt } = await runOneJob(rig);
  await rig.client.messages.ended(receipt.id);
  await worker.stop();
});

scenario('the ack of a job whose sender already waits is committed at once', {}, async (rig) => {
  const { id } = await rig.jobs.send({ payload: 'first' });
  const result = rig.client.messages.ended(id);
  await rig.countLeased();

  const worker = rig.jobs.work(() => {});
  await result;
  await worker.stop();
});

scenario('a deferred ack makes space in a full queue', { maxLength: 1 }, async (rig) => {
  const { worker, handled } = await runOneJob(rig);
  await rig.jobs.send({ payload: 'second' });
  await waitUntil('the second job has run', () => handled.length === 2);
  await worker.stop();
});

const dependentQueues = {
  'key order': [{ ordered: 'key' }, { key: 'a' }],
  maxLeased: [{ maxLeased: 5 }, {}],
  'unique jobs': [{ dedupUntil: 'end' }, { dedupId: 'a' }],
} as const;

for (const [feature, [options, message]] of Object.entries(dependentQueues)) {
  scenario(`an ack in a queue with ${feature} is committed at once`, options, async (rig) => {
    const { worker } = await runOneJob(rig, {}, message);
    await untilAllAcked(rig);
    await worker.stop();
  });
}

test.run();
