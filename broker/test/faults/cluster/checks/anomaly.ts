/** The broken guarantees that a fault test can detect, keyed by their name in its report. */
export const anomalyKinds = {
  lost: 'confirmed, and never delivered or gone without an ack',
  phantom: 'delivered, and never sent so, or refused',
  doubled: 'one (producer, sequence) with two ids, or one id for two messages',
  resurrected: 'delivered to a call that began after the ack was confirmed',
  leasedTwice: 'delivered again while the earlier lease was good',
  settledTwice: 'acked by two leases',
  deposedLeader: 'handed out or settled by a leader after a newer one had handed out',
  disordered: 'first deliveries of a queue out of the order of arrival',
  miscounted: 'counts that break the law, differ between nodes, or are not what clients saw',
  misscheduled: 'a due time of a schedule that was sent twice, early, or not at all',
  early: 'expired or came due before its time, by more than the allowed skew',
  wrongResult: 'a result that is missing, has changed, or is not that of the ack that counted',
  undrained: 'not empty at the end',
  refusedForGood: 'a send that was refused for ever although nothing was wrong with it',
  unanswered: 'a send that was never decided after everything was healed',
  unhealed: 'no leader, or a replica that is not in sync, 60 s after everything was healed',
  comesAndGoes: 'a replica with a slow disk that left its in-sync set and returned again and again',
  stalled: 'a client that made no progress while a majority was healthy',
  slow: 'a neighbour with little work waited for the others, when everything was healed',
} as const;

export type AnomalyKind = keyof typeof anomalyKinds;

export interface Anomaly {
  readonly kind: AnomalyKind;
  readonly text: string;
}
