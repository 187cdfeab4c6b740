import { type Static, type TOptional, type TProperties, type TSchema, type TUnsafe, Type } from 'typebox';
import { limits } from '../limits.ts';
import {
  type AlwaysSet,
  mapOptions,
  type OptionSpec,
  type OptionTable,
  type OptionValue,
  optionHelp,
} from '../options.ts';

/** An object that refuses fields it does not name: true of every body, query and answer. */
export const exact = <P extends TProperties>(properties: P, options: { $id?: string; description?: string } = {}) =>
  Type.Object(properties, { additionalProperties: false, ...options });

type SchemaOf<S extends OptionSpec> = TUnsafe<OptionValue<S>>;

/** The request fields for a table of options. All are optional. */
export const optionInputs = <T extends OptionTable>(table: T) =>
  mapOptions(table, (spec) => Type.Optional(optionSchema(spec))) as {
    -readonly [K in keyof T]: TOptional<SchemaOf<T[K]>>;
  };

/** The response fields for a table of options. Options with a default are always present. */
export const optionOutputs = <T extends OptionTable>(table: T) =>
  mapOptions(table, (spec) =>
    spec.default === undefined ? Type.Optional(optionSchema(spec)) : optionSchema(spec),
  ) as {
    -readonly [K in keyof T]: K extends AlwaysSet<T> ? SchemaOf<T[K]> : TOptional<SchemaOf<T[K]>>;
  };

/** Mentions the default in the text only: a validator would fill the `default` keyword into a PATCH. */
function optionSchema(spec: OptionSpec): TSchema {
  const description = optionHelp(spec, String);
  switch (spec.type) {
    case 'text':
      return Type.String({ ...(spec.min && { minLength: spec.min }), maxLength: spec.max, description });
    case 'choice':
      return oneOf(spec.choices, description);
    case 'boolean':
      return Type.Boolean({ description });
    case 'headers':
      return Type.Record(Type.String({ maxLength: 256 }), Type.String(), {
        maxProperties: limits.headersMax,
        description,
      });
    default:
      return Type.Integer({ minimum: spec.min, maximum: spec.max, description });
  }
}

/** A string that is one of `words`. */
export function oneOf<const Word extends string>(words: readonly Word[], description?: string): TUnsafe<Word> {
  const literals = words.map((word) => Type.Literal(word));
  return Type.Union(literals, description === undefined ? {} : { description }) as TSchema as TUnsafe<Word>;
}

export const QueueName = Type.String({
  pattern: limits.namePattern,
  description: '1 to 128 of A-Z a-z 0-9 . _ -',
  examples: ['orders'],
});
export const Instant = Type.String({ format: 'date-time', description: 'RFC 3339, UTC' });
export const Counter = Type.Integer({ minimum: 0 });

export const Problem = exact(
  {
    type: Type.String({ description: 'about:blank' }),
    title: Type.String({ description: 'The sentence of the code' }),
    status: Type.Integer(),
    code: Type.String({ description: 'Stable; see the error catalogue' }),
    detail: Type.Optional(Type.String({ description: 'What is special about this case' })),
    retryAfterMs: Type.Optional(Type.Integer()),
    requestId: Type.Optional(Type.String()),
    issues: Type.Optional(Type.Array(exact({ path: Type.String(), message: Type.String() }))),
    /** Where each message has its own outcome and none was accepted. */
    results: Type.Optional(Type.Array(Type.Unknown())),
  },
  { $id: 'Problem' },
);
export type Problem = Static<typeof Problem>;

export const ItemError = exact(
  { code: Type.String(), detail: Type.Optional(Type.String()), retryAfterMs: Type.Optional(Type.Integer()) },
  { $id: 'ItemError', description: 'Why this one item was refused; the codes are those of the error catalogue.' },
);
export type ItemError = Static<typeof ItemError>;

export const PageQuery = {
  limit: Type.Optional(Type.Integer({ minimum: 1, maximum: limits.pageLimitMax })),
  cursor: Type.Optional(Type.String({ maxLength: 512 })),
};

/** Of a list of things that have names. */
export const ListQuery = {
  match: Type.Optional(
    Type.String({
      maxLength: limits.nameLengthMax,
      description:
        'Only names with this text in them, whatever the case, or an expression of texts, `.`, `.*`, `^`, `$` and `|`; `!` before it: all others',
      examples: ['^eu.*paid'],
    }),
  ),
  part: Type.Optional(
    Type.Union([Type.Literal('first'), Type.Literal('last')], {
      description: 'In place of a cursor: this page, with `start` and `total`',
    }),
  ),
  around: Type.Optional(
    Type.String({
      maxLength: limits.nameLengthMax,
      description: 'In place of a cursor: the page that has this name in its middle, with `start` and `total`',
    }),
  ),
  ...PageQuery,
};

/** Of a page that was asked for as a part. */
export const ListPlace = {
  cursor: Type.Optional(Type.String()),
  start: Type.Optional(
    Type.Integer({ minimum: 0, description: 'How many stand before the first; with `part` and `around`' }),
  ),
  total: Type.Optional(
    Type.Integer({ minimum: 0, description: 'How many there are in all pages; with `part` and `around`' }),
  ),
};
export interface ListPlace {
  cursor?: string;
  start?: number;
  total?: number;
}

/** What messages are looked for by: one language for the broker's queues, subscriptions, dead letters and topics. */
export const SearchQuery = Type.String({
  maxLength: limits.searchLengthMax,
  description:
    'Only messages in which all of this is found: `words` or `"two words"` anywhere, in any case; `key:order-42`, `key:order-*`, `address:orders/#`, `header.NAME:value`, `after:2h`, `before:2030-01-31T12:00:00Z`. `!` before one: without it. One call looks at so many messages only: a page may have few, or none, and still a `cursor`: then go on with it',
  examples: ['key:order-* "card declined" !test'],
});
export const Looked = Type.Optional(
  Type.Integer({ minimum: 0, description: 'With `search`: how many messages were looked at for this page' }),
);

/** Query or body field of every call that answers with messages. */
export const PayloadText = Type.Optional(
  Type.Boolean({
    description:
      'true: text comes as `payloadText` instead of `payloadBase64`, which is then for bytes that are not UTF-8',
  }),
);

/** Fields of every message that comes out: exactly one of `payload` (JSON), `payloadBase64` (anything else) and, when it is asked for, `payloadText`. */
export const MessageFields = {
  id: Type.String({ description: '<partition>-<offset>' }),
  publishedAt: Instant,
  publishedBy: Type.String(),
  contentType: Type.String(),
  key: Type.Optional(Type.String()),
  address: Type.Optional(Type.String({ description: 'Topic and path, of a message of a topic' })),
  headers: Type.Optional(Type.Record(Type.String(), Type.String())),
  payload: Type.Optional(Type.Unknown()),
  payloadBase64: Type.Optional(Type.String()),
  payloadText: Type.Optional(Type.String({ description: 'With `payloadText=true`' })),
};
