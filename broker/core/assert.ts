/**
 * A broken invariant: a bug, never an operating error. Checked in production too, where it stops
 * the node.
 */
class InvariantError extends Error {
  override readonly name = 'InvariantError';
}

export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) {
    fail(message);
  }
}

/**
 * Reports a broken invariant. Checks that run for each message use this, because `assert` always
 * builds its text.
 */
export function fail(message: string): never {
  throw new InvariantError(message);
}
