import type { Chasqui, Queue, QueueClient, Subscription, SubscriptionClient } from '../../client/client.ts';
import type { Groups } from '../../client/groups.ts';
import type { Argument, OptionSet } from '../option.ts';

export type GroupView = Queue | Subscription;

/** Describes queues or subscriptions, so that a command that both have, such as `purge`, is defined only once. */
export interface GroupKind {
  /** The command word for this resource type, as in `chasqui sub ls`. */
  readonly noun: 'queue' | 'sub';
  /** The resource type as it is written inside a sentence of help or output. */
  readonly word: 'queue' | 'subscription';
  /** The resource type, capitalised for the start of a sentence of help or output. */
  readonly Word: 'Queue' | 'Subscription';
  readonly notFound: 'queue_not_found' | 'subscription_not_found';
  readonly argument: Argument<string>;
  /** A sample queue or subscription name for the examples in the help. */
  readonly example: string;
  /** Options of the `rm` command that only queues or only subscriptions have. */
  readonly rmOptions: OptionSet;
  groups(client: Chasqui): Groups<GroupView>;
  group(client: Chasqui, name: string): QueueClient | SubscriptionClient;
  /** Formats a queue or subscription for the `info` command. */
  details(view: GroupView): string;
}
