import type { CommandTarget } from '../../text/suggested-commands.ts';
import type { CommandContext } from '../command.ts';

/**
 * The broker that a running command was asked to use. A variable becomes an option, because it may
 * have been set for this one command.
 */
export function connectionTargetOf({
  common,
  shell: { env },
}: Pick<CommandContext, 'common' | 'shell'>): CommandTarget {
  const ca = common.ca ?? env.CHASQUI_CA;
  if (common.url !== undefined || common.context !== undefined) {
    return { context: common.context, url: common.url, ca };
  }
  return env.CHASQUI_URL ? { url: env.CHASQUI_URL, ca } : { context: env.CHASQUI_CONTEXT, ca };
}
