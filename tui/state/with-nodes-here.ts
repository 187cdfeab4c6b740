import type { NodesHere } from '../commands/up/cluster/cluster-members.ts';
import type { BrokerPort } from './broker-port.ts';

/** The broker that these nodes are. */
export function withNodesHere(port: BrokerPort, nodesHere: NodesHere): BrokerPort {
  return {
    ...port,
    nodesHere,
    underOneId: () => {
      const { port: own, requestId } = port.underOneId();
      return { requestId, port: { ...own, nodesHere } };
    },
  };
}
