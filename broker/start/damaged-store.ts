import { setTimeout } from 'node:timers/promises';
import { StorageError } from '../../storage-adapters/storage-adapter.ts';
import type { CoordinatorView } from '../core/cluster/recovery/store-admission.ts';
import { isMember } from '../core/cluster/replica/partition-record.ts';
import { storeRecordOf } from '../runtime/store/store-identity-guard.ts';
import type { Clock } from '../runtime/time/clock.ts';
import type { ClusterSettings } from './cluster-settings-types.ts';

interface DamagedNode {
  readonly node: string;
  readonly data: string;
  readonly store: string;
  readonly cluster?: ClusterSettings | undefined;
}

const pollMs = 500;

/**
 * Whether SQLite itself finds a node's file damaged, so that replacing single partitions does not
 * help.
 */
export function isDamagedFile(error: unknown): boolean {
  if (!(error instanceof StorageError)) {
    return false;
  }
  return (
    (error.code === 'corrupt' && /\(SQLITE_(CORRUPT|NOTADB)/.test(error.message)) ||
    isDamagedFile(error.cause)
  );
}

/**
 * Waits until other nodes lead every partition, then renames the damaged file and returns its new
 * path. The node can then start empty. `onWaiting` gets the reason for each wait.
 */
export async function setDamagedStoreAside(
  { node, data, store, cluster }: DamagedNode,
  onWaiting: (sentence: string) => void,
  clock: Pick<Clock, 'now'>,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const { openOperatorSession } = await import('../admin/operator-session.ts');
  const { setStoreAside } = await import('../admin/set-store-aside.ts');
  using session = openOperatorSession(cluster!.coordinator, cluster!.secret, signal);
  const known = await storeRecordOf(store, data);
  for (let said = false; ; said = true) {
    const view = await session.inspect();
    const isSameCluster =
      view.cluster !== undefined && view.cluster.id === (known?.cluster ?? view.cluster.id);
    if (isSameCluster && isServedWithout(node, view)) {
      break;
    }
    if (!said) {
      onWaiting(damageText(store, cluster!.coordinator));
    }
    await setTimeout(pollMs, undefined, signal && { signal });
  }
  return setStoreAside(store, { data, now: new Date(clock.now()), label: 'damaged' });
}

function isServedWithout(node: string, { records, nodes }: CoordinatorView): boolean {
  return [...records.values()].every(({ record: { leader = node, inSync } }) => {
    const storageId = nodes.get(leader)?.storageId;
    return (
      leader !== node && storageId !== undefined && isMember(inSync, { node: leader, storageId })
    );
  });
}

const damageText = (store: string, coordinatorUrl: string) =>
  `${store} is damaged. The node sets it aside and refills once other nodes lead every partition at ${coordinatorUrl}. If they cannot, stop the node, run chasqui storage restore or chasqui storage set-aside, start it, and run chasqui cluster recover.`;
