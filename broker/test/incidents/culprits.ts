// The incidents in which one kind of message is the culprit: it floods a queue, is slow, hangs or
// fails.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as workFor } from 'node:timers/promises';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { type ReceivedMessage, Reject } from '../../../tui/client/client.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { Random } from '../simulation/random.ts';
import type { Incident } from './incident.ts';
import { type Printed, type } from './on-call.ts';
import type { Scene } from './scene.ts';

const times = <T>(length: number, make: (n: number) => T): T[] =>
  Array.from({ length }, (_, n) => make(n));
const names = [
  'Build',
  'Test',
  'Lint',
  'Notify',
  'Package',
  'Upload',
  'Clean',
  'UpdateEnvironment',
];

/** A job with a name and a project, and with a time and an id that must not be accused. */
const jobOf = (n: number, fields: object = {}) => ({
  name: names[n % names.length]!,
  payload: {
    id: 5_000 + n,
    at: new Date().toISOString(),
    project: 100 + ((n * 7) % 23),
    ...fields,
  },
});

/**
 * Sends eight jobs five times a second. It resolves once the queue has a past, with the function
 * that stops it.
 */
async function keepSending(
  scene: Scene,
  name: string,
  make: (n: number) => object = jobOf,
  pastJobs = 200,
) {
  const queue = scene.client.queue(name);
  let isSending = true;
  const send = async () => {
    for (let first = 0; isSending && !scene.signal.aborted; first += 8) {
      await Promise.all([
        queue.send(times(8, (n) => make(first + n) as ReturnType<typeof jobOf>)),
        workFor(200),
      ]);
    }
  };
  const sending = send();
  await waitUntil(
    'the queue has a past',
    async () => (await queue.info()).counts.acked >= pastJobs,
  );
  return async () => {
    isSending = false;
    await sending;
  };
}

/** Runs the printed search, and returns the messages that it selects. */
async function selected(why: Printed): Promise<string[]> {
  const { text } = await why.follow('queue browse', '--json', '--count', '200');
  return text.split('\n').filter((line) => line.startsWith('{'));
}

async function expectOnly(why: Printed, value: string): Promise<void> {
  const messages = await selected(why);
  assert.ok(
    messages.length > 0 && messages.every((message) => message.includes(value)),
    messages.join('\n'),
  );
}

/**
 * A paragraph with a sentence, and below it the search. On a busy machine, a remark on the run time
 * may lie between.
 */
const finding = (heading: string, sentence: string, search: string) =>
  new RegExp(
    `^${heading}[^]*\n +${sentence}\n(?:.*\n){0,2} +chasqui queue browse \\S+ --state \\w+ --search '?${search}'?\n`,
  );

const flood = (name: string, cause: RegExp, fields: object): Incident => ({
  name,
  async stage(scene) {
    await type('cluster', 'settings', '--history-bytes', `${limits.historyBytesMin}`, '--yes');
    await scene.client.queues.create({ name: 'builds', lateAfterMs: 3_000 });
    let buildMs = 40;
    scene.work('builds', () => workFor(buildMs), { concurrency: 3 });
    const stopSending = await keepSending(scene, 'builds');
    for (let first = 0; first < 3_000; first += 250) {
      await scene.client
        .queue('builds')
        .send(times(250, (n) => jobOf(first + n, { ...fields, project: 88213 })));
    }
    return {
      causes: [cause],
      async repair(why) {
        if (why.text.includes('88213')) {
          await expectOnly(why, '88213');
        }
        buildMs = 0;
        await stopSending();
        await scene.allDone('builds');
      },
    };
  },
});

const oneProjectFloods = flood(
  'one project floods',
  finding(
    'Late: 1 queue',
    '\\d+% of the waiting messages have project 88213, against none before the rise\\. .*',
    'json.project:88213',
  ),
  {},
);

const largerThanHistory = flood(
  'a flood that is larger than the history',
  // A record may know the culprit, if its scan came before the history was trimmed.
  /^Late: 1 queue[\s\S]*(so nothing could be compared|against none before the rise)\./,
  { log: 'x'.repeat(6_000) },
);

const oneNameSlow: Incident = {
  name: 'one job name becomes slow and holds all slots',
  async stage(scene) {
    await scene.client.queues.create({ name: 'deploys', lateAfterMs: 3_000 });
    let updateMs = 10;
    const deploy = ({ name }: ReceivedMessage) =>
      workFor(name === 'UpdateEnvironment' ? updateMs : 10);
    for (const consumer of ['web-1', 'web-2', 'web-3']) {
      scene.work('deploys', deploy, { consumer, concurrency: 2 });
    }
    // A rise is dated to about five seconds, and the earlier run times must lie before that date.
    const stopSending = await keepSending(scene, 'deploys', jobOf, 600);
    updateMs = 3_000;
    const sentence =
      'Jobs with the job name UpdateEnvironment take \\S+ instead of \\d+ms\\. They use \\d of \\d worker slots\\. .*';
    return {
      causes: [finding('Late: 1 queue', sentence, 'name:UpdateEnvironment')],
      async repair(why) {
        await expectOnly(why, 'UpdateEnvironment');
        assert.not.match(why.text, /add consumers/i);
        updateMs = 10;
        await stopSending();
        await scene.allDone('deploys');
      },
    };
  },
};

const hangingInput: Incident = {
  name: 'jobs that hang because of their input',
  async stage(scene) {
    await scene.client.queues.create({ name: 'thumbnails', leaseMs: limits.leaseMsMin });
    const isFixed = Promise.withResolvers<void>();
    scene.signal.addEventListener('abort', () => isFixed.resolve());
    const resize = (message: ReceivedMessage) =>
      (message.json() as { file: { format: string } }).file.format === 'heic'
        ? isFixed.promise
        : workFor(10);
    // The workers' own leases are long, so that they also hold on a busy machine.
    for (const consumer of ['web-1', 'web-2', 'web-3']) {
      scene.work('thumbnails', resize, { consumer, concurrency: 9, leaseMs: 600_000 });
    }
    const formatOf = (n: number) =>
      n >= 240 && n < 280 && n % 5 === 0 ? 'heic' : ['png', 'jpeg', 'gif'][n % 3];
    const stopSending = await keepSending(scene, 'thumbnails', (n) =>
      jobOf(n, { file: { format: formatOf(n) } }),
    );
    const sentence =
      'Jobs with file\\.format heic have run for .* They use 8 of \\d+ worker slots\\. .*';
    return {
      causes: [
        finding('A worker holds a message too long: 1 queue', sentence, 'json.file.format:heic'),
      ],
      async repair(why) {
        assert.is((await selected(why)).length, 8);
        isFixed.resolve();
        await stopSending();
        await scene.allDone('thumbnails');
      },
    };
  },
};

const webhookSecret = `whsec_${Buffer.alloc(24, 'incident').toString('base64')}`;

const webhookHangsForOneShop: Incident = {
  name: "a webhook's target hangs for one shop",
  async stage(scene) {
    let hangsFor: string | undefined;
    const server = createServer(async (request, response) => {
      const { shop } = (await json(request)) as { shop: string };
      if (shop !== hangsFor) {
        response.end();
      }
    });
    await once(server.listen({ host: '127.0.0.1', port: 0, signal: scene.signal }), 'listening');
    const webhook = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    const options = {
      webhook,
      webhookSecret,
      leaseMs: 3_000,
      lateAfterMs: 3_000,
      retryDelayMs: 3_600_000,
    };
    await scene.client.queues.create({ name: 'orders', ...options });
    const shops = ['north', 'south', 'east', 'west', 'centre'];
    const stopSending = await keepSending(scene, 'orders', (n) =>
      jobOf(n, { shop: shops[n % shops.length] }),
    );
    hangsFor = 'north';
    const slow = 'Jobs with shop north (take|have run for) \\S+ instead of \\d+ms\\. .*';
    return {
      causes: [
        /^.*\n +queue orders: [\s\S]*have shop north,/,
        finding('Late: 1 queue', slow, 'json.shop:north'),
      ],
      async repair(why) {
        assert.not.match(why.text, /webhook down/i);
        hangsFor = undefined;
        await stopSending();
        const queue = scene.client.queue('orders');
        await waitUntil('no request is open', async () => {
          const { ready, leased } = (await queue.info()).counts;
          return ready + leased === 0;
        });
        await why.follow('queue retry');
        await scene.allDone('orders');
      },
    };
  },
};

/** Sends 150 jobs, of which the worker rejects the bad ones until it is fixed. */
function failing<Job>(name: string, made: FailingJobs<Job>): Incident {
  return {
    name,
    async stage(scene) {
      const random = new Random(66);
      const jobs = times(150, () => made.job(random));
      const bad = jobs.filter(made.isBad).length;
      await scene.client.queues.create({ name: 'tasks' });
      const queue = scene.client.queue('tasks');
      await queue.send(jobs.map((job, n) => ({ payload: made.payloadOf(job), key: `${n}` })));
      let isFixed = false;
      scene.work('tasks', ({ key }) => {
        if (!isFixed && made.isBad(jobs[Number(key)]!)) {
          throw new Reject('cannot do that');
        }
      });
      return {
        causes: [
          finding(
            `cannot do that: 1 queue, ${bad} messages`,
            `All ${bad} have ${made.words}, but none of .*`,
            made.search,
          ),
        ],
        async repair(why) {
          assert.is((await selected(why)).length, bad);
          isFixed = true;
          await why.follow('queue redrive');
          await scene.allDone('tasks');
        },
      };
    },
  };
}

interface FailingJobs<Job> {
  job(random: Random): Job;
  isBad(job: Job): boolean;
  payloadOf(job: Job): string;
  /** Patterns for the words of the finding, and for its search. */
  readonly words: string;
  readonly search: string;
}

const base64 = (value: unknown) => Buffer.from(JSON.stringify(value)).toString('base64');

const celeryTask = failing("one of Celery's tasks fails", {
  job: (random) => ({
    task: random.pick(['billing.charge', 'mail.send', 'report.build']),
    user: random.between(1, 999),
  }),
  isBad: ({ task }) => task === 'billing.charge',
  payloadOf: ({ task, user }) =>
    base64({
      body: base64([[user], {}, { callbacks: null, errbacks: null }]),
      'content-type': 'application/json',
      headers: {
        lang: 'py',
        task,
        id: crypto.randomUUID(),
        argsrepr: `(${user},)`,
        origin: 'gen7@web-1',
      },
      properties: { body_encoding: 'base64', delivery_info: { routing_key: 'tasks' } },
    }),
  words: 'headers\\.task billing\\.charge',
  search: 'json.headers.task:billing.charge',
});

const aboveSize = failing('failures above a size', {
  job: (random) => random.between(1_000, 20_000),
  isBad: (bytes) => bytes > 16_000,
  payloadOf: (bytes) => 'x'.repeat(bytes),
  words: 'a payload of 16,\\d+ bytes or more',
  search: 'size:>=16\\d+',
});

export const culprits: readonly Incident[] = [
  oneProjectFloods,
  largerThanHistory,
  oneNameSlow,
  hangingInput,
  webhookHangsForOneShop,
  celeryTask,
  aboveSize,
];
