// The password hashes of Mosquitto: `$6$SALT$DIGEST` is SHA-512, and `$7$ITERATIONS$SALT$DIGEST` is
// PBKDF2 with SHA-512.

/** The start of a stored hash that wraps one of Mosquitto. */
export const wrappedHashPrefix = '$mosquitto';

/**
 * The part of a hash that says how to compute its digest. Mosquitto uses 101 or 1,000 iterations by
 * default.
 */
const recipe =
  '\\$(?:6|7\\$(?:[1-9]\\d{0,4}|100000))\\$(?:[A-Za-z0-9+/]{4}){3,21}[A-Za-z0-9+/]{2}[A-Za-z0-9+/=]{2}';

export const mosquittoHashPattern = `^${recipe}\\$[A-Za-z0-9+/]{86}==$`;
export const mosquittoHashRule = 'a $6$ or $7$ hash of Mosquitto, with at most 100,000 iterations';
