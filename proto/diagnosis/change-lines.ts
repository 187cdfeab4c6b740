import { changesIn } from './changes.ts';
import { ageWords, countWords, rateWords, runTimeWords } from './words.ts';

/** Says what changed and when, and what did not. Empty if the facts have no comparison. */
export function changeLines(facts: Readonly<Record<string, unknown>>, now: number): string[] {
  const changes = changesIn(facts);
  if (changes === undefined) {
    return [];
  }
  const { arrivalsBefore, arrivalsAfter, runMsBefore, runMsAfter, workersBefore, workersAfter } =
    changes;
  const figures = [
    {
      name: 'arrivals',
      at: changes.arrivalsRoseAt,
      change: `rose from ${slowRateWords(arrivalsBefore)} to ${slowRateWords(arrivalsAfter)}`,
    },
    {
      name: 'run time',
      at: changes.runTimeRoseAt,
      change: `rose from ${runTimeWords(runMsBefore)} to ${runTimeWords(runMsAfter)}`,
    },
    {
      name: 'workers',
      at: changes.workersFellAt,
      change: `fell from ${countWords(workersBefore)} to ${countWords(workersAfter)}`,
    },
  ];
  const changed = figures.flatMap(({ name, at, change }) =>
    at ? [`${name} ${change}, ${ageWords(now - Date.parse(at))} ago.`] : [],
  );
  const same = figures.flatMap(({ name, at }) => (at ? [] : [name]));
  const others = same.length === 0 ? [] : [sameText(same)];
  return [[...changed, ...others].map((text) => text[0]!.toUpperCase() + text.slice(1)).join(' ')];
}

function sameText(names: readonly string[]): string {
  const list =
    names.length === 1 ? names[0] : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
  return `${list} ${list === 'run time' ? 'is' : 'are'} as before.`;
}

/** A rate in a unit in which a slow queue does not look stopped. */
function slowRateWords(perSecond: number): string {
  if (perSecond === 0 || perSecond >= 0.1) {
    return rateWords(perSecond);
  }
  const perMinute = 60 * perSecond;
  return perMinute >= 1
    ? `${Number(perMinute.toFixed(1))}/m`
    : `${Number((60 * perMinute).toFixed(1))}/h`;
}
