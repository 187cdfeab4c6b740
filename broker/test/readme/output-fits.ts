/**
 * Whether a command's output matches the documented output, ignoring trailing white space. `…` matches any text within
 * a line, or any number of lines if it stands alone. Notes about retries are ignored: a command prints them only if a
 * node is slow.
 */
export function outputFits(expected: readonly string[], output: string): boolean {
  const wanted = expected.map((line) => line.trimEnd());
  while (wanted.at(-1) === '') wanted.pop();
  const pattern = wanted.map((line) => (line.trim() === '…' ? '(?:.*\\n)*' : `${linePattern(line)}\\n`)).join('');
  return new RegExp(`^${pattern}$`, 'u').test(normalised(output));
}

function linePattern(line: string): string {
  return line
    .split('…')
    .map((part) => part.replace(/[.*+?^${}()|[\]\\/]/g, '\\$&'))
    .join('.*');
}

function normalised(output: string): string {
  const text = output
    .replace(/^.*; trying again.*\n/gm, '')
    .replace(/[ \t\r]+$/gm, '')
    .trimEnd();
  return text === '' ? '' : `${text}\n`;
}
