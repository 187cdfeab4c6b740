import type { Source } from './check-imports.ts';
import { isCounted } from './counted-lines.ts';

/**
 * Lists functions with more than `linesMax` counted lines, as `file:line: …`. The source must be
 * formatted, because a function's closing brace is found by its indentation.
 */
export function findLongFunctions({ path, text }: Source, linesMax: number): string[] {
  const lines = text.split('\n');
  const found: string[] = [];
  for (const [index, line] of lines.entries()) {
    if (!opensFunction(lines, index)) {
      continue;
    }
    const indent = indentOf(line);
    const length = lines
      .slice(index + 1)
      .findIndex((next) => indentOf(next) === indent && next.trimStart().startsWith('}'));
    const start = startOf(lines, index);
    const total = lines.slice(start, index + length + 2).filter(isCounted).length;
    if (length >= 0 && total > linesMax) {
      found.push(`${path}:${start + 1}: a function of ${total} lines (at most ${linesMax})`);
    }
  }
  return found;
}

const statement = /^(?:\} )?(?:else |await )?(?:if|for|while|switch|catch|with)\b/;
const declaration = /^(?:export )?(?:default )?(?:async )?function\b/;
const method =
  /^(?:(?:private|protected|public|static|override|async|get|set) |\*)*(?:[\w$#]+|\[[^\]]+\])(?:<[^>]*>)?\(.*\{$/;

function opensFunction(lines: readonly string[], index: number): boolean {
  const line = lines[index]!.trim();
  if (!line.endsWith('{')) {
    return false;
  }
  const first = lines[startOf(lines, index)]!.trim();
  if (statement.test(first)) {
    return false;
  }
  return (
    line.endsWith('=> {') || line.startsWith(')') || declaration.test(first) || method.test(line)
  );
}

/** The index of the line where a function's signature begins, given the line where it ends. */
function startOf(lines: readonly string[], index: number): number {
  if (!lines[index]!.trimStart().startsWith(')')) {
    return index;
  }
  const indent = indentOf(lines[index]!);
  let start = index - 1;
  while (start > 0 && (lines[start]!.trim() === '' || indentOf(lines[start]!) > indent)) {
    start -= 1;
  }
  return start;
}

function indentOf(line: string): number {
  return line.length - line.trimStart().length;
}
