import { pathToFileURL } from 'node:url';
import { Command } from 'commander';
import { withRepositoryCopy } from '../rig/with-repository-copy.ts';
import { Laboratory } from './laboratory.ts';
import type { Killer, Mutant } from './mutant.ts';

const { only = [''], table } = new Command('npm run mutants --')
  .description('Puts one bug after another into a copy of the broker. Fails unless a simulator or test detects each.')
  .option('--only <text...>', 'run the mutants whose names contain one of these texts')
  .option('--table <file>', 'a module that exports other `mutants`')
  .showHelpAfterError()
  .parse()
  .opts<{ only?: string[]; table?: string }>();

const { mutants }: { mutants: readonly Mutant[] } = await (table === undefined
  ? import('./mutant-table.ts')
  : import(pathToFileURL(table).href));
const chosen = mutants.filter(({ name }) => only.some((text) => name.includes(text)));

function fail(message: string): void {
  console.log(message);
  process.exitCode = 1;
}

/** Returns the killer of each killed mutant. A simulator's `seeds` end at the seed that killed. */
async function killAll(laboratory: Laboratory): Promise<Killer[]> {
  const killers: Killer[] = [];
  for (const mutant of chosen) {
    const kill = await laboratory.kill(mutant).catch((error: Error) => error);
    if (kill instanceof Error) fail(`INVALID   ${mutant.name}\n          ${kill.message}`);
    else if (kill === undefined) fail(`SURVIVED  ${mutant.name}`);
    else {
      console.log(`killed    ${mutant.name}\n          ${kill.detail.slice(0, 160)}`);
      killers.push(kill.seed === undefined ? mutant.killer : { ...mutant.killer, seeds: kill.seed });
    }
  }
  return killers;
}

/** A kill proves nothing unless the same check passes without the mutant. */
async function checkUnmutated(laboratory: Laboratory, killers: readonly Killer[]): Promise<void> {
  const nameOf = (killer: Killer) => ('test' in killer ? killer.test : `${killer.simulator} ${killer.profile}`);
  const seedsOf = (killer: Killer) => ('test' in killer ? 0 : (killer.seeds ?? 0));
  for (const group of Map.groupBy(killers, nameOf).values()) {
    const [longest] = group.toSorted((a, b) => seedsOf(b) - seedsOf(a));
    const kill = await laboratory.run(longest!);
    if (kill !== undefined) fail(`FAILS WITHOUT A MUTANT  ${kill.detail}`);
  }
}

async function runMutants(laboratory: Laboratory): Promise<void> {
  const typeErrors = laboratory.typeErrors(chosen);
  if (typeErrors !== '') return fail(typeErrors);
  const killers = await killAll(laboratory);
  await checkUnmutated(laboratory, killers);
  console.log(`${killers.length} of ${chosen.length} mutants killed`);
}

if (chosen.length === 0) fail('No mutant matches.');
else await withRepositoryCopy((folder) => runMutants(new Laboratory(folder)));
