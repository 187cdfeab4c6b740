// The incidents in which failures are easy to miss or to blame on the wrong thing, and the healthy
// queues that look alike.
import * as assert from 'uvu/assert';
import { type ReceivedMessage, Reject } from '../../../tui/client/client.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { Random } from '../simulation/random.ts';
import { expectParagraphs, type Incident, noProblem } from './incident.ts';
import { type } from './on-call.ts';
import type { Scene } from './scene.ts';

const tenants = ['acme', 'globex', 'initech', 'umbrella', 'hooli', 'stark', 'wayne', 'wonka'];
const tenantOf = (message: ReceivedMessage): string =>
  (message.json() as { tenant: string }).tenant;

function jobs(length: number) {
  const random = new Random(66);
  return Array.from({ length }, () => ({
    name: random.pick(['charge', 'refund', 'payout']),
    payload: { tenant: random.pick(tenants) },
  }));
}

const countsOf = async ({ client }: Scene, queue: string) =>
  (await client.queues.info(queue)).counts;

async function allTried(scene: Scene, queue: string): Promise<void> {
  const isIdle = async () => {
    const { ready, leased } = await countsOf(scene, queue);
    return ready + leased === 0;
  };
  await waitUntil(`all jobs of ${queue} were tried`, isIdle);
}

/**
 * Starts one worker for each name, and sends jobs once all wait. A job with an error becomes a dead
 * letter.
 */
async function runPods(
  scene: Scene,
  names: readonly string[],
  errorOf: (pod: string, job: ReceivedMessage) => unknown,
) {
  const { client } = scene;
  await client.queues.create({ name: 'hooks' });
  const workers = names.map((consumer) => {
    const handle = (job: ReceivedMessage) => {
      const error = errorOf(consumer, job);
      if (error) {
        throw new Reject(String(error));
      }
    };
    return { consumer, handle: scene.work('hooks', handle, { consumer, concurrency: 1 }) };
  });
  await waitUntil(
    'all pods wait',
    async () => (await client.queues.info('hooks')).consumers === names.length,
  );
  for (const job of jobs(200)) {
    await client.queue('hooks').send(job);
  }
  await allTried(scene, 'hooks');
  return async (start: string) => {
    for (const { consumer, handle } of workers) {
      if (consumer.startsWith(start)) {
        await handle.stop();
      }
    }
  };
}

const badDeploy: Incident = {
  name: 'seven of nine pods have a bad release',
  async stage(scene) {
    const pods = [...'abcdefghi'].map(
      (pod, index) => `api-${index < 7 ? '7d9f4' : '5c8b2'}-${pod}`,
    );
    const stop = await runPods(
      scene,
      pods,
      (pod) => pod.includes('7d9f4') && 'column "vat" does not exist',
    );
    return {
      causes: [
        /^column "vat" does not exist: .*failed attempts were on api-7d9f4-…, in 7 processes\./s,
      ],
      async repair(why) {
        await stop(why.says(/stop or repair (\S+)…\)/));
        await why.follow('queue redrive');
      },
    };
  },
};

const noDns: Incident = {
  name: 'one pod without DNS',
  async stage(scene) {
    const errorOf = (pod: string, job: ReceivedMessage) =>
      pod === 'web-3' && `getaddrinfo ENOTFOUND hooks.${tenantOf(job)}.test`;
    const stop = await runPods(scene, ['web-1', 'web-2', 'web-3', 'web-4'], errorOf);
    return {
      causes: [/^getaddrinfo ENOTFOUND hooks\.#\.test: .*failed attempts were on web-3\./s],
      async repair(why) {
        assert.not.match(why.text, 'tenant');
        await stop(why.says(/stop or repair (\S+)\)/));
        await why.follow('queue redrive');
      },
    };
  },
};

const oddLastError: Incident = {
  name: 'the last dead letter has another error than the rest',
  async stage(scene) {
    const queue = scene.client.queue('cards');
    await scene.client.queues.create({ name: 'cards' });
    let error: string | undefined;
    scene.work('cards', () => (error ? Promise.reject(new Reject(error)) : undefined));
    for (const [text, count] of Object.entries({ 'amount is not valid': 30, 'card declined': 1 })) {
      error = text;
      await queue.send(jobs(count));
      await allTried(scene, 'cards');
    }
    return {
      causes: [/^amount is not valid: 1 queue, 30 messages/, /^card declined: 1 queue, 1 message/],
      async repair(why) {
        const [worst] = await queue.why();
        assert.is(
          worst?.sentence,
          '31 dead letters, 30 of them with this error: amount is not valid. The newest error: card declined.',
        );
        error = undefined;
        for (const paragraph of why.paragraphs) {
          await paragraph.follow('queue redrive');
        }
      },
    };
  },
};

const movedLetters: Incident = {
  name: 'jobs of one name die and move to a dead-letter queue',
  async stage(scene) {
    const { client } = scene;
    await client.queues.create({ name: 'tasks-dead' });
    await client.queues.create({ name: 'tasks', deadTo: 'tasks-dead' });
    let isFixed = false;
    scene.work('tasks', ({ name }) =>
      name === 'payout' && !isFixed ? Promise.reject(new Reject('no IBAN')) : 0,
    );
    const sent = jobs(120);
    const count = sent.filter(({ name }) => name === 'payout').length;
    await client.queue('tasks').send(sent);
    const haveMoved = async () => (await countsOf(scene, 'tasks')).dropped === count;
    await waitUntil('the dead letters have moved', haveMoved);
    await allTried(scene, 'tasks');
    const finding = `${count} dead letters moved to tasks-dead\\.\n +All ${count} have the job name payout,`;
    return {
      causes: [new RegExp(`^no IBAN: 1 queue, ${count} messages.*${finding}`, 's')],
      async repair(why) {
        expectParagraphs(await type('queue', 'why', 'tasks-dead'), [
          /^\d+ ready, 0 leased/,
          /^Holds dead letters/,
        ]);
        const selected = await why.follow('queue browse', '--json', '--count', '200');
        assert.is(selected.text.split('\n').filter((line) => line.startsWith('{')).length, count);
        isFixed = true;
        await why.follow('queue move');
      },
    };
  },
};

const killedWorker: Incident = {
  name: 'a message kills its worker',
  async stage(scene) {
    const queue = scene.client.queue('images');
    await scene.client.queues.create({
      name: 'images',
      maxAttempts: 2,
      leaseMs: 1_000,
      retryDelayMs: 0,
    });
    await queue.send({ payload: 'huge' });
    for (const consumer of ['resize-1', 'resize-2']) {
      await queue.receiveBatch({ consumer, max: 1, waitMs: 20_000 });
    }
    await waitUntil(
      'the message is dead',
      async () => (await countsOf(scene, 'images')).dead === 1,
    );
    return {
      causes: [/^the lease ran out: 1 queue, 1 message.*workers that crashed or hung/is],
      async repair(why) {
        scene.work('images');
        await why.follow('queue redrive');
      },
    };
  },
};

const shortLease: Incident = {
  name: 'jobs outlast their lease',
  async stage(scene) {
    const queue = scene.client.queue('videos');
    await scene.client.queues.create({ name: 'videos', leaseMs: 1_000, retryDelayMs: 0 });
    await queue.send(jobs(4));
    const receive = () => queue.receiveBatch({ max: 4, waitMs: 20_000 });
    const slow = await receive();
    // A second worker gets the jobs when the leases of the first have run out.
    const again = await receive();
    await Promise.allSettled(slow.map((job) => job.ack()));
    await Promise.allSettled(again.map((job) => job.ack()));
    return {
      causes: [/^Jobs outlast their lease.*ends after 1s, so 4 acks came late/s],
      async repair(why) {
        await why.follow('queue update');
        await queue.send(jobs(1));
        const [job] = await receive();
        const startedAt = performance.now();
        await waitUntil(
          'the job has run as long as before',
          () => performance.now() - startedAt > 1_050,
        );
        await job!.ack();
      },
    };
  },
};

/** A healthy queue in which the first attempts of some jobs fail, and wait long for their retry. */
const control = (name: string, count: number, fails: (job: number) => boolean): Incident => ({
  name,
  async stage(scene) {
    await scene.client.queues.create({ name: 'mails', retryDelayMs: 3_600_000 });
    let job = 0;
    scene.work('mails', ({ attempt }) =>
      attempt === 1 && fails(job++) ? Promise.reject(new Error('ECONNRESET')) : 0,
    );
    for (let sent = 0; sent < count; sent += 100) {
      await scene.client.queue('mails').send(jobs(Math.min(100, count)));
      await allTried(scene, 'mails');
      expectParagraphs(await type('why'), [noProblem]);
    }
    assert.ok((await countsOf(scene, 'mails')).scheduled > 0);
    return {
      causes: [noProblem],
      repair: async () => void (await type('queue', 'retry', 'mails')),
    };
  },
});

const chance = new Random(3);

export const hiddenFailures: readonly Incident[] = [
  badDeploy,
  noDns,
  oddLastError,
  movedLetters,
  killedWorker,
  shortLease,
  control('3 % of the jobs fail by chance, which is healthy', 600, () => chance.chance(0.03)),
  control('one connection of a quiet queue is reset, which is healthy', 3, (job) => job === 2),
];
