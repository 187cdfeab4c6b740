// Asks before a change of options deletes messages.
import type { CommandContext } from './command.ts';
import { CommandError } from './command-error.ts';
import { confirmFlag, requireYes } from './confirm.ts';
import { canAsk } from './shell/shell.ts';

export const lossFlag = {
  ...confirmFlag,
  describe: 'Do not ask if the change deletes messages; needed for that without a terminal',
};

/** The answer on the screen that makes such a change. */
export const lossAnswer = 'Change the options, and delete them';

/** Returns the question for a change with this warning. Undefined if there is none. */
export const lossQuestion = (warning: string | undefined): string | undefined =>
  warning && `${warning} Change the options?`;

/**
 * Gets the user's consent in a shell, if `findWarning` says that a change deletes messages. The
 * screen has asked already.
 * @throws CommandError `not_confirmed`
 */
export async function confirmLoss(
  context: CommandContext,
  hasYes: boolean,
  findWarning: () => string | undefined | Promise<string | undefined>,
): Promise<void> {
  const warning = context.screen ? undefined : await findWarning();
  if (warning === undefined) {
    return;
  }
  if (hasYes) {
    context.note(`Warning: ${warning}`);
  } else if (canAsk(context.shell)) {
    await requireYes(lossQuestion(warning)!, context);
  } else {
    const advice = 'Nothing was changed. To go ahead without a terminal, add --yes.';
    throw new CommandError('not_confirmed', `${warning} ${advice}`);
  }
}
