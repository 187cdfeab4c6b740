// Logging in, registering, and connecting the screen to a context.
import { connect } from '../../../client/client.ts';
import { ContextStore } from '../../../client/internal.ts';
import { FieldError, type Values } from '../../../commands/verb.ts';
import { type LoggedIn, verbs } from '../../../commands/verbs.ts';
import { listContexts, markOfContext } from '../../../operations/saved-contexts.ts';
import { asOwner } from '../../broker-connection.ts';
import { formField, openForm } from '../../dialogs/form.ts';
import type { Choice } from '../../dialogs/question.ts';
import type { Screen } from '../../screen.ts';

/** Connects this screen to a saved context. The default of shells stays as it is. */
export async function connectTo(
  screen: Screen,
  contextName: string,
  signal: AbortSignal,
): Promise<void> {
  screen.activity.mustBeIdle();
  const own = contextName === screen.options.contextName ? screen.options : undefined;
  await asOwner(async () => {
    const client = await connect({ context: contextName, onOutage() {} });
    try {
      const { username } = await client.users.me({ signal, timeoutMs: 5_000 });
      const mark = await markOfContext(contextName);
      const { current = contextName } = await new ContextStore().read();
      signal.throwIfAborted();
      void screen.connect({ ...own, client, contextName, mark, close: () => client.close() });
      if (screen.view?.name === 'contexts' || screen.options.view === undefined) {
        screen.view = undefined;
      }
      const shells =
        current === contextName ? '' : ` Shells stay with ${current}. 6 lists all contexts.`;
      screen.activity.tell(
        'ok',
        `This screen is connected to ${contextName} as ${username}.${shells}`,
      );
    } catch (error) {
      await client.close();
      throw error;
    }
  }, own?.logInAsOwner);
}

/** The two ways into a broker for a user without a session. */
export const loginChoices = (screen: Screen, context: string): Choice[] => [
  { label: 'Log in', run: () => openLogin(screen, context) },
  { label: 'Register', run: () => openLogin(screen, context, true) },
];

/** Opens the form that logs in. With `isNew`, it creates the account first. */
export function openLogin(screen: Screen, context: string, isNew = false): void {
  const { unsaved } = screen.options;
  const opened = unsaved?.name === context ? unsaved.context : undefined;
  const submit = async ({ repeated, ...values }: Values, signal: AbortSignal): Promise<void> => {
    if (isNew && repeated !== values.password) {
      throw new FieldError('repeated', 'The two passwords differ.');
    }
    const isSaved = (await listContexts(new ContextStore())).some(({ name }) => name === context);
    const where = {
      signal,
      context,
      ...(!isSaved && { url: opened?.nodes.join(','), ca: opened?.ca }),
    };
    let used = context;
    for (const verb of isNew ? [verbs.register, verbs.login] : [verbs.login]) {
      const call = verb.prepare(values);
      const { sentence, rows } = await call.run(undefined, where);
      if (verb === verbs.login) {
        used = (rows[0] as LoggedIn).context;
      }
      screen.activity.record({
        tone: 'ok',
        text: sentence,
        command: verb.prepare(values, {}, { context: used }).shellText,
      });
    }
    await connectTo(screen, used, signal);
  };

  const repeat = formField('repeated', 'Repeat', 'The same password again', { kind: 'secret' });
  openForm(screen, {
    title: isNew ? `Register on ${context}` : `Log in to ${context}`,
    fields: isNew ? [...verbs.register.fields, repeat] : verbs.login.fields,
    values: { username: (!isNew && opened?.username) || '' },
    submit,
  });
}
