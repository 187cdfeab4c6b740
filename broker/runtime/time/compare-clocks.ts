/** How far the dates of the other nodes are ahead of this node's, ms. */
export type ClockLeads = readonly number[];

/** How far the clocks of another node are ahead of this node's date, ms. */
export interface PeerClock {
  /** The date that it gives to messages. */
  readonly clockLeadMs: number;
  /** The clock of its machine: another one after that was set, until the node follows it. */
  readonly machineLeadMs: number;
}

/** The node must not start: no other node has its time. The message is one sentence for the operator. */
export class ClockError extends Error {
  override readonly name = 'ClockError';
}

/** Clocks that differ by less say the same time. */
export const agreeMs = 2_000;
/** A clock that differs by more did not drift: it was never set. */
const wrongMs = 60_000;
/** Nodes that all follow a jump do so within this time. */
const togetherMs = 5_000;

/**
 * Whether a node may follow its machine's clock, which is `byMs` ahead of the node's date: when more than half of the other
 * nodes have that date, or when the jump `hasLasted` and more than half of all machines have it, this one among them.
 */
export function isShared(byMs: number, peers: readonly PeerClock[], hasLasted: boolean): boolean {
  const agreeing = (leads: ClockLeads) => leads.length - differing(leads, agreeMs);
  const dates = agreeing(peers.map(({ clockLeadMs }) => clockLeadMs - byMs));
  const machines = agreeing(peers.map(({ machineLeadMs }) => machineLeadMs - byMs)) + 1;
  return dates * 2 > peers.length || (hasLasted && machines * 2 > peers.length + 1);
}

/** Whether more than half of all nodes have another time than this one. */
export function isClockOff(leads: ClockLeads): boolean {
  return differing(leads, agreeMs) * 2 > leads.length + 1;
}

/** Whether a node has had another time than most for a while: then it leads nothing, for leaders date messages. */
export class ClockDoubt {
  #since: number | undefined;

  /** `now`: of the steady clock. */
  isOff(leads: ClockLeads, now: number): boolean {
    this.#since = isClockOff(leads) ? (this.#since ?? now) : undefined;
    return this.#since !== undefined && now - this.#since >= togetherMs;
  }
}

/**
 * Why a node must not start with this clock: no other node has a time like it. Where two nodes differ nobody knows which of
 * them is wrong, and the one that starts is refused.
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
