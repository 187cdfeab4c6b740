import type { ILeaseState, ILeases, IRuleWindow } from '../../../proto/log/protobuf-types.ts';

/**
 * The leases and recent deliveries of one group, as a leader logs them before a planned leader
 * change.
 */
export class HandedOverLeases {
  /**
   * Leases that the current leader logged for its successor. Some may have been acked or have
   * expired since.
   */
  handedOver: readonly ILeaseState[] = [];
  /**
   * Leases that the previous leader logged, so that consumers keep their messages under the current
   * one.
   */
  adopted: readonly ILeaseState[] = [];
  /** The rate limit's window: flat pairs of time and delivery count. */
  recentDeliveries: readonly number[] = [];
  /** The rate windows of the rules of postponement. */
  ruleWindows: readonly IRuleWindow[] = [];
  /** The rate windows of the keys, in slices. The leader that takes them removes them. */
  keyWindows: readonly Uint8Array[] = [];

  /** Whether a new leader has something to take over when it begins to serve. */
  get isPending(): boolean {
    return this.handedOver.length + this.adopted.length + this.keyWindows.length > 0;
  }

  record({ leases, isFirst, recentDeliveries, ruleWindows, keyWindows }: ILeases): void {
    if (recentDeliveries?.length) {
      this.recentDeliveries = recentDeliveries;
    }
    if (ruleWindows?.length) {
      this.ruleWindows = ruleWindows;
    }
    this.handedOver = [...(isFirst ? [] : this.handedOver), ...(leases ?? [])];
    const slices = keyWindows?.length ? [keyWindows] : [];
    this.keyWindows = [...(isFirst ? [] : this.keyWindows), ...slices];
  }

  /**
   * Gives a new leader the leases that its predecessor logged. The leases of a stop also stay for
   * the next leader: while a whole cluster stops or starts, it elects leaders that never serve.
   */
  adopt(): void {
    this.adopted = this.handedOver;
    this.handedOver = this.handedOver.filter(({ leftMs }) => leftMs);
  }

  withdraw(offsets: ReadonlySet<number>): void {
    this.handedOver = this.handedOver.filter(({ offset }) => !offsets.has(offset ?? 0));
  }

  withdrawAll(): void {
    this.handedOver = [];
  }
}
