// The options of a database's URL, as PostgreSQL's and MySQL's clients and the providers write
// them. An option that asks for security is honoured or refused, but never skipped.
import { invalid } from '../../partition-rules.ts';

/**
 * The uses of TLS, from the weakest to the strictest: none, if the server has it, always, with a
 * certificate from the right CA, and with the server's name in that certificate.
 */
const tlsModes = ['disable', 'prefer', 'require', 'verify-ca', 'verify-full'] as const;
type TlsMode = (typeof tlsModes)[number];

/** The value of `sslrootcert` that means the CAs of the machine. */
export const systemAuthorities = 'system';

export interface UrlOptions {
  /**
   * A Unix socket to use instead of host and port. For PostgreSQL: the directory that contains it.
   */
  readonly socket: string | undefined;
  readonly tls: TlsMode;
  /** The CA: a PEM file, PEM text or `system`. Undefined: the authorities that Node trusts. */
  readonly authority: string | undefined;
  /** Whether PostgreSQL's login proves that nobody has opened the TLS connection on its way. */
  readonly channelBinding: 'prefer' | 'require' | undefined;
}

/** The options that choose a TLS mode, with the mode of each value. */
const modeOptions: Readonly<Record<string, Readonly<Record<string, TlsMode>>>> = {
  sslmode: {
    disable: 'disable',
    allow: 'prefer',
    prefer: 'prefer',
    require: 'require',
    'verify-ca': 'verify-ca',
    'verify-full': 'verify-full',
    disabled: 'disable',
    preferred: 'prefer',
    required: 'require',
    'no-verify': 'require',
    'verify-identity': 'verify-full',
  },
  ssl: {
    true: 'verify-full',
    false: 'disable',
    '{"rejectUnauthorized":true}': 'verify-full',
    '{"rejectUnauthorized":false}': 'require',
  },
  sslaccept: { strict: 'verify-full', accept_invalid_certs: 'require' },
};

const socketOptions = ['socket', 'host', 'unix_socket', 'socketPath'];
const authorityOptions = ['sslrootcert', 'ssl-ca'];

/** The other options with their allowed values. Most are meant for other clients. */
const otherOptions: Readonly<Record<string, RegExp>> = {
  channel_binding: /^(?:disable|prefer|require)$/,
  sslnegotiation: /^(?:postgres|direct)$/,
  gssencmode: /^(?:disable|prefer)$/,
  // A node refuses a server that takes no writes.
  target_session_attrs: /^(?:any|read-write|primary)$/,
  // Neon needs this only from clients that do not send the server's name with TLS.
  options: /^(?:endpoint|project)=[\w-]+$/,
  schema: /^public$/,
  application_name: /^[\w .-]*$/,
  charset: /^[\w-]+$/,
  connect_timeout: /^\d+$/,
  connection_limit: /^\d+$/,
  pool_timeout: /^\d+$/,
  pgbouncer: /^(?:true|false)$/,
  reconnect: /^(?:true|false)$/,
  supa: /^[\w.-]+$/,
};

const clientCertificateOptions = ['sslcert', 'sslkey', 'sslidentity', 'sslpassword'];

/** Whether two names or values are the same, as `ssl-mode` and `sslMode` are. */
const isSame = (one: string, other: string): boolean => simplify(one) === simplify(other);
const simplify = (word: string): string => word.toLowerCase().replace(/[-_ ]/g, '');
const isAmong = (names: readonly string[], name: string): boolean =>
  names.some((known) => isSame(known, name));

function lookUp<T>(table: Readonly<Record<string, T>>, name: string): T | undefined {
  return Object.entries(table).find(([known]) => isSame(known, name))?.[1];
}

/** Whether the value of this option is a path, which may contain any character. */
export const takesPath = (name: string): boolean =>
  isAmong([...socketOptions, ...authorityOptions], name);

/** Reads the options of a URL. @throws StorageError `invalid` */
export function parseUrlOptions(query: URLSearchParams, isLoopback: boolean): UrlOptions {
  const given = [...query];
  for (const [name, value] of given) {
    checkOption(name, value);
  }

  const valuesOf = (...names: string[]) =>
    given.filter(([name]) => isAmong(names, name)).map(([, value]) => value);
  const [socket] = valuesOf(...socketOptions);
  const [authority, ...otherAuthorities] = new Set(valuesOf(...authorityOptions));
  if (otherAuthorities.length > 0) {
    throw invalid('the store has two CAs: name one, which may contain several certificates');
  }
  const bindings = valuesOf('channel_binding');
  const channelBinding = (['require', 'prefer'] as const).find((one) => bindings.includes(one));
  const needsTls = channelBinding === 'require' || valuesOf('sslnegotiation').includes('direct');

  const asked = given.map(([name, value]) => lookUp(lookUp(modeOptions, name) ?? {}, value));
  const strictest = tlsModes.findLast((mode) => asked.includes(mode));
  if (strictest === 'disable' && needsTls) {
    throw invalid(
      'the URL of the store turns TLS off, which channel_binding=require and sslnegotiation=direct need; leave one of them out',
    );
  }

  const wantsTls = needsTls || (authority !== undefined && socket === undefined);
  const mode = strictest ?? defaultMode(isLoopback || socket !== undefined, wantsTls);
  return { socket, tls: tighten(mode, authority, needsTls), authority, channelBinding };
}

function checkOption(name: string, value: string): void {
  const modes = lookUp(modeOptions, name);
  const allowed = lookUp(otherOptions, name);

  if (modes !== undefined) {
    if (lookUp(modes, value) === undefined) {
      throw invalid(`${name} is one of ${Object.keys(modes).join(', ')}, not "${value}"`);
    }
  } else if (allowed !== undefined) {
    if (!allowed.test(value)) {
      throw invalid(`a node cannot honour this value of ${name} in the store's URL; leave it out`);
    }
  } else if (isAmong(clientCertificateOptions, name)) {
    throw invalid(
      `a node logs in to its database with a password, not with a certificate: leave ${name} out, and name the server's CA with sslrootcert`,
    );
  } else if (!takesPath(name)) {
    throw invalid(
      `the URL of the store has an unknown option "${name}"; leave it out, or use socket, sslmode, sslrootcert or channel_binding`,
    );
  } else if (isSame(name, 'host') && !value.startsWith('/')) {
    throw invalid('the option host names the directory of a Unix socket; write a server after "@"');
  }
}

/**
 * The mode of a URL that names none. A connection to another machine uses verified TLS, because it
 * carries passwords and messages.
 */
function defaultMode(staysHere: boolean, wantsTls: boolean): TlsMode {
  if (!staysHere) {
    return 'verify-full';
  }
  return wantsTls ? 'require' : 'disable';
}

/** Raises a mode until it honours the URL's other options. */
function tighten(mode: TlsMode, authority: string | undefined, needsTls: boolean): TlsMode {
  if (mode === 'disable' || mode === 'verify-full') {
    return mode;
  }
  // Anybody can get a certificate from a public CA, so only the name in it proves something.
  if (authority === systemAuthorities || (authority === undefined && mode === 'verify-ca')) {
    return 'verify-full';
  }
  if (authority !== undefined) {
    return 'verify-ca';
  }
  return needsTls ? 'require' : mode;
}
