// A filter for one topic can describe whole addresses (`orders/eu/#`) or only their paths (`eu/#`).
import { firstLevel } from './mqtt-names.ts';

export const startsWithOneLevel = (filter: string): boolean => /^[*+](\/|$)/.test(filter);

/** Adds the topic's name to a filter that could match none of its addresses without it. */
export function withTopicName(topic: string, filter: string): string {
  const isPath = ![topic, '', '*', '+', '#'].includes(firstLevel(filter));
  return isPath ? `${topic}/${filter}` : filter;
}

/** Advice for an empty result, if the filter's first wildcard may have been meant for the path. */
export function filterHint(topic: string, filter = ''): string | undefined {
  if (!startsWithOneLevel(filter)) {
    return undefined;
  }
  return `The first wildcard of ${filter} stands for the topic's name. For a path, write ${topic}/${filter}.`;
}
