import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { isProcessAlive } from '../../client/internal.ts';
import { CommandError } from '../command-error.ts';
import { pollUntil } from './poll-until.ts';

/** The content of node.json, which a running node keeps in its data directory. */
export interface LocalNode {
  readonly address: string;
  /** The REST address, then the addresses of other protocols. Older versions do not write it. */
  readonly addresses?: readonly string[];
  /** The node's CA certificate, as PEM, if the CA is private. */
  readonly ca?: string | undefined;
  /** Id of the node's cluster. Older versions do not write it. */
  readonly cluster?: string;
  readonly pid: number;
}

/** The result of a readiness check. */
type Probe =
  | { readonly state: 'ready' | 'not ready' | 'not responding' | 'not listening' }
  | { readonly state: 'certificate refused'; readonly reason: string };

const startingMs = 10_000;
const probeMs = 2_000;

/**
 * Finds the ready node that runs on this data directory. Waits for a node that is still starting.
 */
export async function findLocalNode(
  data: string,
  signal: AbortSignal,
): Promise<LocalNode | undefined> {
  const found = await probeLocalNode(data, signal);
  return found?.probe.state === 'ready' ? found.node : undefined;
}

/**
 * Like `findLocalNode`, but also waits for a process that has not written its address yet. systemd
 * reports a service as started seconds before that.
 * @throws CommandError `unreachable`, with the reason
 */
export async function requireLocalNode(data: string, signal: AbortSignal): Promise<LocalNode> {
  const deadlineMs = existsSync(data) ? startingMs : 0;
  const found = await pollUntil(() => probeLocalNode(data, signal), { deadlineMs, signal });
  if (found === undefined || found.probe.state === 'not listening') {
    throw new CommandError('unreachable', `No node serves on the data directory ${data}.`);
  }

  const { node, probe } = found;
  if (probe.state === 'ready') {
    return node;
  }
  const trouble =
    probe.state === 'certificate refused'
      ? `its certificate is refused: ${probe.reason}. Replace the certificate, and restart the node`
      : `it is ${probe.state}. Its log may say why`;
  throw new CommandError(
    'unreachable',
    `The node of ${data} runs at ${node.address}, but ${trouble}.`,
  );
}

/** Probes the node of a data directory while it may be starting. Undefined if no process runs. */
async function probeLocalNode(
  data: string,
  signal: AbortSignal,
): Promise<{ readonly node: LocalNode; readonly probe: Probe } | undefined> {
  let found: { node: LocalNode; probe: Probe } | undefined;
  const isDecided = async () => {
    const node = await readNodeFile(data);
    if (node === undefined || !isProcessAlive(node.pid)) {
      found = undefined;
      return true;
    }
    found = { node, probe: await probeNode(node.address, node.ca) };
    return ['ready', 'certificate refused'].includes(found.probe.state) || undefined;
  };

  await pollUntil(isDecided, { deadlineMs: startingMs, signal });
  return found;
}

/** Whether a node of a local cluster is ready. Its data directory has its CA certificate. */
export async function isNodeReady(node: { address: string; data: string }): Promise<boolean> {
  return isReady(node.address, (await readNodeFile(node.data))?.ca);
}

/** Whether a node is ready at this address. `ca` is its CA certificate, as PEM. */
export async function isReady(address: string, ca?: string): Promise<boolean> {
  return (await probeNode(address, ca)).state === 'ready';
}

async function probeNode(address: string, ca: string | undefined): Promise<Probe> {
  const { get } = address.startsWith('https:')
    ? await import('node:https')
    : await import('node:http');
  return new Promise((resolve) => {
    // The global agent may use a proxy, and this node is on this machine.
    const options = {
      agent: false,
      signal: AbortSignal.timeout(probeMs),
      ...(ca === undefined ? {} : { ca }),
    };
    const request = get(`${address}/readyz`, options, (response) => {
      response.destroy();
      resolve({ state: response.statusCode === 200 ? 'ready' : 'not ready' });
    });
    request.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      if ((request.socket as TLSSocket | null)?.authorizationError) {
        resolve({ state: 'certificate refused', reason: message.split('; ')[0]!.trim() });
      } else {
        resolve({ state: code === 'ECONNREFUSED' ? 'not listening' : 'not responding' });
      }
    });
  });
}

/**
 * Reads a local node's address and pid from node.json in its data directory. Returns undefined if
 * there is none.
 * @throws CommandError `file_unreadable`
 */
export async function readNodeFile(data: string): Promise<LocalNode | undefined> {
  try {
    const nodeFile = JSON.parse(
      await readFile(join(data, 'node.json'), 'utf8'),
    ) as Partial<LocalNode>;
    return typeof nodeFile.address === 'string' && typeof nodeFile.pid === 'number'
      ? (nodeFile as LocalNode)
      : undefined;
  } catch (error) {
    throwIfAccessDenied(error, data);
    return undefined; // The file is missing or truncated. Starting a node reports any real problem.
  }
}

/**
 * Turns a file permission error into advice for the user. Ignores other errors.
 * @throws CommandError `file_unreadable` when the error says that this user may not read the data
 * directory
 */
export function throwIfAccessDenied(error: unknown, data: string): void {
  const { code } = error as NodeJS.ErrnoException;
  if (code !== 'EACCES' && code !== 'EPERM') {
    return;
  }
  throw new CommandError(
    'file_unreadable',
    `You may not read the data directory ${data} (${code}). Do this as the user who runs the node, or log in with a password: chasqui login USER --url ADDRESS`,
    { cause: error },
  );
}
