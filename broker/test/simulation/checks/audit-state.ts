import type { StorageAdapter } from '../../../../storage-adapters/storage-adapter.ts';
import { CatalogState } from '../../../core/catalog/catalog-state.ts';
import { DataPartitionState } from '../../../core/groups/data-partition-state.ts';
import { PartitionLog } from '../../../core/log/partition-log.ts';
import type { StateMachine } from '../../../core/log/state-machine.ts';
import type { CommittedRow } from '../simulated-disk.ts';
import type { Ledger } from './ledger.ts';

interface Running {
  readonly partition: number;
  readonly log: PartitionLog<StateMachine>;
}

/**
 * Checks that the running replica, a full replay and a replay from each checkpoint give the same
 * state.
 */
export async function auditState(
  ledger: Ledger,
  who: string,
  { partition, log }: Running,
  rows: readonly CommittedRow[],
  store: Pick<StorageAdapter, 'loadCheckpoint'>,
): Promise<void> {
  const expected = replayedHash(emptyLog(partition), rows);
  ledger.checks += 1;
  if (log.state.hash() !== expected) {
    ledger.report(
      'state differs',
      `partition ${partition}: ${who} and a full replay of ${rows.length} entries`,
    );
  }
  for (const which of ['newest', 'previous'] as const) {
    const checkpoint = await store.loadCheckpoint(partition, which);
    if (checkpoint === undefined) {
      continue;
    }
    const restored = emptyLog(partition);
    restored.restoreCheckpoint(checkpoint.offset, checkpoint.header, checkpoint.parts);
    const found = replayedHash(restored, rows.slice(checkpoint.offset));
    ledger.checks += 1;
    if (found !== expected) {
      const what = `partition ${partition}: the ${which} checkpoint of ${who} at ${checkpoint.offset} + suffix`;
      ledger.report('state differs', typeof found === 'string' ? `${what}: ${found}` : what);
    }
  }
}

function emptyLog(partition: number): PartitionLog<StateMachine> {
  return new PartitionLog<StateMachine>(
    partition === 0 ? new CatalogState() : new DataPartitionState(),
  );
}

/** Returns the state's hash, or an error text if the entries cannot be applied. */
function replayedHash(
  log: PartitionLog<StateMachine>,
  rows: readonly CommittedRow[],
): number | string {
  try {
    for (const { offset, bytes } of rows) {
      log.replay(offset, bytes);
    }
    return log.state.hash();
  } catch (error) {
    return String(error);
  }
}
