import { withPower } from '../power/powered-nodes.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';
import { Random } from '../simulation/random.ts';
import { prepareStorm, runCrashStorm, type StormReport } from './crash-storm.ts';

type Environment = Readonly<Record<string, string>>;

/**
 * Simulates repeated power cuts on a node under load. Each loses all or a random part of the
 * unsynced writes.
 */
export function cutPowerAgainAndAgain(
  cuts: number,
  seed: number,
  environment: Environment = {},
): Promise<StormReport> {
  return withNodeProcess({}, (node) => stormWithCuts([node], node.token, cuts, seed, environment));
}

/** Cuts the power of these nodes at once, again and again, while clients use them. */
export async function stormWithCuts(
  nodes: readonly NodeProcess[],
  token: string,
  cuts: number,
  seed: number,
  environment: Environment,
): Promise<StormReport> {
  const log = () => nodes.map((node) => node.output).join('\n');
  const target = { addresses: nodes.map(({ address }) => address), token, log };
  await prepareStorm(target);
  const random = new Random(seed).fork();
  return withPower(nodes, environment, (powered) =>
    runCrashStorm({ ...target, interrupt: () => powered.cut(random) }, cuts, seed),
  );
}
