import {
  allStores,
  bareInsert,
  nodeOf,
  type Program,
  postgres,
  type Store,
} from './distance/compared-programs.ts';
import { measureFarWorker } from './distance/far-worker.ts';
import { graphileWorkers } from './distance/graphile-worker.ts';
import { measureOpenTransaction } from './distance/open-transaction.ts';
import { timeEcho } from './distance/relay.ts';
import { Results } from './distance/results.ts';
import { measureStores } from './distance/store-rows.ts';
import type { Benchmark, BenchResult, Finding, Scale } from './harness/benchmark.ts';
import { loadCheckout, loadRelease, thisCheckout } from './rivals/chasqui.ts';
import { findProgram } from './rivals/rival.ts';

export const stores: Benchmark = {
  name: 'stores',
  asks: 'Sends and jobs on each store, with the database 0 to 60 ms away',
  run: (scale) => compareStores([nodeOf(thisCheckout, scale)], scale, new Results(scale)),
};

export const distance: Benchmark = {
  name: 'distance',
  asks: 'The work of stores beside the previous release, a bare INSERT and Graphile Worker; an open transaction; a far worker',
  async run(scale) {
    const others = await Promise.all((scale.against ?? []).map(loadCheckout));
    const checkouts = [thisCheckout, await loadRelease(), ...others];
    const results = new Results(scale);

    await measureFarWorker(checkouts, scale, results);
    if (isInstalled(postgres)) {
      await measureOpenTransaction(checkouts, scale, results);
    }
    const nodes = checkouts.map((checkout) => nodeOf(checkout, scale));
    return compareStores([...nodes, bareInsert, ...graphileWorkers], scale, results);
  },
};

/** Measures the programs on the installed stores. The table also has the earlier `results`. */
async function compareStores(
  programs: readonly Program[],
  scale: Scale,
  results: Results,
): Promise<BenchResult> {
  const installed = allStores.filter(isInstalled);
  const entrants = installed.flatMap((store) =>
    programs.filter(({ stores }) => stores.includes(store)).map((program) => ({ program, store })),
  );
  const durability = await measureStores(entrants, scale, results);

  const findings: Finding[] = [];
  for (const delayMs of [0, 1, 10, 60]) {
    const value = await timeEcho(delayMs, scale.seconds / 8);
    findings.push({ what: `an echo through the relay, ${delayMs} ms away`, value, unit: 'ms' });
  }

  const missing = allStores.filter((store) => !installed.includes(store));
  const remarks = [
    'Messages have 1 KiB. A ratio of latencies compares the medians.',
    ...missing.map(
      ({ name, server }) => `${name} is left out, because ${server!.program} is not installed.`,
    ),
  ];
  return { rows: [], findings, table: results.table(installed), remarks, durability };
}

function isInstalled({ server }: Store): boolean {
  return server === undefined || findProgram(server.program) !== undefined;
}
