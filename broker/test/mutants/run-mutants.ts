import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { pathToFileURL } from 'node:url';
import { Command } from 'commander';
import { installMissingPackages } from '../install-system-packages.ts';
import { withRepositoryCopy } from '../rig/with-repository-copy.ts';
import { listTestFiles } from '../runner/list-test-files.ts';
import { runsCluster } from '../runner/plan-jobs.ts';
import { runPool } from '../runner/run-pool.ts';
import { killingSeedsFile, readKillingSeeds } from './killing-seeds.ts';
import { Laboratory } from './laboratory.ts';
import { filesOf, type Mutant } from './mutant.ts';

const { only = [''], table } = new Command('npm run mutants --')
  .description(
    'Puts one bug after another into a copy of the broker. Fails unless a simulator or test detects each.',
  )
  .option('--only <text...>', 'run the mutants whose names contain one of these texts')
  .option('--table <file>', 'a module that exports other `mutants`')
  .showHelpAfterError()
  .parse()
  .opts<{ only?: string[]; table?: string }>();

const { mutants }: { mutants: readonly Mutant[] } = await (table === undefined
  ? import('./mutant-table.ts')
  : import(pathToFileURL(table).href));
const chosen = mutants.filter(({ name }) => only.some((text) => name.includes(text)));

const copiesMax = 4;
const seeds = readKillingSeeds();
const testFiles = listTestFiles('.');

function fail(message: string): void {
  console.log(message);
  process.exitCode = 1;
}

/** Gives each mutant to the next laboratory that is free. Only one cluster runs at a time. */
function shareOut(
  laboratories: readonly Laboratory[],
  shared: Iterable<Mutant>,
  work: (mutant: Mutant, laboratory: Laboratory) => Promise<void>,
): Promise<void> {
  const free = [...laboratories];
  const jobs = Array.from(shared, (mutant) => ({
    isCluster: filesOf(mutant.killer, testFiles).some(runsCluster),
    async run() {
      const laboratory = free.pop()!;
      await work(mutant, laboratory).catch((error: Error) => fail(error.message));
      free.push(laboratory);
    },
  }));

  jobs.sort((a, b) => Number(b.isCluster) - Number(a.isCluster));
  return runPool(jobs, laboratories.length);
}

/** Returns the killed mutants, and updates their `seeds`. */
async function killAll(laboratories: readonly Laboratory[]): Promise<Mutant[]> {
  const killed: Mutant[] = [];
  await shareOut(laboratories, chosen, async (mutant, laboratory) => {
    const kill = await laboratory.kill(mutant, seeds[mutant.name]).catch((error: Error) => error);
    if (kill instanceof Error) {
      fail(`INVALID   ${mutant.name}\n          ${kill.message}`);
    } else if (kill === undefined) {
      fail(`SURVIVED  ${mutant.name}`);
    } else {
      console.log(`killed    ${mutant.name}\n          ${kill.detail.slice(0, 160)}`);
      killed.push(mutant);
      seeds[mutant.name] = kill.seed;
    }
  });
  return killed;
}

/** A kill proves nothing unless the same test or seed passes without the mutant. */
async function checkUnmutated(
  laboratories: readonly Laboratory[],
  killed: readonly Mutant[],
): Promise<void> {
  const distinct = new Map(
    killed.map((mutant) => [JSON.stringify([mutant.killer, seeds[mutant.name]]), mutant]),
  );
  await shareOut(laboratories, distinct.values(), async ({ name, killer }, laboratory) => {
    const kill = await laboratory.run(killer, seeds[name]);
    if (kill !== undefined) {
      fail(`FAILS WITHOUT A MUTANT  ${kill.detail}`);
    }
  });
}

function recordSeeds(): void {
  const text = `${JSON.stringify(Object.fromEntries(mutants.map(({ name }) => [name, seeds[name]])), null, 2)}\n`;
  if (table !== undefined || text === readFileSync(killingSeedsFile, 'utf8')) {
    return;
  }
  writeFileSync(killingSeedsFile, text);
  console.log(`Updated ${killingSeedsFile}. Commit it, so that the gate runs these seeds.`);
}

async function runMutants(laboratories: readonly Laboratory[]): Promise<void> {
  const typeErrors = await laboratories[0]!.typeErrors(chosen);
  if (typeErrors !== '') {
    return fail(typeErrors);
  }
  const killed = await killAll(laboratories);
  recordSeeds();
  await checkUnmutated(laboratories, killed);
  console.log(`${killed.length} of ${chosen.length} mutants killed`);
}

/** Makes one copy of the repository for each core, because a copy holds one mutant at a time. */
function runInCopies(laboratories: readonly Laboratory[]): Promise<void> {
  if (laboratories.length >= Math.min(availableParallelism(), chosen.length, copiesMax)) {
    return runMutants(laboratories);
  }
  return withRepositoryCopy((directory) =>
    runInCopies([...laboratories, new Laboratory(directory)]),
  );
}

if (chosen.length === 0) {
  fail('No mutant matches.');
} else {
  installMissingPackages('gate');
  await runInCopies([]);
}
