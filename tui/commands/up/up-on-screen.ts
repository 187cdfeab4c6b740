import { join } from 'node:path';
import type { CommandContext } from '../command.ts';
import { openClient } from '../connection/open-client.ts';
import { openScreen } from '../ui/open-screen.ts';
import type { ViewName } from '../ui/views.ts';
import { type KeptNode, keepNode } from './keep-node.ts';
import { localContext, saveLocalContext } from './local-context.ts';
import { findLocalNode } from './local-node.ts';
import { type NodePlan, withFreePort } from './plan-node.ts';
import { shellWord } from './serve-command.ts';
import { rememberAddress } from './usual-address.ts';

/**
 * Opens the screen on the node of this data folder. Starts one if there is none, and stops it afterwards unless the user wants to keep it.
 */
export async function upOnScreen(
  plan: NodePlan,
  context: CommandContext,
  shown: { readonly view?: ViewName | undefined; readonly isReadOnly?: boolean } = {},
): Promise<void> {
  const { shell, common, note } = context;
  const { data } = plan.settings;
  const node = await attachOrStart(plan, context);
  let isKept = false;
  try {
    const logInAsOwner = () => saveLocalContext([node.address], data, context);
    await logInAsOwner();
    const connection = { ...common, url: undefined, token: undefined, context: localContext };
    await using client = await openClient(connection, shell.env, note);
    const nodeNote = node.child === undefined ? `attached to ${node.address}` : `node started at ${node.address}`;
    const startedHere = node.child && ('node' as const);
    const screen = { client, contextName: localContext, logInAsOwner, nodeNote, startedHere, note, ...shown };
    ({ isKept } = await openScreen(screen));
  } finally {
    if (node.child !== undefined) await (isKept ? keepChild : stopChild)(node.child, data, context);
  }
}

interface FoundNode {
  readonly address: string;
  /** Set if this command started the node and has to stop it. */
  readonly child?: KeptNode;
}

async function attachOrStart(plan: NodePlan, context: CommandContext): Promise<FoundNode> {
  const { data } = plan.settings;
  const running = await findLocalNode(data, context.signal);
  if (running !== undefined) return running;
  context.note(`starting a node, data in ${data} …`);
  try {
    const child = await keepNode(await withFreePort(plan, context), context);
    if (plan.anyPort) await rememberAddress(data, child.address);
    return { address: child.address, child };
  } catch (error) {
    context.signal.throwIfAborted();
    // Another process may have started a node at the same moment.
    const other = await findLocalNode(data, context.signal);
    if (other === undefined) throw error;
    return other;
  }
}

async function keepChild(child: KeptNode, data: string, { note }: CommandContext): Promise<void> {
  await child.release();
  note(`The node runs on at ${child.address}, and its log is ${join(data, 'node.log')}.`);
  note(`To stop it: chasqui down --data ${shellWord(data)}`);
}

async function stopChild(child: KeptNode, data: string, { note }: CommandContext): Promise<void> {
  const reason = child.endReason();
  if (reason !== undefined) note(`the node had ended: ${reason}`);
  await child.stop();
  if (reason === undefined) note(`node stopped, data kept in ${data}`);
}
