// The metrics of the open trouble. They come from memory, so a busy node has them too.

import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { GroupRecord } from '../../core/catalog/catalog-record.ts';
import { incidentOf } from '../../core/diagnosis/incidents/incident-lifecycle.ts';
import { TroubleTracker } from '../../runtime/diagnosis/trouble-tracker.ts';
import {
  type QueueStats,
  type TroubleStats,
  visibilityPredicate,
} from '../../runtime/stats/queue-stats.ts';
import type { CatalogService } from '../catalog-service.ts';
import { ledRunners, runnerOf } from './survey-groups.ts';

/** The most troubled groups that a node's metrics name. The rest share the name `other`. */
export const troubledNamedMax = 2_000;
/** An older survey does not show that a group is healthy. */
const surveyValidMs = 180_000;

type Judged = TroubleStats & { readonly record: GroupRecord };

/** The stats of all troubled groups, and of the `listed` ones, which have the other metrics. */
export function unhealthyGroupMetrics(
  catalog: CatalogService,
  listed: readonly QueueStats[],
  caller: Actor | undefined,
): TroubleStats[] {
  const ids = new Set(listed.flatMap(({ id }) => id ?? []));
  const open = ledRunners(catalog).flatMap((runner) => [
    ...TroubleTracker.of(runner).groups.keys(),
  ]);
  const all = [...new Set([...ids, ...open])].flatMap((id) => statsOf(catalog, id) ?? []);

  const healthy = all.filter(({ record, causes }) => causes.length === 0 && ids.has(record.id));
  const troubled = all.filter(({ causes }) => causes.length > 0);
  const isNamed = visibilityPredicate(catalog.state, caller);
  const hidden = troubled.filter(({ record }) => !isNamed(record));
  const named = troubled.filter(({ record }) => isNamed(record));

  // Abandoned queues come last. The order is stable, so that no series comes and goes.
  const rankOf = ({ causes }: Judged) => Number(causes.includes('no_consumers'));
  named.sort((a, b) => rankOf(a) - rankOf(b) || a.record.id - b.record.id);
  const others = named.splice(troubledNamedMax);
  return [...healthy, ...named, merged('private', hidden), merged('other', others)];
}

function statsOf(catalog: CatalogService, id: number): Judged | undefined {
  const record = catalog.state.groupById(id);
  const runner = record && runnerOf(catalog, record);
  if (!record || !runner) {
    return undefined;
  }

  const trouble = TroubleTracker.of(runner).get(id);
  const isLate = incidentOf(trouble, 'late') !== undefined;
  const isKnown = !trouble.isUnsure && catalog.runtime.now - trouble.at < surveyValidMs;
  const { kind, name } = record;
  return { record, kind, name, causes: trouble.causes, ...((isLate || isKnown) && { isLate }) };
}

const merged = (name: string, groups: readonly TroubleStats[]): TroubleStats => ({
  kind: name,
  name,
  causes: [...new Set(groups.flatMap(({ causes }) => causes))],
  ...(groups.some(({ isLate }) => isLate) && { isLate: true }),
});
