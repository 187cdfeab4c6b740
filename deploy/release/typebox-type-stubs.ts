// The part of TypeBox's types that the SDK's declarations use. The client package contains these
// instead of depending on TypeBox, which is three times as large as undici. A release test checks
// that both give the same types.

type Kind<Name> = { '~kind': Name };
type Optional = { '~optional': true };

export type TSchema = object;
export type TProperties = Record<string, TSchema>;
export type TOptional<Schema> = Schema & Optional;
export type TUnsafe<Value> = { '~unsafe': Value };
export type TUnknown = Kind<'Unknown'>;
export type TRef<_Name> = Kind<'Ref'>;
export type TNull = Kind<'Null'>;
export type TString = Kind<'String'>;
export type TNumber = Kind<'Number'>;
export type TInteger = Kind<'Integer'>;
export type TBoolean = Kind<'Boolean'>;
export type TLiteral<Value> = Kind<'Literal'> & { const: Value };
export type TArray<Item> = Kind<'Array'> & { items: Item };
export type TUnion<Members> = Kind<'Union'> & { anyOf: Members };
export type TRecord<_Pattern, Value> = Kind<'Record'> & {
  patternProperties: Record<string, Value>;
};
export type TObject<Properties> = Kind<'Object'> & { properties: Properties };
export type TSchemaOptions = object;
export type TNumberOptions = object;
export type TStringOptions = object;

type Scalars = { Null: null; String: string; Number: number; Integer: number; Boolean: boolean };
type Flat<T> = { [K in keyof T]: T[K] } & {};
type ObjectOf<P> = Flat<
  { -readonly [K in keyof P as P[K] extends Optional ? never : K]: Static<P[K]> } & {
    -readonly [K in keyof P as P[K] extends Optional ? K : never]?: Static<P[K]>;
  }
>;

/** The type of the values that a schema accepts. */
export type Static<Schema> = Schema extends { '~unsafe': infer Value } | { const: infer Value }
  ? Value
  : Schema extends Kind<infer Name extends keyof Scalars>
    ? Scalars[Name]
    : Schema extends { items: infer Item }
      ? Static<Item>[]
      : Schema extends { anyOf: readonly (infer Member)[] }
        ? Static<Member>
        : Schema extends { patternProperties: Record<string, infer Value> }
          ? Record<string, Static<Value>>
          : Schema extends { properties: infer Properties }
            ? ObjectOf<Properties>
            : unknown;
