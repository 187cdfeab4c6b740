import type { FastifySchema } from 'fastify';
import { type TSchema, Type } from 'typebox';
import { type ErrorCode, errorCatalogue } from '../../../proto/error-catalogue.ts';
import { NodeName } from '../../../proto/http/cluster.ts';
import { exact, QueueName } from '../../../proto/http/shared.ts';
import { limits } from '../../../proto/limits.ts';
import { apiExamples } from './api-examples.ts';

/** Replaces a schema that has an `$id` by a reference, so that the OpenAPI document contains it once. */
const reference = (schema: TSchema & { readonly $id?: string }) => (schema.$id ? Type.Ref(schema.$id) : schema);

interface Answer {
  readonly description: string;
  /** The schema of the body. Absent if the response has none. */
  readonly schema?: TSchema & { readonly $id?: string };
  /** The media type of the body. Default: JSON. */
  readonly contentType?: string;
}

interface RouteFacts {
  readonly operationId: string;
  readonly summary: string;
  /** The callers that are allowed, as a phrase. Default: "any signed-in user". */
  readonly permission?: string;
  readonly description?: string;
  /** Whether the route needs an access token. By default it does. */
  readonly needsToken?: false | 'optional';
  readonly params?: TSchema;
  readonly querystring?: TSchema;
  readonly headers?: TSchema;
  readonly body?: TSchema;
  readonly answers: Readonly<Record<number, Answer>>;
  /** The route's own error codes. Those for an invalid token, body or query are added automatically. */
  readonly errors: readonly ErrorCode[];
}

/** Errors that any call to the router can return. */
export const brokerErrors: readonly ErrorCode[] = [
  'shutting_down',
  'partition_unavailable',
  'catalog_unavailable',
  'storage_failed',
  'timed_out',
  'too_many_requests',
];
/** Errors that any call which writes to the log can return. */
export const writeErrors: readonly ErrorCode[] = [
  ...brokerErrors,
  'outcome_unknown',
  'not_enough_replicas',
  'storage_full',
  'upgrade_needed',
];

function errorsOf(facts: RouteFacts): Set<ErrorCode> {
  const codes = new Set<ErrorCode>(['invalid_request', 'internal', ...facts.errors]);
  if (facts.needsToken !== false)
    for (const code of ['unauthenticated', 'token_expired', 'invalid_token', 'forbidden'] as const) codes.add(code);
  if (facts.body !== undefined) {
    for (const code of ['invalid_json', 'body_too_large', 'unsupported_media_type'] as const) codes.add(code);
  }
  return codes;
}

const retryHeader = { 'Retry-After': { type: 'integer', description: 'Seconds' } };

/** Refers to the example of a named schema. An inline schema carries its own example. */
export const exampleOf = (name = '') => (name in apiExamples ? { examples: { [name]: exampleReference(name) } } : {});

const exampleReference = (name: string) => ({ $ref: `#/components/examples/${name}` });

/** Describes one error response per HTTP status, with the codes that have this status. */
function errorAnswers(codes: ReadonlySet<ErrorCode>): Record<string, object> {
  const answers: Record<string, object> = {};
  for (const [status, own] of Map.groupBy(codes, (code) => errorCatalogue[code].status)) {
    const examples = Object.fromEntries(own.map((code) => [code, exampleReference(code)]));
    answers[status] = {
      description: own.map((code) => `- \`${code}\`: ${errorCatalogue[code].sentence}`).join('\n'),
      content: { 'application/problem+json': { schema: Type.Ref('Problem'), examples } },
      ...((status === 429 || status === 503) && { headers: retryHeader }),
    };
  }
  return answers;
}

function successAnswers(answers: RouteFacts['answers']): Record<string, object> {
  return Object.fromEntries(
    Object.entries(answers).map(([status, { description, schema, contentType = 'application/json' }]) => [
      status,
      schema === undefined
        ? { type: 'null', description }
        : { description, content: { [contentType]: { schema: reference(schema), ...exampleOf(schema.$id) } } },
    ]),
  );
}

type Part = 'params' | 'querystring' | 'headers' | 'body';

/** The request schemas of a route. They give its handler its types. */
type PartsOf<F extends RouteFacts> = { [P in Part & keyof F]: F[P] };

/** Builds the Fastify schema of a route, for validation and for OpenAPI. Undeclared query parameters are refused. */
export function describeRoute<const F extends RouteFacts>(tag: string, facts: F): PartsOf<F> & FastifySchema {
  const { permission = 'any signed-in user', description, needsToken, answers, errors, ...parts } = facts;
  return {
    ...(parts as PartsOf<F>),
    querystring: parts.querystring ?? exact({}),
    ...(parts.body && { body: reference(parts.body) }),
    tags: [tag],
    description: `${description === undefined ? '' : `${description}\n\n`}Permission: ${permission}.`,
    ...(needsToken === undefined ? {} : { security: needsToken === 'optional' ? [{}, { token: [] }] : [] }),
    response: { ...successAnswers(answers), ...errorAnswers(errorsOf(facts)) },
  };
}

/** The path parameters of a queue, topic or subscription. */
export const GroupParams = exact({ name: QueueName });

const MessageId = Type.String({
  pattern: '^(0|[1-9][0-9]{0,3})-(0|[1-9][0-9]{0,15})$',
  description: '<partition>-<offset>',
  examples: ['7-1234'],
});

export const MessageParams = exact({ id: MessageId });
export const GroupMessageParams = exact({ name: QueueName, id: MessageId });

export const NodeParams = exact({ name: NodeName });
export const PartitionParams = exact({
  partition: Type.Integer({ minimum: 0, maximum: limits.partitionsMax, examples: [5] }),
});

/** The words in which the routes of queues and of subscriptions differ. `tag` also names the URL segment and the router calls. */
export const groupKinds = [
  { noun: 'queue', Noun: 'Queue', tag: 'queues', notFound: 'queue_not_found' },
  { noun: 'subscription', Noun: 'Subscription', tag: 'subscriptions', notFound: 'subscription_not_found' },
] as const;
export type GroupKind = (typeof groupKinds)[number];
