/** Formats milliseconds since 1970 as RFC 3339 in UTC, with three decimals. */
type FormatInstant = (ms: number) => string;

/**
 * Creates a `toISOString` that caches the last second. That measured ten times as fast for a batch,
 * whose timestamps are close together. Use one formatter per field if the fields are far apart in
 * time.
 */
export function instantFormatter(): FormatInstant {
  let second = Number.NaN;
  let prefix = '';
  return (ms) => {
    const at = Math.floor(ms / 1000);
    if (at !== second) {
      prefix = new Date(at * 1000).toISOString().slice(0, -4);
      second = at;
    }
    return `${prefix}${String(ms - at * 1000).padStart(3, '0')}Z`;
  };
}

export const toInstant: FormatInstant = instantFormatter();

const instantFields = [
  'at',
  'connectedAt',
  'createdAt',
  'disconnectedAt',
  'dueAt',
  'expiresAt',
  'lastAt',
  'leaseUntil',
  'oldestAt',
  'readySince',
  'since',
  'startedAt',
] as const;

type WithInstants<T> = { [K in keyof T]: K extends (typeof instantFields)[number] ? string : T[K] };

/**
 * Copies an object for a JSON response, with its timestamps as RFC 3339 text. Nested objects are
 * not converted.
 */
export function withInstants<T extends object>(view: T): WithInstants<T> {
  const json = { ...view } as Record<string, unknown>;
  for (const field of instantFields) {
    if (typeof json[field] === 'number') {
      json[field] = toInstant(json[field]);
    }
  }
  return json as WithInstants<T>;
}
