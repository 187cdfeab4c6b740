import { ContextStore } from '../../../client/internal.ts';
import {
  type ListedContext,
  listContexts,
  markOfContext,
} from '../../../operations/list-saved-contexts.ts';
import { isLoggedOut } from '../../broker-connection.ts';
import { nameColumn } from '../../lists/draw-table.ts';
import { List } from '../../lists/list.ts';
import { type ScreenAction, withSpareRows } from '../../page.ts';
import { commandAction } from '../../run-command-form.ts';
import type { Screen, ScreenView } from '../../screen.ts';
import { overviewPane } from '../home/overview-pane.ts';
import { connectTo, openLogin } from './log-in.ts';
import { openWelcome } from './welcome.ts';

export const contextsView: ScreenView = {
  name: 'contexts',
  open: (screen) => {
    const list = contextList(screen);
    return {
      layout: (area) => {
        const overview = screen.connection.isLoggedOut ? undefined : overviewPane(screen);
        return withSpareRows([[list, area]], Math.max(8, list.rows.length + 3), overview);
      },
      select: (name) => list.select(name),
    };
  },
  commands: (screen, typed) => [
    addAction(screen),
    { name: 'login', label: 'log in', run: () => logInHere(screen, false) },
    {
      name: 'register',
      label: 'create an account',
      run: () => logInHere(screen, true),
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

/** Opens the login at this screen's broker. The welcome checks one that is not saved yet. */
function logInHere(screen: Screen, isNew: boolean): unknown {
  const target = screen.connection.loginTarget;
  const { context, url, ca } = target;
  const isSaved = context !== undefined && url === undefined;
  return isSaved ? openLogin(screen, { context, ca }, { isNew }) : openWelcome(screen, target);
}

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

/** Contexts are files on this machine, so they can be changed while no broker responds. */
const local = ({ options }: Screen) => ({ changes: options.isReadOnly === true, inFooter: true });

const addAction = (screen: Screen): ScreenAction => ({
  ...local(screen),
  name: 'context add',
  label: 'add',
  run: () => openWelcome(screen),
});

function contextActions(
  screen: Screen,
  { name, current, loggedIn, protected: isProtected = false }: ListedContext,
): ScreenAction[] {
  const common = { ...local(screen), values: { context: name } };
  const go: ScreenAction['run'] = (signal) =>
    connectTo(screen, name, signal).catch((error: unknown) =>
      !signal.aborted && (isLoggedOut(error) || !loggedIn)
        ? openWelcome(screen, { context: name })
        : Promise.reject(error),
    );
  const showMark = async (): Promise<void> => {
    screen.connection.mark = await markOfContext(shownName(screen));
  };
  return [
    { key: 'open', name: 'context go', label: 'connect', inFooter: true, run: go },
    commandAction(screen, {
      ...common,
      command: 'context use',
      key: 'useContext',
      label: 'use in shells',
      refusal: current && `Shells already use ${name}.`,
    }),
    commandAction(screen, {
      ...common,
      command: 'context mark',
      key: 'options',
      label: 'mark',
      form: { title: `Mark ${name}` },
      onDone: showMark,
    }),
    commandAction(screen, {
      ...common,
      command: 'context rm',
      key: 'delete',
      label: 'forget',
      isProtected,
      refusal:
        name === shownName(screen) && `This screen uses ${name}. Connect to another context first.`,
    }),
    { name: 'login', label: 'log in', run: () => openLogin(screen, { context: name }) },
  ];
}
