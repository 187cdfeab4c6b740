import { randomBytes, X509Certificate } from 'node:crypto';
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { readSmallFile } from '../../../proto/shared/read-small-file.ts';
import {
  brokenPemText,
  certificatesOf,
  isPemText,
  withoutPemText,
} from '../../../proto/shared/text/pem-text.ts';
import { fileTextOf, NotTextError } from '../../../proto/shared/text/text-file.ts';
import { ChasquiError } from '../chasqui-error.ts';
import type { LearnedNodes } from '../nodes/node-list.ts';
import { type ContextMark, contextMarkOf, isContextMark } from './context-safeguards.ts';
import { readFileIfExists, withFileLock } from './file-lock.ts';

/**
 * A saved client connection. Without a refresh token the access token is used as it is (a service
 * token).
 */
export interface SavedContext extends ContextMark, LearnedNodes {
  /** Node addresses that the user gave. Discovery never removes them. */
  readonly nodes: readonly string[];
  /** The CA certificate of the nodes, as PEM, if the CA is private. */
  readonly ca?: string;
  /** Id of the nodes' cluster. A single node has one too. */
  readonly cluster?: string;
  readonly username?: string;
  readonly refreshToken?: string;
  readonly accessToken?: string;
  /** Expiry of the access token, RFC 3339. */
  readonly expiresAt?: string;
}

export interface SavedContexts {
  /** Name of the saved connection (context) that is used when none is named. */
  readonly current?: string;
  readonly contexts: Readonly<Record<string, SavedContext>>;
}

/**
 * Age at which a lock on `contexts.json` counts as abandoned and is taken over. It must exceed the
 * timeout of a token refresh, which holds the lock.
 */
const staleLockMs = 30_000;

/**
 * Returns the user's config directory: `$CHASQUI_CONFIG_DIR`, else `chasqui` in `$XDG_CONFIG_HOME`,
 * else `~/.config/chasqui`.
 */
export function configDirectory(
  env: Readonly<Record<string, string | undefined>> = process.env,
): string {
  if (env.CHASQUI_CONFIG_DIR) {
    return env.CHASQUI_CONFIG_DIR;
  }
  return join(env.XDG_CONFIG_HOME || join(homedir(), '.config'), 'chasqui');
}

/**
 * Reads and writes the saved connections in `contexts.json`, which only its owner may read. The
 * file is replaced atomically, so readers need no lock.
 */
export class ContextStore {
  readonly directory: string;

  constructor(directory: string = configDirectory()) {
    this.directory = directory;
  }

  get file(): string {
    return join(this.directory, 'contexts.json');
  }

  /**
   * Reads all saved connections (contexts). A missing file means that there are none.
   * @throws ChasquiError `invalid_request` when the file is damaged.
   */
  async read(): Promise<SavedContexts> {
    const text = await readFileIfExists(this.file, fileTextOf).catch((error) => {
      throw error instanceof NotTextError ? damaged(this.file, error.message) : error;
    });
    return text === undefined ? { contexts: {} } : parseContexts(text, this.file);
  }

  /**
   * Returns the saved connection of this name, or the current one if no name is given.
   * @throws ChasquiError `unauthenticated` when there is none.
   */
  async get(name?: string): Promise<{ name: string; context: SavedContext }> {
    const { current, contexts } = await this.read();
    const wanted = name ?? current;
    if (wanted === undefined) {
      throw new ChasquiError('unauthenticated', {
        detail:
          'There is no current context: run `chasqui login`, or set CHASQUI_URL and CHASQUI_TOKEN.',
      });
    }
    if (!Object.hasOwn(contexts, wanted)) {
      throw new ChasquiError('unauthenticated', {
        detail: `There is no context named ${JSON.stringify(wanted)}.`,
      });
    }
    return { name: wanted, context: contexts[wanted]! };
  }

  /**
   * Adds or replaces a saved connection, keeping its colour and delete protection. The first one
   * becomes the default.
   */
  async save(
    name: string,
    context: SavedContext,
    options: { readonly makeCurrent?: boolean } = {},
  ): Promise<void> {
    await this.change((all) => {
      const current = options.makeCurrent ? name : (all.current ?? name);
      const marked = { ...contextMarkOf(all.contexts[name]), ...context };
      return { current, contexts: { ...all.contexts, [name]: marked } };
    });
  }

  /**
   * Makes a saved connection (context) the default for later clients and commands.
   * @throws ChasquiError `unauthenticated` when there is none of this name.
   */
  async use(name: string): Promise<void> {
    await this.get(name);
    await this.change((all) => ({ ...all, current: name }));
  }

  /**
   * Removes a saved connection and returns whether it existed. If it was the default, no default
   * remains.
   */
  async remove(name: string): Promise<boolean> {
    let found = false;
    await this.change(({ current, contexts }) => {
      const { [name]: removed, ...others } = contexts;
      found = removed !== undefined;
      return current === undefined || current === name
        ? { contexts: others }
        : { current, contexts: others };
    });
    return found;
  }

  /**
   * Updates the file of saved connections under a lock between processes. Writes nothing if
   * `change` returns its argument.
   */
  async change(
    change: (all: SavedContexts) => SavedContexts | Promise<SavedContexts>,
  ): Promise<SavedContexts> {
    await mkdir(this.directory, { recursive: true, mode: 0o700 });
    return withFileLock(`${this.file}.lock`, staleLockMs, async () => {
      const before = await this.read();
      const after = await change(before);
      if (after !== before) {
        await this.#write(after);
      }
      return after;
    });
  }

  async #write(all: SavedContexts): Promise<void> {
    const draft = `${this.file}.${randomBytes(6).toString('hex')}`;
    try {
      await writeFile(draft, `${JSON.stringify(all, undefined, 2)}\n`, {
        flag: 'wx',
        mode: 0o600,
        flush: true,
      });
      await rename(draft, this.file);
    } catch (error) {
      await rm(draft, { force: true });
      throw error;
    }
  }
}

function parseContexts(text: string, file: string): SavedContexts {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw damaged(file, 'it is not JSON');
  }
  if (!isRecord(value) || !isRecord(value.contexts)) {
    throw damaged(file, 'it has no `contexts`');
  }
  if (value.current !== undefined && typeof value.current !== 'string') {
    throw damaged(file, '`current` is not a string');
  }
  for (const [name, context] of Object.entries(value.contexts)) {
    if (!isContext(context)) {
      throw damaged(file, `the context ${JSON.stringify(name)} has a field of the wrong kind`);
    }
  }
  return value as unknown as SavedContexts;
}

function isContext(value: unknown): value is SavedContext {
  if (!isRecord(value)) {
    return false;
  }
  const { nodes, learned = [], color: _color, protected: _protected, ...texts } = value;
  const isText = (one: unknown) => typeof one === 'string';
  const isList = (one: unknown): one is unknown[] => Array.isArray(one) && one.every(isText);
  return (
    isContextMark(value) &&
    isList(nodes) &&
    nodes.length > 0 &&
    isList(learned) &&
    Object.values(texts).every(isText)
  );
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function damaged(file: string, why: string): ChasquiError {
  return new ChasquiError('invalid_request', {
    detail: `The file ${file} is damaged: ${why}. Repair or remove it.`,
  });
}

/**
 * Reads CA certificates from PEM text, or from the PEM or DER file of this name, and returns PEM.
 * @throws ChasquiError `invalid_request` when there is none
 */
export function readCaCertificates(setting: string): string {
  try {
    const text = isPemText(setting) ? certificatesOf(setting) : readCertificateFile(setting);
    new X509Certificate(text ?? '');
    return text!;
  } catch (cause) {
    const detail = `${withoutPemText(setting)} is not a CA certificate: ${problemOf(setting, cause)}.`;
    throw new ChasquiError('invalid_request', { detail, cause });
  }
}

function readCertificateFile(name: string): string {
  // No shell expands the `~` of `--ca=~/ca.pem`, or of a form.
  const bytes = readSmallFile(name.startsWith('~/') ? join(homedir(), name.slice(1)) : name);
  if (isDer(bytes)) {
    return new X509Certificate(bytes).toString();
  }
  const text = fileTextOf(bytes);
  return certificatesOf(text) ?? text;
}

/** A certificate in DER begins as a long sequence of ASN.1. No text begins with these bytes. */
const isDer = ([tag, length = 0]: Buffer): boolean => tag === 0x30 && (length & 0xc0) === 0x80;

function problemOf(setting: string, cause: unknown): string {
  const { code, path = setting, syscall, message } = cause as NodeJS.ErrnoException;
  if (syscall === undefined && !(cause instanceof NotTextError)) {
    return isPemText(setting)
      ? brokenPemText
      : 'it holds no whole certificate (-----BEGIN CERTIFICATE-----)';
  }
  const reasons: Readonly<Record<string, string>> = {
    ENOENT: `there is no file ${resolve(path)}`,
    EISDIR: 'it is a directory',
    EACCES: 'you may not read it',
  };
  return reasons[code ?? ''] ?? message;
}

/** Joins CA certificates (PEM), so that each of them is trusted. */
export const joinCaCertificates = (...pems: (string | undefined)[]): string | undefined =>
  pems.filter(Boolean).join('\n') || undefined;
