// Asks or warns when a change of options deletes messages.
import type { UpdatePreview } from '../client/client.ts';
import { hasErrorCode } from '../operations/has-error-code.ts';
import type { CommandContext } from './command.ts';

/** The answer on the screen that makes such a change. */
export const lossAnswer = 'Change the options, and delete them';

/** Returns the question for the screen. Undefined if the change deletes nothing. */
export async function lossQuestion(preview: Promise<UpdatePreview>): Promise<string | undefined> {
  try {
    const { warning } = await preview;
    return warning && `${warning} Change the options?`;
  } catch (error) {
    // A new subscription has no messages.
    if (hasErrorCode(error, 'subscription_not_found')) {
      return undefined;
    }
    throw error;
  }
}

/** Makes a change, and warns in a shell if it deletes messages. The screen has asked instead. */
export async function warnOfLoss<Result>(
  { screen, note }: CommandContext,
  preview: () => Promise<UpdatePreview>,
  change: () => Promise<Result>,
): Promise<Result> {
  if (screen) {
    return change();
  }

  // If the change is not valid, its own call says why.
  const found = await preview().catch(() => undefined);
  const result = await change();
  if (found?.warning) {
    note(`Warning: ${found.warning}`);
  }
  return result;
}
