/** How far the dates of the other nodes are ahead of this node's, ms. */
export type ClockLeads = readonly number[];

/** How far the clocks of another node are ahead of this node's date, ms. */
export interface PeerClock {
  /** How far the clock with which the peer timestamps messages is ahead of this node's. */
  readonly clockLeadMs: number;
  /**
   * How far the peer's system clock is ahead of this node's time. It differs from `clockLeadMs` after a clock jump that
   * the peer has not adopted yet.
   */
  readonly machineLeadMs: number;
}

/** Stops the start of a node whose date is far from all others. The message is one sentence for the operator. */
export class ClockError extends Error {
  override readonly name = 'ClockError';
}

/** Clocks count as equal up to this difference. It matters because messages become due and expire by the leader's date. */
export const agreeMs = 2_000;
/** Two nodes' clocks that differ by more than this have not just drifted: one is set wrong. */
const wrongMs = 60_000;
/** How long a node's clock may disagree with the others before it counts as wrong. All adopt a shared jump sooner. */
const togetherMs = 5_000;

/**
 * Whether a node may adopt a jump of its system clock, which is now `byMs` ahead of the time that the node uses. It may
 * if most other nodes already use the new time, or if the jump `hasLasted` and most system clocks, this one included,
 * show it.
 */
export function isShared(byMs: number, peers: readonly PeerClock[], hasLasted: boolean): boolean {
  const agreeing = (leads: ClockLeads) => leads.length - differing(leads, agreeMs);
  const dates = agreeing(peers.map(({ clockLeadMs }) => clockLeadMs - byMs));
  const machines = agreeing(peers.map(({ machineLeadMs }) => machineLeadMs - byMs)) + 1;
  return dates * 2 > peers.length || (hasLasted && machines * 2 > peers.length + 1);
}

/** Whether this node's date differs from that of more than half of all nodes. */
export function isClockOff(leads: ClockLeads): boolean {
  return differing(leads, agreeMs) * 2 > leads.length + 1;
}

/**
 * Detects that a node's date has differed from most others for a while. The node must then not lead, because leaders
 * date messages.
 */
export class ClockDoubt {
  #since: number | undefined;

  /** Whether this node's clock has disagreed with most nodes for several seconds. `now` is monotonic time. */
  isOff(leads: ClockLeads, now: number): boolean {
    this.#since = isClockOff(leads) ? (this.#since ?? now) : undefined;
    return this.#since !== undefined && now - this.#since >= togetherMs;
  }
}

/**
 * Returns why the node must not start, if its date is far from that of every peer. With two nodes it is unknown which
 * one is wrong, so the starting one is refused.
 */
export function reasonAgainstClock(leads: ClockLeads): string | undefined {
  if (leads.length === 0 || differing(leads, wrongMs) < leads.length) return undefined;
  const lead = [...leads].sort((a, b) => a - b)[Math.floor(leads.length / 2)]!;
  const minutes = Math.round(Math.abs(lead) / 60_000);
  const amount = minutes < 120 ? `${minutes} min` : `${Math.round(minutes / 60)} h`;
  return `The clock of this machine is ${amount} ${lead < 0 ? 'ahead of' : 'behind'} the other nodes': set it, then start again.`;
}

function differing(leads: ClockLeads, byMs: number): number {
  return leads.filter((lead) => Math.abs(lead) > byMs).length;
}
