import type { DeliveryGroup } from '../groups/delivery-group.ts';
import { LeaderPart } from './leader-part.ts';

/** Keeps the windows of `ratePerKey` current: it forgets ended ones, and follows the options. */
export class KeyRateUpkeep extends LeaderPart {
  override get next(): number {
    return this.leader.rateLimits.keys.sweepAt;
  }

  override tick(): void {
    const { rateLimits, now, sliceMax } = this.leader;
    if (this.next <= now) {
      rateLimits.keys.sweep(now, sliceMax);
    }
  }

  override onGroupDefined(group: DeliveryGroup): void {
    this.leader.rateLimits.keys.optionsChanged(group);
  }

  override stepDown(): void {
    this.leader.rateLimits.keys.removeAll();
  }
}
