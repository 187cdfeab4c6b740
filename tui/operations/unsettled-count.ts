import type { Queue, Subscription } from '../client/client.ts';

/** A queue or a subscription, as a node describes it. */
export type GroupDescription = Queue | Subscription;

/** Counts the messages that are not settled yet. */
export const unsettledCount = ({ counts }: GroupDescription): number =>
  counts.ready + counts.leased + counts.scheduled;
