import {
  type Static,
  type TNumberOptions,
  type TOptional,
  type TProperties,
  type TSchema,
  type TSchemaOptions,
  type TStringOptions,
  type TUnsafe,
  Type,
} from 'typebox';
import { limits } from '../limits.ts';
import { type OptionSpec, type OptionTable, optionHelp } from '../option-spec.ts';
import { type AlwaysSet, deliveryOptions, mapOptions, type OptionValue } from '../options.ts';
import { listSearchHelp, trafficSecondsMax } from '../shared/text/search/list-sort-and-filter.ts';

/** An object schema that refuses unknown fields. Every body, query and response uses it. */
export const exactObject = <P extends TProperties>(
  properties: P,
  options: { $id?: string; description?: string } = {},
) => Type.Object(properties, { additionalProperties: false, ...options });

/**
 * An exact object that the OpenAPI document lists as a component. `Type.Ref` finds it by its name.
 */
export const component = <P extends TProperties>(name: string, properties: P) =>
  exactObject(properties, { $id: name });

export const optionalString = (options?: TStringOptions) => Type.Optional(Type.String(options));
export const optionalInteger = (options?: TNumberOptions) => Type.Optional(Type.Integer(options));
export const optionalBoolean = (options?: TSchemaOptions) => Type.Optional(Type.Boolean(options));

type SchemaOf<S extends OptionSpec> = TUnsafe<OptionValue<S>>;

/** The request fields for a table of options. All are optional. */
export const optionInputs = <T extends OptionTable>(table: T) =>
  mapOptions(table, (spec) => Type.Optional(optionSchema(spec))) as {
    -readonly [K in keyof T]: TOptional<SchemaOf<T[K]>>;
  };

/** The response fields for a table of options. Options with a default are always present. */
export const optionOutputs = <T extends OptionTable>(table: T) =>
  mapOptions(table, (spec) => {
    if (spec.secret) {
      return undefined;
    }
    return spec.default === undefined ? Type.Optional(optionSchema(spec)) : optionSchema(spec);
  }) as {
    -readonly [K in keyof T]: K extends AlwaysSet<T> ? SchemaOf<T[K]> : TOptional<SchemaOf<T[K]>>;
  };

/**
 * Mentions the default in the text only: a validator would fill the `default` keyword into a PATCH.
 */
function optionSchema(spec: OptionSpec): TSchema {
  const description = optionHelp(spec, String);
  switch (spec.type) {
    case 'text':
      return Type.String({
        ...(spec.min && { minLength: spec.min }),
        maxLength: spec.max,
        description,
      });
    case 'choice':
      return oneOf(spec.choices, description);
    case 'boolean':
      return Type.Boolean({ description });
    case 'headers':
      return Type.Record(Type.String({ maxLength: 256 }), Type.String(), {
        maxProperties: spec.max ?? limits.headersMax,
        description,
      });
    default:
      return Type.Integer({ minimum: spec.unset ?? spec.min, maximum: spec.max, description });
  }
}

/** A string that is one of `words`. */
export function oneOf<const Word extends string>(
  words: readonly Word[],
  description?: string,
): TUnsafe<Word> {
  const literals = words.map((word) => Type.Literal(word));
  return Type.Union(
    literals,
    description === undefined ? {} : { description },
  ) as TSchema as TUnsafe<Word>;
}

export const QueueName = Type.String({
  pattern: limits.namePattern,
  description: '1 to 128 of A-Z a-z 0-9 . _ -',
  examples: ['orders'],
});
export const TopicName = Type.String({
  pattern: limits.topicPattern,
  description:
    '1 to 128 of A-Z a-z 0-9 . _ -, or @mqtt, which contains the MQTT topic names that begin otherwise',
  examples: ['orders'],
});
export const Instant = Type.String({ format: 'date-time', description: 'RFC 3339, UTC' });
export const Counter = Type.Integer({ minimum: 0 });

export const Problem = component('Problem', {
  type: Type.String({ description: 'about:blank' }),
  title: Type.String({ description: 'The standard message for the code' }),
  status: Type.Integer(),
  code: Type.String({ description: 'Stable; see the error catalogue' }),
  detail: optionalString({ description: 'Details about this case' }),
  retryAfterMs: optionalInteger(),
  requestId: optionalString(),
  issues: Type.Optional(Type.Array(exactObject({ path: Type.String(), message: Type.String() }))),
  /** The outcome of each message of a batch in which none was accepted. */
  results: Type.Optional(Type.Array(Type.Unknown())),
});
export type Problem = Static<typeof Problem>;

export const ItemError = exactObject(
  { code: Type.String(), detail: optionalString(), retryAfterMs: optionalInteger() },
  {
    $id: 'ItemError',
    description: 'Why this one item was refused; the codes are those of the error catalogue.',
  },
);
export type ItemError = Static<typeof ItemError>;

export const PageQuery = {
  limit: optionalInteger({ minimum: 1, maximum: limits.pageLimitMax }),
  cursor: optionalString({ maxLength: 1024 }),
};

/** The query fields of every list of named things. */
export const ListQuery = {
  match: optionalString({
    maxLength: limits.nameLengthMax,
    description:
      'Only names that contain this text, ignoring case, or match an expression of text, `.`, `.*`, `^`, `$` and `|`. A leading `!` negates it',
    examples: ['^eu.*paid'],
  }),
  part: Type.Optional(
    oneOf(
      ['first', 'last'],
      'Instead of a cursor: the first or last page, with `start` and `total`',
    ),
  ),
  around: optionalString({
    maxLength: limits.nameLengthMax,
    description: 'Instead of a cursor: the page centred on this name, with `start` and `total`',
  }),
  ...PageQuery,
};

/** The response fields that give a page's position in its list. */
export const PagePosition = {
  cursor: optionalString(),
  start: optionalInteger({
    minimum: 0,
    description: 'The number of items before this page; with `part` and `around`',
  }),
  total: optionalInteger({
    minimum: 0,
    description: 'The number of items in all pages; with `part` and `around`',
  }),
};
export interface PagePosition {
  cursor?: string;
  start?: number;
  total?: number;
}

/** The response fields of a list that leaves out the items which the caller may not see. */
export const PartialPagePosition = {
  ...PagePosition,
  hidden: optionalInteger({
    minimum: 0,
    description:
      'The number of items that you may not see, whatever their names and owners; with `part` and `around`. Absent if unknown',
  }),
};
export interface PartialPagePosition extends PagePosition {
  hidden?: number;
}

/** A message search. Queues, subscriptions, dead letters and topics share this syntax. */
export const SearchQuery = Type.String({
  maxLength: limits.searchLengthMax,
  description:
    'Only messages that match every term: `words` or `"two words"` (anywhere, ignoring case), `json.customer.id:4711`, `json.total:>1000`, `!json.note:*` (the field is missing), `exact.json.id:4711` (only this type), `exact.json.total:100..200`, `size:>64KiB`, `name:resize`, `dedup:remind-42`, `error:timeout`, `sender:ana`, `consumer:web-*`, `attempts:>2`, `priority:9`, `key:order-42`, `key:order-*`, `address:orders/#`, `header.NAME:value`, `after:2h`, `before:2030-01-31T12:00:00Z`. `!` negates a term. JSON in base64 is searched too. One call examines a limited number of messages, so a page may be empty and still have a `cursor` to continue with',
  examples: ['key:order-* "card declined" !test'],
});
export const ExaminedCount = optionalInteger({
  minimum: 0,
  description: 'With `search`: the number of messages examined for this page',
});

/** Query or body field of every call that responds with messages. */
export const PayloadText = optionalBoolean({
  description:
    'true: text comes as `payloadText` instead of `payloadBase64`, which is then for bytes that are not UTF-8',
});

/**
 * The fields of every message in a response. Exactly one of `payload`, `payloadBase64` and
 * `payloadText` is present.
 */
export const MessageFields = {
  id: Type.String({ description: '<partition>-<offset>' }),
  publishedAt: Instant,
  publishedBy: Type.String(),
  contentType: Type.String(),
  key: optionalString(),
  dedupId: optionalString({
    description: 'The dedup id that the message was sent with',
  }),
  address: optionalString({ description: 'The topic and path, for messages of topics' }),
  retain: optionalBoolean({
    description: 'true: it was published as the retained message of its address',
  }),
  client: optionalString({ description: 'The client id of an MQTT publisher' }),
  ...optionOutputs(deliveryOptions),
  headers: Type.Optional(Type.Record(Type.String(), Type.String())),
  payload: Type.Optional(Type.Unknown()),
  payloadBase64: optionalString(),
  payloadText: optionalString({ description: 'With `payloadText=true`' }),
};

/** The field of a message that may have ended before it is read. */
export const payloadDeleted = optionalBoolean({
  description:
    'true: the message was deleted, purged or replaced in its queue, or the queue was deleted, or only its result is still kept. Its payload is then empty, and it has no headers',
});

/** The query fields that lists of queues, subscriptions and topics share. */
export const overviewQuery = {
  search: optionalString({ maxLength: 512, description: listSearchHelp }),
  order: Type.Optional(oneOf(['asc', 'desc'])),
  seconds: optionalInteger({
    minimum: 0,
    maximum: trafficSecondsMax,
    description: 'Include the `traffic` of this many seconds',
  }),
};

export const countList = (description: string) =>
  Type.Array(Type.Unsafe<number | null>({ type: ['integer', 'null'] }), { description });
export const Traffic = exactObject(
  {
    until: Instant,
    in: countList('Accepted messages'),
    out: countList('Acked messages; empty for a topic'),
  },
  {
    description:
      'A count for each second before `until`, oldest first. null: unknown, as while a partition has no leader',
  },
);
export type Traffic = Static<typeof Traffic>;

export const Duplicates = exactObject(
  { count: Counter, since: Instant },
  {
    description:
      'The sends that were ignored because of their dedup ids. A leader counts them in memory, so `since` moves with a restart or a new leader. Absent if there is none',
  },
);
export type Duplicates = Static<typeof Duplicates>;
