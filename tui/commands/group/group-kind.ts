import type { Chasqui, Queue, QueueClient, Subscription, SubscriptionClient } from '../../client/client.ts';
import type { Groups } from '../../client/groups.ts';
import type { Argument, OptionSet } from '../option.ts';

export type GroupView = Queue | Subscription;

/** The differences between queue and subscription commands. Each shared verb is defined once and takes a kind. */
export interface GroupKind {
  /** The first word of the commands. */
  readonly noun: 'queue' | 'sub';
  /** The noun inside a sentence. */
  readonly word: 'queue' | 'subscription';
  /** The noun at the start of a sentence. */
  readonly Word: 'Queue' | 'Subscription';
  readonly notFound: 'queue_not_found' | 'subscription_not_found';
  readonly argument: Argument<string>;
  /** A name for examples. */
  readonly example: string;
  /** Extra options of this kind's `rm` command. */
  readonly rmOptions: OptionSet;
  groups(client: Chasqui): Groups<GroupView>;
  group(client: Chasqui, name: string): QueueClient | SubscriptionClient;
  /** The text that `info` prints. */
  details(view: GroupView): string;
}
