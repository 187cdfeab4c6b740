import { createRequire } from 'node:module';
import type { SwaggerOptions } from '@fastify/swagger';
import type { FastifyInstance, RouteOptions } from 'fastify';
import { type ErrorCode, errorCatalogue } from '../../../../proto/error-catalogue.ts';
import * as brokerCauses from '../../../../proto/http/broker-causes.ts';
import * as cluster from '../../../../proto/http/cluster.ts';
import * as shared from '../../../../proto/http/common-schemas.ts';
import * as definitions from '../../../../proto/http/definitions.ts';
import * as explain from '../../../../proto/http/explain-route.ts';
import * as feeds from '../../../../proto/http/feeds.ts';
import * as finished from '../../../../proto/http/finished-messages.ts';
import * as access from '../../../../proto/http/grants-and-tokens.ts';
import * as incidents from '../../../../proto/http/incidents.ts';
import * as messages from '../../../../proto/http/messages.ts';
import * as clients from '../../../../proto/http/mqtt-clients.ts';
import * as partitionContents from '../../../../proto/http/partition-contents.ts';
import * as queues from '../../../../proto/http/queues.ts';
import * as schedules from '../../../../proto/http/schedules.ts';
import * as matches from '../../../../proto/http/search-matches.ts';
import * as subscriptions from '../../../../proto/http/subscriptions.ts';
import * as topics from '../../../../proto/http/topics.ts';
import * as jobs from '../../../../proto/http/unique-jobs.ts';
import * as updatePreview from '../../../../proto/http/update-preview.ts';
import * as users from '../../../../proto/http/users.ts';
import * as results from '../../../../proto/http/wait-for-result-schemas.ts';
import { limits } from '../../../../proto/limits.ts';
import { exampleOf } from '../define-route.ts';
import { toProblem } from '../error-responses.ts';
import { apiExamples } from './api-examples.ts';
import { toCodegenSchema } from './codegen-schemas.ts';

const mebibyte = 1024 * 1024;
const description = `A durable message broker with work queues and pub/sub topics. Send a message with \`POST /v1/queues/{name}/messages\`, receive it with \`POST /v1/queues/{name}/receive\`, and ack it with \`POST /v1/queues/{name}/settle\`.

Delivery is at-least-once. Consumers pull with long polling, or the broker pushes by server-sent events or webhooks. A received message is leased: it is redelivered unless it is settled within the lease time (the visibility timeout).

Send a token as \`Authorization: Bearer …\`. The command \`chasqui token create NAME --publish --consume --admin\` makes one, also for the first admin, who has no password.

A user with a password can log in with \`POST /v1/sessions\` and send the \`accessToken\`. That token expires after ${limits.accessTokenMs / 60_000} minutes; \`POST /v1/sessions/refresh\` gives another. Each call states the permission that it needs.

Errors are \`application/problem+json\` with a stable \`code\`. \`X-Request-Id\` is echoed. Unknown fields are refused.

| item | limit |
| --- | --- |
| message | ${limits.payloadBytesMax / mebibyte} MiB |
| batch | ${limits.batchMessagesMax} messages, ${limits.batchBytesMax / mebibyte} MiB |
| headers of a message | ${limits.headersMax}, ${limits.headerBytesMax / 1024} KiB |
| key | ${limits.keyBytesMax} bytes |
| long polling | ${limits.waitMsMax / 1000} s |
| lease (visibility timeout) | ${limits.leaseMsMax / 3_600_000} h; ${limits.leaseMsDefault / 1000} s by default |
| attempts | ${limits.maxAttemptsDefault} unless the queue says otherwise |`;

/** The sections of the REST API reference (OpenAPI tags), in order. */
const tags = {
  messages: 'Send, publish, look up and watch messages.',
  queues:
    'Each message goes to one consumer, which settles it. A message that keeps failing becomes a dead letter, and can move to a dead-letter queue (DLQ).',
  topics:
    'Pub/sub: a topic keeps published messages, and fans them out to its subscriptions. Each message has an address: the topic and a path.',
  subscriptions:
    'A subscription gets the messages whose address matches its filter, which may have wildcards. It is consumed like a queue.',
  schedules: 'A schedule sends a message to a queue by a cron expression, or at an interval.',
  users: 'Accounts and sessions.',
  access: 'Grants give users extra permissions. Service tokens give programs limited permissions.',
  clients: 'The MQTT clients of all nodes.',
  cluster: 'Nodes, partitions, replication and statistics.',
  operations: 'For supervisors and tools; no token is needed.',
};

interface Operation {
  requestBody?: {
    required: boolean;
    content: Record<string, { schema: { $ref?: string }; examples?: object }>;
  };
}
interface Schemas {
  readonly [name: string]: { readonly required?: readonly string[] };
}

/**
 * Adds to the generated OpenAPI document an example per body, and marks bodies without required
 * fields as optional.
 */
function completeBodies(paths: Record<string, Record<string, Operation>>, schemas: Schemas): void {
  for (const { requestBody } of Object.values(paths).flatMap((path) => Object.values(path))) {
    const json = requestBody?.content['application/json'];
    const name = json?.schema.$ref?.split('/').at(-1);
    if (requestBody === undefined || json === undefined || name === undefined) {
      continue;
    }
    requestBody.required = schemas[name]?.required !== undefined;
    Object.assign(json, exampleOf(name));
  }
}

/** The paths with which the reference page opens. */
const sendPaths = ['/v1/queues/{name}/messages', '/v1/topics/{name}/messages', '/v1/messages'];

function sendsFirst<Path>(paths: Record<string, Path>): Record<string, Path> {
  const first = sendPaths.filter((path) => path in paths).map((path) => [path, paths[path]]);
  return { ...Object.fromEntries(first), ...paths };
}

function examples(): Record<string, { value: unknown }> {
  const codes = Object.keys(errorCatalogue) as ErrorCode[];
  const problems = codes.map((code) => [code, toProblem({ code }, 'a1b2c3')]);
  const all = { ...apiExamples, ...Object.fromEntries(problems) };
  return Object.fromEntries(Object.entries(all).map(([name, value]) => [name, { value }]));
}

/**
 * Registers every schema that has an `$id` and sets up the OpenAPI document. Call it before routes
 * are added.
 */
export function describeApi(app: FastifyInstance, version: string): void {
  const exported = [
    access,
    brokerCauses,
    clients,
    cluster,
    definitions,
    explain,
    feeds,
    incidents,
    messages,
    queues,
    schedules,
    results,
    finished,
    matches,
    jobs,
    shared,
    subscriptions,
    topics,
    users,
    updatePreview,
    partitionContents,
  ].flatMap(Object.values);
  for (const schema of exported) {
    if (schema.$id !== undefined) {
      app.addSchema(schema);
    }
  }
  const routes: RouteOptions[] = [];
  app.addHook('onRoute', (route) => void routes.push(route));
  let document: unknown;
  app.decorate(
    'swagger',
    (() => (document ??= generateDocument(app, routes, documentOptions(version)))) as never,
  );
}

/**
 * Generates the OpenAPI document. Most nodes are never asked for it, so the generator is loaded
 * only now. It is a plugin, and a running app accepts none: a stand-in for the app shows it the
 * routes and schemas.
 */
function generateDocument(
  app: FastifyInstance,
  routes: readonly RouteOptions[],
  options: SwaggerOptions,
): unknown {
  const given: Record<string, (argument?: unknown) => unknown> = {};
  const keep = (name: string, callback: () => unknown) =>
    Object.assign(given, { [name]: callback });
  const standIn = { addHook: keep, decorate: keep, getSchemas: () => app.getSchemas() };
  createRequire(import.meta.url)('@fastify/swagger')(standIn, options, () => {});
  for (const route of routes) {
    given.onRoute!(route);
  }
  given.onReady!(() => {});
  return toCodegenSchema(given.swagger!());
}

function documentOptions(version: string): SwaggerOptions {
  return {
    convertConstToEnum: false,
    openapi: {
      openapi: '3.1.0',
      info: {
        title: 'Chasqui',
        description,
        version,
        license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
      },
      components: {
        securitySchemes: { token: { type: 'http', scheme: 'bearer', bearerFormat: 'JWT' } },
        examples: examples(),
      },
      security: [{ token: [] }],
      tags: Object.entries(tags).map(([name, description]) => ({ name, description })),
    },
    refResolver: {
      buildLocalReference: (json, _base, _fragment, index) => String(json.$id ?? `def-${index}`),
    },
    transformObject: (document) => {
      const { paths, components } = (
        document as { openapiObject: { paths: never; components: { schemas: never } } }
      ).openapiObject;
      completeBodies(paths, components.schemas);
      // A relative URL also works behind a proxy's base path.
      const { openapiObject } = document as { openapiObject: object };
      return { ...openapiObject, paths: sendsFirst<never>(paths), servers: [{ url: './' }] };
    },
  };
}
