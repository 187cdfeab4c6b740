/** A peer sent bytes that cannot be decoded. It runs another version, or is not a Chasqui node. */
export class Malformed extends Error {
  override readonly name = 'Malformed';
}

/**
 * Returns a decoded protobuf number, or 0 if it is absent. Throws `Malformed` unless it is a safe
 * integer.
 */
export function numberOf(value: number | null | undefined): number {
  const number = value ?? 0;
  if (!Number.isSafeInteger(number)) {
    throw new Malformed('A number is beyond the safe integers.');
  }
  return number;
}

type Scalars<Message> = {
  [Field in keyof Message as NonNullable<Message[Field]> extends number | string | Uint8Array
    ? Field
    : never]-?: NonNullable<Message[Field]>;
};

/**
 * Copies the numbers, strings and bytes of a decoded protobuf message into a plain object, with
 * defaults. Absent `optional` fields stay absent.
 */
export function scalarsOf<Message extends object>(message: Message): Scalars<Message> {
  const scalars: Record<string, unknown> = {};
  // `for … in` also visits the prototype, which holds the defaults.
  for (const field in message) {
    // protobufjs adds `_name` beside each optional field.
    if (field.startsWith('_')) {
      continue;
    }
    const value = message[field];
    if (typeof value === 'number') {
      scalars[field] = numberOf(value);
    } else if (typeof value === 'string' || value instanceof Uint8Array) {
      scalars[field] = value;
    }
  }
  return scalars as Scalars<Message>;
}

/** Runs a decoder and turns any error into `Malformed`. */
export function decodeOrThrow<T>(decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    if (error instanceof Malformed) {
      throw error;
    }
    throw new Malformed(error instanceof Error ? error.message : String(error), { cause: error });
  }
}
