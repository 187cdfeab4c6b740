// Logging in, registering, and connecting the screen to a context.

import { limits } from '../../../../proto/limits.ts';
import { nameProblem } from '../../../../proto/shared/text/pattern-descriptions.ts';
import { connect } from '../../../client/client.ts';
import { ContextStore } from '../../../client/internal.ts';
import { FieldError, type FormValues } from '../../../commands/command-form.ts';
import {
  commandForms,
  type LoggedIn,
  type VerifiedBroker,
} from '../../../commands/command-form-registry.ts';
import { markOfContext } from '../../../operations/list-saved-contexts.ts';
import { callAsOwner } from '../../broker-connection.ts';
import { formField, openForm } from '../../dialogs/form.ts';
import type { Screen } from '../../screen.ts';

/** Connects to a saved context, and returns its screen. The default of shells stays as it is. */
export async function connectTo(
  screen: Screen,
  contextName: string,
  signal: AbortSignal,
): Promise<Screen> {
  screen.activity.mustBeIdle();
  const { options, view } = screen;
  const own = contextName === options.contextName && !options.hasNoLogin ? options : undefined;
  const keepsView = view?.name !== 'contexts' && options.view !== undefined;
  return await callAsOwner(async () => {
    const client = await connect({ context: contextName, onOutage() {} });
    try {
      const { username } = await client.users.me({ signal, timeoutMs: 5_000 });
      const mark = await markOfContext(contextName);
      const { current = contextName } = await new ContextStore().read();
      signal.throwIfAborted();

      const broker = { ...own, client, contextName, mark, close: () => client.close() };
      const next = screen.connect(broker, keepsView ? view : undefined);
      const shells =
        current === contextName ? '' : ` Shells stay with ${current}. 6 lists all contexts.`;
      next.activity.report(
        'ok',
        `This screen is connected to ${contextName} as ${username}.${shells}`,
      );
      return next;
    } catch (error) {
      await client.close();
      throw error;
    }
  }, own?.logInAsOwner);
}

interface LoginForm {
  /** Whether the account is created first. */
  readonly isNew?: boolean;
  readonly username?: string | undefined;
}

/** Opens the form that logs in. The login saves the target as a context. */
export function openLogin(
  screen: Screen,
  target: VerifiedBroker['target'],
  { isNew = false, username = '' }: LoginForm = {},
): void {
  const steps = isNew ? [commandForms.register, commandForms.login] : [commandForms.login];
  /** The user that this form has created. After a failed login, Enter repeats only the login. */
  let registered: string | undefined;

  const submit = async (
    { repeated, ...values }: FormValues,
    signal: AbortSignal,
  ): Promise<void> => {
    const problem = nameProblem(limits.usernamePattern, values.username!.trim());
    if (problem !== undefined) {
      throw new FieldError('username', problem);
    }
    if (isNew && repeated !== values.password) {
      throw new FieldError('repeated', 'The two passwords differ.');
    }
    screen.activity.mustBeIdle();

    if (isNew && registered !== values.username) {
      await commandForms.register.prepare(values).run(undefined, { ...target, signal });
      registered = values.username;
    }
    const { rows, sentence } = await commandForms.login
      .prepare(values)
      .run(undefined, { ...target, signal });
    signal.throwIfAborted();

    const { context } = rows[0] as LoggedIn;
    const { activity } = await connectTo(screen, context, signal);
    for (const step of steps) {
      const command = step.prepare(values, {}, { context }).shellText;
      activity.record({ tone: 'ok', text: sentence, command });
    }
  };

  const repeat = formField('repeated', 'Repeat', 'The same password again', { kind: 'secret' });
  openForm(screen, {
    title: isNew ? `Register on ${target.context}` : `Log in to ${target.context}`,
    fields: isNew ? [...commandForms.register.fields, repeat] : commandForms.login.fields,
    values: { username },
    submit,
  });
}
