import { GroupState } from '../../../proto/log-messages.ts';
import { DeliveryGroup, type Seek } from './delivery-group.ts';
import { ExceptionSet } from './exception-set.ts';
import { ExpirySet } from './expiry-set.ts';
import type { EndObserver } from './garbage.ts';
import { decodeDefinition, encodeDefinition, type GroupDefinition } from './group-definition.ts';
import { GroupSets } from './group-sets.ts';
import { EndedIntervals, IntervalSet } from './interval-set.ts';

/** Encodes a group's state for a checkpoint or snapshot. Its stored index ends at `storedUntil`. */
export function encodeGroupState(group: DeliveryGroup, storedUntil: number, isHashed = false): Uint8Array {
  return GroupState.encode({
    definition: encodeDefinition(group.definition),
    ...plainFields(group),
    settled: group.settled.encode(),
    returned: group.returned.encode(),
    scheduled: group.scheduled.encode(),
    retrying: isHashed || group.retrying.isEmpty ? null : group.retrying.encode(),
    dead: group.dead.encode(),
    ended: group.ended.encode(),
    storedUntil,
    fillFrom: group.fillFrom === undefined ? 0 : group.fillFrom + 1,
    expiries: group.expiries.encode(),
    seekFrom: group.seek?.from ?? 0,
    seekTime: group.seek?.time ?? 0,
    seekNext: group.seek === undefined ? 0 : group.seek.next + 1,
    seekUntil: group.movedAt,
    handedOver: [...group.handOver.handedOver],
    adopted: [...group.handOver.adopted],
    recentDeliveries: [...group.handOver.recentDeliveries],
    takenBack: [...group.takenBack],
    miscountedAt: group.miscountedAt || null,
    sealDefinedAt: group.seal?.definedAt ?? null,
    sealedAt: group.seal?.at ?? null,
  }).finish();
}

export function decodeGroupState(
  bytes: Uint8Array,
  observerOf: (definition: GroupDefinition) => EndObserver,
): { group: DeliveryGroup; storedUntil: number } {
  const state = GroupState.decode(bytes);
  const definition = decodeDefinition(state.definition ?? {});
  const group = new DeliveryGroup(definition, observerOf(definition), IntervalSet.decode(state.settled), setsOf(state));
  Object.assign(group, plainFields(state));
  group.fillFrom = state.fillFrom === 0 ? undefined : state.fillFrom - 1;
  group.seek = seekOf(state);
  group.movedAt = state.seekUntil;
  group.miscountedAt = state.miscountedAt;
  if (state.takenBack.length > 0) group.takenBack = state.takenBack;
  group.handOver.handedOver = state.handedOver;
  group.handOver.adopted = state.adopted;
  group.handOver.recentDeliveries = state.recentDeliveries;
  if (state.sealDefinedAt > 0) group.seal = { definedAt: state.sealDefinedAt, at: state.sealedAt };
  return { group, storedUntil: state.storedUntil };
}

type State = ReturnType<typeof GroupState.decode>;

/** Picks the counters and offsets of a group that a checkpoint stores without conversion. */
function plainFields(source: DeliveryGroup | State) {
  const { accepted, acked, expired, dropped, live, liveBytes, cursor, nextMatchFrom, start, redrivenAt } = source;
  return { accepted, acked, expired, dropped, live, liveBytes, cursor, nextMatchFrom, start, redrivenAt };
}

function setsOf({ returned, scheduled, retrying, dead, ended, expiries }: State): GroupSets {
  const sets = new GroupSets();
  if (returned.length > 0) sets.returned = ExceptionSet.decode(returned);
  if (scheduled.length > 0) sets.scheduled = ExceptionSet.decode(scheduled);
  if (retrying.length > 0) sets.retrying = ExceptionSet.decode(retrying);
  // In the checkpoint of an older release, only the attempts show a failure.
  else for (const one of sets.scheduled ?? []) if (one.attempts) sets.add('retrying', one.offset, { ...one, at: 0 });
  if (dead.length > 0) sets.dead = ExceptionSet.decode(dead);
  if (ended.length > 0) sets.ended = EndedIntervals.decode(ended);
  if (expiries.length > 0) sets.expiries = ExpirySet.decode(expiries);
  return sets;
}

function seekOf({ seekFrom, seekTime, seekNext, seekUntil }: State): Seek | undefined {
  return seekNext === 0 ? undefined : { from: seekFrom, time: seekTime, next: seekNext - 1, until: seekUntil };
}
