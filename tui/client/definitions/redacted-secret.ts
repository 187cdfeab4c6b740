import type { DefinitionItem } from './definition-schema.ts';

/** The value of a secret option. It shows as `(secret)` wherever a change is printed or logged. */
export class Secret {
  readonly #value: unknown;

  constructor(value: unknown) {
    this.#value = value;
  }

  reveal(): unknown {
    return this.#value;
  }

  toJSON(): string {
    return '(secret)';
  }
}

/**
 * Whether an update sends a secret field. Its value cannot be compared, but the URL and the
 * headers' names can.
 */
export function isSecretSent(
  field: string,
  before: DefinitionItem,
  after: DefinitionItem,
): boolean {
  if (!after[field] || field !== 'webhookHeaders') {
    return Boolean(after[field]) && !before.webhook;
  }
  const had = (before.webhookHeaderNames ?? []) as string[];
  const wanted = Object.keys(after[field]);
  return before.webhook !== after.webhook || String(had.toSorted()) !== String(wanted.toSorted());
}
