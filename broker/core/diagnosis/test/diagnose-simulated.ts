// Samples a simulated queue as its leader would, and compares its messages.

import type { IMessage } from '../../../../proto/log/protobuf-types.ts';
import type { WaitFinding } from '../../../../proto/shared/diagnosis/comparison/wait-findings.ts';
import { runAllSteps } from '../../../../proto/shared/stepwise-work.ts';
import { jobNameHeader } from '../../../../proto/shared/text/job-name-header.ts';
import type { Lease } from '../../dispatch/leases/lease.ts';
import { AttemptHistory } from '../attempts/attempt-history.ts';
import { traitsOf } from '../traits/message-traits.ts';
import { compareWaits } from '../waits/find-wait-culprits.ts';
import {
  asksForRuns,
  chooseFinished,
  earlierFrom,
  finishedRuns,
  setLengthMax,
  spreadOver,
  type WaitQuestion,
  type WaitSample,
} from '../waits/waiting-and-running-sample.ts';
import type { Attempt, Job, SimulatedQueue } from './simulated-queue.ts';

export function messageOf({ name, key, sender, headers, payload }: Job): IMessage {
  const named = Object.entries({ ...headers, ...(name && { [jobNameHeader]: name }) });
  return {
    key: key ?? '',
    publishedBy: sender ?? '',
    headers: named.map(([name, value]) => ({ name, value })),
    contentType: 'application/json',
    payload: Buffer.from(JSON.stringify(payload)),
  };
}

const sampled = (job: Job) => ({
  ...runAllSteps(traitsOf(messageOf(job))),
  sentAt: job.sentAt,
  priority: 0,
});
const setOf = (jobs: readonly Job[]) => ({
  messages: spreadOver(jobs, setLengthMax).map(sampled),
  total: jobs.length,
});
const identityOf = ({ worker }: Attempt) => ({ user: 'u', consumer: worker });

/** The leader's record of attempts, which has thinned the older ones. */
function recordedAttempts({ events }: SimulatedQueue) {
  const record = new AttemptHistory();
  for (const event of events) {
    if (event.type === 'failover') {
      record.clear();
    }
    if (event.type !== 'finished') {
      continue;
    }
    const { job, leasedAt } = event.attempt;
    const lease = {
      ...identityOf(event.attempt),
      group: 1,
      offset: job.offset,
      grantedAt: leasedAt,
    };
    record.addAcks(1, [lease as Lease], event.at);
  }
  return record.of(1);
}

function sampleOf(queue: SimulatedQueue, question: WaitQuestion): WaitSample {
  const { jobs, now } = queue;
  const { arrivals } = question;
  const sent = (from: number, until: number) =>
    setOf(jobs.filter(({ sentAt }) => sentAt >= from && sentAt < until));
  const running = spreadOver(queue.running, setLengthMax).map((attempt) => ({
    ...sampled(attempt.job),
    worker: identityOf(attempt),
    startedAt: attempt.leasedAt,
    ms: now - attempt.leasedAt,
    outcome: 'running' as const,
  }));
  const finished = finishedRuns(asksForRuns(question) ? recordedAttempts(queue) : []);
  return {
    ready: setOf(arrivals ? queue.ready : []),
    earlier: arrivals ? sent(earlierFrom(arrivals), arrivals.roseAt) : setOf([]),
    arrived: arrivals ? sent(arrivals.roseAt, now + 1) : setOf([]),
    running: { messages: running, total: queue.running.length },
    finished: chooseFinished(finished, question, setLengthMax).map((run) => ({
      ...run,
      ...sampled(jobs[run.offset]!),
    })),
  };
}

/** Answers question 3. */
export function findingsIn(queue: SimulatedQueue, question: WaitQuestion): WaitFinding[] {
  const ends = queue.events.flatMap((event) =>
    event.type === 'finished' ? { ...identityOf(event.attempt), lastAt: event.at } : [],
  );
  return runAllSteps(compareWaits([sampleOf(queue, question)], question, queue.now, ends));
}
