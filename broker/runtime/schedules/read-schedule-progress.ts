import type { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import type { ScheduleProgress } from '../../core/schedules/schedule-table.ts';

/** The progress of one schedule, and the catalog offset of the definition in its partition. */
export interface SchedulePart extends ScheduleProgress {
  readonly id: number;
  readonly catalogOffset: number;
}

/** Gets the progress of the requested schedules that exist in this partition. */
export function scheduleParts(
  { log }: { readonly log: { readonly state: DataPartitionState } },
  { ids }: { readonly ids: readonly number[] },
): SchedulePart[] {
  const states = ids.flatMap((id) => log.state.schedules.byId.get(id) ?? []);
  return states.map(({ definition: { id, catalogOffset }, ...progress }) => ({
    id,
    catalogOffset,
    ...progress,
  }));
}
