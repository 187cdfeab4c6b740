interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly const?: unknown;
  readonly enum?: readonly string[];
}

type Content = Readonly<Record<string, { readonly schema: Schema }>>;

interface Operation {
  readonly parameters?: readonly {
    readonly in: string;
    readonly name: string;
    readonly required?: boolean;
  }[];
  readonly requestBody?: { readonly required?: boolean; readonly content: Content };
  readonly responses: Readonly<Record<string, { readonly content?: Content }>>;
}

export interface OpenApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

/**
 * The fields that callers may send, and those that they can count on in a response. Each is written
 * so that a change breaks callers only if it takes an entry away: requests list what may be left
 * out, responses what is always there.
 */
export function describeRest({ paths, components }: OpenApiDocument): Record<string, unknown> {
  const resolve = (schema: Schema): Schema =>
    schema.$ref === undefined ? schema : components.schemas[schema.$ref.split('/').at(-1)!]!;

  const describe = (given: Schema, side: 'request' | 'answer'): unknown => {
    const {
      type,
      properties,
      required = [],
      items,
      anyOf,
      const: only,
      enum: words,
    } = resolve(given);
    if (only !== undefined) {
      return JSON.stringify(only);
    }
    if (words !== undefined) {
      return { anyOf: words.map((word) => JSON.stringify(word)) };
    }
    if (anyOf !== undefined) {
      return { anyOf: anyOf.map((one) => describe(one, side)) };
    }
    if (items !== undefined) {
      return { items: describe(items, side) };
    }
    if (properties === undefined) {
      return type ?? 'any';
    }
    const names = Object.keys(properties);
    const listed = side === 'answer' ? required : names.filter((name) => !required.includes(name));
    return {
      fields: Object.fromEntries(names.map((name) => [name, describe(properties[name]!, side)])),
      [side === 'answer' ? 'always' : 'optional']: listed,
    };
  };

  const describeContent = (content: Content = {}, side: 'request' | 'answer') =>
    Object.fromEntries(
      Object.entries(content).map(([type, { schema }]) => [type, describe(schema, side)]),
    );

  const describeOperation = ({ parameters = [], requestBody, responses }: Operation) => ({
    parameters: parameters.map((one) => `${one.in} ${one.name}`),
    optionalParameters: parameters.filter((one) => one.required !== true).map(({ name }) => name),
    body: describeContent(requestBody?.content, 'request'),
    bodyIsOptional: requestBody?.required !== true,
    // Errors have one form, and their codes are listed apart.
    answers: Object.fromEntries(
      Object.entries(responses)
        .filter(([status]) => Number(status) < 400)
        .map(([status, { content }]) => [status, describeContent(content, 'answer')]),
    ),
  });

  return Object.fromEntries(
    Object.entries(paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, operation]) => [
        `${method.toUpperCase()} ${path}`,
        describeOperation(operation),
      ]),
    ),
  );
}
