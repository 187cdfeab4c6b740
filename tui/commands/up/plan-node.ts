import type { CommandContext } from '../command.ts';
import { type NodeOptions, nodeSettings, nodeVariables, type ServeSettings } from '../serve/node-options.ts';
import { variableName } from '../serve/node-variables.ts';
import { isFree, usualAddress } from './usual-address.ts';

/** The node that `up` would start. */
export interface NodePlan {
  readonly settings: ServeSettings;
  /** Whether any port will do, because the user gave no address. */
  readonly anyPort: boolean;
}

/** Plans a local node that keeps an admin session for its owner. @throws CommandError `usage` */
export function planNode(options: NodeOptions, shellEnv: CommandContext['shell']['env']): NodePlan {
  const env = nodeVariables(options, shellEnv);
  const anyPort = options.listen.length === 0 && (env[variableName('listen')] ?? '') === '';
  return { settings: nodeSettings(options, env, true), anyPort };
}

/** Chooses the last address of this data folder, else the default address, else a free port. */
export async function withFreePort({ settings, anyPort }: NodePlan, { note }: CommandContext): Promise<ServeSettings> {
  if (!anyPort) return settings;
  const usual = await usualAddress(settings.data);
  if (usual !== undefined) return { ...settings, listen: [usual] };
  const [address] = settings.listen as [string];
  if (await isFree(address)) return settings;
  note(`${address} is taken: the node gets a free port, and keeps it`);
  return { ...settings, listen: [address.replace(/\d+$/, '0')] };
}
