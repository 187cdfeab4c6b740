import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import { exact, Instant, ListPlace, ListQuery, optionalBoolean, optionalString } from './shared.ts';

export const Username = Type.String({ pattern: limits.usernamePattern, examples: ['ann'] });

export const Credentials = exact(
  {
    username: Username,
    password: Type.String({ minLength: 1, maxLength: limits.passwordBytesMax }),
  },
  { $id: 'Credentials' },
);
export type Credentials = Static<typeof Credentials>;

const user = {
  username: Type.String(),
  admin: Type.Boolean(),
  disabled: Type.Boolean({ description: 'The user cannot log in or use tokens' }),
  createdAt: Instant,
};
export const User = exact(user, { $id: 'User' });
export type User = Static<typeof User>;

export const AlteredUser = exact(
  {
    ...user,
    endedTokens: Type.Integer({ minimum: 0, description: 'Tokens for programs that ended with the change' }),
  },
  { $id: 'AlteredUser' },
);
export type AlteredUser = Static<typeof AlteredUser>;

export const Tokens = exact(
  {
    accessToken: Type.String(),
    /** Absent only while the catalog cannot commit. */
    refreshToken: optionalString(),
    expiresAt: Instant,
  },
  { $id: 'Tokens' },
);
export type Tokens = Static<typeof Tokens>;

export const RefreshRequest = exact({ refreshToken: Type.String({ maxLength: 512 }) }, { $id: 'RefreshRequest' });
export const PasswordChange = exact(
  {
    currentPassword: optionalString({ maxLength: limits.passwordBytesMax, description: 'An admin may leave it out' }),
    newPassword: Type.String({ maxLength: limits.passwordBytesMax }),
  },
  { $id: 'PasswordChange' },
);
export type PasswordChange = Static<typeof PasswordChange>;

export const UserPage = exact({ users: Type.Array(Type.Ref('User')), ...ListPlace }, { $id: 'UserPage' });
export type UserPage = { users: User[] } & ListPlace;

export const ListUsersQuery = exact({ prefix: optionalString({ maxLength: 64 }), ...ListQuery });
export type ListUsersQuery = Static<typeof ListUsersQuery>;

export const UserParams = exact({ name: Username });

export const UserPatch = exact(
  {
    admin: optionalBoolean(),
    disabled: optionalBoolean(),
    password: optionalString({ maxLength: limits.passwordBytesMax }),
  },
  { $id: 'UserPatch', description: 'Only the given fields change' },
);
export type UserPatch = Static<typeof UserPatch>;

export const Handover = Type.Object(
  {
    to: { ...Username, description: 'The new owner' },
    pattern: Type.Optional(
      Type.String({ pattern: limits.grantPattern, description: 'A name, or a prefix and `*`. Default: all' }),
    ),
  },
  { additionalProperties: false, examples: [{ to: 'bob', pattern: 'bills*' }] },
);
export type Handover = Static<typeof Handover>;

export const HandoverCounts = Type.Object(
  { queues: Type.Integer(), topics: Type.Integer(), subscriptions: Type.Integer() },
  { additionalProperties: false, examples: [{ queues: 2, topics: 0, subscriptions: 1 }] },
);
export type HandoverCounts = Static<typeof HandoverCounts>;
