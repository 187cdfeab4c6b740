import AjvCompiler from '@fastify/ajv-compiler';
import { type ErrorCode, errorCatalogue, isErrorCode } from '../../../../proto/error-catalogue.ts';

export interface Exchange {
  readonly method: string;
  /** The path with its query string. */
  readonly path: string;
  readonly status: number;
  /** The media type without parameters, such as `application/json`. */
  readonly contentType: string | undefined;
  /** The parsed body; undefined if it is empty. */
  readonly body: unknown;
}

interface ResponseSpec {
  readonly description: string;
  readonly content?: Readonly<Record<string, unknown>>;
}
interface OpenApiDocument {
  readonly paths: Readonly<
    Record<
      string,
      Readonly<Record<string, { readonly responses: Readonly<Record<string, ResponseSpec>> }>>
    >
  >;
  readonly components: { readonly schemas: Readonly<Record<string, unknown>> };
}

const documentId = 'openapi';
const options = {
  strict: false,
  validateSchema: false,
  removeAdditional: false,
  useDefaults: false,
  coerceTypes: false,
  // Compiling takes far longer than checking.
  inlineRefs: false,
  code: { optimize: false },
};
/** Error codes that any path may return before a route is found. */
const routeless: ReadonlySet<ErrorCode> = new Set([
  'route_not_found',
  'method_not_allowed',
  'invalid_request',
  'headers_too_large',
]);

/** A JSON pointer into the document. */
export const pointer = (...steps: string[]): string =>
  steps
    .map((step) => `/${encodeURIComponent(step.replaceAll('~', '~0').replaceAll('/', '~1'))}`)
    .join('');

const toPattern = (template: string): RegExp =>
  new RegExp(
    `^${template
      .split(/\{[^}]+\}/)
      .map(RegExp.escape)
      .join('[^/]*')}$`,
  );

/**
 * Finds the response that the document declares for this exchange, and the pointer to its schema.
 */
function findResponse(
  paths: OpenApiDocument['paths'],
  { method, path, status, contentType }: Exchange,
) {
  // A literal path wins over one with parameters, as in the router.
  const templates = Object.keys(paths).sort((a, b) => a.split('{').length - b.split('{').length);
  // Clients resolve `..` before they send the path.
  const { pathname } = new URL(`http://node${path}`);
  const template = templates.find((one) => toPattern(one).test(pathname));
  const verb = method.toLowerCase();
  const response = template === undefined ? undefined : paths[template]?.[verb]?.responses[status];
  if (response === undefined || template === undefined) {
    return undefined;
  }
  const steps = [
    'paths',
    template,
    verb,
    'responses',
    String(status),
    'content',
    contentType ?? '',
    'schema',
  ];
  return { response, schema: pointer(...steps) };
}

/** Returns a function that throws unless a body matches a schema of the document. */
export function bodyChecker(
  document: object,
): (schema: string, body: unknown, where: string) => void {
  const compile = AjvCompiler()(
    { [documentId]: { ...document, $id: documentId } },
    { customOptions: options },
  );
  const validators = new Map<string, ReturnType<typeof compile>>();
  return (schema, body, where) => {
    const validate =
      validators.get(schema) ?? compile({ schema: { $ref: `${documentId}#${schema}` } } as never);
    validators.set(schema, validate);
    if (validate(body) === true) {
      return;
    }
    const errors = JSON.stringify(validate.errors);
    throw new Error(
      `${where}: the body does not fit its schema: ${errors}\n${JSON.stringify(body)}`,
    );
  };
}

/** Describes a mismatch of status, error code or content type, if there is one. */
function headViolation(
  response: ResponseSpec | undefined,
  code: ErrorCode | undefined,
  { contentType, body }: Exchange,
): string | undefined {
  if (response === undefined) {
    return code !== undefined && routeless.has(code)
      ? undefined
      : 'the document has no such answer';
  }
  if (code !== undefined && !response.description.includes(`\`${code}\``)) {
    return `${code} is not listed`;
  }
  if (response.content === undefined) {
    return body === undefined ? undefined : 'the document says there is no body';
  }
  return response.content[contentType ?? ''] === undefined
    ? `the document has no ${contentType} for it`
    : undefined;
}

/**
 * Returns a function that throws unless a response matches the OpenAPI document. The status must be
 * declared and the body must match its schema. An error code must be listed for the status and
 * agree with the catalogue.
 */
export function openapiChecker(document: object): (exchange: Exchange) => void {
  const { paths } = document as OpenApiDocument;
  const checkBody = bodyChecker(document);
  return (exchange) => {
    const { contentType, body, status } = exchange;
    const where = `${exchange.method} ${exchange.path} → ${status}`;
    const code =
      contentType === 'application/problem+json' ? checkProblem(where, status, body) : undefined;
    const found = findResponse(paths, exchange);
    const violation = headViolation(found?.response, code, exchange);
    if (violation !== undefined) {
      throw new Error(`${where}: ${violation}`);
    }
    if (body !== undefined) {
      checkBody(found?.schema ?? pointer('components', 'schemas', 'Problem'), body, where);
    }
  };
}

function checkProblem(where: string, status: number, body: unknown): ErrorCode {
  const {
    code,
    status: statusInBody,
    title,
  } = body as { code: string; status: number; title: string };
  if (!isErrorCode(code)) {
    throw new Error(`${where}: ${code} is not in the catalogue`);
  }
  const kind = errorCatalogue[code];
  if (statusInBody !== status || kind.status !== status) {
    throw new Error(`${where}: ${code} has status ${kind.status}, the body says ${statusInBody}`);
  }
  if (title !== kind.sentence) {
    throw new Error(`${where}: the title is not the sentence of ${code}`);
  }
  return code;
}
