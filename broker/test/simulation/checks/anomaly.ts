/** The kinds of misbehaviour that the simulator detects. A correct broker shows none. */
export type AnomalyClass =
  | 'lost' // a confirmed message is not in the log, or was never delivered although nothing ended it
  | 'phantom' // stored or delivered, although it was never sent or was refused
  | 'resurrected' // delivered after its ack was confirmed
  | 'leased twice' // two leases at once
  | 'out of order'
  | 'early' // delivered, made ready or expired before its time
  | 'late' // delivered after its deadline
  | 'starved' // a consumer got nothing although a message was ready
  | 'doubled' // one send, two messages
  | 'settled wrongly' // the result of a settlement differs from the log
  | 'miscounted' // counts, listings or states differ from the log
  | 'unfaithful log' // an entry that a correct leader could not have written
  | 'leaked' // kept, in memory or on disk, although nothing needs it
  | 'state differs' // checkpoint + suffix, full replay and the running node disagree
  | 'missed' // a subscription lacks a message that its filter and its start give it
  | 'misdirected' // a subscription has a message that it should not get
  | 'misplaced' // a definition is missing, different or in a wrong partition
  | 'unpaused' // delivered after a pause was confirmed
  | 'misread' // a topic read differs from the retained messages
  | 'trimmed early' // removed within the retention
  | 'overstayed' // readable long after the retention
  | 'overfull' // a subscription at rest holds more than its limits allow
  | 'overheard' // shown to a user without the permission
  | 'shut out' // refused to a user with the permission
  | 'diverged' // two replicas disagree about a committed entry
  | 'two leaders' // in one leader epoch
  | 'incomplete replica' // an in-sync replica lacks a committed entry
  | 'fell back' // a version, a leader epoch or a high watermark decreased
  | 'too few in sync'
  | 'comes and goes' // a replica leaves the in-sync set and returns again and again
  | 'unexpected error'
  | 'stuck'
  | 'broken invariant';

export interface Anomaly {
  readonly kind: AnomalyClass;
  readonly detail: string;
}
