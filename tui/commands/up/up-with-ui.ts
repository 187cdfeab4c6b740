import { join } from 'node:path';
import { formatCommand } from '../../text/suggested-commands.ts';
import type { CommandContext } from '../command.ts';
import { openClient } from '../connection/open-client.ts';
import type { ServeSettings } from '../serve/node-options.ts';
import { type OpenScreenOptions, openScreen, type ScreenFlags } from '../ui/open-screen.ts';
import { findLocalNode, type LocalNode } from './find-local-node.ts';
import { contextForUp, saveLocalContext, shellContextHint } from './local-context.ts';
import { type NodePlan, prepareStart, rememberAddress, withRestAddress } from './plan-node.ts';
import { type ChildNode, startChildNode } from './start-child-node.ts';
import { superviseProcess } from './supervise-process.ts';

/**
 * Opens the terminal UI on the node of this data directory. Starts one if there is none, and stops
 * it afterwards unless the user wants to keep it.
 */
export async function upWithUi(
  plan: NodePlan,
  context: CommandContext,
  shown: ScreenFlags,
): Promise<void> {
  const { data } = plan.settings;
  const node = await attachOrStart(plan, context);
  let isKept = false;
  try {
    const contextName = await contextForUp(node.address, data);
    const logInAsOwner = () => saveLocalContext([node.address], data, context, contextName);
    await logInAsOwner();
    const where = node.addresses?.join(', ') ?? node.address;
    const nodeNote = `${node.child ? 'node started at' : 'attached to'} ${where}`;
    const startedHere = node.child && ('node' as const);
    const mqttAddress = node.addresses?.find((address) => address.startsWith('mqtt://'));
    const screen = { contextName, logInAsOwner, mqttAddress, nodeNote, startedHere, ...shown };
    isKept = await openLocalScreen(screen, context);
  } finally {
    if (node.child !== undefined) {
      await (isKept ? keepChild : stopChild)(node.child, data, context);
    }
  }
}

/**
 * Opens the screen on the saved context of a broker on this machine. Returns whether the broker
 * should keep running.
 */
export async function openLocalScreen(
  options: Omit<OpenScreenOptions, 'client' | 'note'> & { readonly nodeNote: string },
  { shell, common, note }: CommandContext,
): Promise<boolean> {
  const connection = { ...common, url: undefined, token: undefined, context: options.contextName };
  await using client = await openClient(connection, shell.env, note);
  const nodeNote = options.nodeNote + (await shellContextHint(options.contextName));
  return (await openScreen({ ...options, client, note, nodeNote })).isKept;
}

interface FoundNode extends Pick<LocalNode, 'address' | 'addresses'> {
  /** The node's child process. Set only if this command started the node and has to stop it. */
  readonly child?: SupervisedNode;
}

async function attachOrStart(plan: NodePlan, context: CommandContext): Promise<FoundNode> {
  const { data } = plan.settings;
  const running = await findLocalNode(data, context.signal);
  if (running !== undefined) {
    return running;
  }
  const settings = await prepareStart(plan, context);
  context.note(`starting a node, data in ${data} …`);
  try {
    const child = await keepNode(settings, context);
    if (plan.anyPort) {
      await rememberAddress(data, child.address);
    }
    return { address: child.address, addresses: child.addresses, child };
  } catch (error) {
    context.signal.throwIfAborted();
    // Another process may have started a node at the same moment.
    const other = await findLocalNode(data, context.signal);
    if (other === undefined) {
      throw error;
    }
    return other;
  }
}

async function keepChild(
  child: SupervisedNode,
  data: string,
  { note }: CommandContext,
): Promise<void> {
  await child.release();
  note(`The node runs on at ${child.address}, and its log is ${join(data, 'node.log')}.`);
  note(`To stop it: ${formatCommand({ data }, 'down')}`);
}

async function stopChild(
  child: SupervisedNode,
  data: string,
  { note }: CommandContext,
): Promise<void> {
  const reason = child.endReason();
  if (reason !== undefined) {
    note(`the node had ended: ${reason}`);
  }
  await child.stop();
  if (reason === undefined) {
    note(`node stopped, data kept in ${data}`);
  }
}

type SupervisedNode = Pick<ChildNode, 'address' | 'addresses' | 'endReason' | 'stop' | 'release'>;

/**
 * Starts a node as a child process and restarts it after a crash, because the terminal UI needs it.
 */
async function keepNode(
  settings: ServeSettings,
  { note, signal }: CommandContext,
): Promise<SupervisedNode> {
  const first = await startChildNode(settings, { signal });
  const { address, addresses } = first;
  // A node on port 0 must come back at its first address, because the screen is connected there.
  const again = /^https?:.*:0\/?$/.test(settings.listen[0]!)
    ? withRestAddress(settings, address)
    : settings;
  const kept = superviseProcess(first, {
    startAgain: (stopped) => startChildNode(again, { signal: stopped }),
    hasEnded: (why) => note(`The node is down and will restart: ${why}`),
    isGivenUp: (why) => note(`The node is not started again: ${why}`),
  });
  const release = () => {
    kept.leave();
    return kept.running.release();
  };
  return {
    address,
    addresses,
    endReason: () => kept.running.endReason(),
    stop: () => kept.stop(),
    release,
  };
}
