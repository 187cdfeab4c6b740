import type { Source } from './check-imports.ts';
import { withoutComments } from './read-imports.ts';

const quoted = /'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|`(?:[^`\\\n]|\\.)*`/g;
const literalSpread = /\.\.\.[{[]/g;
const listAssignment =
  /(?<=(?:^|[(){]) *)(const |let )?\[([^\n;]*,[^\n;]*?)\](?:: [^=\n]+)? = \[/gm;

/**
 * Lists code that only saves a line: a literal that is spread in place, as in `...{ a, b }`, and
 * separate assignments that are written as `[a, b] = [x, y]`. A swap is allowed.
 */
export function findPackedLines({ path, text }: Source): string[] {
  const code = withoutComments(text).replace(quoted, `''`);
  const found: string[] = [];
  for (const match of code.matchAll(literalSpread)) {
    const { items, after } = readLiteral(code, match.index + match[0].length);
    if (/^\s*(?:[,}\]]|\)(?! =>))/.test(after)) {
      found.push(`${path}: write "${items[0]}, …" without the spread`);
    }
  }
  for (const match of code.matchAll(listAssignment)) {
    const [whole, keyword, names] = match;
    const { items, after } = readLiteral(code, match.index + whole.length);
    if (!after.startsWith(';') || items.some((item) => item.startsWith('...'))) {
      continue;
    }
    if (keyword === undefined && isSwap(names!.split(', '), items)) {
      continue;
    }
    found.push(`${path}: assign each of [${names}] on a line of its own`);
  }
  return found;
}

/** Whether a value reads a target that an earlier value replaces. */
function isSwap(targets: readonly string[], values: readonly string[]): boolean {
  return targets.some((target, index) => {
    const mention = new RegExp(`(?<![\\w.#])${RegExp.escape(target)}(?!\\w)`);
    return values.slice(index + 1).some((value) => mention.test(value));
  });
}

/**
 * Reads the items of an array or object literal, and the code after it. `start` is just behind the
 * opening bracket.
 */
function readLiteral(code: string, start: number): { items: string[]; after: string } {
  const items = [''];
  let depth = 0;
  let at = start;
  for (; at < code.length; at++) {
    const character = code[at]!;
    if ('([{'.includes(character)) {
      depth += 1;
    }
    if (')]}'.includes(character)) {
      depth -= 1;
    }
    if (depth < 0) {
      break;
    }
    if (depth === 0 && character === ',') {
      items.push('');
    } else {
      items[items.length - 1] += character;
    }
  }
  return { items: items.map((item) => item.trim()), after: code.slice(at + 1) };
}
