import { limits } from '../../../proto/limits.ts';

/** These bodies all have the same length. */
const bodyBytes = limits.batchBytesMax / 4;
const filled = (count: (bytes: number) => string): string => count(bodyBytes);
/** A body that is quick to parse. Its unknown field keeps it from being stored. */
export const ordinaryBody = filled(
  (bytes) => `{"messages":[{"payload":[${'"0123456",'.repeat(bytes / 10)}0]}],"x":0}`,
);
/** Bodies that could be slow to parse. */
export const costlyBodies: Readonly<Record<string, string>> = {
  'lists in lists': filled((bytes) => '['.repeat(bytes / 2) + ']'.repeat(bytes / 2)),
  'empty lists': filled((bytes) => `[${'[],'.repeat(bytes / 3)}0]`),
  'lists without end': filled((bytes) => '['.repeat(bytes)),
  'objects in objects': filled((bytes) => `${'{"a":'.repeat(bytes / 6)}1${'}'.repeat(bytes / 6)}`),
  'a payload of lists in lists': filled(
    (bytes) => `{"messages":[{"payload":${'['.repeat(bytes / 2)}${']'.repeat(bytes / 2)}}]}`,
  ),
  'many fields': filled(
    (bytes) =>
      `{${Array.from({ length: bytes / 13 }, (_, n) => `"${String(n).padStart(8, 'k')}":1`)}}`,
  ),
  'fields whose names are numbers that share their low bits': filled(
    (bytes) =>
      `{${Array.from({ length: bytes / 18 }, (_, n) => `"${(n + 1) * 2 ** 20 + 2 ** 33}":1`)}}`,
  ),
  'one field again and again': filled((bytes) => `{${'"a":1,'.repeat(bytes / 6)}"a":1}`),
  'a long number': filled((bytes) => '9'.repeat(bytes)),
  'a text of escapes': filled((bytes) => `"${'\\u0000'.repeat(bytes / 6)}"`),
};
