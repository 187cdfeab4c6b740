import { execFile } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { listTestFiles } from '../runner/list-test-files.ts';
import { runTestFile } from '../runner/run-test-file.ts';
import {
  applyMutant,
  filesOf,
  findMutant,
  type Killer,
  type Mutant,
  readMutableSources,
  type SimulatorRun,
  type Sources,
} from './mutant.ts';

/** The first failure that a killer reported. */
export interface Kill {
  readonly detail: string;
  readonly seed?: number;
}

const limitMs = 1_200_000;

const simulators = {
  standalone: { command: ['dist/broker/test/simulation/simulate.js'], seeds: 200 },
  cluster: { command: ['dist/broker/test/simulation/simulate.js', '--cluster'], seeds: 300 },
  replicas: { command: ['dist/broker/test/replication/simulate-replicas.js'], seeds: 2_000 },
};

/** Applies mutants to a built copy of the repository and runs their killers there. */
export class Laboratory {
  readonly #directory: string;
  readonly #compileCache: string;
  readonly #sources: Sources;

  constructor(directory: string) {
    this.#directory = directory;
    // A mutant changes one compiled file, and the bundle would hide that from the processes that
    // tests start.
    rmSync(join(directory, 'dist/bundle'), { recursive: true, force: true });
    this.#compileCache = join(directory, 'dist/.compile-cache');
    this.#sources = readMutableSources(directory);
  }

  /**
   * Returns the compiler's errors. A mutant that uses a stale name would crash, and look killed.
   * One compiler run checks all mutants that do not overlap.
   */
  async typeErrors(mutants: readonly Mutant[]): Promise<string> {
    const mutated = new Map(this.#sources);
    const overlapping: Mutant[] = [];
    for (const mutant of mutants) {
      if (findMutant(mutant, mutated).length === 1) {
        const { path, text } = applyMutant(mutant, mutated);
        mutated.set(path, text);
      } else if (findMutant(mutant, this.#sources).length === 1) {
        overlapping.push(mutant);
      }
    }
    for (const [path, text] of mutated) {
      writeFileSync(join(this.#directory, path), text);
    }
    const options = ['--noEmit', '--noUnusedLocals', 'false', '--noUnusedParameters', 'false'];
    const { status, output } = await this.#node(['node_modules/typescript/bin/tsc', ...options]);
    if (status !== 0) {
      return `The compiler refuses the mutants:\n${output}`;
    }
    return overlapping.length === 0 ? '' : this.typeErrors(overlapping);
  }

  /**
   * Runs the killer against the mutant. A simulator tries `lastSeed` first. Resolves with undefined
   * if it survives.
   */
  async kill(mutant: Mutant, lastSeed?: number): Promise<Kill | undefined> {
    const { path, text } = applyMutant(mutant, this.#sources);
    const compiled = join(this.#directory, 'dist', path.replace(/\.ts$/, '.js'));
    const original = readFileSync(compiled);
    writeFileSync(compiled, stripTypeScriptTypes(text).replace(/('\.\.?\/[^']+)\.ts'/g, "$1.js'"));
    try {
      const again = lastSeed === undefined ? undefined : await this.run(mutant.killer, lastSeed);
      return again ?? (await this.run(mutant.killer));
    } finally {
      writeFileSync(compiled, original);
    }
  }

  /** With `seed`, a simulator runs only that seed. */
  async run(killer: Killer, seed?: number): Promise<Kill | undefined> {
    if (!('simulator' in killer)) {
      return this.#test(killer);
    }
    return seed === undefined
      ? this.#simulate(killer, 1)
      : this.#simulate({ ...killer, seeds: 1 }, seed);
  }

  async #simulate(run: SimulatorRun, from: number): Promise<Kill | undefined> {
    const { simulator, profile, seeds = simulators[simulator].seeds } = run;
    const options = ['--from', `${from}`, '--seeds', `${seeds}`, '--until-anomaly'];
    if (profile) {
      options.push('--profile', profile);
    }
    // The heap limit ends a mutant that allocates in an endless loop.
    const { status, output } = await this.#node([
      '--max-old-space-size=1024',
      ...simulators[simulator].command,
      ...options,
    ]);
    const found = /^seed (\d+): .*/m.exec(output);
    if (found) {
      return { detail: `${simulator}, ${found[0]}`, seed: Number(found[1]) };
    }
    if (status === 0) {
      return undefined;
    }
    throw new Error(
      `The simulator exited with ${status} and reported no anomaly:\n${output.slice(-2_000)}`,
    );
  }

  async #test(killer: Killer): Promise<Kill | undefined> {
    const variables = 'matrixColumn' in killer ? { FAILURE: killer.matrixColumn } : {};
    const files = filesOf(killer, listTestFiles(this.#directory));
    if (files.length === 0) {
      throw new Error('No test file matches. Update `killer` in the table.');
    }

    for (const { source, program } of files) {
      const { failure, output } = await runTestFile(join(this.#directory, program), {
        limitMs,
        root: this.#directory,
        variables,
        compileCache: this.#compileCache,
      });
      if (failure === undefined) {
        continue;
      }
      // uvu prints titles last, so only a cross shows a failure if a later test hangs.
      const title = /FAIL\s+(.*)/.exec(output)?.[1] ?? /✘/.exec(output)?.[0];
      if (title === undefined) {
        throw new Error(`${source} ${failure}:\n${output.slice(-2_000)}`);
      }
      return { detail: `${source}: ${title}` };
    }
    return undefined;
  }

  #node(
    args: readonly string[],
  ): Promise<{ readonly status: number | null; readonly output: string }> {
    const env = { ...process.env, NODE_COMPILE_CACHE: this.#compileCache };
    const options = { cwd: this.#directory, env, timeout: limitMs, killSignal: 'SIGKILL' } as const;
    return new Promise((resolve) => {
      const child = execFile(process.execPath, args, options, (_error, stdout, stderr) =>
        resolve({ status: child.exitCode, output: stdout + stderr }),
      );
    });
  }
}
