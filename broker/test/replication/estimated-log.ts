import { logOf } from '../../core/cluster/replica/test/replica-rig.ts';
import type { PartitionLog, StoredLog } from '../../core/log/partition-log.ts';

const entryBytes = 64 * 1024;
/** The estimates of a snapshot's size. They change with each entry, so most of them are wrong. */
const snapshotBytes = [0, 1, 4, 16, 64].map((entries) => entries * entryBytes);

/**
 * A log of which a few entries fill the last bytes of a disk. So snapshots replace its replicas for
 * every reason of rule 66 (docs/internals/replication.md).
 */
export function estimatedLog(stored: StoredLog): PartitionLog {
  const log = logOf(stored);
  log.span.bytesFrom = (offset) => Math.max(0, log.committed - offset) * entryBytes;

  const get = () => snapshotBytes[log.writeEnd % snapshotBytes.length];
  Object.defineProperty(log.state, 'retainedBytes', { get });
  return log;
}
