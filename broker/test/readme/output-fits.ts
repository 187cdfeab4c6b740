const duration = String.raw`(?:\d+(?:ms|[dhms]))+\b`;

/**
 * Parts of an output that differ from run to run. Each is what a page shows, and what a run may
 * print instead.
 */
const varying: readonly (readonly [shown: string, printed?: string])[] = [
  // A due time on a full minute keeps its time of day.
  [String.raw`\d{4}-\d\d-\d\d(?=T\d\d:\d\d:00\.000Z)`, String.raw`\d{4}-\d\d-\d\d`],
  [String.raw`\d{4}-\d\d-\d\dT[\d:.]+Z`],
  [String.raw`\b(?:\d+\.){8}[\da-f]+\b`], // a lease
  [String.raw`\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b`],
  [String.raw`\d{8}T\d{6}Z`], // a time in a file's name
  [String.raw`(?<=--accept-loss )[\da-f]{8}`],
  [String.raw`(?<![\w-])\d+-\d+(?![\w-])`], // a message id
  // Ages stand in the row of a message or an address, or after these words. The durations of
  // options must be equal.
  [String.raw`(?<=^\d+-\d+ .*|^\S+/\S+ +|\b(?:in|oldest) )${duration}`, duration],
  [`${duration}(?= ago)`, duration],
  [String.raw`\b[\d.]+ (?:[KMGT]i)?B\b`],
  [String.raw`(?<=  )\d\.\d\b`, String.raw`[\d.]+`], // a rate
  [
    String.raw`(?<=127\.0\.0\.1:|partition +|"(?:partition|offset)":|version )[\d.]*\d`,
    String.raw`[\d.]+`,
  ],
  [String.raw`leads \d+ of \d+ partitions?|\d(?= replicas)`],
  [String.raw`/(?:home/ana|root|var/lib/chasqui)\b`, String.raw`/\S+`],
  ['…', '.*'],
  [' +'],
];
const anyVarying = new RegExp(varying.map(([shown]) => `(${shown})`).join('|'), 'g');
const reusable = /^\d+-\d+$|^(?:\d+\.){8}|^[\da-f]{8}$/;

/**
 * Whether a command's output matches the documented output. Ids, times, ages, sizes, ports,
 * directories and the width of columns may differ. `…` matches any text within a line, or any
 * number of lines if it stands alone.
 * @param learned gets the message ids, leases and codes that the page shows, each with the one that
 * was printed
 */
export function outputFits(
  expected: readonly string[],
  output: string,
  learned?: Map<string, string>,
): boolean {
  const wanted = expected.map((line) => line.trimEnd());
  while (wanted.at(-1) === '') {
    wanted.pop();
  }
  const values: string[] = [];
  const pattern = wanted.map((line) =>
    line.trim() === '…' ? '(?:.*\\n)*' : `${linePattern(line, values)}\\n`,
  );
  const match = new RegExp(`^${pattern.join('')}$`).exec(normalised(output));
  if (match === null) {
    return false;
  }
  for (const [index, value] of values.entries()) {
    if (reusable.test(value)) {
      learned?.set(value, match[index + 1]!);
    }
  }
  return true;
}

/** Returns a pattern with one group for each varying part, and adds these parts to `values`. */
function linePattern(line: string, values: string[]): string {
  let pattern = '';
  let end = 0;
  for (const match of line.matchAll(anyVarying)) {
    const [shown, printed = shown] = varying[match.slice(1).findIndex(Boolean)]!;
    pattern += `${RegExp.escape(line.slice(end, match.index))}(${printed})`;
    values.push(match[0]);
    end = match.index + match[0].length;
  }
  return pattern + RegExp.escape(line.slice(end));
}

/**
 * Drops trailing white space, and notes about retries and moves: a command prints them only if a
 * node is slow.
 */
function normalised(output: string): string {
  const text = output
    .replace(/^.*; trying again.*\n/gm, '')
    .replace(/^(?:Moving partition |Copying to n)\d.*\n/gm, '')
    .replace(/^Waiting for (?:n\d|the nodes).*\n|, \d+ on the move/gm, '')
    .replace(/[ \t\r]+$/gm, '')
    .trimEnd();
  return text === '' ? '' : `${text}\n`;
}
