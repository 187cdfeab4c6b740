import { nodeRowOf } from '../../proto/diagnosis/node-causes.ts';
import type {
  BrokerCause,
  BrokerCauses,
  BrokerCausesQuery,
  CallOptions,
  Chasqui,
} from '../client/client.ts';
import { counted } from '../text/numbers.ts';
import { clusterReport, type ReportedNode } from './cluster-report.ts';

/**
 * Lists the broker's causes. A node cannot tell a dead peer from one that is cut off or waits, so
 * this asks each silent node directly.
 */
export async function brokerCauses(
  client: Chasqui,
  query: BrokerCausesQuery = {},
  call: CallOptions = {},
): Promise<BrokerCauses> {
  // The client also learns the other nodes here, in case its first node is cut off.
  const { node: bestInformed, nodes } = await clusterReport(client, call);
  const isCutOff = (node: unknown) => nodes.some(({ name, cutOff }) => name === node && cutOff);
  const answer = await client.why(
    isCutOff(bestInformed) ? { ...query, nodesOnly: true } : query,
    call,
  );
  return { ...answer, causes: answer.causes.map((cause) => corrected(cause, nodes)) };
}

/** Corrects the cause of an absent node that has answered the client. */
function corrected(cause: BrokerCause, nodes: readonly ReportedNode[]): BrokerCause {
  const { kind, facts } = cause;
  const { cutOff, waiting } = nodes.find(({ name }) => name === facts.node) ?? {};
  if (kind === 'node_down' && cutOff) {
    return asCause('node_cut_off', cause);
  }
  const isAbsent = kind === 'node_down' || kind === 'node_stopped';
  if (isAbsent && waiting) {
    return asCause('node_down', { ...cause, facts: { ...facts, waiting } });
  }
  return cause;
}

function asCause(kind: string, cause: BrokerCause): BrokerCause {
  const { severity, title, advise } = nodeRowOf(kind)!;
  return { ...cause, kind, severity, title: title(cause.facts), advice: advise(cause.facts).text };
}

/**
 * The totals of a cause, such as `120 queues, 1,440 messages`. Empty if it affects no queue or
 * subscription.
 */
export function totalsText({ queues, subscriptions, messages, estimated }: BrokerCause): string {
  const amount = messages && `${estimated ? 'about ' : ''}${counted(messages, 'message')}`;
  return [groupsText(queues, subscriptions), amount].filter(Boolean).join(', ');
}

export function groupsText(queues: number, subscriptions: number): string {
  const parts = [
    queues && counted(queues, 'queue'),
    subscriptions && counted(subscriptions, 'subscription'),
  ];
  return parts.filter(Boolean).join(' and ');
}
