// Chooses what the audit log shows of a request. The request may be invalid, so its input can be
// any value.

/**
 * Text that is safe in a log: short, and without characters that steer a terminal, end a line or
 * are invisible.
 */
const loggable = /^[^\p{C}\p{Zl}\p{Zp}]{1,128}$/u;
const listedMax = 10;

/**
 * Copies the `known` fields of `input` for the audit log. It hides secrets, and leaves out long and
 * nested values.
 */
export function auditedFields(input: unknown, known: readonly string[]): Record<string, unknown> {
  if (typeof input !== 'object' || input === null) {
    return {};
  }
  const fields = known.map((name) => [name, shownField(name, input[name as keyof object])]);
  return Object.fromEntries(fields.filter(([, shown]) => shown !== undefined));
}

function shownField(name: string, value: unknown): unknown {
  if (value === undefined) {
    return undefined;
  }
  if (/password|secret|webhookHeaders/i.test(name)) {
    return 'changed';
  }
  // A search may quote a payload.
  if (name === 'search') {
    return undefined;
  }
  // The rest of a webhook's URL may be a token.
  if (name === 'webhook') {
    return typeof value === 'string' ? shownValue(URL.parse(value)?.origin) : undefined;
  }
  if (!Array.isArray(value)) {
    return shownValue(value);
  }
  return value.length > listedMax ? `${value.length} items` : value.map(shownValue);
}

function shownValue(value: unknown): unknown {
  if (typeof value === 'number' || typeof value === 'boolean') {
    return value;
  }
  return typeof value === 'string' && loggable.test(value) ? value : undefined;
}
