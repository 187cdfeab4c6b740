// The explanations that apply to both subscriptions and MQTT clients.
import type { Receiver } from '../../../proto/http/explain-route.ts';
import { limits } from '../../../proto/limits.ts';
import { anyLevels } from '../../core/routing/topic-filter.ts';

/** Whether a receiver gets a message, and why. */
export type DeliveryExplanation = Pick<Receiver, 'gets' | 'cause' | 'level' | 'sentence'>;

export const delivered = (cause: string, sentence: string): DeliveryExplanation => ({
  gets: true,
  cause,
  sentence,
});
export const notDelivered = (cause: string, sentence: string): DeliveryExplanation => ({
  gets: false,
  cause,
  sentence,
});

export const matches = delivered('matches', 'The filter matches.');
export const privateTopic = notDelivered(
  'private_topic',
  'A leading wildcard leaves out private topics.',
);

/**
 * Ranks an explanation: a delivery is highest, and a filter that differs at the first level is
 * lowest.
 */
export const closeness = ({ gets, level }: DeliveryExplanation): number =>
  level ?? limits.addressLevelsMax + 2 + Number(gets);

/**
 * Names the first level at which a filter differs from an address. `oneLevel` is the wildcard `*`,
 * or `+` in MQTT.
 */
export function filterDiffers(
  filter: string,
  address: string,
  oneLevel: string,
): DeliveryExplanation {
  const wanted = filter.split('/');
  const actual = address.split('/');
  let at = 0;
  while (at < actual.length && (wanted[at] === oneLevel || wanted[at] === actual[at])) {
    at += 1;
  }
  const level = at + 1;
  const because = (sentence: string) => ({ ...notDelivered('filter_differs', sentence), level });
  if (at === wanted.length) {
    return because(`The filter ends before level ${level}, "${actual[at]}".`);
  }
  if (wanted[at] === anyLevels) {
    return because(`The address does not end in "${wanted.slice(level).join('/')}".`);
  }
  if (at === actual.length) {
    return because(`The address ends before level ${level}, "${wanted[at]}".`);
  }
  const hint = wanted[at] === '*' ? ' In MQTT, * is no wildcard: use +.' : '';
  return because(`Level ${level} is "${actual[at]}", not "${wanted[at]}".${hint}`);
}

/**
 * Whether a filter is meant for the topic: it begins with a wildcard, or with the name in any case
 * or after a slash.
 */
export function isMeantFor(filter: string, topic: string): boolean {
  const first = /^\/?([^/]*)/.exec(filter)![1]!;
  return /^[*+#]$/.test(first) || first.toLowerCase() === topic.toLowerCase();
}
