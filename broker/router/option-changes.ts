// Changes the options of queues, subscriptions and topics, and finds out which messages a change
// deletes. A shorter `keepResultsMs` counts all results that the queue keeps, not only those that go
// at once: each of them would end before the time that was promised at its ack.

import { TopicOptionsPatch } from '../../proto/http/topics.ts';
import type { CountRange, UpdatePreview } from '../../proto/http/update-preview.ts';
import type { IEntry } from '../../proto/log/protobuf-types.ts';
import { deletingOptionsIn } from '../../proto/options.ts';
import { formatCount } from '../../proto/shared/diagnosis/format-text.ts';
import { sumOf } from '../../proto/shared/sum.ts';
import type { Actor } from '../core/catalog/access/authorize.ts';
import type { GroupRecord, TopicRecord } from '../core/catalog/catalog-record.ts';
import { tighteningOf } from '../core/groups/detect-tighter-retention.ts';
import { mergeRanges } from '../runtime/messages/preview-option-deletions.ts';
import type { DeletionCounts } from '../runtime/queries/partition-query-types.ts';
import type { CatalogService, RecordOf, ResourceKind } from './catalog-service.ts';
import { toGroupOptions } from './groups/group-options.ts';
import { checkFields } from './input-checks.ts';
import type { PartitionPort } from './partition-ports.ts';
import { ignoreRefusal } from './topics/retry-temporary-errors.ts';

/** A change of the options of one queue, subscription or topic. */
export interface OptionChange<K extends ResourceKind = ResourceKind> {
  readonly kind: K;
  readonly name: string;
  readonly patch: object;
}

/** Counts the loss in one partition. */
type LossCounter = (port: PartitionPort) => Promise<DeletionCounts>;

/** Makes a change with the entry of `entryFor`, and reports an event if it deletes messages. */
export async function changeOptions<K extends ResourceKind>(
  catalog: CatalogService,
  actor: Actor,
  change: OptionChange<K>,
  entryFor: (before: RecordOf<K>) => IEntry,
): Promise<RecordOf<K>> {
  const { kind, name, patch } = change;
  const deleting = deletingOptionsIn(kind, patch);
  // The count comes first, because afterwards the messages are gone. If the change is not valid,
  // `alter` refuses it.
  const preview = deleting && (await previewChange(catalog, actor, change).catch(ignoreRefusal));

  const recordLoss = () => {
    if (preview?.warning === undefined) {
      return;
    }
    const facts = { ...catalog.factsOfDeed(actor, change), loss: lossText(preview) };
    const options = Object.keys(deleting!).join(', ');
    catalog.runtime.events.record('options_delete', { ...facts, options });
  };
  return catalog.alter(actor, 'alter', kind, name, entryFor, recordLoss);
}

/** Counts the messages that a change would delete. Changes nothing. */
export async function previewChange(
  catalog: CatalogService,
  actor: Actor,
  { kind, name, patch }: OptionChange,
): Promise<UpdatePreview> {
  await catalog.catchUp();
  const record = catalog.find(actor, 'alter', kind, name);
  const deleting = deletingOptionsIn(kind, patch) ?? {};
  const count =
    record.kind === 'topic'
      ? topicCounter(record, deleting)
      : groupCounter(record, deleting, catalog.runtime.historyLimits.ms);

  const ports = catalog.ports.ofRecord(record);
  const parts = count ? await Promise.all(ports.map(count)).catch(ignoreRefusal) : [];
  if (parts === undefined) {
    return {
      warning: `This change may delete messages of the ${kind} ${name}. They cannot be counted now.`,
    };
  }

  const messages = mergeRanges(parts.map((part) => part.messages));
  const deadLetters = mergeRanges(parts.map((part) => part.deadLetters));
  const results = sumOf(parts, (part) => part.results ?? 0);
  const sentences = [
    messages.atMost + deadLetters.atMost > 0 &&
      `This change deletes ${lossText({ messages, deadLetters })} of the ${kind} ${name}.`,
    results > 0 &&
      `This change shortens how long the queue ${name} keeps ${resultsText(results)}. Those that are older than the new time are deleted at once.`,
  ].filter(Boolean);
  return {
    messages,
    deadLetters,
    ...(results > 0 && { results }),
    ...(sentences.length > 0 && { warning: sentences.join(' ') }),
  };
}

/** Returns undefined if the new options delete no more than the old ones. */
function groupCounter(
  { kind, id, options: before }: GroupRecord,
  patch: object,
  historyMs: number,
): LossCounter | undefined {
  const { webhook: _secret, ...options } = toGroupOptions(kind, patch, 1, before);
  const { expiry, deadExpiry, size } = tighteningOf(before, options, kind === 'subscription');
  const shortensResults =
    (options.keepResultsMs ?? historyMs) < (before.keepResultsMs ?? historyMs);
  if (!expiry && !deadExpiry && !size && !shortensResults) {
    return undefined;
  }
  return (port) => port.query({ type: 'groupLoss', group: id, options, shortensResults });
}

/** Like `groupCounter`, for the retention of a topic. */
function topicCounter(
  { id, options: before }: TopicRecord,
  patch: object,
): LossCounter | undefined {
  const after = { ...before, ...checkFields(TopicOptionsPatch, patch) };
  const ifLower = (name: 'retentionMs' | 'retentionBytes') =>
    after[name] < before[name] ? after[name] : Number.MAX_SAFE_INTEGER;
  const retention = { ms: ifLower('retentionMs'), bytes: ifLower('retentionBytes') };
  const isShorter = retention.ms < before.retentionMs;
  if (!isShorter && retention.bytes >= before.retentionBytes) {
    return undefined;
  }
  return (port) => port.query({ type: 'topicLoss', topic: id, retention });
}

/** A loss in words, such as `50 messages and 3 dead letters`. */
function lossText({ messages, deadLetters, results }: UpdatePreview): string {
  if (messages === undefined || deadLetters === undefined) {
    return 'an unknown number of messages';
  }
  const parts = [
    rangeText(messages, 'message'),
    rangeText(deadLetters, 'dead letter'),
    results === undefined ? undefined : `${resultsText(results)} earlier`,
  ];
  return parts.filter((part) => part !== undefined).join(' and ');
}

const resultsText = (count: number): string =>
  count === 1 ? '1 result or kept id' : `${formatCount(count)} results or kept ids`;

function rangeText({ atLeast, atMost }: CountRange, noun: string): string | undefined {
  if (atMost === 0) {
    return undefined;
  }
  const most = `${formatCount(atMost)} ${noun}${atMost === 1 ? '' : 's'}`;
  if (atLeast === atMost) {
    return most;
  }
  return atLeast === 0 ? `up to ${most}` : `${formatCount(atLeast)} to ${most}`;
}
