import type { NodesHere } from '../commands/up/cluster/cluster-members.ts';
import type { BrokerPort } from './broker-port.ts';
import { type LogInAsOwner, lettingOwnerIn } from './let-owner-in.ts';
import { withNodesHere } from './with-nodes-here.ts';

/** A context that leads to a node on this machine. */
export interface OwnContext {
  readonly name: string;
  readonly logIn: LogInAsOwner;
  readonly nodesHere?: NodesHere | undefined;
}

/** The broker of that context, with what can be done to it from this machine alone. */
export function ownPort(port: BrokerPort, { logIn, nodesHere }: OwnContext): BrokerPort {
  const open = lettingOwnerIn(port, logIn);
  return nodesHere === undefined ? open : withNodesHere(open, nodesHere);
}
