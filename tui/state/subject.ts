import type { Queue } from '../../proto/http/queues.ts';
import type { Subscription } from '../../proto/http/subscriptions.ts';

/** What delivers messages: a queue or a subscription. What is done with one is done with the other in the same way. */
export interface GroupName {
  readonly kind: 'queue' | 'subscription';
  readonly name: string;
}

/** What messages are looked at in. */
export interface Subject {
  readonly kind: GroupName['kind'] | 'topic';
  readonly name: string;
}

export function isSame(a: Subject | undefined, b: Subject | undefined): boolean {
  return a?.kind === b?.kind && a?.name === b?.name;
}

export function isGroup(subject: Subject): subject is GroupName {
  return subject.kind !== 'topic';
}

/** Among things of all kinds: `queue orders`. */
export const keyOf = ({ kind, name }: Subject): string => `${kind} ${name}`;

/** `the queue orders` */
export function nameOf({ kind, name }: Subject): string {
  return `the ${kind} ${name}`;
}

/** A queue or a subscription, with what it shows of itself. */
export type Group = (Queue | Subscription) & GroupName;
