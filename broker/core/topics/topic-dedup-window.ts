// A topic's own dedup window, as the log and the tables of dedup ids store it.
//
// The default window is stored as 0, which protobuf omits. So a topic without its own window has
// the same entries and checkpoints at every feature level. Its ids are stored in the same way too:
// each with the end of the default window. The tables add the topic's present extension when they
// read an id. A change of the window thus applies to all remembered ids at once, and rewrites none.
// A shorter window or a deletion frees their space in the partition.

import { limits } from '../../../proto/limits.ts';
import type { TopicOptions } from '../../../proto/options.ts';

/** The time by which the ids of a queue or topic (`stream`) outlast their stored end, in ms. */
export type WindowExtension = (stream: number) => number;

export const noExtension: WindowExtension = () => 0;

type StoredWindow = { readonly dedupWindowMs?: number } | undefined;

/** The dedup window of a topic with these stored options, in ms. */
export const dedupWindowOf = (stored: StoredWindow): number =>
  stored?.dedupWindowMs || limits.dedupWindowMsDefault;

/** The extension of a topic with these stored options. 0 if there is no such topic. */
export const extensionOf = (stored: StoredWindow): number =>
  dedupWindowOf(stored) - limits.dedupWindowMsDefault;

/** Converts a topic's options to their stored form. */
export const toStoredTopicOptions = (options: TopicOptions): TopicOptions =>
  options.dedupWindowMs === limits.dedupWindowMsDefault
    ? { ...options, dedupWindowMs: 0 }
    : options;

/** Converts a topic's stored options to those that users see. */
export const fromStoredTopicOptions = (stored: TopicOptions): TopicOptions => ({
  ...stored,
  dedupWindowMs: dedupWindowOf(stored),
});
