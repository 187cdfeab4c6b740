import type { Grant, NewServiceToken, ServiceToken } from '../../../../proto/http/access.ts';
import { secretText } from '../../../commands/token/token-commands.ts';
import { exportActions } from '../../dialogs/export.ts';
import { allPages } from '../../lists/all-pages.ts';
import { type Column, nameColumn } from '../../lists/columns.ts';
import { List } from '../../lists/list.ts';
import { TextPane } from '../../lists/text-pane.ts';
import { type Action, pageOf } from '../../page.ts';
import type { Fetch } from '../../polls.ts';
import { verbAction } from '../../run-verb.ts';
import type { Screen } from '../../screen.ts';
import { paragraph, span } from '../../terminal/line.ts';
import { formatLeft } from '../../terminal/numbers.ts';

const rightsColumn: Column<Grant | ServiceToken> = { title: 'rights', text: ({ rights }) => rights.join(', ') };

export function openGrants(screen: Screen, username: string): void {
  const fetchGrants: Fetch<Grant[]> = (call) =>
    allPages('grants', (page) => screen.client.grants.list({ username, ...page }, call));
  const list = new List<Grant>(screen, {
    title: `Grants of ${username}`,
    noun: 'grant',
    id: ({ pattern }) => pattern,
    rows: () => screen.read(`grants ${username}`, fetchGrants, { everyMs: 3_000 }),
    searchText: ({ pattern, rights }) => `${pattern} ${rights}`,
    columns: [nameColumn(({ pattern }) => pattern, { title: 'names' }), rightsColumn],
    empty: () => [
      'No grants.',
      'A grant lets a user use private queues and topics, or change those of other owners.',
      '',
      'c  add a grant',
    ],
    actions: (grant) => {
      const selected = {
        values: { username, pattern: grant?.pattern ?? '' },
        inFooter: true,
        refusal: !grant && 'No grant is selected.',
      };
      const rights = Object.fromEntries(grant?.rights.map((right) => [right, 'yes']) ?? []);
      return [
        verbAction(screen, {
          verb: 'grant add',
          key: 'create',
          label: 'add',
          inFooter: true,
          values: { username },
          form: { title: `Grant rights to ${username}` },
        }),
        verbAction(screen, {
          ...selected,
          verb: 'grant add',
          key: 'options',
          label: 'change',
          form: { title: `Rights of ${username} to ${grant?.pattern}`, values: rights },
        }),
        verbAction(screen, { ...selected, verb: 'grant rm', key: 'delete', label: 'remove' }),
      ];
    },
  });
  screen.open(pageOf(list));
}

export function openTokens(screen: Screen): void {
  const list = new List<ServiceToken>(screen, {
    title: 'Your tokens for programs',
    noun: 'token',
    id: ({ id }) => id,
    rows: () => screen.read('tokens', (call) => screen.client.tokens.list(call), { everyMs: 3_000 }),
    searchText: ({ name, pattern, rights }) => `${name} ${pattern} ${rights}`,
    columns: [
      nameColumn(({ name }) => name),
      { title: 'for', cut: 'end', text: ({ pattern }) => pattern },
      rightsColumn,
      {
        title: 'expires in',
        align: 'right',
        text: ({ expiresAt }) => formatLeft(Date.parse(expiresAt) - screen.connection.now()),
      },
      { title: 'id', drop: 1, text: ({ id }) => id, token: () => 'muted' },
    ],
    empty: () => [
      'No tokens.',
      'A token lets a program act as you, with the rights that you choose.',
      '',
      'c  create a token',
    ],
    copy: ({ name }) => [name, name],
    actions: (token) => [
      { ...createToken(screen), key: 'create', inFooter: true },
      verbAction(screen, {
        verb: 'token rm',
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

export const createToken = (screen: Screen): Action =>
  verbAction(screen, {
    verb: 'token create',
    label: 'create',
    form: {},
    onDone: ({ rows }) => showSecret(screen, rows[0] as NewServiceToken),
  });

function showSecret(screen: Screen, created: NewServiceToken): void {
  const [{ name, accessKeyId }, token] = [created, secretText(created)];
  const advice = `This token is shown only once. Pass it to your program in ${accessKeyId ? 'these variables' : 'CHASQUI_TOKEN'}.`;
  const pane = new TextPane(
    ({ width }) => ({
      title: [span(`Token ${name}`, 'title')],
      lines: [...paragraph(advice, width, 'warn'), [], ...token.split('\n').flatMap((line) => paragraph(line, width))],
    }),
    () =>
      exportActions(screen, {
        name: 'the token',
        fileName: `${name}.token`,
        isSecret: true,
        bytes: () => Buffer.from(token),
      }),
  );
  screen.open(pageOf(pane));
}
