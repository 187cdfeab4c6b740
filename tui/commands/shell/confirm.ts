import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { flag } from '../option.ts';
import { safeText } from '../print/safe-text.ts';
import { canAsk } from './shell.ts';

export const confirmFlag = flag('Do not ask; needed without a terminal', { short: 'y' });

/**
 * Confirms a destructive action: asks at a terminal, and requires --yes elsewhere. Calls `question` only if it asks.
 * @throws CommandError `not_confirmed`
 */
export async function confirm(
  { shell, signal }: CommandContext,
  yes: boolean,
  question: () => string | Promise<string>,
): Promise<void> {
  if (yes) return;
  if (!canAsk(shell)) throw new CommandError('not_confirmed', 'Without a terminal, this needs --yes.');
  const answer = await shell.ask(`${safeText(await question())} [y/N] `, signal);
  if (/^y(es)?$/i.test(answer?.trim() ?? '')) return;
  throw new CommandError('not_confirmed', 'Nothing was changed.');
}
