import { type Static, Type } from 'typebox';
import { accessTable } from '../access-table.ts';
import { limits } from '../limits.ts';
import { quotaOptions, quotaSettings } from '../quotas.ts';
import { mosquittoHashPattern, mosquittoHashRule } from '../shared/text/mosquitto-hash.ts';
import {
  component,
  exactObject,
  Instant,
  ListQuery,
  oneOf,
  optionalBoolean,
  optionalString,
  optionInputs,
  PagePosition,
  TopicName,
} from './common-schemas.ts';

export const Username = Type.String({ pattern: limits.usernamePattern, examples: ['ann'] });

export const Credentials = component('Credentials', {
  username: Username,
  password: Type.String({ minLength: 1, maxLength: limits.passwordBytesMax }),
});
export type Credentials = Static<typeof Credentials>;

export const ImportedUser = component('ImportedUser', {
  username: Username,
  passwordHash: Type.String({
    pattern: mosquittoHashPattern,
    description: `It must be ${mosquittoHashRule}`,
  }),
});
export type ImportedUser = Static<typeof ImportedUser>;

const quotas = optionInputs(quotaSettings);
const user = {
  username: Type.String(),
  admin: Type.Boolean(),
  disabled: Type.Boolean({ description: 'The user cannot log in or use tokens' }),
  deleted: optionalBoolean({
    description: 'true: the user is deleted, and only the name is reserved',
  }),
  createdAt: Instant,
  ...quotas,
};
const used = exactObject(optionInputs(quotaOptions), {
  description: 'The usage of each quota. `maxBytes` is absent while it is unknown',
});
const filledBy = Type.Array(
  exactObject({
    stored: oneOf(['messages', 'dead', 'results', 'retention', 'retained', 'sessions']),
    bytes: Type.Integer(),
    kind: oneOf(['queue', 'subscription', 'topic', 'session']),
    name: Type.String({
      description:
        'The queue, subscription, topic or MQTT session that has the most of these bytes',
    }),
  }),
  {
    description: 'With `used`, if the user has a byte quota: its usage by kind, the largest first',
  },
);
export const User = component('User', {
  ...user,
  used: Type.Optional(used),
  filledBy: Type.Optional(filledBy),
});
export type User = Static<typeof User>;

const Affected = exactObject({
  kind: oneOf(
    ['queue', 'subscription', 'schedule'],
    'A schedule, or the kind that has the webhook',
  ),
  name: Type.String(),
  target: Type.String({
    description: "The origin of the webhook's URL, or the queue of the schedule",
  }),
  stopped: Type.Boolean(),
});
export type Affected = Static<typeof Affected>;
const affected = (description: string) => Type.Optional(Type.Array(Affected, { description }));

export const AlteredUser = component('AlteredUser', {
  ...user,
  endedTokens: Type.Integer({
    minimum: 0,
    description: 'Service tokens that the change has revoked',
  }),
  endedTokenNames: Type.Optional(
    Type.Array(Type.String(), {
      description: 'The names of the revoked tokens. Absent if there are none',
    }),
  ),
  affected: affected(
    'The stopped webhooks and schedules that depend on the user. Absent if there are none',
  ),
});
export type AlteredUser = Static<typeof AlteredUser>;

export const RemovedUser = Type.Object(
  {
    username: Type.String(),
    endedTokens: Type.Integer({ minimum: 0 }),
    endedGrants: Type.Integer({ minimum: 0 }),
    endedClients: Type.Integer({
      minimum: 0,
      description: 'MQTT sessions that were persistent or had a will',
    }),
    affected: affected(
      'The webhooks and schedules that stopped with the user. Absent if there are none',
    ),
  },
  {
    additionalProperties: false,
    examples: [{ username: 'ann', endedTokens: 1, endedGrants: 2, endedClients: 0 }],
  },
);
export type RemovedUser = Static<typeof RemovedUser>;

export const Tokens = component('Tokens', {
  accessToken: Type.String(),
  /** Absent only while the catalog cannot commit. */
  refreshToken: optionalString(),
  expiresAt: Instant,
});
export type Tokens = Static<typeof Tokens>;

export const RefreshRequest = component('RefreshRequest', {
  refreshToken: Type.String({ maxLength: 512 }),
});
export const PasswordChange = component('PasswordChange', {
  currentPassword: optionalString({
    maxLength: limits.passwordBytesMax,
    description: 'An admin may leave it out',
  }),
  newPassword: Type.String({ maxLength: limits.passwordBytesMax }),
});
export type PasswordChange = Static<typeof PasswordChange>;

export const UserPage = component('UserPage', {
  users: Type.Array(Type.Ref('User')),
  ...PagePosition,
});
export type UserPage = { users: User[] } & PagePosition;

export const ListUsersQuery = exactObject({
  prefix: optionalString({ maxLength: 64 }),
  used: optionalBoolean({ description: 'Adds the usage of each quota' }),
  deleted: optionalBoolean({
    description: 'Lists the deleted users, whose names are reserved, instead of the others',
  }),
  ...ListQuery,
});
export type ListUsersQuery = Static<typeof ListUsersQuery>;

export const UserParams = exactObject({ name: Username });

export const UserPatch = exactObject(
  {
    admin: optionalBoolean(),
    disabled: optionalBoolean(),
    password: optionalString({ maxLength: limits.passwordBytesMax }),
    ...quotas,
  },
  { $id: 'UserPatch', description: 'Only the given fields change' },
);
export type UserPatch = Static<typeof UserPatch>;

export const Handover = Type.Object(
  {
    to: { ...Username, description: 'The new owner' },
    pattern: optionalString({
      pattern: limits.grantPattern,
      description: 'A name, or a prefix and `*`. Default: all',
    }),
    kind: Type.Optional(
      oneOf(
        ['queue', 'subscription', 'topic', 'schedule'],
        'Hands over only this kind. Default: all',
      ),
    ),
  },
  { additionalProperties: false, examples: [{ to: 'bob', pattern: 'bills*' }] },
);
export type Handover = Static<typeof Handover>;

export const HandoverCounts = Type.Object(
  {
    queues: Type.Integer(),
    topics: Type.Integer(),
    subscriptions: Type.Integer(),
    schedules: Type.Optional(Type.Integer()),
    affected: affected(
      'The webhooks and schedules that changed their owner. Absent if there are none',
    ),
  },
  { additionalProperties: false, examples: [{ queues: 2, topics: 0, subscriptions: 1 }] },
);
export type HandoverCounts = Static<typeof HandoverCounts>;

export const PermissionsQuery = exactObject({
  kind: Type.Optional(oneOf(['queue', 'subscription', 'topic'])),
  name: Type.Optional(TopicName),
});
export type PermissionsQuery = {
  [Key in 'kind' | 'name']?: Static<typeof PermissionsQuery>[Key] | undefined;
};

export const Rights = Type.Object(
  {
    actions: Type.Array(Type.String(), {
      description: `Some of: ${Object.keys(accessTable).join(', ')}`,
    }),
    owner: optionalString({
      description: 'The owner of the queue, subscription or topic, if you may see it',
    }),
    whyNotConsume: optionalString({
      description: 'The reason why you may not consume it, and how to get the permission',
    }),
    token: optionalString({
      description: 'The name of the service token that limits your permissions',
    }),
    closed: Type.Optional(
      Type.Boolean({ description: 'true: the broker is closed, and creating needs a grant' }),
    ),
  },
  {
    additionalProperties: false,
    examples: [{ actions: ['see', 'send', 'receive'], owner: 'ann' }],
  },
);
export type Rights = Static<typeof Rights>;
