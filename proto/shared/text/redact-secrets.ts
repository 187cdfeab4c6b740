/**
 * An address as an error may repeat it: without credentials, query and fragment. The address may be
 * malformed, so it is not parsed. If it is unclear where a password ends, only the scheme stays.
 */
export function withoutSecrets(address: string): string {
  const [scheme = ''] = /^[a-z][a-z\d+.-]*:\/\//i.exec(address) ?? [];
  const rest = address.slice(scheme.length);
  const hasCredentials = rest.includes('@');
  // A list of addresses is split at commas, which can cut a password from its `@`.
  const isUnclear = hasCredentials ? /[?#].*@/s.test(rest) : /^[^/:[]*:\d*[^\d/?#,]/.test(rest);
  if (isUnclear) {
    return `${scheme}…`;
  }

  const location = rest.replace(/^.*@/s, '…@');
  return scheme + location.replace(/([?#=]).*/s, '$1…');
}

/**
 * Hides the value of each quoted option in an error, such as `'--pasword=x'` or `'-px'`. The option
 * is mistyped or misplaced, so nobody knows whether its value is a secret.
 */
export const withoutOptionValues = (sentence: string): string =>
  sentence.replace(/(['"])(--[a-z][\w-]*=|-p(?=[^'"]{4})).*\1/is, '$1$2…$1');
