import { parseArguments } from '../../../tui/commands/parse-arguments.ts';
import { loadCommands, nouns } from '../../../tui/commands/registry.ts';
import {
  type NodeOptions,
  nodeSettings,
  nodeVariables,
} from '../../../tui/commands/serve/node-options.ts';
import type { NodeSettings } from '../../main.ts';

/**
 * The node settings that a command line gives. Throws for wrong usage, or if the command starts no
 * node.
 */
export async function serveSettings(
  words: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<NodeSettings> {
  const commands = await loadCommands(['serve']);
  const parsed = parseArguments(words, { version: '0', commands, nouns }, 80);
  if (parsed.kind !== 'run' || parsed.command.name !== 'serve') {
    throw new Error(`no node: chasqui ${words.join(' ')}`);
  }
  const options = parsed.options as NodeOptions & { readonly localAdmin: boolean };
  return nodeSettings(options, nodeVariables({ config: 'none' }, env), options.localAdmin);
}
