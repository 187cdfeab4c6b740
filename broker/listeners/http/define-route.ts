import type {
  FastifyReply,
  FastifyRequest,
  FastifySchema,
  HTTPMethods,
  RouteOptions,
} from 'fastify';
import { type Static, type TSchema, Type } from 'typebox';
import { type ErrorCode, errorCatalogue } from '../../../proto/error-catalogue.ts';
import { exactObject, QueueName, TopicName } from '../../../proto/http/common-schemas.ts';
import type { Identity } from '../../auth/auth-interface.ts';
import { apiExamples } from './openapi/api-examples.ts';
import type { RestRoute, RouteContext } from './request-middleware.ts';

/**
 * Replaces a schema that has an `$id` by a reference, so that the OpenAPI document contains it
 * once.
 */
const reference = (schema: TSchema & { readonly $id?: string }) =>
  schema.$id ? Type.Ref(schema.$id) : schema;

interface ResponseSpec {
  readonly description: string;
  /** The schema of the response body. Absent if there is no body. */
  readonly schema?: TSchema & { readonly $id?: string };
  /** The media type of the response body. Default: JSON. */
  readonly contentType?: string;
  /** The schemas of other forms of the response, by media type. */
  readonly others?: Readonly<Record<string, { readonly schema: TSchema }>>;
}

/**
 * The schemas of a request, and whether it needs a token. They give the route's handler its types.
 */
interface Inputs<
  Params = TSchema,
  Query = TSchema,
  Headers = TSchema,
  Body = TSchema,
  Token = RestRoute['token'],
> {
  /**
   * The schema of the path parameters. Default: the `:name` of a queue, topic or subscription, if
   * the path has one.
   */
  readonly params?: Params;
  /** The schema of the query string. Undeclared parameters are refused. */
  readonly querystring?: Query;
  readonly headers?: Headers;
  readonly body?: Body;
  /** Whether the route needs a bearer token. Default: `required`. */
  readonly token?: Token;
}

interface RouteFacts extends Pick<RestRoute, 'takesHeartbeats' | 'identifyByUrl'> {
  readonly summary: string;
  /**
   * The users who may call the route, as a phrase for the API reference. Default: "any signed-in
   * user".
   */
  readonly permission?: string;
  readonly description?: string;
  /**
   * The route's responses by HTTP status. The lowest status is sent unless the handler sets
   * another.
   */
  readonly responses: Readonly<Record<number, ResponseSpec>>;
  /** The error codes to document for this route, besides those common to all routes of its kind. */
  readonly errors?: readonly ErrorCode[];
  /**
   * Set to `false` if a non-GET route stores nothing, so that its documentation omits the errors of
   * writes.
   */
  readonly writes?: false;
  readonly options?: Pick<RouteOptions, 'bodyLimit' | 'exposeHeadRoute'>;
}

type ValueOf<Schema> = Schema extends TSchema ? Static<Schema> : unknown;
type Request<P, Q, H, B, T> = FastifyRequest<{
  Params: ValueOf<P>;
  Querystring: ValueOf<Q>;
  Headers: ValueOf<H>;
  Body: ValueOf<B>;
}> &
  (T extends 'required' ? { readonly identity: Identity } : unknown);

/** Returns a function that declares a REST route and documents it in the OpenAPI section `tag`. */
export function routeDefiner(tag: string) {
  return <
    P = typeof GroupParams,
    Q = unknown,
    H = unknown,
    B = unknown,
    T extends RestRoute['token'] = 'required',
  >(
    call: `${HTTPMethods} /${string}`,
    operationId: string,
    facts: RouteFacts &
      Inputs<P, Q, H, B, T> & {
        handle(edge: RouteContext, request: Request<P, Q, H, B, T>, reply: FastifyReply): unknown;
      },
  ): RestRoute => {
    const [method, url] = call.split(' ') as [HTTPMethods, string];
    const schema = { operationId, tags: [tag], ...schemaOf(method, url, facts as RouteFacts) };
    const {
      token = 'required',
      responses,
      options,
      takesHeartbeats,
      identifyByUrl,
      handle,
    } = facts;
    const status = Number(Object.keys(responses)[0]);
    const { properties = {} } = (facts.body ?? {}) as { readonly properties?: object };
    const config = { bodyFields: Object.keys(properties) };
    return {
      options: { ...options, method, url, schema, config },
      status,
      token,
      takesHeartbeats,
      identifyByUrl,
      handle,
    };
  };
}

function schemaOf(method: string, url: string, facts: RouteFacts & Inputs): FastifySchema {
  const { summary, description, permission = 'any signed-in user', token, headers, body } = facts;
  return {
    summary,
    description: `${description === undefined ? '' : `${description}\n\n`}Permission: ${permission}.`,
    ...(url.includes(':') && {
      params: facts.params ?? (url.startsWith('/v1/topics/') ? TopicParams : GroupParams),
    }),
    querystring: facts.querystring ?? exactObject({}),
    ...(headers && { headers }),
    ...(body && { body: reference(body) }),
    ...(token && { security: token === 'none' ? [] : [{}, { token: [] }] }),
    response: {
      ...successResponses(facts.responses),
      ...errorResponses(errorsOf(method, url, facts)),
    },
  };
}

/**
 * All error codes of a route: its own, and those that follow from its path, method, token and body.
 */
function errorsOf(method: string, url: string, facts: RouteFacts & Inputs): Set<ErrorCode> {
  const codes: ErrorCode[] = ['invalid_request', 'internal', ...(facts.errors ?? [])];
  const kind = (['queue', 'topic', 'subscription'] as const).find((noun) =>
    url.startsWith(`/v1/${noun}s/:name`),
  );
  if (kind !== undefined) {
    codes.push('invalid_name', `${kind}_not_found`);
  }
  if (url.startsWith('/v1/')) {
    codes.push('shutting_down', 'partition_unavailable', 'catalog_unavailable', 'storage_failed');
    codes.push('timed_out', 'too_many_requests');
  }
  if (facts.writes ?? method !== 'GET') {
    codes.push('outcome_unknown', 'not_enough_replicas', 'storage_full', 'upgrade_needed');
  }
  if (facts.token !== 'none') {
    codes.push('unauthenticated', 'token_expired', 'invalid_token', 'forbidden');
  }
  if (facts.body !== undefined) {
    codes.push('invalid_json', 'body_too_large', 'unsupported_media_type');
  }
  return new Set(codes);
}

const retryHeader = { 'Retry-After': { type: 'integer', description: 'Seconds' } };

/**
 * Builds the OpenAPI reference to the example for the schema `name`. Empty if there is no such
 * example.
 */
export const exampleOf = (name = '') =>
  name in apiExamples ? { examples: { [name]: exampleReference(name) } } : {};

const exampleReference = (name: string) => ({ $ref: `#/components/examples/${name}` });

/** Describes one error response per HTTP status, with the codes that have this status. */
function errorResponses(codes: ReadonlySet<ErrorCode>): Record<string, object> {
  const responses: Record<string, object> = {};
  for (const [status, own] of Map.groupBy(codes, (code) => errorCatalogue[code].status)) {
    const examples = Object.fromEntries(own.map((code) => [code, exampleReference(code)]));
    responses[status] = {
      description: own.map((code) => `- \`${code}\`: ${errorCatalogue[code].sentence}`).join('\n'),
      content: { 'application/problem+json': { schema: Type.Ref('Problem'), examples } },
      ...((status === 429 || status === 503) && { headers: retryHeader }),
    };
  }
  return responses;
}

function successResponses(responses: RouteFacts['responses']): Record<string, object> {
  return Object.fromEntries(
    Object.entries(responses).map(
      ([status, { description, schema, others, contentType = 'application/json' }]) => [
        status,
        schema === undefined
          ? { type: 'null', description }
          : {
              description,
              content: {
                [contentType]: { schema: reference(schema), ...exampleOf(schema.$id) },
                ...others,
              },
            },
      ],
    ),
  );
}

/** The path parameters of a queue or subscription. */
export const GroupParams = exactObject({ name: QueueName });
const TopicParams = exactObject({ name: TopicName });

export const messageIdPattern = '^(0|[1-9][0-9]{0,3})-(0|[1-9][0-9]{0,15})$';
export const MessageId = Type.String({
  pattern: messageIdPattern,
  description: '<partition>-<offset>',
  examples: ['7-1234'],
});
