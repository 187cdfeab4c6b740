import { permissionsText } from '../../../../proto/access-table.ts';
import type {
  Grant,
  NewServiceToken,
  ServiceToken,
} from '../../../../proto/http/grants-and-tokens.ts';
import { timeLeftText } from '../../../text/number-text.ts';
import { secretText } from '../../../text/token-secret-text.ts';
import type { PollFetch, PollResult } from '../../data-poller.ts';
import { showSecret } from '../../dialogs/show-secret.ts';
import { type ListColumn, nameColumn } from '../../lists/draw-table.ts';
import { fetchAllPages } from '../../lists/fetch-all-pages.ts';
import { List, type ListSpec } from '../../lists/list.ts';
import { pageOf, type ScreenAction } from '../../page.ts';
import { commandAction } from '../../run-command-form.ts';
import type { Screen } from '../../screen.ts';

const permissionsColumn: ListColumn<Grant | ServiceToken> = {
  title: 'permissions',
  text: ({ rights }) => permissionsText(rights),
};

export function readGrants(screen: Screen, username: string): PollResult<Grant[]> {
  const fetchGrants: PollFetch<Grant[]> = (call) =>
    fetchAllPages('grants', (page) => screen.client.grants.list({ username, ...page }, call));
  return screen.read(`grants ${username}`, fetchGrants, { everyMs: 3_000 });
}

export function openGrants(screen: Screen, username: string): void {
  const list = new List<Grant>(screen, {
    title: `Grants of ${username}`,
    noun: 'grant',
    id: ({ pattern }) => pattern,
    rows: () => readGrants(screen, username),
    searchText: ({ pattern, rights }) => `${pattern} ${rights}`,
    columns: [nameColumn(({ pattern }) => pattern, { title: 'names' }), permissionsColumn],
    empty: () => [
      'No grants.',
      "A grant lets a user consume or change other owners' queues, topics and subscriptions.",
      '',
      'c  add a grant',
    ],
    actions: (grant) => [
      commandAction(screen, {
        command: 'grant add',
        key: 'create',
        label: 'add',
        inFooter: true,
        values: { username },
        form: { title: `Grant permissions to ${username}` },
      }),
      ...grantActions(screen, grant),
    ],
  });
  screen.open(pageOf(list));
}

/** The actions that change and remove the selected grant. */
export function grantActions(screen: Screen, grant: Grant | undefined): ScreenAction[] {
  const { username = '', pattern = '', rights = [] } = grant ?? {};
  const selected = {
    values: { username, pattern },
    inFooter: true,
    refusal: !grant && 'No grant is selected.',
  };
  const permissions = Object.fromEntries(rights.map((permission) => [permission, 'yes']));
  return [
    commandAction(screen, {
      ...selected,
      command: 'grant add',
      key: 'options',
      label: 'change',
      form: { title: `Permissions of ${username} on ${pattern}`, values: permissions },
    }),
    commandAction(screen, { ...selected, command: 'grant rm', key: 'delete', label: 'remove' }),
  ];
}

/** The parts that all lists of tokens share. */
const tokenList = (screen: Screen) =>
  ({
    noun: 'token',
    id: ({ id }) => id,
    searchText: ({ name, pattern, rights, id, accessKeyId = '' }) =>
      `${name} ${pattern} ${permissionsText(rights)} ${id} ${accessKeyId}`,
    columns: [
      nameColumn(({ name }) => name),
      { title: 'queues and topics', cut: 'end', text: ({ pattern }) => pattern },
      permissionsColumn,
      {
        title: 'expires in',
        align: 'right',
        text: ({ expiresAt }) => timeLeftText(Date.parse(expiresAt) - screen.connection.now()),
      },
      {
        title: 'id',
        drop: 1,
        text: ({ id, accessKeyId }) => accessKeyId ?? id,
        token: () => 'muted',
      },
    ],
    copy: ({ name }) => [name, name],
  }) satisfies Partial<ListSpec<ServiceToken>>;

/** Opens another user's tokens, which an admin may only look at. */
export function openTokensOf(screen: Screen, username: string): void {
  const fetchTokens: PollFetch<ServiceToken[]> = (call) =>
    screen.client.tokens.listOf(username, call);
  const list = new List<ServiceToken>(screen, {
    ...tokenList(screen),
    title: `Tokens of ${username}`,
    rows: () => screen.read(`tokens ${username}`, fetchTokens, { everyMs: 3_000 }),
    empty: () => ['No tokens.'],
    actions: () => [],
  });
  screen.open(pageOf(list));
}

export function openTokens(screen: Screen): void {
  const list = new List<ServiceToken>(screen, {
    ...tokenList(screen),
    title: 'Your tokens for programs',
    rows: () =>
      screen.read('tokens', (call) => screen.client.tokens.list(call), { everyMs: 3_000 }),
    empty: () => [
      'No tokens.',
      'A token lets a program act as you, with the permissions you choose.',
      '',
      'c  create a token',
    ],
    actions: (token) => [
      { ...createTokenAction(screen), key: 'create', inFooter: true },
      commandAction(screen, {
        command: 'token rm',
        key: 'delete',
        label: 'revoke',
        inFooter: true,
        values: { id: token?.id ?? '' },
        refusal: !token && 'No token is selected.',
      }),
    ],
  });
  screen.open(pageOf(list));
}

export const createTokenAction = (screen: Screen): ScreenAction =>
  commandAction(screen, {
    command: 'token create',
    label: 'create',
    form: {},
    onDone: ({ rows }) => {
      const made = rows[0] as NewServiceToken;
      showSecret(screen, made.accessKeyId ? 'key' : 'token', made.name, secretText(made));
    },
  });
