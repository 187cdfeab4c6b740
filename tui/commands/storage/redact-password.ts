const url = /^([a-z][a-z0-9+.-]*:\/\/)(?:([^/?#]*)@)?([^/?#]*)(.*)$/is;

/**
 * A store URL without its password, and without a CA's long PEM text. If it is unclear where the
 * password ends, only the scheme is shown.
 */
export function withoutPassword(store: string): string {
  const [, scheme, credentials, host = '', rest = ''] = url.exec(store) ?? [];
  if (scheme === undefined) {
    // A URL whose scheme was forgotten still has its password.
    return store.replace(/^(?!sqlite:)([^:/]*):.*@/s, '$1@');
  }
  if (/[@#]|password=/i.test(rest) || (credentials === undefined && host.includes(':'))) {
    return `${scheme}…`;
  }
  const user = credentials === undefined ? '' : `${credentials.replace(/:.*/s, '')}@`;
  return `${scheme}${user}${host}${rest.replace(/=[^&]*-----BEGIN[^&]*/g, '=…')}`;
}

/**
 * Hides the passwords in this process's URL arguments from tools such as `ps`. `process.argv` keeps
 * them.
 */
export function hidePasswordArguments(): void {
  const args = process.argv.slice(2);
  const shown = args.map((arg) => arg.replace(/[a-z]:\/\/.*(?:@|password=).*/is, withoutPassword));
  if (shown.some((arg, index) => arg !== args[index])) {
    process.title = ['chasqui', ...shown].join(' ');
  }
}
