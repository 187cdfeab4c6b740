// Simulated queues are asked the three questions as a node asks them: is it late, what changed, and
// who?
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { WaitFinding } from '../../../../proto/shared/diagnosis/comparison/wait-findings.ts';
import type { Reason } from '../../../../proto/shared/diagnosis/groups/verdict.ts';
import { parseSearch } from '../../search/parse-search.ts';
import { findingsIn, messageOf } from '../test/diagnose-simulated.ts';
import {
  healthyQueues,
  incidentsWithCulprit,
  incidentsWithoutCulprit,
  markers,
  type Planned,
  risesWithCulprit,
  risesWithoutCulprit,
} from '../test/queue-plans.ts';
import { between, type Random, shareOf } from '../test/random-queues.ts';
import { replay } from '../test/replay-timings.ts';
import { type SimulatedQueue, simulate, start } from '../test/simulated-queue.ts';
import { questionOf } from './waiting-and-running-sample.ts';

const runs = Number(process.env.RUNS ?? 10);
const repeat = `To repeat it: SEED=${process.env.SEED ?? 1} RUNS=${runs} npm test -- find-wait-culprits`;
/** The smallest backlog that gets the early warning, and twice the default lease. */
const backlogMin = 10;
const heldMs = 60_000;

function diagnose(plan: Planned): { queue: SimulatedQueue; findings: WaitFinding[] } {
  const queue = simulate(plan);
  const { late, ready, changes } = replay(plan, () => true, Number.POSITIVE_INFINITY, queue).at(
    -1,
  )!;
  const facts = { ...changes } as Reason['facts'];
  const isHeld = queue.running.some(({ leasedAt }) => queue.now - leasedAt > heldMs);
  const causes = [
    ...(isHeld ? ['held_too_long'] : []),
    ...(late || ready >= backlogMin ? ['falling_behind'] : []),
  ];
  const question = questionOf(causes.map((cause) => ({ cause, facts })));
  return { queue, findings: question ? findingsIn(queue, question) : [] };
}

const accusations = (findings: readonly WaitFinding[]) =>
  findings.filter(({ kind }) => kind === 'flood' || kind === 'slow');

/**
 * Runs each plan, and fails if more than `shareMax` of all runs have a problem. `problemOf`
 * describes a run's problem.
 */
function expectFewProblems<Plan>(
  plans: Record<string, Plan>,
  shareMax: number,
  problemOf: (plan: Plan, random: Random) => string | undefined,
  times = runs,
): void {
  const problems: string[] = [];
  for (const [name, plan] of Object.entries(plans)) {
    shareOf(times, (random) => {
      const problem = problemOf(plan, random);
      if (problem !== undefined) {
        problems.push(`${name}: ${problem}`);
      }
      return true;
    });
  }
  const total = times * Object.keys(plans).length;
  assert.ok(
    problems.length <= shareMax * total,
    `${problems.length} of ${total}:\n${problems.join('\n')}\n${repeat}`,
  );
}

test('at least 95 % of the planted floods and slow jobs are named, and nothing else', () => {
  expectFewProblems(
    incidentsWithCulprit,
    0.05,
    (planner, random) => {
      const marker = markers[between(random, 0, markers.length - 1)]!;
      const { queue, findings } = diagnose(planner(random, marker));
      for (const { search, state, having, isSample } of findings) {
        if (search === undefined || isSample) {
          continue;
        }
        const jobs = state === 'ready' ? queue.ready : queue.running.map(({ job }) => job);
        const matches = parseSearch(search, 0);
        const selected = jobs.filter((job) =>
          matches({ id: '', timestamp: 0, message: messageOf(job) }),
        );
        assert.is(
          selected.length,
          having,
          `${search} selects other messages than were counted. ${repeat}`,
        );
      }
      const named = new Set(accusations(findings).map(({ search }) => search));
      const isCorrect = named.size === 1 && named.has(marker.search);
      return isCorrect
        ? undefined
        : `${marker.search}: ${findings.map(({ sentence }) => sentence).join(' ')}`;
    },
    2 * runs,
  );
});

test('in a rise of 15 minutes to an hour, 75 % of the culprits are named, and nobody else', () => {
  const accused: string[] = [];
  const problemOf = (planner: (typeof risesWithCulprit)[string], random: Random) => {
    const marker = markers[between(random, 0, markers.length - 1)]!;
    const named = accusations(diagnose(planner(random, marker)).findings);
    accused.push(
      ...named.filter(({ search }) => search !== marker.search).map((one) => one.sentence),
    );
    return named.length > 0 ? undefined : marker.search;
  };
  expectFewProblems(risesWithCulprit, 0.25, problemOf, Math.ceil(runs / 2));
  assert.ok(accused.length <= runs / 50, `${accused.join('\n')}\n${repeat}`);
});

test('a kind of message is accused in at most 1 % of the healthy queues, and of the incidents without a culprit', () => {
  const problemOf = (planner: (random: Random) => Planned, random: Random) =>
    accusations(diagnose(planner(random)).findings)[0]?.sentence;
  expectFewProblems({ ...healthyQueues, ...incidentsWithoutCulprit }, 0.01, problemOf);
  expectFewProblems(risesWithoutCulprit, 0.01, problemOf, Math.ceil(runs / 5));
});

test('a healthy queue is not accused even if its arrivals and its run time were wrongly taken to have risen', () => {
  const problemOf = (planner: (random: Random) => Planned, random: Random) => {
    const plan = planner(random);
    const queue = simulate(plan);
    const roseAt = plan.changeAt;
    const before =
      (1_000 * queue.jobs.filter(({ sentAt }) => sentAt < roseAt).length) / (roseAt - start);
    const question = {
      arrivals: { roseAt, before },
      runTimeRoseAt: roseAt,
      isHeld: true,
    };
    return accusations(findingsIn(queue, question))[0]?.sentence;
  };
  expectFewProblems(healthyQueues, 0.01, problemOf, Math.ceil(runs / 4));
});

test('if all jobs get slower, the response says that they did so alike', () => {
  const problemOf = (planner: (random: Random) => Planned, random: Random) => {
    const sentences = diagnose(planner(random)).findings.map(({ sentence }) => sentence);
    return /^All kinds of jobs have slowed down/.test(sentences.join())
      ? undefined
      : sentences.join();
  };
  expectFewProblems({ slower: incidentsWithoutCulprit['all jobs get slower']! }, 0.1, problemOf);
});

test.run();
