import {
  type IResultsDropped,
  type ISettled,
  type ITrimmed,
  Outcome,
} from '../../../proto/log/protobuf-types.ts';
import { type KeptIds, keptIdsCutOf } from '../dedup/acked-ids.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { KeptResults } from './kept-results.ts';
import { type ResultLimit, withResultsCut } from './result-cuts.ts';

/** The members of a partition's state that these entries read or change. */
interface State {
  readonly groups: ReadonlyMap<number, DeliveryGroup>;
  readonly keptIds: KeptIds;
  readonly results: KeptResults;
  readonly trimmed: number;
  markDirty(parts: Iterable<number>): void;
}

/** Whether an entry is an ack that leaves results or ids behind. */
export function keepsJobs({ definition }: DeliveryGroup, { kept, outcome }: ISettled): boolean {
  return outcome === Outcome.ACKED && Boolean(kept?.length || definition.keepAckedIds);
}

/** Applies an entry for which `keepsJobs` is true. */
export function applyKeepingAck(
  state: State,
  group: DeliveryGroup,
  ack: ISettled,
  position: { readonly ackOffset: number; readonly ackedAt: number },
): void {
  const { ackOffset } = position;
  const settle = () => group.settle(ack, ackOffset);
  let freed = group.uniqueJobIds?.freedBy(settle);
  if (freed === undefined) {
    settle();
    freed = [];
  }

  // An entry that contradicts the state is ignored, and its jobs run again.
  if (ack.kept?.length && group.miscountedAt !== ackOffset) {
    state.results.keep(group, ack, position, freed);
  }

  if (group.definition.keepAckedIds) {
    const listed = new Set(ack.kept?.map(({ offset }) => offset));
    const unlisted = freed.filter(([offset]) => !listed.has(offset));
    state.keptIds.keep(unlisted, ack, ackOffset, state.trimmed);
  }
}

/** Removes the oldest results of queues, and records the removals that a limit has forced. */
export function applyResultsDropped(state: State, { drops }: IResultsDropped, at: number): void {
  for (const { group: id, below, limit, keptMs } of drops ?? []) {
    const count = state.results.drop(id ?? 0, below ?? 0);
    const group = state.groups.get(id ?? 0);
    if (limit && count > 0 && group !== undefined) {
      const cut = { limit: limit as ResultLimit, at, count, keptMs: keptMs ?? 0 };
      group.resultCuts = withResultsCut(group.resultCuts, cut);
      state.markDirty([group.id]);
    }
  }
}

/** Takes a dedup id from the acked job that has it, because another job has it now. */
export function forgetAckedId(state: State, queue: number, dedupId: string): void {
  state.keptIds.forget(queue, dedupId);
  state.results.queues.get(queue)?.forgetId(dedupId);
}

/** Frees the ids that a queue's acks below an offset have kept. Their results stay. */
export function freeKeptIds(state: State, queue: DeliveryGroup, offset: number): void {
  state.keptIds.clear(queue.id);
  if (state.results.queues.has(queue.id)) {
    queue.keptIdsFrom = offset;
  }
}

/** Ends the ids from below feature level 12 whose acks have left the history. */
export function trimKeptIds(state: State, { early }: ITrimmed, at: number): void {
  const { keptIds, groups, trimmed } = state;
  for (const queue of early ? keptIds.queuesCutBy(trimmed) : []) {
    groups.get(queue)!.keptIdsCut = keptIdsCutOf({ ...early, at });
    state.markDirty([queue]);
  }
  keptIds.trim(trimmed);
}
