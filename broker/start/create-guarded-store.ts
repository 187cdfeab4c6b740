import { openStorage } from '../../storage-adapters/open-storage.ts';
import type { StorageAdapter } from '../../storage-adapters/storage-adapter.ts';
import { refuseBackup } from '../admin/backup-file-check.ts';
import { readStorageId } from '../admin/open-stopped-store.ts';
import { outageText } from '../runtime/store/disk-space-monitor.ts';
import { StoreIdentityGuard } from '../runtime/store/store-identity-guard.ts';
import type { ClusterSettings } from './cluster-settings-types.ts';
import type { StartupStatusServer } from './startup-status-server.ts';
import { type StartDependencies, standBy } from './wait-as-standby.ts';

/** The settings of a node that decide how it gets its store. */
export interface StoreSettings {
  readonly data: string;
  readonly store: string;
  readonly cluster?: ClusterSettings | undefined;
  readonly standby?: boolean | undefined;
  readonly acceptStorage?: string | undefined;
  readonly acceptWeakDurability?: boolean;
  /**
   * Whether a person waits for the start. The node then fails at once if its database is
   * unavailable, because the URL may be mistyped.
   */
  readonly isAttended?: boolean | undefined;
}

interface StoreDependencies extends StartDependencies {
  readonly statusServer: StartupStatusServer;
  /** A store that replaces the one of the settings. */
  readonly replacement: StorageAdapter | undefined;
}

/**
 * Creates a node's store and its guard, but does not open the store. A standby waits here. The node
 * aborts `stopping` when it stops, so that no call waits for the database any longer. Rejects with
 * `StoreRefusal` if the store is a backup, or the data directory knows of a failure.
 */
export async function prepareStore(settings: StoreSettings, tools: StoreDependencies) {
  const stopping = new AbortController();
  const storage = tools.replacement ?? createStore(settings, tools, stopping.signal);
  try {
    // The wait comes first, because the other node may still record a failure in this data
    // directory.
    if (settings.standby) {
      await standBy(storage, tools);
    }
    // A store in memory needs no guard.
    const guard = storage.supports.durable ? await admitStore(settings, tools) : undefined;
    return { storage, guard, stopping };
  } catch (error) {
    await tools.statusServer.close();
    tools.signal?.throwIfAborted();
    throw error;
  }
}

function createStore(
  settings: StoreSettings,
  { log, statusServer }: StoreDependencies,
  waitsUntil: AbortSignal,
): StorageAdapter {
  const currentOutage = () => storage.outage && outageText(storage.outage);
  const onOutage = (reason: string) => {
    log.warn({ reason }, 'waiting for the database');
    statusServer.show(currentOutage);
  };
  const storage: StorageAdapter = openStorage(settings.store, {
    ...settings,
    waitsUntil,
    waitsAtStart: !settings.isAttended,
    onOutage,
    onBinaryLog: (notice) => log.info({ help: 'docs/databases.md#limit-the-binary-log' }, notice),
  });
  return storage;
}

async function admitStore(
  settings: StoreSettings,
  { log }: StoreDependencies,
): Promise<StoreIdentityGuard> {
  const isAlone = settings.cluster === undefined;
  const accepted = settings.acceptStorage;
  const guard = new StoreIdentityGuard({ ...settings, isAlone, accepted, log, readStorageId });
  await refuseBackup(settings.store);
  await guard.admit();
  return guard;
}
