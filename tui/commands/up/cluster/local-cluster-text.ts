import { details } from '../../print/output-view.ts';
import type { ClusterNodeInfo, ServingCluster } from './cluster-file.ts';

/** The output of `up` for a running cluster. */
export interface ClusterRow extends ServingCluster {
  readonly data: string;
  /** Process id of the `chasqui up` command that runs the cluster. */
  readonly pid: number;
  /** Name of the client connection (context) that was saved for the cluster. */
  readonly context?: string;
  /** Whether another process had already started the cluster. */
  readonly attached?: boolean;
}

const addressesText = ({ address, addresses = [address], mqtt }: ClusterNodeInfo): string =>
  addresses.filter((one) => one !== mqtt).join(', ');

/** Describes the cluster's addresses and how to connect. */
export function localClusterText({
  coordinator,
  zookeeper,
  nodes,
  data,
  pid,
  context,
  attached,
}: ClusterRow): string {
  const urls = nodes.map(({ address }) => address).join(',');
  return details([
    ['zookeeper', zookeeper?.address ?? coordinator],
    ...nodes.map((node) => [`node ${node.name}`, addressesText(node)] as const),
    ['mqtt', nodes.flatMap(({ mqtt }) => mqtt ?? []).join(', ') || undefined],
    ['advertised', nodes.flatMap(({ advertised }) => advertised ?? []).join(', ') || undefined],
    ...nodes.map(({ name, store }) => [`store ${name}`, store] as const),
    ['data', data],
    [
      'context',
      context === undefined ? `chasqui login --url ${urls}` : `chasqui context use ${context}`,
    ],
    [
      'stop',
      attached === true
        ? `Ctrl-C where it was started (process ${pid})`
        : 'Ctrl-C in the foreground',
    ],
  ]);
}
