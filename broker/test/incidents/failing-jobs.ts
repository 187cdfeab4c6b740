// The incidents in which jobs fail.
import * as assert from 'uvu/assert';
import { Random } from '../simulation/random.ts';
import { expectParagraphs, expectWhy, type Incident, whyAfterRepair } from './incident.ts';
import type { Printed } from './on-call.ts';
import type { Scene } from './scene.ts';
import { jobs, SeededWorkers, type WorkerBug } from './seeded-workers.ts';

const readOnlyDisk: WorkerBug = ({ payload }, worker) =>
  worker === 'web-3' && `EROFS, cannot write receipt ${payload.order}`;
const yenHasNoCents: WorkerBug = ({ payload }) =>
  payload.currency === 'JPY' && `amount ${payload.total} is not valid`;
const noPayouts: WorkerBug = ({ name }) => name === 'payout' && 'handler is not a function';

/** A pattern for a whole paragraph. Each argument matches one line. */
const lines = (...patterns: string[]) =>
  new RegExp(`^${patterns.join('\n +')}(\nIf this is normal: .*)?$`);

const heading = (error: string, count: number) =>
  new RegExp(`^${error}: 1 queue, ${count} messages `);

/** The lines of `queue why` below the error, if they blame web-3 and nothing else. */
const blamesWorker = (count: number) => [
  `All ${count} failed attempts were on web-3\\. The other 3 workers failed none of \\d+ jobs in the last.*`,
  'chasqui queue consumers payments.*',
  'chasqui .*  \\(first stop or repair web-3\\)',
];

/** The lines of `queue why` below the error, if they blame one value and nothing else. */
const blamesValue = (count: number, value: string) => [
  `All ${count} have ${value}, but none of the \\d+ that succeeded did\\.`,
  'chasqui queue browse payments .*',
  'chasqui .*  \\(first make the workers accept such messages\\)',
];

async function stopWorker(workers: SeededWorkers, advice: Printed, verb: string): Promise<void> {
  (await advice.follow('queue consumers')).says(/web-3/);
  await workers.stop(advice.says(/stop or repair (\S+)\)/));
  await advice.follow(`queue ${verb}`);
}

/** Inspects the messages that the advice selects, deploys a fix, and redrives them. */
async function fixWorkers(workers: SeededWorkers, bug: WorkerBug, advice: Printed): Promise<void> {
  const selected = await advice.follow('queue browse', '--json', '--count', `${jobs.length}`);
  const rows = selected.text.split('\n').filter((line) => line.startsWith('{'));
  assert.is(rows.length, workers.failures.get(bug));
  workers.bugs.delete(bug);
  await advice.follow('queue redrive');
}

export const brokenWorker: Incident = {
  name: 'a broken worker',
  async stage(scene) {
    const workers = await SeededWorkers.start(scene, 5, readOnlyDisk);
    return {
      causes: [heading('EROFS, cannot write receipt #', 60)],
      async repair(why) {
        const advice = await why.follow('queue why');
        expectParagraphs(advice, [lines('Failing: EROFS.*', ...blamesWorker(60))]);
        await stopWorker(workers, advice, 'retry');
      },
    };
  },
};

const badValue = (name: string, bug: WorkerBug, error: string, value: string): Incident => ({
  name,
  async stage(scene) {
    const workers = await SeededWorkers.start(scene, 1, bug);
    const count = workers.failures.get(bug)!;
    return {
      causes: [heading(error, count)],
      async repair(why) {
        const advice = await why.follow('queue why');
        expectParagraphs(advice, [
          lines(`${count} dead letters: ${error}\\.`, ...blamesValue(count, value)),
        ]);
        await fixWorkers(workers, bug, advice);
      },
    };
  },
});

const twoCauses: Incident = {
  name: 'two causes at once',
  async stage(scene) {
    const workers = await SeededWorkers.start(scene, 1, readOnlyDisk, yenHasNoCents);
    const yen = workers.failures.get(yenHasNoCents)!;
    const yenHeading = heading('amount # is not valid', yen);
    return {
      causes: [heading('EROFS, cannot write receipt #', 60), yenHeading],
      async repair(why) {
        const advice = await why.follow('queue why');
        expectParagraphs(advice, [
          lines('60 dead letters: EROFS.*', ...blamesWorker(60)),
          lines(`${yen} dead letters: amount.*`, ...blamesValue(yen, 'currency JPY')),
        ]);
        await repairOneAfterTheOther(workers, advice);
      },
    };
  },
};

/**
 * Stops the broken worker. Its jobs in yen then fail on the others, and the second advice must
 * cover them too.
 */
async function repairOneAfterTheOther(workers: SeededWorkers, advice: Printed): Promise<void> {
  const allInYen = jobs.filter(({ payload }) => payload.currency === 'JPY').length;
  await stopWorker(workers, advice.paragraph(/EROFS/), 'redrive');
  await expectWhy([heading('amount # is not valid', allInYen)]);
  await fixWorkers(workers, yenHasNoCents, advice.paragraph(/amount/));
}

const byChance: Incident = {
  name: 'failures by chance',
  async stage(scene) {
    const random = new Random(7);
    const tried = new Set<number>();
    const timeout: WorkerBug = ({ payload: { order } }) => {
      const isFirst = !tried.has(order);
      tried.add(order);
      return isFirst && random.chance(0.2) && `timeout after ${5_000 + order} ms`;
    };
    const count = (await SeededWorkers.start(scene, 1, timeout)).failures.get(timeout)!;
    return {
      causes: [heading('timeout after # ms', count)],
      async repair(why) {
        const advice = await why.follow('queue why');
        // No such job has been tried again, so nothing shows that a redrive will work.
        const steps = [
          'chasqui queue browse payments --state dead',
          'chasqui .*  \\(first fix the cause of the error\\)',
        ];
        expectParagraphs(advice, [lines(`${count} dead letters: timeout.*`, ...steps)]);
        await advice.follow('queue redrive');
      },
    };
  },
};

/** Creates a queue with 12 messages, and fails each of them once. */
async function failMail(
  { client }: Scene,
  queue: string,
  error: string,
  maxAttempts = 5,
): Promise<void> {
  await client.queues.create({ name: queue, maxAttempts });
  await client.queue(queue).send(Array.from({ length: 12 }, (_, n) => ({ payload: n })));
  const messages = await client.queue(queue).receiveBatch({ max: 12 });
  await Promise.all(
    messages.map((one) => one.nack({ error: `${error}: job ${one.id}`, delayMs: 3_600_000 })),
  );
}

async function deliverMail({ client }: Scene, queue: string): Promise<void> {
  const messages = await client.queue(queue).receiveBatch({ max: 12, waitMs: 0 });
  await Promise.all(messages.map((message) => message.ack()));
}

const manyQueues: Incident = {
  name: 'one error in 120 queues',
  async stage(scene) {
    const queues = Array.from({ length: 120 }, (_, n) => `tenant-${n}.mail`);
    await Promise.all(
      queues.map((queue, n) => failMail(scene, queue, 'smtp 421 try later', n < 10 ? 2 : 5)),
    );
    await failMail(scene, 'reminders', 'smtp 550 no such user');
    const other = heading('smtp 550 no such user: job .*', 12);
    return {
      causes: [/^smtp 421 try later: job #: 120 queues, 1,440 messages /, other],
      async repair(why) {
        const retried = await why.paragraph(/421/).follow('cause retry');
        retried.says(/1,440 messages in 120 queues\. 120 are on their last attempt/);
        await Promise.all([...queues, 'reminders'].map((queue) => deliverMail(scene, queue)));
        await (await expectWhy([other], false, whyAfterRepair)).follow('queue retry');
        await deliverMail(scene, 'reminders');
      },
    };
  },
};

export const failingJobs: readonly Incident[] = [
  badValue('a bad field value', yenHasNoCents, 'amount # is not valid', 'currency JPY'),
  badValue(
    'a bad job name',
    noPayouts,
    'handler is not a function',
    '(?:the )?(?:job )?name payout',
  ),
  twoCauses,
  byChance,
  manyQueues,
];
