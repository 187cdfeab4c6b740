import { GroupState } from '../../../../proto/log/protobuf-types.ts';
import { keptIdsCutOf } from '../../dedup/acked-ids.ts';
import type { MessageEndObserver } from '../../log/prunable-entries.ts';
import { EndedIntervals, IntervalSet } from '../../packed/interval-set.ts';
import { decodePostponeRule, encodePostponeRule } from '../../postpone/stored-postpone-rule.ts';
import { decodeResultsCut } from '../../results/result-cuts.ts';
import { DeliveryGroup, type Seek } from '../delivery-group.ts';
import { decodeDefinition, encodeDefinition, type GroupDefinition } from '../group-definition.ts';
import { GroupStateTables, type StateTableKind, stateTableKinds } from '../group-state-tables.ts';
import { decodeIncident } from '../incident-records.ts';
import { MessageLifetimes } from '../message-lifetimes.ts';
import { MessageStateTable } from '../message-state-table.ts';
import type { StateTableBlocks } from './state-table-blocks.ts';

/** Encodes a group's state for a checkpoint or snapshot. Its stored index ends at `storedUntil`. */
export function encodeGroupState(
  group: DeliveryGroup,
  storedUntil: number,
  isHashed = false,
  blocks?: StateTableBlocks,
): Uint8Array {
  const partsOf = (kind: StateTableKind) =>
    (isHashed ? undefined : blocks?.partsOf(group.id, kind)) ?? [];
  const rowsOf = (kind: StateTableKind) => (partsOf(kind).length > 0 ? null : group[kind].encode());
  return GroupState.encode({
    definition: encodeDefinition(group.definition),
    ...plainFields(group),
    settled: group.settled.encode(),
    returned: rowsOf('returned'),
    scheduled: rowsOf('scheduled'),
    retrying: isHashed || group.retrying.isEmpty ? null : rowsOf('retrying'),
    dead: rowsOf('dead'),
    returnedParts: partsOf('returned'),
    scheduledParts: partsOf('scheduled'),
    retryingParts: partsOf('retrying'),
    deadParts: partsOf('dead'),
    ended: group.ended.encode(),
    storedUntil,
    fillFrom: group.fillFrom === undefined ? 0 : group.fillFrom + 1,
    ...group.expiries.encode(),
    seekFrom: group.seek?.from ?? 0,
    seekTime: group.seek?.time ?? 0,
    seekNext: group.seek === undefined ? 0 : group.seek.next + 1,
    seekUntil: group.movedAt,
    seekWidenedAt: group.seek?.widenedAt || null,
    handedOver: [...group.leaseHandover.handedOver],
    adopted: [...group.leaseHandover.adopted],
    recentDeliveries: [...group.leaseHandover.recentDeliveries],
    ruleWindows: [...group.leaseHandover.ruleWindows],
    keyWindows: [...group.leaseHandover.keyWindows],
    takenBack: [...group.takeBackOutcome],
    incidents: [...group.incidents],
    miscountedAt: group.miscountedAt || null,
    postponeRule: group.postponeRule ? encodePostponeRule(group.postponeRule) : null,
    earlierRules: group.earlierRules.map(encodePostponeRule),
    keptIdsCut: group.keptIdsCut ?? null,
    resultCuts: [...group.resultCuts],
    keptIdsFrom: group.keptIdsFrom || null,
    sealDefinedAt: group.seal?.definedAt ?? null,
    sealedAt: group.seal?.at ?? null,
  }).finish();
}

export function decodeGroupState(
  bytes: Uint8Array,
  observerOf: (definition: GroupDefinition) => MessageEndObserver,
  blocks?: StateTableBlocks,
): { group: DeliveryGroup; storedUntil: number } {
  const state = GroupState.decode(bytes);
  const definition = decodeDefinition(state.definition ?? {});
  const sets = setsOf(state, (parts) => blocks!.take(definition.id, parts));
  const group = new DeliveryGroup(
    definition,
    observerOf(definition),
    IntervalSet.decode(state.settled),
    sets,
  );
  Object.assign(group, plainFields(state));
  group.fillFrom = state.fillFrom === 0 ? undefined : state.fillFrom - 1;
  group.seek = seekOf(state);
  group.movedAt = state.seekUntil;
  if (state.postponeRule) {
    group.postponeRule = decodePostponeRule(state.postponeRule);
    group.earlierRules = state.earlierRules.map(decodePostponeRule);
  }
  if (state.keptIdsCut) {
    group.keptIdsCut = keptIdsCutOf(state.keptIdsCut);
  }
  if (state.resultCuts.length > 0) {
    group.resultCuts = state.resultCuts.map(decodeResultsCut);
  }
  group.keptIdsFrom = state.keptIdsFrom;
  group.miscountedAt = state.miscountedAt;
  if (state.takenBack.length > 0) {
    group.takeBackOutcome = state.takenBack;
  }
  if (state.incidents.length > 0) {
    group.incidents = state.incidents.map(decodeIncident);
  }
  group.leaseHandover.handedOver = state.handedOver;
  group.leaseHandover.adopted = state.adopted;
  group.leaseHandover.recentDeliveries = state.recentDeliveries;
  group.leaseHandover.ruleWindows = state.ruleWindows;
  group.leaseHandover.keyWindows = state.keyWindows;
  if (state.sealDefinedAt > 0) {
    group.seal = { definedAt: state.sealDefinedAt, at: state.sealedAt };
  }
  return { group, storedUntil: state.storedUntil };
}

type State = ReturnType<typeof GroupState.decode>;

/** Picks the counters and offsets of a group that a checkpoint stores without conversion. */
function plainFields(source: DeliveryGroup | State) {
  const {
    accepted,
    acked,
    expired,
    dropped,
    live,
    liveBytes,
    cursor,
    nextMatchFrom,
    start,
    redrivenAt,
  } = source;
  return {
    accepted,
    acked,
    expired,
    dropped,
    live,
    liveBytes,
    cursor,
    nextMatchFrom,
    start,
    redrivenAt,
  };
}

function setsOf(
  state: State,
  fromParts: (parts: readonly number[]) => MessageStateTable,
): GroupStateTables {
  const { ended } = state;
  const sets = new GroupStateTables();
  for (const kind of stateTableKinds) {
    const parts = state[`${kind}Parts`];
    if (parts.length > 0) {
      sets[kind] = fromParts(parts);
    } else if (state[kind].length > 0) {
      sets[kind] = MessageStateTable.decode(state[kind]);
    }
  }
  // In the checkpoint of an older release, only the attempts show a failure.
  if (sets.retrying === undefined) {
    for (const one of sets.scheduled ?? []) {
      if (one.attempts && !one.isPostponed) {
        sets.add('retrying', one.offset, { ...one, at: 0 });
      }
    }
  }
  if (ended.length > 0) {
    sets.ended = EndedIntervals.decode(ended);
  }
  sets.expiries = MessageLifetimes.decode(state);
  return sets;
}

function seekOf({
  seekFrom,
  seekTime,
  seekNext,
  seekUntil,
  seekWidenedAt,
}: State): Seek | undefined {
  return seekNext === 0
    ? undefined
    : {
        from: seekFrom,
        time: seekTime,
        next: seekNext - 1,
        until: seekUntil,
        widenedAt: seekWidenedAt,
      };
}
