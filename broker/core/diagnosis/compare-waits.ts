// Answers "who makes the messages wait?" from the samples of all partitions of a queue or
// subscription.
import type { WaitFinding } from '../../../proto/diagnosis/wait-findings.ts';
import { type WorkerIdentity, workerKey } from '../../../proto/diagnosis/worker-name.ts';
import type { Steps } from '../../../proto/steps.ts';
import { compareArrivals } from './compare-arrivals.ts';
import { type ComparedRun, compareRuns, isWorker, workerTerm } from './compare-runs.ts';
import { type Compared, countHaving, isUnknown, unpack } from './compared-message.ts';
import { commonText, floodText, nobodyText, type Share, slowText } from './finding-text.ts';
import { commonTraits } from './suspect-traits.ts';
import {
  asksForRuns,
  mergeSets,
  type SampledSend,
  type SampledSet,
  type WaitQuestion,
  type WaitSample,
} from './wait-sample.ts';
import { poolsOf } from './worker-pools.ts';

/** The messages in one state, which a finding counts. */
interface Counted extends SampledSet<Compared> {
  readonly state: WaitFinding['state'];
}

/**
 * The findings about the waiting and the running messages. Those that name a culprit come first.
 */
export function* compareWaits(
  samples: readonly WaitSample[],
  question: WaitQuestion,
  now: number,
): Steps<WaitFinding[]> {
  const ofRuns = asksForRuns(question) ? yield* runFindings(samples, question) : [];
  const ofArrivals = yield* arrivalFindings(samples, question, now);
  const order: readonly WaitFinding['kind'][] = ['flood', 'slow', 'worker', 'alike', 'uncompared'];
  const findings = [...ofArrivals, ...ofRuns].sort(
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

function* arrivalFindings(
  samples: readonly WaitSample[],
  question: WaitQuestion,
  now: number,
): Steps<WaitFinding[]> {
  const ready: Counted = {
    ...(yield* unpackSet(samples.map(({ ready }) => ready))),
    state: 'ready',
  };
  if (question.arrivals === undefined) {
    return question.lacksPast ? yield* uncompared(ready) : [];
  }
  const earlier = yield* unpackSet(samples.map(({ earlier }) => earlier));
  const arrived = yield* unpackSet(samples.map(({ arrived }) => arrived));
  const verdict = yield* compareArrivals(earlier.messages, arrived, { ...question.arrivals, now });
  if (verdict.kind === 'uncompared') {
    return yield* uncompared(ready);
  }
  if (verdict.kind === 'replaced') {
    return yield* uncompared(ready, verdict.term);
  }
  if (verdict.kind !== 'flood') {
    return [findingOf('alike', ready, nobodyText.ready[verdict.kind])];
  }
  return verdict.floods.map((flood) => ({
    ...findingOf('flood', ready, floodText(flood, shareIn(ready, flood.term)), flood.term),
    goesOn: flood.goesOn,
    ...(flood.sender !== undefined && { sender: flood.sender }),
  }));
}

function* runFindings(
  samples: readonly WaitSample[],
  question: WaitQuestion,
): Steps<WaitFinding[]> {
  const running = yield* unpackSet(samples.map(({ running }) => running));
  const finished = yield* unpackSet(
    samples.map(({ finished }) => ({ messages: finished, total: finished.length })),
  );
  const leased: Counted = { ...running, state: 'leased' };
  const { runTimeRoseAt, isHeld } = question;
  if (runTimeRoseAt === undefined && !isHeld) {
    return (yield* uncompared(leased)).filter(({ search }) => search);
  }
  const runs = [...finished.messages, ...running.messages];
  addWorkers(runs);
  const verdict = yield* compareRuns(runs, runTimeRoseAt);
  if (verdict.kind === 'slow') {
    return verdict.culprits.map((slow) => {
      const sentence = slowText(slow, shareIn(leased, slow.term));
      return isWorker(slow.term)
        ? findingOf('worker', leased, sentence)
        : { ...findingOf('slow', leased, sentence, slow.term), runMs: Math.round(slow.times.now) };
    });
  }
  if (verdict.kind === 'alone') {
    return isWorker(verdict.term) ? [] : yield* uncompared(leased, verdict.term);
  }
  if (verdict.kind === 'few') {
    const sentence = `${commonText(verdict.term, [], shareIn(leased, verdict.term), 'leased')} ${nobodyText.leased.few}`;
    return [findingOf('uncompared', leased, sentence, verdict.term)];
  }
  if (verdict.kind === 'uncompared') {
    return (yield* uncompared(leased)).filter(({ search }) => search);
  }
  return runTimeRoseAt === undefined
    ? []
    : [findingOf('alike', leased, nobodyText.leased[verdict.kind])];
}

/**
 * Gives each job its worker as a trait, and the pools of that worker: its name, its host, and the
 * starts of both.
 */
function addWorkers(runs: readonly (ComparedRun & { readonly terms: Set<string> })[]): void {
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

/** Says what most messages share, or how many have `term`, and that nothing could be compared. */
function* uncompared(counted: Counted, term?: string): Steps<WaitFinding[]> {
  const { state, messages } = counted;
  if (messages.length === 0) {
    return [];
  }
  const terms = term === undefined ? yield* commonTraits(messages) : [term];
  const [first] = terms.filter((one) => !isWorker(one));
  if (first === undefined) {
    return [findingOf('uncompared', counted, nobodyText.uncompared)];
  }
  const twins = terms.filter((one) => one !== first && !isWorker(one));
  const why = term === undefined ? nobodyText.uncompared : nobodyText[state].alone;
  return [
    findingOf(
      'uncompared',
      counted,
      `${commonText(first, twins, shareIn(counted, first), state)} ${why}`,
      first,
    ),
  ];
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
function shareIn({ messages, total }: Counted, term: string): Share {
  const known = messages.filter((message) => !isUnknown(message, term));
  return { having: countHaving(known, term), of: known.length, isAll: known.length === total };
}

function* unpackSet<Sampled extends SampledSend>(sets: readonly SampledSet<Sampled>[]) {
  const { messages: sampled, total } = mergeSets(sets);
  const messages: ReturnType<typeof unpack<Sampled>>[] = [];
  for (const [index, message] of sampled.entries()) {
    if (index % 50 === 0) {
      yield;
    }
    messages.push(unpack(message));
  }
  return { messages, total };
}
