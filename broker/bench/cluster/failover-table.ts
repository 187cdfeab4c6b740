import { median } from '../harness/measure.ts';
import { short } from '../harness/report.ts';
import type { RoundResult } from './failover-round.ts';

/** The rounds of one kind of failure, and its goals in seconds. A time without a goal has no row. */
export interface MeasuredFailure {
  readonly title: string;
  readonly goals: { readonly sendSeconds?: number; readonly jobSeconds?: number };
  readonly rounds: readonly RoundResult[];
}

const headings = ['', 'goal', 'median', 'worst', 'all rounds', 'result'];
const timeLabels = [
  ['sendSeconds', 'until sends are confirmed'],
  ['jobSeconds', 'until an idle worker gets a job'],
] as const;

/** Puts each result beside its goal. A goal is met only if every round meets it. */
export function failoverTable(failures: readonly MeasuredFailure[]): string[][] {
  const timeRows = timeLabels.flatMap(([time, label]) =>
    failures.flatMap(({ title, goals, rounds }) => {
      const goal = goals[time];
      const values = rounds.map((round) => round[time]);
      return goal === undefined ? [] : [timeRow(`${label}: ${title}`, goal, values)];
    }),
  );
  return [headings, ...timeRows, ...failures.map(restartRow)];
}

function timeRow(title: string, goal: number, values: readonly number[]): string[] {
  const cells = [median(values), Math.max(...values)].map((value) => `${short(value)} s`);
  return [title, `${goal} s`, ...cells, '', verdict(goal, values)];
}

function restartRow({ title, rounds }: MeasuredFailure): string[] {
  const restarts = rounds.map(({ restarted }) => restarted);
  const total = sum(rounds.map(({ running }) => running));
  return [
    `running jobs that start again: ${title}`,
    '0',
    String(median(restarts)),
    String(Math.max(...restarts)),
    `${sum(restarts)} of ${total}`,
    verdict(0, restarts),
  ];
}

function verdict(goal: number, values: readonly number[]): string {
  const misses = values.filter((value) => value > goal).length;
  return misses === 0 ? 'met' : `missed in ${misses} of ${values.length}`;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
