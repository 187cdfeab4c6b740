/** Bytes of another node that are not what they should be: it has another version, or is no node at all. */
export class Malformed extends Error {
  override readonly name = 'Malformed';
}

/** Of a field that may be left out where it is 0. Offsets, instants and the like are safe integers. */
export function numberOf(value: number | null | undefined): number {
  const number = value ?? 0;
  if (!Number.isSafeInteger(number)) throw new Malformed('A number is beyond the safe integers.');
  return number;
}

type Scalars<Message> = {
  [Field in keyof Message as NonNullable<Message[Field]> extends number | string | Uint8Array
    ? Field
    : never]-?: NonNullable<Message[Field]>;
};

/** Copies the numbers, strings and bytes of a decoded message into a plain object, with defaults for absent fields. */
export function scalarsOf<Message extends object>(message: Message): Scalars<Message> {
  const scalars: Record<string, unknown> = {};
  // `for … in` also visits the prototype, which holds the defaults.
  for (const field in message) {
    // protobufjs adds `_name` beside each optional field.
    if (field.startsWith('_')) continue;
    const value = message[field];
    if (typeof value === 'number') scalars[field] = numberOf(value);
    else if (typeof value === 'string' || value instanceof Uint8Array) scalars[field] = value;
  }
  return scalars as Scalars<Message>;
}

export function numbersOf(values: readonly number[] | null | undefined): readonly number[] {
  for (const value of values ?? []) numberOf(value);
  return values ?? [];
}

/** What a decoder throws of itself becomes one kind of error. */
export function decoded<T>(decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    if (error instanceof Malformed) throw error;
    throw new Malformed(error instanceof Error ? error.message : String(error), { cause: error });
  }
}
