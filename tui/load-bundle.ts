// Loads the program from dist/bundle/, which deploy/build/bundle.cjs builds for a quick start.
import { existsSync, readFileSync } from 'node:fs';

type Program = typeof import('./run-cli.ts');

/**
 * The origin of each line of a bundled file: an index into `sources` and a line number, or 0 if it
 * has none.
 */
interface LineTable {
  readonly sources: readonly string[];
  readonly lines: readonly ([source: number, line: number] | 0)[];
}

const directory = new URL('../bundle/program/', import.meta.url);
const entry = new URL('run-cli.js', directory);
const tables = new Map<string, LineTable>();

/**
 * Loads the bundle. Undefined where the source runs without a build, and while coverage is
 * measured.
 */
export async function loadBundle(): Promise<Program | undefined> {
  if (!existsSync(entry) || process.env.NODE_V8_COVERAGE) {
    return undefined;
  }
  nameOriginsInStackTraces();
  return import(entry.href);
}

/**
 * Makes stack traces name the original file and line. Node's own source maps would be read at every
 * start.
 */
function nameOriginsInStackTraces(): void {
  const format = Error.prepareStackTrace;
  const locationPattern = new RegExp(`${RegExp.escape(directory.href)}([\\w.-]+):(\\d+):\\d+`, 'g');
  Error.prepareStackTrace = (error, calls) =>
    String(format(error, calls)).replace(
      locationPattern,
      (location, file, line) => originOf(file, Number(line)) ?? location,
    );
}

function originOf(file: string, line: number): string | undefined {
  let table: LineTable;
  try {
    table = tables.getOrInsertComputed(file, () =>
      JSON.parse(readFileSync(new URL(`${file}.lines`, directory), 'utf8')),
    );
  } catch {
    return undefined; // An upgrade has replaced the bundle under this process.
  }
  const { sources, lines } = table;
  const origin = lines[line - 1];
  return origin ? `${new URL(sources[origin[0]]!, directory)}:${origin[1]}` : undefined;
}
