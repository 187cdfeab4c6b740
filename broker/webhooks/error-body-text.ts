import { escapeForTerminal } from '../../proto/shared/text/json/escape-for-terminal.ts';
import type { Webhook } from '../core/groups/group-options.ts';

/**
 * Returns the start of a refusal's body as one escaped line. It hides the secrets, which targets
 * often repeat.
 */
export function errorBodyText(
  body: string,
  { url, secret, headers = [] }: Webhook,
  lengthMax = 200,
): string {
  const { pathname, search } = new URL(url);
  const secrets = [secret, pathname + search, ...headers.map(({ value }) => value)];
  const parts = secrets.flatMap((one) => [
    one,
    one.split(' ').at(-1)!,
    ...(one.match(/[\w-]{8,}/g) ?? []),
  ]);
  const hidden = parts.reduce(
    (text, part) => (part.length < 4 ? text : text.replaceAll(part, '***')),
    body,
  );
  const line = escapeForTerminal(hidden.replace(/\s+/g, ' ').trim());
  return line.length > lengthMax ? `${line.slice(0, lengthMax).toWellFormed()}…` : line;
}

/** Returns the address of a redirect without its secrets. Undefined if it is no URL. */
export function redirectText(location: string, webhook: Webhook): string | undefined {
  const url = URL.parse(location, webhook.url);
  if (url === null || url.host === '') {
    return undefined;
  }

  // The query of a login page repeats the webhook's URL, in an encoding that would not be hidden.
  const path = errorBodyText(url.pathname, webhook, 100);
  return `${url.protocol}//${url.host.slice(0, 255)}/${path.replace(/^\//, '')}`;
}
