// The page on which an owner shares a queue or subscription, and manages the grants for its name.
import { permissionsText } from '../../../../proto/access-table.ts';
import { accessDeniedText } from '../../../../proto/shared/text/access-denied-text.ts';
import {
  everyUser,
  isAddressPattern,
} from '../../../../proto/shared/text/topics/grant-address-pattern.ts';
import type { Grant } from '../../../client/client.ts';
import { accessOf } from '../../../text/access-text.ts';
import type { PollCall } from '../../data-poller.ts';
import { nameColumn } from '../../lists/draw-table.ts';
import { fetchAllPages } from '../../lists/fetch-all-pages.ts';
import { List } from '../../lists/list.ts';
import type { GroupName } from '../../messages/message-model.ts';
import { pageOf, type ScreenAction } from '../../page.ts';
import { commandAction } from '../../run-command-form.ts';
import type { Screen } from '../../screen.ts';
import { nounLabels } from '../resource-page.ts';
import { grantActions } from '../users/grants-and-tokens.ts';

interface AccessRow {
  readonly who: string;
  readonly permissions: string;
  /** The option or the rule from which the permissions come. */
  readonly reason: string;
  readonly grant?: Grant;
}

/** The action that opens the page. */
export function accessAction(screen: Screen, group: GroupName): ScreenAction {
  const { noun, name } = group;
  const run = async (signal: AbortSignal): Promise<void> => {
    const query = { kind: nounLabels[noun], name };
    const { actions, owner, whyNotConsume } = await screen.client.users.rights(query, { signal });
    if (!actions.includes('share')) {
      throw new Error(whyNotConsume ?? accessDeniedText('share', { name, owner }));
    }
    openAccess(screen, group);
  };
  return { key: 'access', label: 'share or grant', name: `${noun} access`, run };
}

function openAccess(screen: Screen, group: GroupName): void {
  const { noun, name } = group;
  const list = new List<AccessRow>(screen, {
    title: `Access to ${name}`,
    noun: 'user',
    id: ({ who, reason }) => `${who} ${reason}`,
    rows: () => screen.read(`access ${noun} ${name}`, (call) => fetchRows(screen, group, call)),
    searchText: ({ who, permissions }) => `${who} ${permissions}`,
    columns: [
      nameColumn(({ who }) => who, { title: 'user' }),
      { title: 'permissions', text: ({ permissions }) => permissions },
      { title: 'reason', cut: 'end', text: ({ reason }) => reason },
    ],
    copy: ({ who }) => [who, who],
    empty: () => [],
    actions: (row) => [
      commandAction(screen, {
        command: 'grant add',
        key: 'create',
        label: 'grant a user',
        inFooter: true,
        values: { pattern: name },
        form: { title: `Grant permissions on ${name}`, values: { consume: 'yes' } },
      }),
      ...(row?.grant ? [] : [shareAction(screen, group)]),
      ...grantActions(screen, row?.grant),
    ],
  });
  screen.open(pageOf(list));
}

const shareAction = (screen: Screen, { noun, name }: GroupName): ScreenAction =>
  commandAction(screen, {
    command: `${noun} update`,
    key: 'options',
    label: 'change sharing',
    inFooter: true,
    values: { name },
    form: { title: `Sharing of ${name}`, fields: ['access'] },
  });

async function fetchRows(
  { client }: Screen,
  { noun, name }: GroupName,
  call: PollCall,
): Promise<AccessRow[]> {
  const [{ owner, options }, grants] = await Promise.all([
    client[`${nounLabels[noun]}s`].definition(name, call),
    fetchAllPages('grants', (page) => client.grants.list({ name, ...page }, call)),
  ]);

  const access = accessOf(options);
  const open = ['see', ...(noun === 'queue' ? ['publish'] : [])];
  const ofEveryUser = { 'not shared': open, shared: [...open, 'consume'], private: ['none'] };
  // The list also has the grants that apply only to a namesake.
  const applies = (grant: Grant) =>
    !isAddressPattern(grant.pattern) && (grant.owner ?? owner) === owner;
  return [
    { who: 'every user', permissions: ofEveryUser[access].join(', '), reason: access },
    { who: `${owner} and admins`, permissions: 'all', reason: `${owner} owns it` },
    ...grants.filter(applies).map((grant) => ({
      who: grant.username === everyUser ? 'every user' : grant.username,
      permissions: permissionsText(grant.rights),
      reason: `grant for ${grant.pattern}${grant.owner ? '' : ', by an admin'}`,
      grant,
    })),
  ];
}
