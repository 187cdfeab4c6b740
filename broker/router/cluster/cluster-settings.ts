import { type ClusterSettings, ClusterSettingsPatch } from '../../../proto/http/cluster.ts';
import { limits } from '../../../proto/limits.ts';
import { tooFewNodesText } from '../../../proto/shared/replication-factor-rules.ts';
import { type Actor, requireAllowed } from '../../core/catalog/access/authorize.ts';
import { isVisibleTo, withTopicPrivacy } from '../../core/catalog/access/resource-access.ts';
import type { CatalogService, ResourceKind } from '../catalog-service.ts';
import { checkFields, invalidField } from '../input-checks.ts';

/**
 * Reads the cluster's settings. For a closed broker, it also lists the public resources that the
 * actor may see.
 */
export async function readSettings(
  catalog: CatalogService,
  actor: Actor,
): Promise<ClusterSettings> {
  catalog.mustServe();
  await catalog.catchUp();
  const { state } = catalog;
  const { closed, dropsAbsentQos0 } = state.settings;
  const { ms, bytes } = catalog.runtime.historyLimits;
  const { copies, minInSync } = catalog.runtime.membership.replication.settings;
  const settings = {
    closed,
    dropsAbsentQos0,
    historyMs: ms,
    historyBytes: bytes,
    copies,
    minInSync,
  };
  if (!closed) {
    return settings;
  }
  const isShown = isVisibleTo(state, actor);
  const list = (kind: ResourceKind) => {
    const all = catalog.records(kind).sorted();
    const found = all.filter(
      (record) => !withTopicPrivacy(state, record).options.private && isShown(record),
    );
    return {
      count: found.length,
      names: found.slice(0, limits.publicNamesMax).map(({ name }) => name),
    };
  };
  const stillPublic = {
    queues: list('queue'),
    topics: list('topic'),
    subscriptions: list('subscription'),
  };
  return { ...settings, stillPublic };
}

/**
 * Changes the settings that `patch` names. The entry holds no others, so it cannot undo a
 * concurrent change.
 */
export async function changeSettings(
  catalog: CatalogService,
  actor: Actor,
  patch: ClusterSettingsPatch,
) {
  catalog.mustServe();
  requireAllowed(actor, 'manageNodes');
  const { copies, ...settingsDefined } = checkFields(ClusterSettingsPatch, patch);
  if (copies !== undefined) {
    await raiseReplicationFactor(catalog, actor, copies);
  }
  const changes = Object.entries(settingsDefined).map(([name, value]) => `${name} to ${value}`);
  if (changes.length > 0) {
    await catalog.append({ settingsDefined });
    catalog.runtime.events.record('settings_changed', {
      user: actor.user,
      changes: changes.join(' and '),
    });
  }
  return readSettings(catalog, actor);
}

/**
 * Raises the replication factor. ZooKeeper stores it instead of the catalog, because the controller
 * needs it first.
 */
async function raiseReplicationFactor(
  { runtime }: CatalogService,
  actor: Actor,
  replicationFactor: number,
): Promise<void> {
  const { membership, events } = runtime;
  const before = membership.replication.settings;
  if (replicationFactor === before.copies) {
    return;
  }
  if (replicationFactor < before.copies) {
    throw invalidField('copies', `is ${before.copies}, and cannot be lowered`);
  }
  const usable = [...membership.nodes.values()].filter(({ isDraining }) => !isDraining).length;
  const lack = tooFewNodesText(replicationFactor, usable);
  if (lack !== undefined) {
    throw invalidField('copies', lack);
  }
  await membership.replication.raise(replicationFactor, membership.coordinator);
  const { minInSync } = membership.replication.settings;
  const alsoRaised = minInSync > before.minInSync ? ` and minInSync to ${minInSync}` : '';
  events.record('settings_changed', {
    user: actor.user,
    changes: `the replication factor to ${replicationFactor}${alsoRaised}`,
  });
}
