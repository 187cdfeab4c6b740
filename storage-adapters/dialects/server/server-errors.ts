import { StorageError, type StorageErrorCode } from '../../storage-adapter.ts';

/**
 * The kind of an error, which says what happened to the transaction:
 * - `lost`: only a new connection can help. The transaction was rolled back, unless it was already
 *   committing: then its outcome is unknown.
 * - `temporary`: rolled back, and a retry may succeed (deadlock, lock timeout, too many
 *   connections).
 * - `missing`: the database or a table does not exist, as in the middle of a restore.
 * - `full`: rolled back, because the disk is full.
 * - `damaged`: the server's disk has failed, or its files are damaged.
 * - `fenced`: rolled back, because the guard of a write did not find its row.
 * - `moved`: the same, but the guard has only checked the row's last address.
 * - `refused`: the login, a privilege or TLS is wrong. The stored data is not in doubt.
 * - `unlisted`: the cause and the outcome are unknown, as for a code that the table below lacks. It
 *   may be a failover, so an open store retries for a limited time.
 */
export type ServerErrorKind =
  | 'lost'
  | 'temporary'
  | 'missing'
  | 'full'
  | 'damaged'
  | 'fenced'
  | 'moved'
  | 'refused'
  | 'unlisted';

/** An error of a database server. The message is one sentence for the operator. */
export class ServerError extends Error {
  readonly kind: ServerErrorKind;

  constructor(kind: ServerErrorKind, message: string, cause?: unknown) {
    super(message, { cause });
    this.name = 'ServerError';
    this.kind = kind;
  }
}

interface Row {
  readonly kind: ServerErrorKind;
  /** SQLSTATEs, or whole classes of them (two characters). */
  readonly postgres: readonly string[];
  /** Error numbers of MySQL and MariaDB. */
  readonly mysql: readonly number[];
}

/** The known database error codes, by cause. */
const rows: Readonly<Record<string, Row>> = {
  'the connection broke': {
    kind: 'lost',
    postgres: ['08', '40003'],
    mysql: [1152, 1158, 1159, 1160, 1161],
  },
  // The codes from 2000 on are those of a client, which MySQL Router and MaxScale pass on.
  // ProxySQL and Amazon RDS Proxy have codes from 9000 on.
  'a proxy cannot reach the server': {
    kind: 'lost',
    postgres: [],
    mysql: [2002, 2003, 2005, 2006, 2013, 2055, 9001, 9002, 9004, 9501],
  },
  'the server has left its replication group, or the group has no primary yet': {
    kind: 'lost',
    postgres: [],
    mysql: [1047, 3100, 3781, 3782, 3783, 3796, 3797, 3798, 3799],
  },
  'the server stops or has crashed': {
    kind: 'lost',
    postgres: ['57P01', '57P02'],
    mysql: [1053, 1079],
  },
  'an administrator ended the session': {
    kind: 'lost',
    postgres: ['57P01', '57P04'],
    mysql: [1927, 3169],
  },
  'the session was idle for too long': {
    kind: 'lost',
    postgres: ['57P05', '25P03', '25P04'],
    mysql: [4031],
  },
  // Another server takes the writes soon, or this one does again. Only a new session finds out
  // which.
  'the server takes no writes now': {
    kind: 'lost',
    postgres: ['25006'],
    mysql: [1290, 1792, 1836, 1874, 3032, 3989],
  },
  'the server starts': { kind: 'temporary', postgres: ['57P03'], mysql: [] },
  'the database is closed for maintenance': { kind: 'temporary', postgres: ['55000'], mysql: [] },
  'another transaction was in the way': {
    kind: 'temporary',
    postgres: ['40001', '40P01', '55P03'],
    mysql: [1020, 1205, 1213, 3101],
  },
  'the statement was cancelled': {
    kind: 'temporary',
    postgres: ['57014'],
    mysql: [1317, 1969, 3024],
  },
  'the session to kill has ended by itself': { kind: 'temporary', postgres: [], mysql: [1094] },
  'too many connections': { kind: 'temporary', postgres: ['53300'], mysql: [1040, 1203, 1226] },
  'the server lacks memory, threads or other resources': {
    kind: 'temporary',
    postgres: ['53'],
    mysql: [1037, 1041, 1135, 1461, 1637],
  },
  'a table was rebuilt meanwhile': { kind: 'temporary', postgres: [], mysql: [1412, 1615] },
  'an earlier statement was cancelled': { kind: 'temporary', postgres: ['25P02'], mysql: [] },
  // A guard divides by zero on PostgreSQL. On MySQL, its subquery returns two rows.
  'a guard has failed on purpose': { kind: 'fenced', postgres: ['22012'], mysql: [1242] },
  'the disk is full': { kind: 'full', postgres: ['53100'], mysql: [1021, 1114] },
  'the database or a table is gone': {
    kind: 'missing',
    postgres: ['3D000', '42P01'],
    mysql: [1046, 1049, 1146],
  },
  'a file cannot be read, written or synced': {
    kind: 'damaged',
    postgres: ['58', 'XX001', 'XX002'],
    mysql: [1024, 1026, 1030, 1034, 1180, 1194, 1195, 1598, 1712, 1812, 1814, 1877, 1932],
  },
  'the login is refused': {
    kind: 'refused',
    postgres: ['28'],
    mysql: [1045, 1130, 1251, 1524, 1698, 1820, 1862, 3118, 3159, 3955, 4151],
  },
  'the user lacks a privilege': {
    kind: 'refused',
    postgres: ['42501'],
    mysql: [1044, 1095, 1142, 1143, 1227],
  },
};

const kinds: ReadonlyMap<string | number, ServerErrorKind> = new Map(
  Object.values(rows).flatMap(({ kind, postgres, mysql }) =>
    [...postgres, ...mysql].map((code) => [code, kind]),
  ),
);

/** The advice fits a first start, and a node that waits: for it, an empty database is a loss. */
const missingDatabaseAdvice = 'create it first, or bring it back if the node has used it before';

/** Advice to add to a PostgreSQL error message, by SQLSTATE. */
const postgresAdvice: Readonly<Record<string, string>> = {
  '28P01': 'the URL of the store has the password, with %25 for %',
  '3D000': missingDatabaseAdvice,
  '42501':
    'the user of the store must own its database, or have all privileges on its schema and tables',
};
const mysqlAdvice: Readonly<Record<number, string>> = {
  1045: 'the URL of the store has the password, with %25 for %',
  1044: 'create the database, and grant the user all privileges on it',
  1049: missingDatabaseAdvice,
  1142: 'give the user all privileges on the database, with GRANT ALL',
  1153: 'raise max_allowed_packet',
  1461: 'raise max_prepared_stmt_count',
};

interface DriverError {
  readonly message: string;
  readonly code?: string;
  /** The error's severity. Its presence shows that a PostgreSQL server sent the error. */
  readonly severity?: string;
  /** The error's SQLSTATE. Its presence shows that a MySQL server sent the error. */
  readonly sqlState?: string;
  readonly errno?: number;
}

/** Bytes as a server or a proxy quotes them: a literal, or a piece from the middle of one. */
const quotedBytes = /\bx'[\da-f]*|(?:\\x[\da-f]+)+|[\da-f]{16,}/gi;

/**
 * Classifies an error of the PostgreSQL or MySQL driver. `location` names the database in the
 * message. The result holds no payload. A driver's error may have the whole statement or the
 * refused row, so only its codes are kept.
 */
export function toServerError(error: unknown, location: string): ServerError {
  if (error instanceof ServerError) {
    return error;
  }
  const { code = '', message, severity, sqlState, errno = 0 } = error as DriverError;
  const isFromServer = sqlState !== undefined || severity !== undefined;
  const text = isFromServer ? message.replace(quotedBytes, '…') : message || code;
  const cause = Object.assign(new Error(text), { code, errno });
  const create = (kind: ServerErrorKind | undefined, verb: string, advice: string | undefined) =>
    new ServerError(
      kind ?? 'unlisted',
      `${location} ${verb}: ${text}${advice ? `; ${advice}` : ''}`,
      cause,
    );

  if (sqlState !== undefined) {
    return create(kinds.get(errno), 'says', mysqlAdvice[errno]);
  }
  if (severity !== undefined) {
    // PgBouncer reports a wrong password with the code of a broken connection.
    const state = /authentication failed/.test(text) ? '28P01' : code;
    return create(kinds.get(state) ?? kinds.get(state.slice(0, 2)), 'says', postgresAdvice[state]);
  }
  const advice = tlsAdvice(code, text);
  return create(advice === undefined ? 'lost' : 'refused', 'cannot be reached', advice);
}

/** Whether an error's message says that the server has no TLS. */
export const saysNoTls = (message: string): boolean =>
  /(?:support|secure).* (?:SSL|secure) connection/i.test(message);

/**
 * Advice for a connection error caused by TLS settings. Undefined for other errors, which a retry
 * may fix.
 */
function tlsAdvice(code: string, message: string): string | undefined {
  if (/certificate's altnames/.test(message)) {
    return 'name the server in the URL as its certificate does, or check only its CA with ?sslmode=verify-ca';
  }
  if (/CERT|SIGNATURE|^ERR_(?:TLS|SSL)_/.test(code) || /certificate/.test(message)) {
    return 'name the authority of its certificate with ?sslrootcert=FILE or CHASQUI_NODE_STORE_CA; if you name none, ?sslmode=require skips the check';
  }
  if (saysNoTls(message)) {
    return 'add ?sslmode=disable if you trust the network';
  }
  return undefined;
}

/** Whether the same call may succeed later, on this connection or on a new one. */
export function isRetryable(error: unknown): error is ServerError {
  return error instanceof ServerError && (error.kind === 'lost' || error.kind === 'temporary');
}

export const hasKind = (error: unknown, kind: ServerErrorKind): boolean =>
  error instanceof ServerError && error.kind === kind;

function hasCode(error: unknown, postgres: string, mysql: number): boolean {
  const cause = error instanceof ServerError ? (error.cause as DriverError | undefined) : undefined;
  return cause?.code === postgres || cause?.errno === mysql;
}

/** Whether the server refused a database or a statement because the user lacks a privilege. */
export const isDenied = (error: unknown): boolean => hasCode(error, '42501', 1044);

/** Whether a statement has waited too long for another transaction's lock. */
export const isLockTimeout = (error: unknown): boolean => hasCode(error, '55P03', 1205);

/** Converts the error that ends a call. Only the kind `damaged` puts the stored data in doubt. */
export function toStorageError(error: unknown): StorageError {
  if (error instanceof StorageError) {
    return error;
  }
  if (!(error instanceof ServerError)) {
    return new StorageError(
      'failed',
      error instanceof Error ? error.message : String(error),
      error,
    );
  }
  return new StorageError(storageCodes[error.kind] ?? 'unavailable', error.message, error);
}

const storageCodes: Partial<Record<ServerErrorKind, StorageErrorCode>> = {
  full: 'full',
  damaged: 'failed',
};
