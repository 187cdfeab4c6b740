import { type AccessRule, accessTable } from '../../proto/access-table.ts';
import { accessDeniedText, noTokenText } from '../../proto/shared/text/access-denied-text.ts';
import { safeText } from '../text/safe-text.ts';
import type { AnyCommand, CommandContext, Invocation, RequiredPermission } from './command.ts';
import { CommandError } from './command-error.ts';
import { type ArgumentSet, flag, type OptionSet } from './option.ts';
import { canAsk } from './shell/shell.ts';

export const confirmFlag = flag('Do not ask; needed without a terminal', {
  short: 'y',
  shellOnly: true,
});

/**
 * Asks the user to confirm a command, after checking the user's permissions. Without a terminal,
 * requires --yes.
 * @throws CommandError `not_confirmed`, `forbidden`
 */
export async function confirm(
  command: AnyCommand,
  invocation: Invocation<ArgumentSet, OptionSet>,
): Promise<void> {
  const { args, options, context } = invocation;
  if (options.yes) {
    return;
  }
  if (!canAsk(context.shell)) {
    throw new CommandError('not_confirmed', 'Without a terminal, this needs --yes.');
  }
  const question = (await command.question?.(invocation)) ?? `${command.summary}?`;
  if (command.needs) {
    await requirePermission(command.needs(args), context);
  }
  await requireYes(question, context);
}

/** Asks a question in the terminal. @throws CommandError `not_confirmed` unless the user agrees */
export async function requireYes(question: string, context: CommandContext): Promise<void> {
  const answer = await context.shell.ask(`${safeText(question)} [y/N] `, context.signal);
  if (!/^y(es)?$/i.test(answer?.trim() ?? '')) {
    throw new CommandError('not_confirmed', 'Nothing was changed.');
  }
}

const plans = new WeakMap<object, unknown>();

/**
 * Reads the things that a command will act on, once for its `question` and its `run`. A second
 * reading could find things that the user has not seen. Both get the same `args` object, so it is
 * the key.
 */
export async function planOnce<Plan>(args: object, read: () => Promise<Plan>): Promise<Plan> {
  if (!plans.has(args)) {
    plans.set(args, await read());
  }
  return plans.get(args) as Plan;
}

export async function requirePermission(
  need: RequiredPermission,
  context: CommandContext,
): Promise<void> {
  const refusal = await permissionRefusalOf(need, context);
  if (refusal !== undefined) {
    throw new CommandError('forbidden', refusal);
  }
}

const permissionsTimeoutMs = 1_000;

/**
 * Checks a permission before a command runs, and returns a sentence if the user lacks it. Returns
 * undefined if it is granted or unknown, because the broker checks the real call anyway.
 */
export async function permissionRefusalOf(
  { action, kind, name }: RequiredPermission,
  context: CommandContext,
): Promise<string | undefined> {
  const { who, right }: AccessRule = accessTable[action];
  // The name may still be empty in a form.
  if (!name && (kind !== undefined || who === 'owner')) {
    return undefined;
  }
  const { users } = await context.client();
  const call = { ...context.call, timeoutMs: permissionsTimeoutMs };
  const permissions = await users.rights({ kind, name }, call).catch(() => undefined);
  if (permissions === undefined || permissions.actions.includes(action)) {
    return undefined;
  }
  if (who === 'ifShared' && permissions.whyNotConsume !== undefined) {
    return permissions.whyNotConsume;
  }
  if (permissions.token === undefined) {
    // The node leaves the owner out if there is none, or if the user may not see the thing.
    const owner = permissions.owner ?? (permissions.actions.includes('see') ? '' : undefined);
    return accessDeniedText(action, { name: name ?? '', owner });
  }
  return right === undefined
    ? noTokenText(action)
    : `The token ${permissions.token} may not do this.`;
}
