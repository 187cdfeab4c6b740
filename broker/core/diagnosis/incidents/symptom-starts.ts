// The start of each effect in a queue or subscription. A verdict cannot tell it: its dates are
// those of the oldest or the newest message, and move on. Only late and failing queues have a
// record, so the leader also remembers when a survey first saw each effect.
import type { CauseEffect } from '../../../../proto/shared/diagnosis/cause-harm-ranking.ts';
import { msOf } from '../../../../proto/shared/diagnosis/format-text.ts';
import { groupLatenessOf } from '../../../../proto/shared/diagnosis/groups/count-waiting-messages.ts';
import type { GroupHealth } from '../../../../proto/shared/diagnosis/groups/health-facts.ts';
import { effectOf, type Reason } from '../../../../proto/shared/diagnosis/groups/verdict.ts';

/** Trouble that returns within this time continues its incident. */
export const gapMsMax = 60_000;

export interface EffectStart {
  readonly effect: CauseEffect;
  readonly since: number;
  /** The time of the last survey that saw the effect. */
  readonly seenAt: number;
}

/** The starts after a survey that has found these troubles. */
export function startsAfter(
  before: readonly EffectStart[],
  troubles: readonly Reason[],
  health: GroupHealth,
): EffectStart[] {
  const { now } = health;
  const starts = new Map(before.map((start) => [start.effect, start]));

  for (const reason of troubles) {
    const effect = effectOf(reason);
    const since = starts.get(effect)?.since ?? apparentStart(reason, health) ?? now;
    starts.set(effect, { effect, since, seenAt: now });
  }

  return [...starts.values()].filter(({ seenAt }) => now - seenAt < gapMsMax);
}

/** The start of a trouble, as far as the group's present state shows it. */
export function apparentStart(reason: Reason, health: GroupHealth): number | undefined {
  const lateAt = effectOf(reason) === 'late' ? lateSince(health) : undefined;
  return lateAt ?? (reason.since === null ? undefined : msOf(reason.since));
}

/** The time at which the oldest ready message became late. Undefined if the group is not late. */
export function lateSince(health: GroupHealth): number | undefined {
  const late = groupLatenessOf(health);
  return late && Math.round(health.now - Math.max(0, late.waitedMs - late.lateAfterMs));
}
