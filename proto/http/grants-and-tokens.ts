import { type Static, Type } from 'typebox';
import { explainedActions, permissions } from '../access-table.ts';
import { limits } from '../limits.ts';
import { granteePattern } from '../shared/text/pattern-descriptions.ts';
import {
  component,
  exactObject,
  Instant,
  oneOf,
  optionalInteger,
  optionalString,
  PageQuery,
  QueueName,
} from './common-schemas.ts';
import { Username } from './users.ts';

/** Selects queues, topics and subscriptions by name, or a part of a topic by address. */
export const GrantPattern = Type.String({
  minLength: 1,
  maxLength: limits.addressPatternBytesMax,
  description:
    'A name, a prefix followed by `*`, or an address pattern: an MQTT filter with `%u` for the user and `%c` for the client id',
  examples: ['orders.*'],
});
const Grantee = Type.String({
  pattern: granteePattern,
  description: 'A user, or `*` for every user',
  examples: ['ann'],
});
const owner = 'The user to whose queues, topics and subscriptions the grant is limited';
const permissionsHelp =
  'publish: send; consume: receive, settle, read, watch; admin: create, change, purge, delete; watch: read the feed';
const Permissions = Type.Array(oneOf(permissions), {
  minItems: 1,
  maxItems: permissions.length,
  uniqueItems: true,
  description: `${permissionsHelp}. Any permission makes the resource visible`,
});

export const GrantParams = exactObject({ username: Grantee, pattern: GrantPattern });
export const GrantRequest = component('GrantRequest', {
  rights: Permissions,
  owner: Type.Optional({
    ...Username,
    description: `${owner}. Default: you, or nobody if you are an admin`,
  }),
});
export type GrantRequest = Static<typeof GrantRequest>;
export const Grant = component('Grant', {
  username: Type.String(),
  pattern: Type.String(),
  rights: Permissions,
  createdAt: Instant,
  owner: optionalString({ description: owner }),
  warning: optionalString({
    description: 'Only in the response to a new grant: why it keeps nobody out, and the fix',
  }),
});
export type Grant = Static<typeof Grant>;
export const GrantPage = component('GrantPage', {
  grants: Type.Array(Type.Ref('Grant')),
  cursor: optionalString(),
});
export type GrantPage = { grants: Grant[]; cursor?: string };
export const ListGrantsQuery = exactObject({
  username: Type.Optional(Grantee),
  name: Type.Optional({
    ...QueueName,
    pattern: limits.topicPattern,
    description: 'Only grants that apply to this name',
  }),
  ...PageQuery,
});
export type ListGrantsQuery = Static<typeof ListGrantsQuery>;

export const AccessQuery = exactObject({
  username: Username,
  action: { ...oneOf(explainedActions), examples: ['publish'] },
  name: Type.String({
    minLength: 1,
    maxLength: limits.addressBytesMax,
    description: 'The name of a queue, topic or subscription, an address, or an MQTT filter',
    examples: ['fleet/ann/position'],
  }),
  client: optionalString({
    maxLength: 256,
    description: 'The MQTT client id, for grants with `%c`',
  }),
});
export type AccessQuery = Static<typeof AccessQuery>;
const AccessDecision = exactObject({
  kind: Type.Optional(oneOf(['queue', 'topic', 'subscription'])),
  name: Type.String(),
  allowed: Type.Boolean(),
  rule: Type.String({
    description:
      'If allowed: public, owner, admin, grant. Otherwise: none, token, disabled, not_found. Later versions may add rules',
  }),
  sentence: Type.String(),
});
export type AccessDecision = Static<typeof AccessDecision>;
export const AccessExplanation = component('AccessExplanation', {
  username: Type.String(),
  action: Type.String(),
  decisions: Type.Array(AccessDecision, {
    description:
      'One for each queue, topic and subscription of the name. If there is none, one without `kind`',
  }),
});
export type AccessExplanation = Static<typeof AccessExplanation>;

const TokenPermissions = Type.Array(oneOf(permissions), {
  maxItems: permissions.length,
  uniqueItems: true,
  description: `${permissionsHelp}. A token with an empty list only sees names, options and counts, which is enough for monitoring`,
});
const serviceToken = {
  id: Type.String(),
  name: Type.String(),
  pattern: Type.String(),
  rights: TokenPermissions,
  createdAt: Instant,
  expiresAt: Instant,
  accessKeyId: Type.Optional(
    Type.String({
      description: 'Only with `sqs`. Lists lack it for keys from before feature level 6',
    }),
  ),
};
export const ServiceToken = component('ServiceToken', serviceToken);
export type ServiceToken = Static<typeof ServiceToken>;
export const ServiceTokenList = component('ServiceTokenList', {
  tokens: Type.Array(Type.Ref('ServiceToken')),
});
export type ServiceTokenList = { tokens: ServiceToken[] };
export const NewServiceToken = component('NewServiceToken', {
  ...serviceToken,
  token: Type.String({ description: 'Send it in the Authorization header. It is shown only once' }),
  secretAccessKey: Type.Optional(
    Type.String({ description: 'Only with `sqs`. It is shown only once' }),
  ),
});
export type NewServiceToken = Static<typeof NewServiceToken>;
export const CreateServiceToken = component('CreateServiceToken', {
  name: Type.String({ pattern: limits.namePattern, description: 'The purpose of the token' }),
  pattern: Type.Optional({ ...GrantPattern, default: '*' }),
  rights: { ...TokenPermissions, examples: [['publish']] },
  lifetimeMs: optionalInteger({
    minimum: 60_000,
    maximum: limits.serviceTokenMsMax,
    description: 'Default 90 days',
  }),
  short: Type.Optional(
    Type.Boolean({
      description: 'Makes a token of 47 characters, for MQTT devices with little memory',
    }),
  ),
  sqs: Type.Optional(
    Type.Boolean({ description: 'Also returns the token as an access key for SQS clients' }),
  ),
});
export type CreateServiceToken = Static<typeof CreateServiceToken>;
export const ServiceTokenParams = exactObject({
  token: Type.String({ pattern: '^[A-Za-z0-9_-]{1,64}$', examples: ['mS2dQ0s6R1yqgIhJtQm9aQ'] }),
});
