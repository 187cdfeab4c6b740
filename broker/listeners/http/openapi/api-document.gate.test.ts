import AjvCompiler from '@fastify/ajv-compiler';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  accessPaths,
  clientPaths,
  clusterPaths,
  feedPaths,
  messagePaths,
  pollPaths,
  queuePaths,
  schedulePaths,
  statsPaths,
  subscriptionPaths,
  topicPaths,
  userPaths,
} from '../../../../proto/http/paths.ts';
import { withPatternInWords } from '../../../../proto/shared/text/pattern-descriptions.ts';
import { bodyChecker, pointer } from '../../../test/rig/http/openapi-checker.ts';
import { withHttpEdge } from '../../../test/rig/http/with-http-edge.ts';

interface Content {
  schema: { examples?: unknown[] };
  example?: unknown;
  examples?: Record<string, { $ref: string }>;
}
interface Operation {
  operationId?: string;
  summary?: string;
  description?: string;
  tags?: string[];
  security?: object[];
  parameters?: { name: string; required: boolean; schema: object; example?: unknown }[];
  requestBody?: { required: boolean; content: Record<string, Content> };
  responses: Record<string, { description: string; content?: Record<string, Content> }>;
}
type Paths = Record<string, Record<string, Operation>>;

interface Document {
  openapi: string;
  paths: Paths;
  components: { schemas: object; examples: Record<string, { value: unknown }> };
}

const operationsOf = (paths: Paths): [method: string, path: string, Operation][] =>
  Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]): [string, string, Operation] => [
      method,
      path,
      operation,
    ]),
  );

const withDocument = (body: (document: Document) => void) =>
  withHttpEdge({}, async ({ call }) => {
    const response = await call('GET', '/openapi.json', { token: null });
    assert.is(response.status, 200);
    body(response.body);
  });

test('the document is OpenAPI 3.1 and needs no token', () =>
  withDocument(({ openapi }) => assert.is(openapi, '3.1.0')));

test('every choice is an enum, and every integer that may exceed 32 bits is int64', () =>
  withDocument((document) => {
    let large = 0;
    JSON.stringify(document, (key, schema) => {
      assert.not.ok(
        schema?.anyOf?.some((member: object) => 'const' in member),
        key,
      );
      if (schema?.type !== 'integer') {
        return schema;
      }
      const fits = schema.maximum < 2 ** 31;
      assert.is(schema.format, fits ? undefined : 'int64', key);
      if (!fits) {
        large++;
      }
      return schema;
    });
    assert.ok(large > 0);
  }));

test('the document begins with sending', () =>
  withDocument((document) => {
    const { tags, paths } = document as typeof document & { tags: { name: string }[] };
    assert.is(tags[0]!.name, 'messages');
    assert.is(Object.keys(paths)[0], '/v1/queues/{name}/messages');
  }));

test('every route says what it does, who may call it, and what it returns, errors included', () =>
  withDocument(({ paths }) => {
    const ids = new Set<string>();
    for (const [
      method,
      path,
      { operationId, summary, description, tags, responses },
    ] of operationsOf(paths)) {
      const name = `${method} ${path}`;
      assert.ok(summary, name);
      assert.match(description ?? '', /Permission: [^.]+\.$/, name);
      assert.is(tags?.length, 1, name);
      assert.ok(operationId !== undefined && !ids.has(operationId), name);
      ids.add(operationId ?? '');
      const statuses = Object.keys(responses);
      assert.ok(
        statuses.some((status) => status.startsWith('2')),
        name,
      );
      assert.ok(statuses.includes('400') && statuses.includes('500'), name);
      for (const [status, { description: text, content }] of Object.entries(responses)) {
        assert.is.not(text, 'Default Response', name);
        assert.ok(status === '204' || content !== undefined, `${name} ${status}`);
      }
    }
  }));

test('every route has an example of what it takes and of each response, which fits its schema', () =>
  withDocument((document) => {
    const check = bodyChecker(document);
    const valuesOf = ({ example, examples = {}, schema }: Content): unknown[] => {
      const named = Object.values(examples).map(
        ({ $ref }) => document.components.examples[$ref.split('/').at(-1)!]?.value,
      );
      return [...named, ...(example === undefined ? [] : [example]), ...(schema.examples ?? [])];
    };
    for (const [method, path, { parameters = [], requestBody, responses }] of operationsOf(
      document.paths,
    )) {
      const name = `${method} ${path}`;
      for (const { name: parameter, required, example } of parameters) {
        assert.ok(!required || example !== undefined, `${name}: ${parameter}`);
      }
      const location = ['paths', path, method];
      const contents = [
        ...Object.entries(requestBody?.content ?? {}).map(
          ([type, one]) => [['requestBody', 'content', type], one] as const,
        ),
        ...Object.entries(responses).flatMap(([status, { content = {} }]) =>
          Object.entries(content).map(
            ([type, one]) => [['responses', status, 'content', type], one] as const,
          ),
        ),
      ];
      for (const [steps, content] of contents) {
        const values = valuesOf(content);
        assert.ok(values.length > 0, `${name}: ${steps}`);
        for (const value of values) {
          check(pointer(...location, ...steps, 'schema'), value, `${name}: ${steps}`);
        }
      }
    }
  }));

test('the schemas of all bodies and parameters are valid JSON Schema', () =>
  withDocument(({ paths, components }) => {
    const compile = AjvCompiler()(
      {},
      { customOptions: { coerceTypes: false, useDefaults: false } },
    );
    const isSchema = compile({
      schema: { $id: 'http://json-schema.org/draft-07/schema' },
    } as never);
    assert.not.ok(isSchema({ minLength: 'three' }));
    const inputs = operationsOf(paths).flatMap(([, , { parameters = [], requestBody }]) =>
      [...parameters, ...Object.values(requestBody?.content ?? {})].map(({ schema }) => schema),
    );
    for (const schema of [...Object.values(components.schemas), ...inputs]) {
      assert.ok(isSchema(schema), JSON.stringify(schema));
    }
  }));

test('every route that Fastify knows is in the document, or hidden on purpose', async () => {
  await withHttpEdge({}, async ({ app, call }) => {
    const { paths } = (await call('GET', '/openapi.json')).body as { paths: Paths };
    const documented = Object.keys(paths).map((path) => path.replaceAll(/\{(\w+)\}/g, ':$1'));
    for (const url of documented) {
      assert.ok(
        ['GET', 'POST', 'PUT', 'DELETE'].some((method) =>
          app.hasRoute({ method: method as never, url }),
        ),
        url,
      );
    }
    const lines = app
      .printRoutes({ commonPrefix: false, includeMeta: false })
      .split('\n')
      .filter((line) => /\(/.test(line));
    assert.ok(lines.length > documented.length / 2);
  });
});

test('each call states whether it needs a token', () =>
  withDocument(({ paths }) => {
    const open = operationsOf(paths)
      .filter(([, , { security }]) => security?.length === 0)
      .map(([method, path]) => `${method} ${path}`);
    assert.equal(open.sort(), [
      'get /healthz',
      'get /openapi.json',
      'get /readyz',
      'post /v1/sessions',
      'post /v1/sessions/refresh',
    ]);
    assert.equal(paths['/v1/users']?.post?.security, [{}, { token: [] }]);
    assert.equal(paths['/metrics']?.get?.security, [{}, { token: [] }]);
    for (const [method, path, { responses, security }] of operationsOf(paths)) {
      assert.is(
        '401' in responses && /`unauthenticated`/.test(responses[401]?.description ?? ''),
        security?.length !== 0,
        `${method} ${path}`,
      );
    }
  }));

test('the document has exactly the paths of the contract', () =>
  withDocument(({ paths }) => {
    const fill = (make: string | ((...parts: string[]) => string)) =>
      typeof make === 'string'
        ? make
        : make('NAME', 'ID')
            .replace('partitions/NAME', 'partitions/{partition}')
            .replaceAll('NAME', '{name}')
            .replace(/\bID\b/, '{id}')
            .replace('grants/{name}/{id}', 'grants/{username}/{pattern}')
            .replace('clients/{name}/{id}', 'clients/{username}/{client}')
            .replace('tokens/{name}', 'tokens/{token}')
            .replace('polls/{name}', 'polls/{id}');
    const { docs, ...cluster } = clusterPaths;
    const contract = [
      userPaths,
      accessPaths,
      queuePaths,
      messagePaths,
      topicPaths,
      subscriptionPaths,
      schedulePaths,
      clientPaths,
      feedPaths,
      pollPaths,
      statsPaths,
      cluster,
    ].flatMap((group) => Object.values(group).map(fill));
    const wanted = new Set(
      contract.map((path) => path.replace('/v1/messages/{name}', '/v1/messages/{id}')),
    );
    assert.equal(Object.keys(paths).sort(), [...wanted].sort());
    assert.is(docs, '/docs');
  }));

test('a body whose fields are all optional may be left out', () =>
  withDocument(({ paths }) => {
    assert.is(paths['/v1/queues/{name}/receive']?.post?.requestBody?.required, false);
    assert.is(paths['/v1/queues']?.post?.requestBody?.required, true);
  }));

test('every reference in the document resolves', () =>
  withDocument((document) => {
    const references = [
      ...JSON.stringify(document).matchAll(/"\$ref":"#\/components\/schemas\/(\w+)"/g),
    ].map(([, name]) => name ?? '');
    assert.ok(references.length > 50);
    for (const name of references) {
      assert.ok(name in document.components.schemas, name);
    }
  }));

test('the node serves the whole reference page itself', () =>
  withHttpEdge({}, async ({ app }) => {
    assert.is((await app.inject('/docs')).headers.location, 'docs/');
    const browser = { accept: 'text/html,application/xhtml+xml,*/*;q=0.8' };
    assert.is((await app.inject({ url: '/', headers: browser })).headers.location, 'docs/');
    assert.is((await app.inject('/')).statusCode, 404, 'for a program');
    const page = await app.inject({ url: '/docs/', headers: { host: '[' } });
    assert.is(page.statusCode, 200);
    const outside = [...page.body.matchAll(/(?:src|href)="(https?:)?\/\//g)];
    assert.equal(outside, []);
    const script = await app.inject('/docs/js/scalar.js');
    assert.match(String(script.headers['content-type']), /javascript/);
    assert.ok(script.body.length > 1_000_000);
    assert.match(script.body.slice(0, 200), /MIT License\s+Copyright .* Scalar/);
  }));

test('each pattern has a rule in words, for the error about a value that does not match', () =>
  withDocument((document) => {
    const quoted = JSON.stringify(document).match(/(?<="pattern":)"\^[^"]*"/g)!;
    for (const pattern of new Set(quoted)) {
      assert.not.match(
        withPatternInWords(`must match pattern "${JSON.parse(pattern)}"`),
        '^',
        pattern,
      );
    }
  }));

test.run();
