// Reads and checks the list of servers, usually servers.txt.
import { existsSync } from 'node:fs';
import { PreflightError } from './errors.ts';
import { readBytes, readText } from './read-local-files.ts';

/** One line of the list. */
export interface ListedServer {
  readonly name: string;
  /** The destination for ssh, as `USER@ADDRESS` or `ADDRESS`. */
  readonly login: string;
  /** The address at which the laptop and clients reach the server. */
  readonly address: string;
  /** The store's URL. Undefined for the server's own MariaDB, whose password never leaves it. */
  readonly storeUrl: string | undefined;
  /** The CA of the database's certificate. */
  readonly storeCa: Buffer | undefined;
  readonly zone: string | undefined;
  readonly privateAddress: string | undefined;
  /** The file and line, for messages. */
  readonly location: string;
}

export const sqliteUrl = 'sqlite:/var/lib/chasqui/chasqui.db';

const plainWord = /^[\w.-]+$/;
const plainLetters = 'may contain only letters, digits and . _ -';

/** Reads the list. @throws PreflightError */
export function readServerList(file: string): ListedServer[] {
  const text = readText(file, 'provision.sh --help shows the format of the list.');
  const servers = text.split('\n').flatMap((line, index) => {
    const words = line.replace(/#.*/, '').match(/\S+/g);
    return words === null ? [] : [readLine(words, `${file}, line ${index + 1}`)];
  });

  refuseDuplicates(
    servers,
    ({ name }) => name,
    (name) => `two servers have the name ${name}.`,
  );
  refuseDuplicates(
    servers,
    ({ address }) => address,
    (at) => `two servers have the address ${at}.`,
  );
  refuseDuplicates(
    servers,
    ({ storeUrl }) => remoteDatabaseOf(storeUrl),
    () => "each node needs its own database. Write {node} into the database's name in the URL.",
  );

  if (servers.length !== 1 && servers.length < 3) {
    throw new PreflightError(
      `${file} has ${servers.length} servers. List one, or at least three for a cluster.`,
    );
  }
  return servers;
}

/** Refuses the first server that has the same value as an earlier one. */
export function refuseDuplicates<Server extends { readonly location: string }>(
  servers: readonly Server[],
  valueIn: (server: Server) => string | undefined,
  reason: (value: string) => string,
): void {
  const values = servers.map(valueIn);
  for (const [index, value] of values.entries()) {
    if (value !== undefined && values.indexOf(value) < index) {
      throw new PreflightError(`${servers[index]!.location}: ${reason(value)}`);
    }
  }
}

/** Checks the words that become part of settings and of ssh's arguments. @throws PreflightError */
export function checkNode(name: string, address: string, zone: string | undefined): void {
  if (!plainWord.test(name)) {
    throw new PreflightError(`NAME ${plainLetters}`);
  }
  if (!plainWord.test(address) || address.startsWith('-')) {
    throw new PreflightError('ADDRESS must be a host name or an IPv4 address');
  }
  if (zone !== undefined && !plainWord.test(zone)) {
    throw new PreflightError(`ZONE ${plainLetters}`);
  }
}

function readLine(words: readonly string[], location: string): ListedServer {
  try {
    return { ...readWords(words), location };
  } catch (error) {
    throw error instanceof PreflightError
      ? new PreflightError(`${location}: ${error.message}`)
      : error;
  }
}

function readWords([name, login, store, ...rest]: readonly string[]): Omit<
  ListedServer,
  'location'
> {
  if (name === undefined || login === undefined || store === undefined) {
    throw new PreflightError(
      'write a name, a login and a store, such as: n1 admin@203.0.113.1 mariadb',
    );
  }

  const options = readOptions(rest);
  const address = login.slice(login.indexOf('@') + 1);
  const user = login.split('@')[0]!;
  checkNode(name, address, options.zone);
  if (!plainWord.test(user) || user.startsWith('-')) {
    throw new PreflightError(`USER ${plainLetters}`);
  }
  if (/[^\d.]/.test(options.private ?? '')) {
    throw new PreflightError('private= takes an IPv4 address.');
  }

  return {
    name,
    login,
    address,
    storeUrl: readStoreUrl(store, name),
    storeCa: options['store-ca'] === undefined ? undefined : readBytes(options['store-ca']),
    zone: options.zone,
    privateAddress: options.private,
  };
}

function readOptions(words: readonly string[]): Record<string, string | undefined> {
  const options = words.map((word) => {
    const [, name, value] = /^(zone|private|store-ca)=(.+)$/.exec(word) ?? [];
    if (name === undefined) {
      throw new PreflightError(
        'only zone=ZONE, private=ADDRESS and store-ca=FILE may follow the store.',
      );
    }
    return [name, value];
  });
  return Object.fromEntries(options);
}

function readStoreUrl(store: string, name: string): string | undefined {
  if (store === 'mariadb') {
    return undefined;
  }
  if (store === 'sqlite') {
    return sqliteUrl;
  }
  if (store.includes('://')) {
    throw new PreflightError(
      "put the store's URL into a file that only you can read, and name that file here.",
    );
  }
  if (!existsSync(store)) {
    throw new PreflightError(
      `the store must be mariadb, sqlite or a file with a URL. There is no file ${store}.`,
    );
  }

  const url = readText(store).trim().replaceAll('{node}', name);
  if (/[\s"'\\]/.test(url)) {
    throw new PreflightError(
      `${store} must contain one URL. Write a space as %20, " as %22, ' as %27 and \\ as %5C.`,
    );
  }
  if (!/^[a-z].*:\//.test(url)) {
    throw new PreflightError(
      `${store} must contain a URL such as mysql://USER:PASSWORD@HOST/chasqui_{node}.`,
    );
  }
  return url;
}

/** A store's URL without user, password and options. */
export const withoutLogin = (url: string): string =>
  url.replace(/\/\/.*@/, '//').replace(/\?.*/, '');

/** The database of a URL, unless it is on the node's own server. */
function remoteDatabaseOf(url: string | undefined): string | undefined {
  const database = withoutLogin(url ?? sqliteUrl);
  const isLocal = /^sqlite:|\/\/(?:\/|localhost[:/]|127\.0\.0\.1[:/])/.test(database);
  return isLocal ? undefined : database.replace(/^.*?\/\//, '');
}
