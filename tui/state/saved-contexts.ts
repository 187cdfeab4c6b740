import { ChasquiError } from '../client/chasqui-error.ts';
import { connect } from '../client/client.ts';
import { markOf } from '../client/context-mark.ts';
import { type Context, ContextStore } from '../client/context-store.ts';
import { type NamedContext, saveSession } from '../commands/connection/context-of.ts';
import { timeoutMsDefault } from '../commands/connection/open-client.ts';
import { findContext, listContexts, markContext, newContext } from '../commands/context/contexts.ts';
import { clientPort } from './client-port.ts';
import type { ContextsPort, Place } from './contexts-port.ts';
import { asOwner } from './let-owner-in.ts';
import { type OwnContext, ownPort } from './own-context.ts';

/** Longer nobody waits for a form. */
const answerMs = 5_000;

/** The contexts of this user. `unsaved` is where the screen was opened: it is saved as soon as somebody logs in there. */
export function savedContexts(unsaved?: NamedContext, own?: OwnContext): ContextsPort {
  const store = new ContextStore();
  const find = async (name: string): Promise<Context> => {
    const isSaved = Object.hasOwn((await store.read()).contexts, name);
    return unsaved?.name === name && !isSaved ? unsaved.context : await findContext(store, name);
  };
  return {
    list: () => listContexts(store),
    add: async ({ name, nodes, ca, ...mark }, requestId) => {
      const context = await newContext(store, name, { nodes, ca });
      const troubles = await tryNodes(context, requestId);
      await store.save(name, { ...context, ...mark });
      return troubles;
    },
    remove: async (name) => {
      await findContext(store, name);
      await store.remove(name);
    },
    mark: async (name, wanted) => void (await markContext(store, name, wanted)),
    makeCurrent: (name) => store.use(name),
    open: async (name, requestId) => {
      await findContext(store, name);
      const open = () => openPlace(store, name, requestId);
      if (own?.name !== name) return await open();
      const place = await asOwner(open, own.logIn);
      return { ...place, port: ownPort(place.port, own) };
    },
    logIn: async (name, { isNew, ...credentials }, requestId) => {
      const context = await find(name);
      const { nodes, learned = [], ca } = context;
      await using client = await connect({ nodes: [...nodes, ...learned], ca, timeoutMs: answerMs });
      if (isNew) await client.users.register(credentials, { requestId });
      await saveSession(client, { name, context }, credentials, { requestId, makeCurrent: false });
      return await openPlace(store, name, requestId);
    },
  };
}

async function openPlace(store: ContextStore, name: string, requestId: string): Promise<Place> {
  const client = await connect({ context: name, timeoutMs: timeoutMsDefault });
  try {
    const { username } = await client.users.me({ requestId, timeoutMs: answerMs });
    const { context } = await store.get(name);
    const close = () => client.close();
    return { contextName: name, username, mark: markOf(context), port: clientPort(client), close };
  } catch (error) {
    await client.close();
    throw error;
  }
}

/** What is wrong with each that does not serve. @throws (rejects with) ChasquiError when that are all */
async function tryNodes({ nodes, ca }: Context, requestId: string): Promise<readonly string[]> {
  const results = await Promise.allSettled(nodes.map((node) => tryNode(node, ca, requestId)));
  const failed = results.flatMap((result, index) =>
    result.status === 'rejected' ? [{ error: result.reason as ChasquiError, node: nodes[index]! }] : [],
  );
  const troubles = failed.map(({ error, node }) => troubleText(node, error));
  if (failed.length === nodes.length)
    throw new ChasquiError(failed[0]!.error.code, { detail: troubles.join(' '), cause: failed[0]!.error });
  return troubles;
}

/** Once: whoever waits for a form wants to know at once what is wrong. */
async function tryNode(node: string, ca: string | undefined, requestId: string): Promise<void> {
  const failed = new AbortController();
  const onRetry = ({ error }: { readonly error: ChasquiError }): void => failed.abort(error);
  await using client = await connect({ nodes: node, ca, learnNodes: false, onRetry });
  await client.ready({ signal: failed.signal, timeoutMs: answerMs, requestId });
}

function troubleText(node: string, { message }: ChasquiError): string {
  const text = message.startsWith(node) ? message : `${node}: ${message}`;
  const sentence = /[.?!]$/.test(text) ? text : `${text}.`;
  if (/certificate/i.test(text)) return `${sentence} CA names the file of the authority that signed it.`;
  // What expects TLS closes the connection without a word.
  const mayBeTls = node.startsWith('http://') && text.endsWith('other side closed');
  return mayBeTls ? `${sentence} Perhaps it speaks TLS: then write https://.` : sentence;
}
