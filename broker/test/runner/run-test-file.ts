import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, extname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { timerFactorVariable } from '../../start/failure-detection-timers.ts';
import { generousTimerFactor } from '../rig/cluster/failure-timers.ts';
import { patienceMs } from '../rig/wait-until.ts';
import { killProcesses, leftoverProcesses, testRunVariable } from './leftover-processes.ts';
import { importsOf } from './list-imports.ts';
import { onlyDifferences } from './only-differences.ts';
import { readUvuSummary, type Skip } from './read-uvu-summary.ts';

export interface FileResult {
  readonly passed: number;
  readonly failed: number;
  readonly skips: readonly Skip[];
  readonly seconds: number;
  readonly output: string;
  /** The reason why the file failed. A file that does not exit cleanly always fails. */
  readonly failure: string | undefined;
}

export interface RunOptions {
  readonly limitMs: number;
  /** How long the file may take to exit after all its tests have passed. */
  readonly exitMs?: number;
  /** How long the processes that the file started may take to exit after it. */
  readonly leftoversMs?: number;
  /** Directory in which all Node processes of a run share their compiled code. */
  readonly compileCache?: string;
  readonly signal?: AbortSignal;
  /** The repository in which the file runs. Default: the current directory. */
  readonly root?: string;
  /** Further environment variables. */
  readonly variables?: Readonly<Record<string, string>>;
  /** Receives the result of each file as soon as it is known. */
  readonly onResult?: (result: FileResult, index: number) => void;
}

interface FileRun {
  /** The age of the process when the file began. */
  readonly fromMs: number;
  readonly output: string;
}

interface Ended {
  readonly output: string;
  readonly exitCode: number | null;
  readonly signalName: NodeJS.Signals | null;
  /** Why the runner killed the file, if it did. */
  readonly killedBecause: string | undefined;
  readonly leftovers: number;
}

const cleanEnd = { exitCode: 0, signalName: null, killedBecause: undefined, leftovers: 0 };
const extension = extname(import.meta.filename);
const seedProperties = import.meta.resolve(`./seed-properties${extension}`);
const loadTsx = import.meta.resolve(`./load-tsx${extension}`);
/**
 * These options save about a quarter of a short test's CPU time. The other cores are busy with
 * other files.
 */
const garbageOptions = [
  '--single-threaded-gc',
  '--min-semi-space-size=32',
  '--initial-old-space-size=256',
];
const afterFailureMs = 2_000;
const outputLengthMax = 4 * 1024 * 1024;

const sequentialRunner = fileURLToPath(import.meta.resolve(`./run-in-turn${extension}`));
/** The line that run-in-turn.ts prints before each file, with the age of the process in ms. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: no test prints this character
const fileStartLine = /\u001d(\d+)\n/;

/**
 * Runs one test file in a process group, home and temporary directory of its own, and judges how it
 * ended.
 */
export async function runTestFile(program: string, options: RunOptions): Promise<FileResult> {
  return (await runTestFiles([program], options))[0]!;
}

/**
 * Runs test files in one process, until one fails. Returns the results of the files that have
 * started, at least one.
 */
export async function runTestFiles(
  programs: readonly string[],
  options: RunOptions,
): Promise<FileResult[]> {
  const startedAt = performance.now();
  if (!existsSync(programs[0]!)) {
    const failure = `${programs[0]} is missing: is the build current?`;
    const result = { passed: 0, failed: 1, skips: [], seconds: 0, output: '', failure };
    options.onResult?.(result, 0);
    return [result];
  }
  const directory = mkdtempSync(join(tmpdir(), 'chasqui-test-'));
  chmodSync(directory, 0o711); // Database servers run as another user, who must reach a directory inside.
  try {
    const results: FileResult[] = [];
    const add = (ended: Ended, ms: number) => {
      results.push(judge(ended, ms / 1000));
      options.onResult?.(results.at(-1)!, results.length - 1);
    };
    /** Judges the files that have ended. Returns the run of the current file. */
    const addEndedRuns = (output: string): FileRun => {
      const runs = fileRunsIn(output);
      while (results.length < runs.length - 1) {
        const { fromMs, output } = runs[results.length]!;
        add({ ...cleanEnd, output }, runs[results.length + 1]!.fromMs - fromMs);
      }
      return runs.at(-1)!;
    };
    const ended = await runToItsEnd(programs, directory, options, addEndedRuns);
    // How the process ended concerns the last file.
    const { fromMs, output } = addEndedRuns(ended.output);
    add({ ...ended, output }, performance.now() - startedAt - fromMs);
    return results;
  } finally {
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** Splits the output of a process by file. A process that runs a single file has one run. */
function fileRunsIn(output: string): FileRun[] {
  const [before, ...parts] = output.split(fileStartLine);
  if (parts.length === 0) {
    return [{ fromMs: 0, output: before! }];
  }
  return Array.from({ length: parts.length / 2 }, (_, index) => ({
    fromMs: Number(parts[2 * index]),
    output: parts[2 * index + 1]!,
  }));
}

/** Node's options for the modules that must load before these tests. */
function preloadsFor(programs: readonly string[]): string[] {
  const imports = importsOf(...programs);
  const options: string[] = [];
  if (imports.has('fast-check')) {
    options.push('--import', seedProperties);
  }
  if ([...imports].some((name) => name.endsWith('.tsx'))) {
    options.push('--import', loadTsx);
  }
  return options;
}

async function runToItsEnd(
  programs: readonly string[],
  directory: string,
  options: RunOptions,
  onFileStart: (output: string) => void,
): Promise<Ended> {
  const marker = randomUUID();
  const child = spawn(
    process.execPath,
    [
      ...garbageOptions,
      ...preloadsFor(programs),
      ...(programs.length > 1 ? [sequentialRunner] : []),
      ...programs,
    ],
    {
      cwd: options.root,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: {
        ...testEnvironment(directory, marker),
        ...options.variables,
        NODE_COMPILE_CACHE: options.compileCache,
      },
    },
  );
  const { limitMs, exitMs = patienceMs, leftoversMs = 30_000 } = options;
  const closed = once(child, 'close');
  const killAll = () => killProcesses([-child.pid!, ...leftoverProcesses(child.pid!, marker)]);
  let killedBecause: string | undefined;
  let limit: NodeJS.Timeout | undefined;
  const killAfter = (ms: number, reason: string) => {
    clearTimeout(limit);
    limit = setTimeout(() => {
      killedBecause = reason;
      killAll();
    }, ms);
  };
  const beginFile = () => killAfter(limitMs, `did not end within ${limitMs / 1000} s`);
  beginFile();
  const output = collectOutput(child);
  const watchForSummary = (chunk: string) => {
    if (fileStartLine.test(chunk)) {
      beginFile();
      onFileStart(output());
    }
    const summary = chunk.includes('Duration:')
      ? readUvuSummary(fileRunsIn(output()).at(-1)!.output)
      : undefined;
    if (summary === undefined) {
      return;
    }
    const failed = summary.total - summary.passed;
    // A failed test often leaves a server open. That is no second failure, and not worth a wait.
    if (failed > 0) {
      killAfter(afterFailureMs, `${failed} of ${summary.total} failed`);
    } else {
      killAfter(exitMs, 'kept running after its last test: is a server, store or timer left open?');
    }
  };
  child.stdout!.on('data', watchForSummary);
  options.signal?.addEventListener('abort', killAll);
  try {
    const [exitCode, signalName] = (await once(child, 'exit')) as [
      number | null,
      NodeJS.Signals | null,
    ];
    const ended = { exitCode, signalName, killedBecause };
    child.stdout!.off('data', watchForSummary);
    clearTimeout(limit);
    const leftovers = exitCode === 0 ? await waitForLeftovers(child.pid!, marker, leftoversMs) : 0;
    killAll();
    // An escaped process may hold the pipe.
    await Promise.race([closed, sleep(1_000, undefined, { ref: false })]);
    child.stdout?.destroy();
    child.stderr?.destroy();
    return { ...ended, leftovers, output: output() };
  } finally {
    clearTimeout(limit);
    options.signal?.removeEventListener('abort', killAll);
  }
}

/** Returns the number of processes that still run after the grace period. */
async function waitForLeftovers(group: number, marker: string, graceMs: number): Promise<number> {
  const deadline = performance.now() + graceMs;
  for (;;) {
    const count = leftoverProcesses(group, marker).length;
    if (count === 0 || performance.now() >= deadline) {
      return count;
    }
    await sleep(50);
  }
}

/**
 * Hides the user's contexts, tokens, settings and terminal from tests. Also hides `CI`, because Ink
 * draws nothing when it is set.
 */
function testEnvironment(directory: string, marker: string): NodeJS.ProcessEnv {
  const withheld =
    /^(CHASQUI_(?!TEST_)|XDG_|FORCE_COLOR$|NO_COLOR$|NODE_OPTIONS$|NODE_ENV$|TMUX|(WAYLAND_)?DISPLAY$|CI$|CI_|CONTINUOUS_INTEGRATION$)/;
  const inherited = Object.entries(process.env).filter(([name]) => !withheld.test(name));
  const home = join(directory, 'home');
  const temporary = join(directory, 'tmp');
  mkdirSync(home);
  mkdirSync(temporary);
  return {
    [timerFactorVariable]: String(generousTimerFactor),
    TZ: 'UTC', // The recorded frames have no zone.
    ...Object.fromEntries(inherited),
    // The SQS client would otherwise ask the machine for credentials.
    AWS_EC2_METADATA_DISABLED: 'true',
    HOME: home,
    TMPDIR: temporary,
    CHASQUI_TEST_PATIENCE_MS: String(patienceMs),
    [testRunVariable]: marker,
  };
}

/** Collects stdout and stderr. Of a file that prints without end, it keeps the last part. */
function collectOutput(child: ChildProcess): () => string {
  let text = '';
  const add = (chunk: string) => {
    text += chunk;
    if (text.length < 2 * outputLengthMax) {
      return;
    }
    const fileStart = text.includes('\u001d')
      ? text.indexOf('\n', text.lastIndexOf('\u001d')) + 1
      : 0;
    text = text.slice(0, fileStart) + text.slice(fileStart).slice(-outputLengthMax);
  };
  child.stdout!.setEncoding('utf8').on('data', add);
  child.stderr!.setEncoding('utf8').on('data', add);
  return () => text;
}

function judge(ended: Ended, seconds: number): FileResult {
  const summary = readUvuSummary(ended.output);
  const { total, passed, skips } = summary ?? { total: 0, passed: 0, skips: [] };
  const failure = reasonOfFailure(ended, summary !== undefined, total, passed, skips);
  const failed = failure === undefined ? 0 : Math.max(1, total - passed);
  return {
    passed,
    failed,
    skips,
    seconds,
    output: withSourcePositions(onlyDifferences(ended.output)),
    failure,
  };
}

/**
 * Points stack frames at the TypeScript sources. `--enable-source-maps` would cost every process
 * about 10 % more CPU.
 */
function withSourcePositions(output: string): string {
  return output.replace(
    /file:\/\/(\/[^\s:]+\.js):(\d+):(\d+)/g,
    (frame, path: string, line: string, column: string) => {
      if (!existsSync(`${path}.map`)) {
        return frame;
      }
      const origin = new SourceMap(JSON.parse(readFileSync(`${path}.map`, 'utf8'))).findOrigin(
        Number(line),
        Number(column),
      );
      if (!('fileName' in origin)) {
        return frame;
      }
      return `${join(dirname(path), origin.fileName)}:${origin.lineNumber}:${origin.columnNumber}`;
    },
  );
}

function reasonOfFailure(
  ended: Ended,
  hasSummary: boolean,
  total: number,
  passed: number,
  skips: readonly Skip[],
): string | undefined {
  if (ended.killedBecause !== undefined) {
    return ended.killedBecause;
  }
  if (ended.signalName !== null) {
    return `ended by ${ended.signalName}`;
  }
  if (!hasSummary) {
    return `printed no summary (exit code ${ended.exitCode}): is test.run() missing, or a promise never settled?`;
  }
  if (passed !== total) {
    return `${total - passed} of ${total} failed`;
  }
  if (ended.exitCode !== 0) {
    return `exit code ${ended.exitCode} although every test passed`;
  }
  if (ended.leftovers > 0) {
    return `left ${ended.leftovers} process(es) running`;
  }
  if (total === 0 && skips.length === 0) {
    return 'registers no test';
  }
  return undefined;
}
