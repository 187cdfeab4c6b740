// The rows of `distance` with PostgreSQL's CPU time for a commit beside an open write transaction.
// Such a transaction keeps all old versions of a row that each commit updates.
import { queue } from '../bench-broker.ts';
import type { Scale } from '../harness/benchmark.ts';
import { measure, sumTimes } from '../harness/measure.ts';
import { whole } from '../harness/report.ts';
import { keepSending } from '../harness/traffic.ts';
import { type Checkout, queueCalls } from '../rivals/chasqui.ts';
import { payload } from '../steady/load.ts';
import { postgres, startNode, startServer } from './compared-programs.ts';
import type { Cell, Results } from './results.ts';

/**
 * Each checkout has its own server. They commit at the same time, until they reach the count or the
 * time limit. Only the samples before and after are taken one by one.
 */
export async function measureOpenTransaction(
  checkouts: readonly Checkout[],
  scale: Scale,
  results: Results,
): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const sides = [];
  for (const checkout of checkouts) {
    const cell: Cell = { title: 'an open transaction', program: checkout.name, store: postgres };
    if (results.wants(cell)) {
      scale.logProgress(`${cell.title}, ${cell.program}`);
      const side = await startBesideTransaction(checkout, scale, stack);
      sides.push({ ...side, cell, firstMs: await side.sample() });
    }
  }

  const limits = { messages: 120_000, seconds: 30 * scale.seconds };
  await Promise.all(sides.map((side) => side.send(limits)));

  for (const { cell, firstMs, sample, countCommits } of sides) {
    const commits = await countCommits();
    const lastMs = await sample();
    results.add(cell, [
      { unit: 'commits beside it', value: commits, text: whole(commits) },
      { unit: 'CPU ms per commit at first', value: firstMs },
      { unit: 'CPU ms per commit at last', value: lastMs },
      { unit: 'last : first', value: lastMs / firstMs },
    ]);
  }
}

async function startBesideTransaction(
  checkout: Checkout,
  scale: Scale,
  stack: AsyncDisposableStack,
) {
  const server = await startServer(postgres, stack);
  const { client } = await startNode(checkout, stack, server.url(await server.createDatabase()));
  const calls = queueCalls(client, queue);
  const send = (limits: { messages: number; seconds?: number }) =>
    keepSending(() => calls.send(payload), { inFlight: 1, ...limits });
  await send({ messages: scale.warmUp / 100 });

  // A transaction counts as a writer once it has an id. Each later commit takes the next id.
  const takeId = 'select txid_current() as id';
  const idOf = ([row]: readonly unknown[]) => Number((row as { id: string }).id);
  const open = stack.adopt(await server.openSession('postgres'), (session) => session.end());
  await open.ask('begin');
  const firstId = idOf(await open.ask(takeId));
  const countCommits = async () => idOf(await server.ask('postgres', takeId)) - firstId;

  const processes = [{ pid: server.process.pid, name: 'postgres', ask: async () => '' }];
  /** Returns the server's CPU time for the commit of one send, in ms. */
  const sample = async () => {
    const { nodeMicros } = await measure({ processes, profileFolder: undefined }, 'commits', () =>
      send({ messages: 250 * scale.seconds }),
    );
    return sumTimes(nodeMicros) / 1_000;
  };
  return { send, sample, countCommits };
}
