// Says what changed in a queue that is late. A metric is "as before" only if its two values agree.
import { joinWords } from '../../text/join-words.ts';
import { formatAge, formatCount, formatRate, formatRunTime, msOf } from '../format-text.ts';
import {
  changesIn,
  isRunTimeKnown,
  type LoadChanges,
  ratesAgree,
  runTimesAgree,
} from './load-change-facts.ts';

type Facts = Readonly<Record<string, unknown>>;

/** One metric in words. `change` is set if it has changed for the worse, beyond chance. */
interface MetricText {
  readonly name: 'arrivals' | 'run time' | 'workers';
  readonly change: string | undefined;
  readonly agrees: boolean;
  /** Both values, for a metric that has no such change and does not agree. */
  readonly both: string;
}

/**
 * Says what changed and when, and what did not. Empty if the facts have no comparison. With
 * `isOverdue`, a job has run far too long, so the run time is not as before whatever its mean is.
 */
export function changeLines(facts: Facts, now: number, isOverdue = false): string[] {
  const changes = changesIn(facts);
  if (changes === undefined) {
    return [];
  }

  const ago = (at: string) => `${formatAge(now - msOf(at))} ago`;
  const metrics = [
    arrivalsOf(changes, ago),
    runTimeOf(changes, ago, isOverdue),
    workersOf(changes, ago),
  ];
  const changed = metrics.flatMap(({ change }) => change ?? []);
  const others = metrics.filter(({ change }) => change === undefined);
  return [[...changed, ...othersText(others, changes)].join(' ')];
}

function othersText(others: readonly MetricText[], { backlogBefore }: LoadChanges): string[] {
  if (backlogBefore !== undefined) {
    const backlog = `${formatCount(backlogBefore)} messages were waiting before that`;
    return [`${backlog}, so the usual numbers are not known.`];
  }

  const differing = others.filter(({ agrees }) => !agrees).map(({ both }) => both);
  const same = joinWords(others.filter(({ agrees }) => agrees).map(({ name }) => name));
  if (same === '') {
    return differing;
  }
  const verb = same === 'run time' ? 'is' : 'are';
  return [...differing, `${same[0]!.toUpperCase()}${same.slice(1)} ${verb} as before.`];
}

type Ago = (at: string) => string;

function arrivalsOf(changes: LoadChanges, ago: Ago): MetricText {
  const { arrivalsBefore, arrivalsAfter, arrivalsRoseAt: at } = changes;
  const before = slowRateWords(arrivalsBefore);
  const after = slowRateWords(arrivalsAfter);
  return {
    name: 'arrivals',
    change: at && (burstText(changes) ?? `Arrivals rose from ${before} to ${after}, ${ago(at)}.`),
    agrees: ratesAgree(arrivalsBefore, arrivalsAfter),
    both: `Arrivals went from ${before} to ${after}.`,
  };
}

function burstText({ burstMessages = 0, burstMs = 0, burstAt }: LoadChanges): string | undefined {
  const length = formatRunTime(1_000 * Math.ceil(burstMs / 1_000));
  return (
    burstAt &&
    `${formatCount(burstMessages)} messages came within ${length}, at ${utcWords(burstAt)}.`
  );
}

function runTimeOf(changes: LoadChanges, ago: Ago, isOverdue: boolean): MetricText {
  const { runMsBefore, runMsAfter, runTimeRoseAt: at } = changes;
  const before = formatRunTime(runMsBefore);
  const after = formatRunTime(runMsAfter);
  const isKnown = isRunTimeKnown(changes);
  const agrees = isKnown && runTimesAgree(runMsBefore, runMsAfter);
  const present = isKnown ? `is now ${after}` : 'is not known now';
  return {
    name: 'run time',
    change: at && `Run time rose from ${before} to ${after}, ${ago(at)}.`,
    agrees: agrees && !isOverdue,
    both: agrees ? `Run time was ${before} before.` : `Run time was ${before}, and ${present}.`,
  };
}

function workersOf(
  { workersBefore, workersAfter, workersFellAt: at }: LoadChanges,
  ago: Ago,
): MetricText {
  if (workersAfter === undefined) {
    return {
      name: 'workers',
      change: undefined,
      agrees: false,
      both: 'The number of workers is not known.',
    };
  }
  const fromTo = `from ${formatCount(workersBefore)} to ${formatCount(workersAfter)}`;
  return {
    name: 'workers',
    change: at && `Workers fell ${fromTo}, ${ago(at)}.`,
    agrees: workersBefore === workersAfter,
    both: `Workers went ${fromTo}.`,
  };
}

const utcWords = (instant: string): string => `${instant.slice(11, 16)} UTC`;

/** Puts the time in a line into the reader's zone, which the node that wrote it does not know. */
export function inLocalTime(line: string, { burstAt }: Facts): string {
  return typeof burstAt === 'string'
    ? line.replace(utcWords(burstAt), new Date(burstAt).toTimeString().slice(0, 5))
    : line;
}

/** A rate in a unit in which a slow queue does not look stopped. */
function slowRateWords(perSecond: number): string {
  if (perSecond === 0 || perSecond >= 0.1) {
    return formatRate(perSecond);
  }
  const perMinute = 60 * perSecond;
  return perMinute >= 1
    ? `${Number(perMinute.toFixed(1))}/m`
    : `${Number((60 * perMinute).toFixed(1))}/h`;
}
