// Checks the address, the CA and the name that a user gives to the screen's welcome.
import { existsSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { ContextStore, readCaCertificates, type SavedContexts } from '../../client/internal.ts';
import type { CommandTarget } from '../../text/suggested-commands.ts';
import { usageError } from '../command-error.ts';
import { FieldError } from '../command-form.ts';
import { hasNodeAddress, unusedContextName } from '../connection/choose-login-context.ts';
import { connectionProblemOf } from '../print/connection-error-advice.ts';
import { parseTypedAddresses } from './parse-addresses.ts';
import { probeNode } from './probe-node.ts';
import { checkContextName } from './validate-and-edit-context.ts';

/** A broker that a user can log in to. */
export interface VerifiedBroker {
  /** The options of the login. The context need not be saved yet, and the CA is PEM text. */
  readonly target: CommandTarget & { readonly context: string };
  readonly nodes: readonly string[];
  /** A sentence about a node that is down. */
  readonly warning: string | undefined;
}

/**
 * Checks that typed values lead to a broker. It sends no credentials, and saves nothing. Only the
 * context `edited` may get another address.
 * @throws (rejects with) FieldError for `url`, `ca` or `context`
 */
export async function verifyBrokerAddress(
  typed: CommandTarget,
  edited: string | undefined,
  signal: AbortSignal,
): Promise<VerifiedBroker> {
  const all = await new ContextStore().read();
  const nodes = inField('url', () => parseTypedAddresses(typed.url ?? ''));
  const givenCa = inField('ca', () => readTypedAuthority(typed.ca ?? ''));
  const name = inField('context', () => chooseName(typed.context?.trim(), edited, nodes[0]!, all));

  const saved = Object.hasOwn(all.contexts, name) ? all.contexts[name] : undefined;
  const ca = givenCa ?? saved?.ca ?? authorityTrustedAt(nodes[0]!, all);
  const isUnchanged = saved?.nodes.join() === nodes.join();

  const probed = await Promise.all(nodes.map((node) => failureOf(node, ca, signal)));
  const failures = probed.filter((failure) => failure !== undefined);
  const hasOtherNode = failures.length < nodes.length || (isUnchanged && !!saved?.learned?.length);
  const fatal = failures.find(({ isOutage }) => !isOutage) ?? (!hasOtherNode && failures[0]);
  if (fatal) {
    throw new FieldError(fatal.field, fatal.sentence);
  }

  const url = isUnchanged ? undefined : nodes.join();
  return { target: { context: name, url, ca }, nodes, warning: failures[0]?.sentence };
}

function inField<T>(field: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new FieldError(field, (error as Error).message);
  }
}

/** Reads a CA file. A terminal quotes or escapes the path of a file that is dropped on it. */
function readTypedAuthority(typed: string): string | undefined {
  const text = typed.trim().replace(/^["'“‘](.*)["'”’]$/s, '$1');
  if (text === '') {
    return undefined;
  }

  const path = text.startsWith('file://')
    ? fileURLToPath(text)
    : text.replace(/\\([ ()'&])/g, '$1');
  // Reading a device or a pipe could freeze the screen.
  if (existsSync(path) && !statSync(path).isFile()) {
    throw usageError(`${path} is not a file. Give the CA file, such as ca.pem.`);
  }
  return readCaCertificates(path);
}

function chooseName(
  typed: string | undefined,
  edited: string | undefined,
  node: string,
  all: SavedContexts,
): string {
  if (!typed) {
    return unusedContextName(new URL(node).host, all, (context) => hasNodeAddress(context, node));
  }
  if (typed === edited) {
    return typed;
  }

  checkContextName(typed);
  if (Object.hasOwn(all.contexts, typed)) {
    throw usageError(`There is a context ${typed} already. Choose another name.`);
  }
  return typed;
}

/** The CA that the user has given for this same address before. */
const authorityTrustedAt = (node: string, { contexts }: SavedContexts): string | undefined =>
  Object.values(contexts).find(({ nodes, ca }) => ca && hasNodeAddress({ nodes }, node))?.ca;

async function failureOf(node: string, ca: string | undefined, signal: AbortSignal) {
  const error = await probeNode(node, ca, signal);
  if (error === undefined) {
    return undefined;
  }

  const problem = connectionProblemOf(error.message);
  const sentence = problem?.sentence({ url: new URL(node), hasCa: ca !== undefined, error });
  return {
    field: problem?.field ?? 'url',
    isOutage: problem?.isOutage,
    sentence: sentence ?? error.message,
  };
}
