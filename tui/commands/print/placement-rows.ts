// The rows of `info` that name the leaders and replicas of a queue, subscription or topic.
import type { Cluster } from '../../client/client.ts';
import {
  type Partitioned,
  partitionsOf,
  placementTexts,
} from '../../operations/cluster/replica-placement-text.ts';
import { type CommandContext, isHumanReadable } from '../command.ts';

/** The time after which `info` prints its other rows without the cluster's status. */
const statusMs = 5_000;

/**
 * Adds the cluster's status to a view for `placementRows`. JSON output stays as the node gave it.
 */
export async function withClusterStatus<View>(view: View, context: CommandContext): Promise<View> {
  if (!isHumanReadable(context)) {
    return view;
  }

  const client = await context.client();
  const cluster = await client
    .cluster({ ...context.call, timeoutMs: statusMs })
    .catch(() => undefined);
  context.signal.throwIfAborted();
  return { ...view, cluster };
}

export function placementRows(
  view: Partitioned & { readonly cluster?: Cluster },
): [label: string, text: string][] {
  const texts = placementTexts(view.cluster, partitionsOf(view));
  return texts.map((text, index) => [index === 0 ? 'nodes' : '', text]);
}
