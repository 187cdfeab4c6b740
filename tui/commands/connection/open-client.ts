import type { Chasqui, ConnectOptions } from '../../client/client.ts';
import {
  ContextStore,
  joinCaCertificates,
  type LearnedNodes,
  loadConnect,
  readCaCertificates,
  type SavedContext,
  type SavedContexts,
} from '../../client/internal.ts';
import { durationText } from '../../text/number-text.ts';
import { usageError } from '../command-error.ts';
import type { CommonValues } from '../common-options.ts';
import type { Env } from '../shell/shell.ts';

type Where = Pick<CommonValues, 'url' | 'ca' | 'token' | 'context'>;

/** How long a command waits for a response unless --timeout says otherwise. */
const timeoutMsDefault = 10_000;

type PrintNote = (sentence: string) => void;

interface Retries {
  /** Whether the command waits for messages, and so may retry for longer than the timeout. */
  readonly waits?: boolean;
  /** Called after the note on the first retry, if no node could be reached. */
  readonly onUnreachable?: () => void;
  /** Whether a call fails instead of pausing for a retry, because the command can do without. */
  readonly isOptional?: boolean;
}

/** Creates the client that the options and the environment select. Makes no request. */
export async function openClient(
  common: CommonValues,
  env: Env,
  note: PrintNote,
  retries?: Retries,
): Promise<Chasqui> {
  const { connect } = await import('../../client/client.ts');
  return connect({
    ...(await connectionOf(common, env)),
    ...retryOptions(common, note, retries),
    transport: 'rest',
  });
}

/** A client without a token, to register and log in with. */
export interface AnonymousClient extends Chasqui {
  /** The context's learned addresses. They are dropped if it now leads to another broker. */
  learnedNodes(): LearnedNodes;
}

export async function openAnonymousClient(
  context: SavedContext,
  common: CommonValues,
  note: PrintNote,
): Promise<AnonymousClient> {
  const { connectWithoutLogin } = await loadConnect();
  let current: LearnedNodes = { learned: context.learned ?? [], identity: context.identity };
  const client = connectWithoutLogin(context, retryOptions(common, note), (changed) => {
    current = changed;
  });
  return Object.assign(client, { learnedNodes: () => current });
}

/**
 * Chooses the connection: --url or --context, then the environment, then the current saved
 * connection. A given token replaces the saved login.
 */
async function connectionOf({ url, ca, token, context }: Where, env: Env): Promise<ConnectOptions> {
  if (url !== undefined && context !== undefined) {
    throw usageError('Give either --url or --context.');
  }
  const givenToken = token ?? (context === undefined ? env.CHASQUI_TOKEN || undefined : undefined);
  const givenUrl = url ?? (context === undefined ? env.CHASQUI_URL || undefined : undefined);
  const givenCa = readCaOption(ca, env);
  if (givenUrl !== undefined) {
    const nodes = splitNodeUrls(givenUrl);
    return { nodes, ca: givenCa ?? (await authorityFor(nodes)), token: givenToken };
  }
  const name = context ?? (env.CHASQUI_CONTEXT || undefined);
  if (givenToken === undefined) {
    return { context: name, ca: givenCa };
  }
  const saved = (await new ContextStore().get(name)).context;
  return { nodes: saved.nodes, ca: joinCaCertificates(saved.ca, givenCa), token: givenToken };
}

async function authorityFor(nodes: readonly string[]): Promise<string | undefined> {
  // --url also works if the saved contexts are damaged.
  const saved = await new ContextStore().read().catch(() => undefined);
  return saved && savedAuthority(nodes, saved);
}

/** Reads the CA certificate that --ca or CHASQUI_CA holds or names, as PEM. */
export function readCaOption(file: string | undefined, env: Env): string | undefined {
  const named = file ?? (env.CHASQUI_CA || undefined);
  if (named === undefined) {
    return undefined;
  }
  return readCaCertificates(named);
}

/** Splits a comma-separated list of node URLs. */
export const splitNodeUrls = (url: string): string[] => url.split(',').map((one) => one.trim());

/**
 * The client's timeout and retry options. The first retry prints a note, or the command would seem
 * to hang.
 */
function retryOptions(
  { timeout }: CommonValues,
  note: PrintNote,
  { waits, onUnreachable, isOptional }: Retries = {},
): ConnectOptions {
  const timeoutMs = timeout ?? timeoutMsDefault;
  let hasWarned = false;
  return {
    timeoutMs,
    onOutage() {},
    onRetry({ error, delayMs }) {
      if (hasWarned || delayMs === 0) {
        return;
      }
      if (isOptional) {
        throw error;
      }

      hasWarned = true;
      const limit = waits ? '' : ` for up to ${durationText(timeoutMs)}`;
      note(`${error.message.replace(/(; try again)?\.$/, '')}; trying again${limit}`);
      if (error.code === 'unreachable') {
        onUnreachable?.();
      }
    },
  };
}

/**
 * Finds the CA certificate (PEM) for node addresses that the user typed, in the saved connection
 * with such an address. Falls back to the current connection, which may be the same cluster.
 */
function savedAuthority(
  nodes: readonly string[],
  { current, contexts }: SavedContexts,
): string | undefined {
  const hosts = nodes
    .filter((url) => url.startsWith('https:') && URL.canParse(url))
    .map((url) => new URL(url).host);
  if (hosts.length === 0) {
    return undefined;
  }
  const leadsThere = ({ nodes, learned = [] }: SavedContext): boolean =>
    [...nodes, ...learned].some((url) => URL.canParse(url) && hosts.includes(new URL(url).host));
  const known = Object.values(contexts).find(
    (context) => context.ca !== undefined && leadsThere(context),
  );
  if (known !== undefined) {
    return known.ca;
  }
  return current === undefined ? undefined : contexts[current]?.ca;
}
