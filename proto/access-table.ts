/** The permissions that a grant or a token can give. `consume` includes `watch`. */
export const permissions = ['publish', 'consume', 'admin', 'watch'] as const;
export type Permission = (typeof permissions)[number];

/** The permissions of a grant or a token, as text. A token without any permission may still see. */
export const permissionsText = (given: readonly Permission[], separator = ', '): string =>
  given.join(separator) || 'see';

export interface AccessRule {
  /** The action, as `docs/access.md` names it. */
  readonly title: string;
  /**
   * The users who may perform the action without a grant. `ifShared` is everyone on a shared queue
   * or subscription and on a public topic, and otherwise owner and admins. On a private resource,
   * `everyone` is owner and admins.
   */
  readonly who: 'everyone' | 'ifShared' | 'owner' | 'admin';
  /**
   * The permission that a grant or token must carry to permit the action. If absent, no grant or
   * token permits it.
   */
  readonly right?: Permission | 'any';
}

/**
 * The permission rules for each action. The broker enforces them, `docs/access.md` shows them, a
 * test tries each.
 */
export const accessTable = {
  see: {
    title: 'see a queue, topic or subscription, with its options and counts',
    who: 'everyone',
    right: 'any',
  },
  send: { title: 'send messages', who: 'everyone', right: 'publish' },
  receive: { title: 'receive messages', who: 'ifShared', right: 'consume' },
  settle: { title: 'settle messages', who: 'ifShared', right: 'consume' },
  browse: {
    title: 'browse stored messages; subscribe to a topic',
    who: 'ifShared',
    right: 'consume',
  },
  watch: { title: 'watch the feed of new messages', who: 'ifShared', right: 'watch' },
  create: { title: 'create a queue, topic or subscription', who: 'everyone', right: 'admin' },
  alter: { title: 'change options', who: 'owner', right: 'admin' },
  pause: { title: 'pause and resume', who: 'owner', right: 'admin' },
  purge: { title: 'purge messages', who: 'owner', right: 'admin' },
  seek: {
    title: 'move a subscription to another position in its topic',
    who: 'owner',
    right: 'admin',
  },
  redrive: {
    title: 'redrive dead letters; retry messages, or take them back',
    who: 'owner',
    right: 'admin',
  },
  deleteMessage: {
    title: 'delete or postpone messages; by a search, also needs permission to browse',
    who: 'owner',
    right: 'admin',
  },
  delete: { title: 'delete the queue, topic or subscription', who: 'owner', right: 'admin' },
  deleteWithSubscriptions: {
    title: "delete a topic together with other users' subscriptions to it",
    who: 'owner',
  },
  changePrivate: { title: 'change the options private and shared', who: 'owner' },
  share: { title: 'see, give and remove the grants for its exact name', who: 'owner' },
  manageTokens: { title: 'create, list and revoke your own tokens', who: 'everyone' },
  changePassword: { title: 'change your own password', who: 'everyone' },
  seeOwnQuotas: { title: 'see your own quotas and usage', who: 'everyone' },
  manageOwnClients: { title: 'list, disconnect and delete your own MQTT clients', who: 'everyone' },
  manageClients: {
    title: 'list, disconnect and delete the MQTT clients of other users',
    who: 'admin',
  },
  manageGrants: { title: 'see, give and remove any grant', who: 'admin' },
  manageUsers: {
    title: 'list and change users; list their tokens; hand over what they own',
    who: 'admin',
  },
  manageNodes: {
    title:
      'read cluster events; change cluster settings and the replication factor; drain nodes; move leaders; replace the signing key',
    who: 'admin',
  },
} as const satisfies Record<string, AccessRule>;

export type AccessAction = keyof typeof accessTable;

const isAboutThings = ({ who, right }: AccessRule) => right !== undefined || who === 'owner';
/** The permissions and actions that `access explain` takes. */
export const explainedActions = [
  ...new Set([
    ...permissions,
    ...(Object.keys(accessTable) as AccessAction[]).filter((name) =>
      isAboutThings(accessTable[name]),
    ),
  ]),
];
