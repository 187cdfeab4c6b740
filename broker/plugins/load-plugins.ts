import { realpathSync } from 'node:fs';
import { type ModuleHooks, registerHooks } from 'node:module';
import { extname } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Logger } from 'pino';
import { addStoreKind, isKnownStore } from '../../storage-adapters/open-storage.ts';
import { type StorageAdapter, StorageError } from '../../storage-adapters/storage-adapter.ts';
import { AuthenticatedUser } from '../auth/authenticated-user.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { OpenListener } from '../listeners/listener.ts';
import { type NodeContext, openSession } from '../listeners/plugin-session.ts';
import { type Credentials, contractVersion, type Plugin } from '../plugin.ts';
import { systemAfter, withinTime } from '../runtime/time/clock.ts';

/** The time that a plugin gets to load, to start listening, or to close its store. */
const deadlineMs = 15_000;
/** The extra time that a listener gets to close, after it had to cut its connections. */
const closeGraceMs = 2_000;

class PluginError extends Error {
  override readonly name = 'PluginError';

  constructor(file: string, problem: string, cause?: unknown) {
    super(`The plugin ${file} ${problem}`, { cause });
  }
}

export interface PluginListener {
  readonly scheme: string;
  open(url: URL, context: NodeContext): Promise<OpenListener>;
}

/**
 * Loads plugin files. Adds their stores to `openStorage` and returns their listeners. Rejects with
 * `PluginError`.
 */
export async function loadPlugins(files: readonly string[]): Promise<PluginListener[]> {
  const listeners: PluginListener[] = [];
  for (const file of files) {
    const plugin = await importPlugin(file);
    if (plugin.socket === 'listener') {
      listeners.push(guardListener(file, plugin));
    } else {
      addStoreKind(plugin.scheme, (url) => guardStore(file, () => plugin.create(url)));
    }
  }
  return listeners;
}

/**
 * Loads plugins only if one of these stores needs them, so that a broken plugin cannot block the
 * repair of another store.
 */
export async function loadStorePlugins(
  files: readonly string[],
  stores: readonly string[],
): Promise<void> {
  if (!stores.every(isKnownStore)) {
    await loadPlugins(files);
  }
}

/**
 * Logs which plugin threw an uncaught error. The process still ends, because its state is unknown.
 * Returns a function that stops watching.
 */
export function reportPluginCrashes(files: readonly string[], log: Logger): () => void {
  const paths = files.map((file) => realpathSync(file));
  const report = (err: unknown) => {
    const stack = (err as Error | undefined)?.stack ?? '';
    const thrower = paths.find(
      (path) => stack.includes(path) || stack.includes(pathToFileURL(path).href),
    );
    if (thrower !== undefined) {
      log.fatal({ err }, `The plugin ${thrower} threw an uncaught error. The node stops.`);
    } else {
      log.fatal(
        { err },
        `An uncaught error stops the node. It may come from the plugin ${paths.join(' or ')}.`,
      );
    }
  };
  if (files.length > 0) {
    process.on('uncaughtExceptionMonitor', report);
  }
  return () => process.off('uncaughtExceptionMonitor', report);
}

let hooks: ModuleHooks | undefined;

async function importPlugin(file: string): Promise<Plugin> {
  // Every plugin gets the node's own module. The error classes of a second copy would fail the
  // node's `instanceof` checks.
  const path = `../plugin${extname(import.meta.filename)}`;
  // In the bundle, only `import.meta.resolve` leads to the bundled module.
  const own = { url: import.meta.resolve(path), shortCircuit: true };
  const unbundled = new URL(path, import.meta.url).href;
  hooks?.deregister();
  hooks = registerHooks({
    resolve(name, context, next) {
      const resolved = name === 'chasqui/plugin' ? own : next(name, context);
      return resolved.url === unbundled ? own : resolved;
    },
  });
  const loaded = await callPlugin(
    file,
    'cannot be loaded',
    deadlineMs,
    () => import(pathToFileURL(file).href),
  );
  const { socket, scheme, create, contract = 1 } = (loaded.default ?? {}) as Partial<Plugin>;
  if (!Number.isInteger(contract) || contract < 1 || contract > contractVersion) {
    const supported = `This node supports 1 to ${contractVersion}: upgrade Chasqui, or use an older plugin.`;
    throw new PluginError(file, `needs contract version ${JSON.stringify(contract)}. ${supported}`);
  }
  const isPlugin = (socket === 'store' || socket === 'listener') && typeof create === 'function';
  if (isPlugin && /^[a-z][a-z0-9+.-]*$/.test(scheme ?? '')) {
    return loaded.default;
  }
  if (isPlugin) {
    throw new PluginError(
      file,
      "needs a scheme in lower case and without a colon, such as 'stomp'.",
    );
  }
  throw new PluginError(
    file,
    "exports no { socket: 'store' or 'listener', scheme, create } as its default.",
  );
}

/**
 * Wraps a listener plugin with deadlines and gives it `logIn`. A failed `close` is only logged, so
 * the node still stops cleanly.
 */
function guardListener(
  file: string,
  plugin: Extract<Plugin, { socket: 'listener' }>,
): PluginListener {
  const open: PluginListener['open'] = async (url, node) => {
    const closing = new AbortController();
    const context = { ...node, log: node.log.child({ plugin: file }) };
    const logIn = (credentials: Credentials) => openSession(context, credentials, closing.signal);
    const router = guardRouter(node.router);
    const create = () => plugin.create(url, { ...context, router, logIn });
    const listener = await callPlugin(
      file,
      `cannot listen on ${url.protocol}//${url.host}`,
      deadlineMs,
      create,
    );
    if (typeof listener?.address !== 'string' || typeof listener.close !== 'function') {
      throw new PluginError(file, 'must return { address, close } from create().');
    }
    const close = async (ms: number) => {
      closing.abort();
      const closed = callPlugin(file, 'did not close', ms + closeGraceMs, () => listener.close(ms));
      await closed.catch((err: Error) => node.log.error({ err }, err.message));
    };
    const renewTls = listener.renewTls?.bind(listener);
    return { address: listener.address, close, ...(renewTls && { renewTls }) };
  };
  return { scheme: plugin.scheme, open };
}

/** Wraps the router so that each call needs an identity from auth. */
function guardRouter<T extends object>(router: T): T {
  return new Proxy(router, {
    get(_, name) {
      const member: unknown = Reflect.get(router, name);
      if (typeof member === 'object' && member !== null) {
        return guardRouter(member);
      }
      if (typeof member !== 'function') {
        return member;
      }
      if (name === 'notReadyReason' || name === 'warning') {
        return member.bind(router);
      }
      return async (actor: unknown, ...args: unknown[]) => {
        if (actor instanceof AuthenticatedUser) {
          return member.call(router, actor, ...args);
        }
        throw new BrokerError('unauthenticated', {
          detail: 'The first argument must come from auth.verify().',
        });
      };
    },
  });
}

/**
 * Wraps a plugin's store so that its errors name the plugin. `open` has no deadline: a large store
 * may need long to recover.
 */
function guardStore(file: string, create: () => StorageAdapter): StorageAdapter {
  const guard = (method: string, call: () => unknown) => {
    const fail = (error: unknown) => {
      throw blame(file, `failed in ${method}()`, error);
    };
    try {
      const result = call();
      return result instanceof Promise ? result.catch(fail) : result;
    } catch (error) {
      return fail(error);
    }
  };
  const store = guard('create', create) as StorageAdapter;
  if (typeof store?.open !== 'function' || store.supports === undefined) {
    throw new PluginError(
      file,
      'must return a StorageAdapter from create(), with `supports` and without a promise.',
    );
  }
  return new Proxy({} as StorageAdapter, {
    get(_, name: keyof StorageAdapter) {
      if (name === 'close') {
        return () => callPlugin(file, 'did not close', deadlineMs, () => store.close());
      }
      const member: unknown = store[name];
      return typeof member === 'function'
        ? (...args: unknown[]) => guard(name, () => member.apply(store, args))
        : member;
    },
  });
}

/** Runs plugin code with a deadline. Every error names the plugin and the `problem`. */
async function callPlugin<T>(
  file: string,
  problem: string,
  ms: number,
  call: () => Promise<T>,
): Promise<T> {
  try {
    // The list tells a result of undefined from a timeout.
    const results = await withinTime(systemAfter, ms, Promise.all([call()]));
    if (results !== undefined) {
      return results[0];
    }
  } catch (error) {
    throw blame(file, problem, error);
  }
  throw blame(file, problem, `no response within ${ms / 1000} s.`);
}

/**
 * Adds the plugin's file to an error. A `StorageError` keeps its code. It is known by name, because
 * a bundle has its own class.
 */
function blame(file: string, problem: string, error: unknown): Error {
  const { name, code, message = String(error) } = Object(error) as StorageError;
  const blamed = new PluginError(file, `${problem}: ${message}`, error);
  return name === 'StorageError' ? new StorageError(code, blamed.message, error) : blamed;
}
