import { firstLevel } from '../../../proto/shared/text/topics/mqtt-names.ts';
import type { DataPartitionState } from '../groups/data-partition-state.ts';
import { evenPrivate } from '../routing/topic-filter.ts';
import type { TopicStream } from './topic-stream.ts';

/**
 * Returns a predicate: whether an MQTT session or a `$share` group may still have messages of a
 * topic. The broker must not delete such a topic by itself, because nobody may read the messages of
 * a deleted private topic. A route with a plain leading wildcard matches only public topics, so it
 * does not count.
 */
export function hasWaitingMessagesIn(state: DataPartitionState): (topic: TopicStream) => boolean {
  /** The lowest offset that may still wait, by the first level of the routes that collect it. */
  const oldest = new Map<string, number>();
  const oldestOf = (level: string) => oldest.get(level) ?? Number.POSITIVE_INFINITY;
  const add = (routes: readonly string[], offset: number) => {
    for (const level of routes.map(firstLevel)) {
      oldest.set(level, Math.min(oldestOf(level), offset));
    }
  };

  for (const inbox of state.inboxes.bySession.values()) {
    const [first] = inbox.list(0, 1);
    if (first !== undefined) {
      add(inbox.routes, first.offset);
    }
  }
  for (const { definition, live, start } of state.groups.values()) {
    if (definition.routes && live > 0) {
      add(definition.routes, start);
    }
  }

  // A sealed topic refuses messages until its deletion is finished.
  return ({ definition, nextMatchFrom, isSealed }) =>
    !isSealed && Math.min(oldestOf(definition.name), oldestOf(evenPrivate)) < nextMatchFrom;
}
