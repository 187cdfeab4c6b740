// Writes the schemas of the OpenAPI document in the forms that generators of clients understand.

interface Schema {
  readonly type?: unknown;
  readonly anyOf?: readonly Schema[];
  readonly const?: unknown;
  readonly enum?: readonly string[];
  readonly maximum?: number;
}

const int32Max = 2 ** 31 - 1;

/**
 * Copies a part of the document. Choices become `enum`, and integers that may exceed 32 bits become
 * `int64`.
 */
export function toCodegenSchema(part: unknown): unknown {
  if (Array.isArray(part)) {
    return part.map(toCodegenSchema);
  }
  if (typeof part !== 'object' || part === null) {
    return part;
  }
  const fields = Object.entries(part).map(([key, value]) => [
    key,
    key === 'examples' ? value : toCodegenSchema(value),
  ]);
  const schema: Schema = Object.fromEntries(fields);
  const isLarge =
    [schema.type].flat().includes('integer') && (schema.maximum ?? Infinity) > int32Max;
  return isLarge ? { ...schema, format: 'int64' } : withEnum(schema);
}

const wordsOf = (schema: Schema) =>
  typeof schema.const === 'string' ? [schema.const] : (schema.enum ?? []);

/** Joins the words among the members of a union to one `enum`. */
function withEnum(schema: Schema): Schema {
  const { anyOf = [], ...rest } = schema;
  const choice = { type: 'string', enum: anyOf.flatMap(wordsOf) };
  if (choice.enum.length === 0) {
    return schema;
  }
  const others = anyOf.filter((member) => wordsOf(member).length === 0);
  return others.length === 0 ? { ...rest, ...choice } : { ...rest, anyOf: [choice, ...others] };
}
