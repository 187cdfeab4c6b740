import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { assert } from '../assert.ts';
import type { PrunableEntries } from '../log/prunable-entries.ts';
import type { RetainedIndex } from '../mqtt/retained-index.ts';
import type { TopicStream } from '../topics/topic-stream.ts';
import type { IncidentTable } from './incident-table.ts';

/** The members of a partition's state that a trim of a topic changes. */
interface State {
  readonly topics: ReadonlyMap<number, TopicStream>;
  readonly garbage: PrunableEntries;
  readonly retained: RetainedIndex;
  readonly incidents: IncidentTable;
  markDirty(parts: Iterable<number>): void;
}

/** Applies an entry that ends a topic's oldest messages, for its retention or in a purge. */
export function applyTopicTrim(
  state: State,
  trimmed: NonNullable<IEntry['topicTrimmed']>,
  timestamp: number,
): void {
  const id = trimmed.topic ?? 0;
  const below = trimmed.below ?? 0;
  const topic = state.topics.get(id);
  assert(topic !== undefined, `topic ${id} is trimmed, which this partition does not have`);
  state.garbage.sharedRangeEnded(topic.trimmed, below);
  topic.trim(below);

  if (trimmed.clearsRetained) {
    state.retained.clear(id);
  } else {
    state.retained.expire(id, timestamp);
  }
  if (trimmed.by) {
    state.incidents.eraseOfTopic(topic.definition.name);
  }
  state.markDirty([id]);
}
