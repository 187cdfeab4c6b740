import type { DefinitionItem } from './definition-schema.ts';

/** The value of a secret option. Only `shown` appears where a change is printed or logged. */
export class Secret {
  readonly shown: string;
  readonly #value: unknown;

  constructor(value: unknown, shown = '(secret)') {
    this.shown = shown;
    this.#value = value;
  }

  reveal(): unknown {
    return this.#value;
  }

  toJSON(): string {
    return this.shown;
  }
}

/** Hides a webhook's URL, except for the host, which every user sees. An empty URL stays. */
export function redactUrl(url: unknown): unknown {
  if (!url) {
    return url;
  }
  const parsed = /^https?:\/\//i.test(String(url)) ? URL.parse(String(url)) : null;
  return new Secret(url, parsed ? `${parsed.origin}/…` : undefined);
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
