// The rows of `distance` in which a relay is between a program and its database.
import type { Scale } from '../harness/benchmark.ts';
import {
  type Database,
  type Program,
  type Server,
  type Store,
  startServer,
} from './compared-programs.ts';
import { startRelay } from './relay.ts';
import { type Cell, inOrderOf, type Measurement, type Results } from './results.ts';
import {
  type MeasuredRun,
  type RelayedSide,
  type StoreWorkload,
  storeWorkloads,
} from './store-workloads.ts';

/** A program on a store. */
export interface Entrant {
  readonly program: Program;
  readonly store: Store;
}

/** The servers and sides of a run. Each starts at its first use. */
class Sides extends AsyncDisposableStack {
  readonly started = new Map<Entrant, RelayedSide>();
  readonly #servers = new Map<Store, Server>();

  async get(entrant: Entrant): Promise<RelayedSide> {
    if (!this.started.has(entrant)) {
      const database = entrant.store.server && (await this.#createDatabase(entrant.store));
      const side = await entrant.program.start(this, database);
      this.started.set(entrant, { ...side, relay: database?.relay });
    }
    return this.started.get(entrant)!;
  }

  async #createDatabase(store: Store): Promise<Database> {
    const server = this.#servers.get(store) ?? (await startServer(store, this));
    this.#servers.set(store, server);

    const name = await server.createDatabase();
    const relay = this.use(await startRelay(server.port));
    return { server, name, relay, url: server.url(name, relay.host) };
  }
}

/** A cell that is being measured. */
interface Planned {
  readonly cell: Cell;
  readonly delayMs: number;
  readonly side: RelayedSide;
  readonly run: MeasuredRun;
}

/** Measures the cells that `--only` asks for. Returns the durability settings of each store. */
export async function measureStores(
  entrants: readonly Entrant[],
  scale: Scale,
  results: Results,
): Promise<Record<string, string>> {
  await using sides = new Sides();
  for (const work of storeWorkloads) {
    const planned = await plan(work, entrants, { sides, scale, results });
    for (const side of new Set(planned.map(({ side }) => side))) {
      await work.prepare?.(side, scale);
    }
    for (const group of Map.groupBy(planned, ({ delayMs }) => delayMs).values()) {
      scale.logProgress(group[0]!.cell.title);
      await runAlternately(group, work.rounds(scale), results);
    }
  }

  const durability: Record<string, string> = {};
  for (const [{ store }, side] of sides.started) {
    for (const [name, value] of Object.entries(side.durability ?? {})) {
      durability[name === 'weak' ? name : `${store.name}.${name}`] = value;
    }
  }
  return durability;
}

async function plan(
  work: StoreWorkload,
  entrants: readonly Entrant[],
  { sides, scale, results }: { sides: Sides; scale: Scale; results: Results },
): Promise<Planned[]> {
  const planned: Planned[] = [];
  for (const delayMs of work.delaysMs) {
    const title = `${work.title}, ${delayMs} ms away`;
    for (const entrant of entrants) {
      const { program, store } = entrant;
      const cell = { title, program: program.name, store };
      const canBeThatFar = delayMs === 0 || store.server !== undefined;
      if (canBeThatFar && work.kinds.includes(program.kind) && results.wants(cell)) {
        if (planned.length === 0) {
          scale.logProgress(`preparing ${work.title}`);
        }
        const side = await sides.get(entrant);
        planned.push({ cell, delayMs, side, run: await work.plan(side, scale, delayMs) });
      }
    }
  }
  return planned;
}

async function runAlternately(group: readonly Planned[], rounds: number, results: Results) {
  const measurements = new Map<Cell, Measurement[]>();
  for (let round = 0; round < rounds; round++) {
    for (const { cell, delayMs, side, run } of inOrderOf(round, group)) {
      side.relay?.delay(delayMs);
      measurements.set(cell, await run());
      side.relay?.delay(0);
    }
  }

  for (const [cell, own] of measurements) {
    results.add(cell, own);
  }
}
