// Answers "who makes the messages wait?" from the samples of all partitions of a queue or
// subscription.

import type { SampleShare } from '../../../../proto/shared/diagnosis/comparison/sample-proportion-text.ts';
import {
  culpritsIn,
  priorityTerm,
  type WaitFinding,
} from '../../../../proto/shared/diagnosis/comparison/wait-findings.ts';
import { type WorkerIdentity, workerKey } from '../../../../proto/shared/diagnosis/worker-name.ts';
import type { Steps } from '../../../../proto/shared/stepwise-work.ts';
import {
  commonText,
  floodText,
  nobodyText,
  slowText,
  starvationText,
  stuckText,
  urgentText,
} from '../finding-text.ts';
import {
  countHaving,
  hasTrait,
  type MessageTerms,
  mayMatchUnread,
  priorityOf,
  unpackTraits,
} from '../traits/trait-predicates.ts';
import {
  findStuckWorkers,
  type StuckWorkers,
  type WorkerLastAttempt,
} from '../workers/stuck-workers.ts';
import { poolsOf } from '../workers/worker-pools.ts';
import { findStarvation, lowestOtherPriority, rankCulprit } from './compare-priorities.ts';
import {
  compareArrivals,
  type Flood,
  floodBesideRule,
  withoutEarlierFlood,
} from './find-arrival-floods.ts';
import {
  type ComparedRun,
  compareRunTimes,
  isWorker,
  type RunVerdict,
  workerTerm,
} from './find-slow-job-traits.ts';
import {
  asksForRuns,
  mergeSets,
  type SampledSend,
  type SampledSet,
  type WaitQuestion,
  type WaitSample,
} from './waiting-and-running-sample.ts';

/** A sample that should have so many other messages, and has none, shows that they have stopped. */
const othersExpectedMin = 5;
const workersListed = 10;

/** The messages in one state, which a finding counts. */
interface Counted<Message = MessageTerms> extends SampledSet<Message> {
  readonly state: WaitFinding['state'];
}

type UnpackedRun = ComparedRun & { readonly terms: Set<string> };

/** The samples of all partitions, merged and unpacked. */
type Sets = {
  readonly ready: Counted;
  readonly earlier: SampledSet<MessageTerms>;
  readonly arrived: SampledSet<MessageTerms>;
  readonly running: SampledSet<UnpackedRun>;
  readonly finished: SampledSet<UnpackedRun>;
};

/** The kinds of findings, the strongest first. */
const order: readonly WaitFinding['kind'][] = [
  'priority',
  'flood',
  'slow',
  'worker',
  'alike',
  'uncompared',
];

/**
 * The findings about the waiting and the running messages. Those that name a priority or a culprit
 * come first.
 */
export function* compareWaits(
  samples: readonly WaitSample[],
  question: WaitQuestion,
  now: number,
  lastEnds: readonly WorkerLastAttempt[],
): Steps<WaitFinding[]> {
  const sets = yield* unpackAll(samples);
  const ofRuns = asksForRuns(question) ? yield* runFindings(sets, question, now, lastEnds) : [];
  const ofArrivals = yield* arrivalFindings(sets, question, now);
  const ofPriorities = starvationFindings(sets, question, now);

  // A priority stands out, even if the arrivals are all alike.
  const floods = culpritsIn([{ findings: ofArrivals }]);
  const all = [...ofPriorities, ...(ofPriorities.length > 0 ? floods : ofArrivals), ...ofRuns];
  const findings = withRanks(all, sets, question).sort(
    (a, b) => order.indexOf(a.kind) - order.indexOf(b.kind),
  );

  // A remark that names nobody adds nothing to a culprit, and the same search is given once.
  const hasCulprit = findings.some(({ kind }) => kind === 'flood' || kind === 'slow');
  return findings.filter(({ kind, search }, index) => {
    if (kind !== 'uncompared') {
      return true;
    }
    return (
      !hasCulprit &&
      findings.findIndex((one) => one.kind === kind && one.search === search) === index
    );
  });
}

function starvationFindings(
  { ready, running, finished }: Sets,
  { shortage }: WaitQuestion,
  now: number,
): WaitFinding[] {
  const runs = [...finished.messages, ...running.messages];
  const starvation = shortage && findStarvation(ready.messages, runs, shortage, now);
  if (!starvation) {
    return [];
  }

  const { priority } = starvation;
  const sentence = starvationText(starvation, shortage);
  return [{ ...findingOf('priority', ready, sentence, priorityTerm(priority - 1)), priority }];
}

/** Reports for each culprit how it ranks among the other messages, if the queue uses priorities. */
function withRanks(findings: WaitFinding[], sets: Sets, question: WaitQuestion): WaitFinding[] {
  const all = Object.values(sets).flatMap(({ messages }): readonly MessageTerms[] => messages);
  if (!question.usesPriorities && !all.some(priorityOf)) {
    return findings;
  }

  const culprits: readonly WaitFinding[] = culpritsIn([{ findings }]);
  const searches = culprits.map(({ search }) => search!);
  const othersPriority = lowestOtherPriority(all, searches);
  const runs = [...sets.finished.messages, ...sets.running.messages];

  return findings.map((finding) => {
    if (!culprits.includes(finding)) {
      return finding;
    }
    const messages = finding.kind === 'flood' ? sets.arrived.messages : runs;
    const rank = rankCulprit(finding, messages, othersPriority);
    const sentence = rank.isUrgent ? `${finding.sentence} ${urgentText}` : finding.sentence;
    return { ...finding, ...rank, othersPriority, sentence };
  });
}

function* arrivalFindings(
  { ready, earlier: allEarlier, arrived }: Sets,
  question: WaitQuestion,
  now: number,
): Steps<WaitFinding[]> {
  if (question.arrivals === undefined) {
    return [];
  }
  const rise = { ...question.arrivals, now };
  const earlier = withoutEarlierFlood(allEarlier, rise);

  const verdict =
    (yield* floodBesideRule(earlier, arrived, rise, question.postponed ?? [])) ??
    (yield* compareArrivals(earlier.messages, arrived, rise));
  if (verdict.kind !== 'flood' && question.mayNotHaveRisen) {
    return [];
  }
  if (verdict.kind === 'replaced') {
    return [described(ready, verdict.term, nobodyText.ready.alone)];
  }
  if (verdict.kind !== 'flood') {
    const kind = verdict.kind === 'uncompared' ? 'uncompared' : 'alike';
    return [findingOf(kind, ready, nobodyText.ready[verdict.kind])];
  }

  const isAlone = waitAlone(verdict.floods, ready, question.arrivals.before, now);
  return verdict.floods.map((flood) => ({
    ...findingOf('flood', ready, floodText(flood, shareIn(ready, flood.term)), flood.term),
    goesOn: flood.goesOn,
    ...(isAlone && { isAlone }),
    ...(flood.sender !== undefined && { sender: flood.sender }),
  }));
}

/**
 * Whether only the floods wait. A sample may miss a few other messages, so it proves that only if
 * the usual arrivals would have put several into it.
 */
function waitAlone(
  floods: readonly Flood[],
  { messages, total }: Counted,
  usualPerSecond: number,
  now: number,
): boolean {
  const isOfFlood = (message: MessageTerms) => floods.some(({ term }) => hasTrait(term)(message));
  if (messages.length === 0 || !messages.every(isOfFlood)) {
    return false;
  }

  const othersShare = floods.reduce((share, { earlierShare }) => share - earlierShare, 1);
  const seconds = (now - Math.min(...messages.map(({ sentAt }) => sentAt))) / 1_000;
  const expected = (othersShare * usualPerSecond * seconds * messages.length) / total;
  return expected >= othersExpectedMin;
}

function* runFindings(
  { running, finished }: Sets,
  question: WaitQuestion,
  now: number,
  lastEnds: readonly WorkerLastAttempt[],
): Steps<WaitFinding[]> {
  const leased: Counted<ComparedRun> = { ...running, state: 'leased' };
  const stuck = yield* findStuckWorkers(running.messages, finished.messages, lastEnds, now);

  const runs = [...finished.messages, ...running.messages];
  addWorkers(runs);
  const verdict = yield* compareRunTimes(runs, question.runTimeRoseAt);
  const findings = findingsOfRuns(verdict, leased, question);
  if (stuck === undefined) {
    return findings;
  }

  // Stuck workers say more than any finding without a culprit, and than their own slow jobs.
  const isKept = ({ kind }: WaitFinding) =>
    kind === 'slow' || (kind === 'worker' && hasSlowWorker(verdict));
  const kept = findings.filter(isKept);
  const isNamed = kept.some(({ kind }) => kind === 'slow');
  return [...kept, stuckFinding(isNamed ? { ...stuck, shared: undefined } : stuck, leased)];
}

/** Whether a worker is slow, but still finishes its jobs. */
const hasSlowWorker = (verdict: RunVerdict): boolean =>
  verdict.kind === 'slow' && verdict.culprits.some((one) => isWorker(one.term) && !one.areRunning);

function stuckFinding(stuck: StuckWorkers, leased: Counted): WaitFinding {
  const sentence = stuckText(stuck, leased.messages.length === leased.total);
  const workers = stuck.names.slice(0, workersListed);
  return { ...findingOf('worker', leased, sentence, stuck.shared?.term), workers };
}

function findingsOfRuns(
  verdict: RunVerdict,
  leased: Counted<ComparedRun>,
  { runTimeRoseAt }: WaitQuestion,
): WaitFinding[] {
  if (verdict.kind === 'slow') {
    return verdict.culprits.map((slow) => {
      const sentence = slowText(slow, shareIn(leased, slow.term));
      if (isWorker(slow.term)) {
        return findingOf('worker', leased, sentence);
      }
      // Under prefetch, leases are more than slots. Each worker has at least one slot.
      const workers = new Set(leased.messages.map(({ worker }) => workerKey(worker)));
      return {
        ...findingOf('slow', leased, sentence, slow.term),
        runMs: Math.round(slow.times.now),
        slots: slow.others === 'waiting' ? workers.size : leased.total,
      };
    });
  }
  if (verdict.kind === 'alone' || verdict.kind === 'few') {
    const isRunning = !isWorker(verdict.term) && leased.messages.length > 0;
    return isRunning ? [described(leased, verdict.term, nobodyText.leased[verdict.kind])] : [];
  }
  if (verdict.kind === 'uncompared') {
    return [];
  }
  return runTimeRoseAt === undefined
    ? []
    : [findingOf('alike', leased, nobodyText.leased[verdict.kind])];
}

/**
 * Gives each job its worker as a trait, and the pools of that worker: its name, its host, and the
 * starts of both.
 */
function addWorkers(runs: readonly UnpackedRun[]): void {
  const byWorker = Map.groupBy(runs, ({ worker }) => workerKey(worker));
  const workers = Array.from(byWorker.values(), ([run]): WorkerIdentity => run!.worker);
  for (const { name, members } of poolsOf(workers)) {
    for (const worker of members) {
      for (const run of byWorker.get(workerKey(worker))!) {
        run.terms.add(workerTerm(name));
      }
    }
  }
}

/** Says how many messages have a trait that a comparison has found, and why it proves nothing. */
function described(counted: Counted, term: string, doubt: string): WaitFinding {
  const share = commonText(term, [], shareIn(counted, term), counted.state);
  return findingOf('uncompared', counted, `${share} ${doubt}`, term);
}

function findingOf(
  kind: WaitFinding['kind'],
  counted: Counted,
  sentence: string,
  search?: string,
): WaitFinding {
  const { of, isAll, having } = shareIn(counted, search ?? '');
  return {
    kind,
    state: counted.state,
    ...(search !== undefined && { search, having }),
    of,
    isSample: !isAll,
    sentence,
  };
}

/**
 * Counts the messages with a trait. A message whose unread part may have it is not counted at all.
 */
function shareIn({ messages, total }: Counted, term: string): SampleShare {
  const known = messages.filter((message) => !mayMatchUnread(message, term));
  return { having: countHaving(known, term), of: known.length, isAll: known.length === total };
}

function* unpackAll(samples: readonly WaitSample[]): Steps<Sets> {
  const ready = yield* unpackSet(samples.map(({ ready }) => ready));
  return {
    ready: { ...ready, state: 'ready' },
    earlier: yield* unpackSet(samples.map(({ earlier }) => earlier)),
    arrived: yield* unpackSet(samples.map(({ arrived }) => arrived)),
    running: yield* unpackSet(samples.map(({ running }) => running)),
    finished: yield* unpackSet(
      samples.map(({ finished }) => ({ messages: finished, total: finished.length })),
    ),
  };
}

function* unpackSet<Sampled extends SampledSend>(sets: readonly SampledSet<Sampled>[]) {
  const { messages: sampled, total } = mergeSets(sets);
  const messages: ReturnType<typeof unpackTraits<Sampled>>[] = [];
  for (const [index, message] of sampled.entries()) {
    if (index % 50 === 0) {
      yield;
    }
    messages.push(unpackTraits(message));
  }
  return { messages, total };
}
