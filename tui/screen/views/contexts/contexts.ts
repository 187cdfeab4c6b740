import { connect } from '../../../client/client.ts';
import { ContextStore } from '../../../client/internal.ts';
import { FieldError, type Values } from '../../../commands/verb.ts';
import { type LoggedIn, verbs } from '../../../commands/verbs.ts';
import {
  type ListedContext,
  listContexts,
  markOfContext,
} from '../../../operations/saved-contexts.ts';
import { asOwner, isLoggedOut } from '../../broker-connection.ts';
import { formField, openForm } from '../../dialogs/form.ts';
import { nameColumn } from '../../lists/columns.ts';
import { List } from '../../lists/list.ts';
import { type Action, type Page, withSpare } from '../../page.ts';
import { verbAction } from '../../run-verb.ts';
import type { Screen, ScreenView } from '../../screen.ts';
import { overviewPane } from '../home/overview-pane.ts';

export const contextsView: ScreenView = {
  name: 'contexts',
  open: (screen) => {
    const list = contextList(screen);
    return {
      layout: (area) =>
        withSpare([[list, area]], Math.max(8, list.rows.length + 3), overviewPane(screen)),
      select: (name) => list.select(name),
    };
  },
  watch: (screen) => screen.keep(loginWatcher)(),
  commands: (screen, typed) => [
    addAction(screen),
    { name: 'login', label: 'log in', run: () => openLogin(screen, shownName(screen)) },
    {
      name: 'register',
      label: 'create an account',
      run: () => openLogin(screen, shownName(screen), true),
    },
    ...(typed === '' ? [] : (screen.read('palette contexts', saved).value ?? [])).flatMap(
      (context) =>
        contextActions(screen, context)
          .filter(({ name }) => name === 'context go' || typed.startsWith(`${name} `))
          .map((action) => ({ ...action, key: undefined, name: `${action.name} ${context.name}` })),
    ),
  ],
};

const saved = async () =>
  (await listContexts(new ContextStore())).toSorted((a, b) => a.name.localeCompare(b.name));
const shownName = ({ connection }: Screen): string => connection.broker.contextName;

function contextList(screen: Screen): List<ListedContext> {
  const joined = (...parts: (string | false | undefined)[]) => parts.filter(Boolean).join(', ');
  return new List<ListedContext>(screen, {
    title: 'Contexts',
    noun: 'context',
    order: 'name',
    id: ({ name }) => name,
    rows: () => screen.read('contexts', saved, { everyMs: 2_000 }),
    searchText: ({ name, nodes, username = '' }) => `${name} ${username} ${nodes}`,
    columns: [
      nameColumn(({ name }) => name),
      {
        title: 'used by',
        text: ({ name, current }) =>
          joined(name === shownName(screen) && 'screen', current && 'shells'),
        token: () => 'ok',
      },
      {
        title: 'user',
        drop: 1,
        text: ({ loggedIn, username = '' }) => (loggedIn ? username : 'logged out'),
      },
      {
        title: 'mark',
        drop: 2,
        text: (context) => joined(context.color, context.protected && 'protected'),
        token: ({ color }) => color && `context-${color}`,
      },
      {
        title: 'nodes',
        cut: 'end',
        text: ({ nodes }) => nodes.join(', ').replaceAll('http://', ''),
      },
    ],
    empty: () => [
      'No contexts yet.',
      'A context is a saved connection to a broker.',
      '',
      'c  add a context',
    ],
    actions: (context) => [
      ...(context ? contextActions(screen, context) : []),
      { ...addAction(screen), key: 'create' },
    ],
  });
}

/** Contexts are files on this machine, so they can be changed while no broker answers. */
const local = ({ options }: Screen) => ({ changes: options.isReadOnly === true, inFooter: true });

const addAction = (screen: Screen): Action =>
  verbAction(screen, {
    ...local(screen),
    verb: 'context add',
    label: 'add',
    form: {},
    onDone: (_, { context }) => screen.show('contexts', context?.trim()),
  });

function contextActions(
  screen: Screen,
  { name, current, protected: isProtected = false }: ListedContext,
): Action[] {
  const common = { ...local(screen), values: { context: name } };
  const go: Action['run'] = (signal) =>
    connectTo(screen, name, signal).catch((error: unknown) =>
      isLoggedOut(error) ? openLogin(screen, name) : Promise.reject(error),
    );
  const showMark = async (): Promise<void> => {
    screen.connection.mark = await markOfContext(shownName(screen));
  };
  return [
    { key: 'open', name: 'context go', label: 'connect', inFooter: true, run: go },
    verbAction(screen, {
      ...common,
      verb: 'context use',
      key: 'useContext',
      label: 'use in shells',
      refusal: current && `Shells already use ${name}.`,
    }),
    verbAction(screen, {
      ...common,
      verb: 'context mark',
      key: 'options',
      label: 'mark',
      form: { title: `Mark ${name}` },
      onDone: showMark,
    }),
    verbAction(screen, {
      ...common,
      verb: 'context rm',
      key: 'delete',
      label: 'forget',
      isProtected,
      refusal:
        name === shownName(screen) && `This screen uses ${name}. Connect to another context first.`,
    }),
    { name: 'login', label: 'log in', run: () => openLogin(screen, name) },
  ];
}

/** Connects this screen to a saved context. The default of shells stays as it is. */
async function connectTo(screen: Screen, contextName: string, signal: AbortSignal): Promise<void> {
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
      if (screen.view === contextsView || screen.options.view === undefined) {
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

/**
 * Returns a check that opens the login form once when the session ends, and closes it after a login
 * from a shell.
 */
function loginWatcher(screen: Screen): () => void {
  let form: Page | undefined;
  return () => {
    const { error } = screen.connection.totals();
    if (isLoggedOut(error) && screen.view !== contextsView && !screen.page.isDialog) {
      form ??= openLogin(screen, shownName(screen));
    }
    if (error !== undefined || form === undefined) {
      return;
    }
    if (!form.hasUnsentText?.()) {
      screen.close(form);
    }
    form = undefined;
  };
}

/** Opens the form that logs in, and that creates the account first if the password is repeated. */
function openLogin(screen: Screen, context: string, isNew = false): Page {
  const { unsaved } = screen.options;
  const opened = unsaved?.name === context ? unsaved.context : undefined;
  const submit = async ({ repeated, ...values }: Values, signal: AbortSignal): Promise<void> => {
    if ((repeated || isNew) && repeated !== values.password) {
      throw new FieldError('repeated', 'The two passwords differ.');
    }
    const isSaved = (await saved()).some(({ name }) => name === context);
    const where = {
      signal,
      context,
      ...(!isSaved && { url: opened?.nodes.join(','), ca: opened?.ca }),
    };
    let used = context;
    for (const verb of repeated ? [verbs.register, verbs.login] : [verbs.login]) {
      const call = verb.prepare(values);
      const { sentence, rows } = await call.run(undefined, where);
      if (verb === verbs.login) {
        used = (rows[0] as LoggedIn).context;
      }
      screen.activity.record({
        tone: 'ok',
        text: sentence,
        command: `${call.shellText} --context ${used}`,
      });
    }
    await connectTo(screen, used, signal);
  };
  return openForm(screen, {
    title: isNew ? `Create an account on ${context}` : `Log in to ${context}`,
    text: isNew ? undefined : 'To create a new account, repeat the password.',
    fields: [
      ...verbs.login.fields,
      formField('repeated', 'Repeat', 'Only for a new account', { kind: 'secret' }),
    ],
    values: { username: (!isNew && opened?.username) || '' },
    submit,
  });
}
