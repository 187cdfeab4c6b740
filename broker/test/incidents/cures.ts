// The incidents that the printed advice cures alone, while their senders keep sending.
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { expectWhy, type Incident, type Staged } from './incident.ts';
import { expectRecorded } from './incident-record.ts';
import {
  type Check,
  type Job,
  MeasuredQueue,
  queueName,
  usualJob,
  usualRunMs,
} from './measured-queue.ts';

const slowRunMs = 6_000;
/** The time over which a gradual incident grows. */
const riseMs = 40_000;

const jobOf = (project: number) => (n: number) => ({ ...usualJob(n), payload: { project } });
const isFlood = ({ payload }: Job) => payload.project > 80_000;
const isDeploy = ({ name }: Job) => name === 'Deploy';

/** On an overloaded machine, the workers wait for their acks even while the queue is full. */
const keepsWorkersBusy: Check = ({ busyShare }, before) =>
  busyShare >= Math.min(0.9, 0.95 * before.busyShare);

/** Half of the 12 slots. The node counts leases, also those whose acks are on their way. */
const halfOfSlots = '--max-leased [5-8]';
const leavesSlots: Check = ({ culpritSlots }) => culpritSlots <= 8;

/** A late queue whose advice ends with these options of `postpone`. Both texts are patterns. */
const staged = (
  site: MeasuredQueue,
  options: string,
  cause: string,
  holds = keepsWorkersBusy,
): Staged => ({
  causes: [
    new RegExp(`^Late: 1 queue[^]*chasqui queue postpone ${queueName} ${options}  \\(first `),
  ],
  past: { queue: queueName, cause },
  repair: (why) => site.cure(why, holds),
});

const stagedFlood = (site: MeasuredQueue) =>
  staged(site, '--search json.project:88213 --when-idle', 'a flood with project 88213');

const stagedSlowJobs = (site: MeasuredQueue) =>
  staged(
    site,
    `--search name:Deploy --when-idle ${halfOfSlots}`,
    'slow jobs with the job name Deploy',
    leavesSlots,
  );

/** Lets a share grow from 0 to 1, and resolves when it is there. */
async function rise(begin: (share: () => number) => void): Promise<void> {
  const begunAt = Date.now();
  const share = () => Math.min(1, (Date.now() - begunAt) / riseMs);
  begin(share);
  await waitUntil('the rise is over', () => share() === 1, slowly);
}

export const lastingFlood: Incident = {
  name: 'a flood that goes on is postponed',
  async stage(scene) {
    const site = new MeasuredQueue(scene, isFlood);
    await site.start();
    site.keepSending(() => 24, jobOf(88213));
    return stagedFlood(site);
  },
};

export const burst: Incident = {
  name: 'a flood that came at once is postponed',
  async stage(scene) {
    const site = new MeasuredQueue(scene, isFlood);
    await site.start();
    await scene.client
      .queue(queueName)
      .send(Array.from({ length: 6_000 }, (_, n) => jobOf(88213)(n)));
    return stagedFlood(site);
  },
};

export const slowKind: Incident = {
  name: 'a slow kind of job that keeps coming is postponed',
  async stage(scene) {
    const site = new MeasuredQueue(scene, isDeploy);
    await site.start();
    site.runMs = (job) => (isDeploy(job) ? slowRunMs : usualRunMs);
    return stagedSlowJobs(site);
  },
};

export const twoFloods: Incident = {
  name: 'two projects that flood are postponed by one command',
  async stage(scene) {
    const site = new MeasuredQueue(scene, isFlood);
    await site.start();
    site.keepSending(() => 14, jobOf(88213));
    site.keepSending(() => 14, jobOf(99417));
    const either = '(88213|99417)';
    return staged(
      site,
      `--search json.project:${either} --or json.project:${either} --when-idle`,
      `(?=.*88213)(?=.*99417)a flood .*`,
    );
  },
};

/** The flood leaves few slots to the slow jobs, so they may show only once it is postponed. */
const floodAndSlowKind: Incident = {
  name: 'a flood and a slow kind of job are postponed by one rule',
  async stage(scene) {
    const site = new MeasuredQueue(scene, (job) => isFlood(job) || isDeploy(job));
    await site.start();
    site.runMs = (job) => (isDeploy(job) ? slowRunMs : usualRunMs);
    site.keepSending(
      () => 16,
      () => ({ name: 'Build', payload: { project: 88213 } }),
    );

    const first = await expectWhy([/^Late: 1 queue.*queue postpone .*json.project:88213/s]);
    if (!first.text.includes('--or')) {
      await first.follow('queue postpone');
    }

    // The command `chasqui why` learns of the second culprit at the next scan of the broker.
    const both = '(?=.*88213)(?=.*Deploy).*';
    await expectRecorded({ queue: queueName, cause: both });

    const either = '(json.project:88213|name:Deploy)';
    const options = `--search ${either} --or ${either} --when-idle ${halfOfSlots}`;
    return staged(site, options, both, leavesSlots);
  },
};

const growingProject: Incident = {
  name: 'the largest project grows gradually, and is postponed',
  async stage(scene) {
    const site = new MeasuredQueue(scene, isFlood);
    await site.start((n) => (n % 5 === 0 ? jobOf(88213)(n) : usualJob(n)));
    await rise((share) => site.keepSending(() => Math.round(20 * share()), jobOf(88213)));
    return stagedFlood(site);
  },
};

const slowingKind: Incident = {
  name: 'a kind of job slows down gradually, and is postponed',
  async stage(scene) {
    const site = new MeasuredQueue(scene, isDeploy);
    await site.start();
    await rise((share) => {
      site.runMs = (job) => usualRunMs + (isDeploy(job) ? slowRunMs * share() : 0);
    });
    return stagedSlowJobs(site);
  },
};

export const cures = [lastingFlood, burst, slowKind, twoFloods, floodAndSlowKind];
export const gradualOnsets = [growingProject, slowingKind];
