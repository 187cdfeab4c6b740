import type { User } from '../../../../proto/http/users.ts';
import { quotaNames, quotaOptions } from '../../../../proto/quotas.ts';
import type { CommandFormName } from '../../../commands/command-form-registry.ts';
import { commaCountText, shortDurationText } from '../../../text/number-text.ts';
import { isQuotaFull, quotaBreakdownLines, quotaUsageText } from '../../../text/quota-text.ts';
import type { PollCall, PollFetch } from '../../data-poller.ts';
import { type ListColumn, nameColumn, plainTable } from '../../lists/draw-table.ts';
import { fetchAllPages } from '../../lists/fetch-all-pages.ts';
import type { ListSpec } from '../../lists/list.ts';
import { detailsPage } from '../../lists/list-with-details-page.ts';
import type { Pane, ScreenAction } from '../../page.ts';
import { type CommandUse, commandAction } from '../../run-command-form.ts';
import type { Screen, ScreenView } from '../../screen.ts';
import { span } from '../../terminal/styled-line.ts';
import { groupColumns } from '../queues/queues-and-subscriptions.ts';
import { fetchWindow } from '../resource-page.ts';
import {
  createTokenAction,
  openGrants,
  openTokens,
  openTokensOf,
  readGrants,
} from './grants-and-tokens.ts';

export const usersView: ScreenView = {
  name: 'users',
  open: (screen) =>
    detailsPage(screen, {
      list: userList(screen),
      details: userDetails,
      actions: () => [],
      spare: ownedQueues,
    }),
  commands: (screen) => [
    { name: 'tokens', label: 'List your tokens for programs', run: () => openTokens(screen) },
    {
      name: 'grants',
      label: 'List your grants',
      run: async (signal) =>
        openGrants(screen, (await screen.client.users.me({ signal })).username),
    },
    createTokenAction(screen),
  ],
};

const roleOf = ({ admin, disabled }: User): string =>
  disabled ? '✖ disabled' : admin ? '★ admin' : '● user';

const quotaColumns = quotaNames.map(
  (name, index): ListColumn<User> => ({
    title:
      name === 'maxQueues'
        ? 'queues+topics+subs'
        : quotaOptions[name].label.replace(' requests', 's'),
    align: 'right',
    drop: index + 1,
    text: (user) => quotaUsageText(user, name),
    sort: ({ used }) => used?.[name] ?? 0,
    token: (user) => (isQuotaFull(user, name) ? 'danger' : undefined),
  }),
);

function userList(screen: Screen): ListSpec<User> {
  const { users } = screen.client;
  let me: User | undefined;
  const fetchUsers: PollFetch<User[]> = async (call) => {
    me = await users.me(call);
    // A token may not read the use.
    return me.admin
      ? fetchAllPages('users', (page) => users.list({ ...page, used: true }, call))
      : [await users.info('me', call).catch(() => me!)];
  };
  return {
    title: () => [
      span('Users', 'title'),
      span(
        me?.admin === false ? ' (Only admins see other users)' : ' (:user lists more commands)',
        'muted',
      ),
    ],
    noun: 'user',
    order: 'name',
    id: ({ username }) => username,
    rows: () => screen.read('users', fetchUsers, { everyMs: 5_000 }),
    searchText: (user) => `${user.username} ${roleOf(user)}`,
    columns: [
      nameColumn(({ username }) => username),
      {
        title: 'role',
        text: roleOf,
        sort: roleOf,
        token: ({ admin, disabled }) => (disabled ? 'danger' : admin ? 'accent' : undefined),
      },
      ...quotaColumns,
      {
        title: 'created',
        drop: 9,
        text: ({ createdAt }) =>
          `${createdAt.slice(0, 10)}, ${shortDurationText(screen.connection.now() - Date.parse(createdAt))} ago`,
        sort: ({ createdAt }) => Date.parse(createdAt),
      },
    ],
    empty: () => ['No users yet.'],
    actions: (user) =>
      user === undefined || me === undefined ? [] : userActions(screen, user, me),
  };
}

function userDetails(screen: Screen, user: User) {
  const grants = readGrants(screen, user.username).value?.map(
    ({ pattern, rights }) => `${pattern}: ${rights.join(', ')}`,
  );
  const quotas = Object.fromEntries(quotaColumns.map(({ title, text }) => [title, text(user)]));
  const filledBy = isQuotaFull(user, 'maxBytes') && { 'full quota': quotaBreakdownLines(user) };
  const facts = {
    role: roleOf(user),
    ...filledBy,
    grants: grants?.length === 0 ? 'none' : grants,
    ...quotas,
  };
  return { title: [span(user.username, 'accent')], facts };
}

const ownedQueues = (screen: Screen, { username: owner }: User): Pane => ({
  draw: ({ width, height }) => {
    const query = { owner, search: '', sort: 'severity', at: 'first', limit: height - 1 } as const;
    const fetch = (call: PollCall) => fetchWindow(screen, 'queue', query, call);
    const { items = [], total = 0 } =
      screen.read(`queues of ${owner} ${height}`, fetch, { delayMs: 60 }).value ?? {};
    const lines = items.length === 0 ? [] : plainTable(groupColumns(screen, false), items, width);
    return {
      title: [span(`Queues of ${owner}`, 'title')],
      foot: [span(commaCountText(total, 'queue'), 'muted')],
      lines,
    };
  },
});

function userActions(
  screen: Screen,
  { username, admin, disabled }: User,
  me: User,
): ScreenAction[] {
  const notAdmin = !me.admin && 'Only admins can do this.';
  const change = (
    command: CommandFormName,
    label: string,
    refusal: string | false,
    more: Partial<CommandUse> = {},
  ) =>
    commandAction(screen, {
      command,
      label,
      values: { username },
      refusal: notAdmin || refusal,
      ...more,
    });
  const fields = me.admin ? ['password'] : ['currentPassword', 'password'];
  return [
    { key: 'open', label: 'grants', inFooter: true, run: () => openGrants(screen, username) },
    {
      name: 'user tokens',
      label: 'list tokens',
      run: () => (username === me.username ? openTokens(screen) : openTokensOf(screen, username)),
    },
    commandAction(screen, {
      command: 'user create',
      key: 'create',
      label: 'create',
      inFooter: true,
      refusal: notAdmin,
      form: {},
      onDone: (_, values) => screen.show('users', values.username?.trim()),
    }),
    commandAction(screen, {
      command: 'user passwd',
      label: 'set password',
      values: { username },
      form: { title: `New password for ${username}`, fields },
    }),
    change('user promote', 'make admin', admin && `${username} is already an admin.`),
    change('user demote', 'remove admin role', !admin && `${username} is not an admin.`),
    change('user disable', 'disable', !!disabled && `${username} is already disabled.`),
    change('user enable', 'enable', !disabled && `${username} is not disabled.`),
    change('user quota', 'set quotas', false, { form: { title: `Quotas of ${username}` } }),
    change('user handover', 'hand over', false, {
      form: { title: `Hand over what ${username} owns` },
    }),
    change('user rm', 'delete', username === me.username && 'Another admin must do this.', {
      key: 'delete',
    }),
  ];
}
