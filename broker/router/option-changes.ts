// Changes the options of queues, subscriptions and topics, and finds out which messages a change
// deletes.

import { TopicOptionsPatch } from '../../proto/http/topics.ts';
import type { CountRange, UpdatePreview } from '../../proto/http/update-preview.ts';
import type { IEntry } from '../../proto/log/protobuf-types.ts';
import { deletingOptionsIn } from '../../proto/options.ts';
import { formatCount } from '../../proto/shared/diagnosis/format-text.ts';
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
    record.kind === 'topic' ? topicCounter(record, deleting) : groupCounter(record, deleting);

  const ports = catalog.ports.ofRecord(record);
  const parts = count ? await Promise.all(ports.map(count)).catch(ignoreRefusal) : [];
  if (parts === undefined) {
    return {
      warning: `This change may delete messages of the ${kind} ${name}. They cannot be counted now.`,
    };
  }

  const messages = mergeRanges(parts.map((part) => part.messages));
  const deadLetters = mergeRanges(parts.map((part) => part.deadLetters));
  const loss = { messages, deadLetters };
  if (messages.atMost + deadLetters.atMost === 0) {
    return loss;
  }
  return { ...loss, warning: `This change deletes ${lossText(loss)} of the ${kind} ${name}.` };
}

/** Returns undefined if the new options delete no more than the old ones. */
function groupCounter(
  { kind, id, options: before }: GroupRecord,
  patch: object,
): LossCounter | undefined {
  const { webhook: _secret, ...options } = toGroupOptions(kind, patch, 1, before);
  const { expiry, deadExpiry, size } = tighteningOf(before, options, kind === 'subscription');
  if (!expiry && !deadExpiry && !size) {
    return undefined;
  }
  return (port) => port.query({ type: 'groupLoss', group: id, options });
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
function lossText({ messages, deadLetters }: UpdatePreview): string {
  if (messages === undefined || deadLetters === undefined) {
    return 'an unknown number of messages';
  }
  const parts = [rangeText(messages, 'message'), rangeText(deadLetters, 'dead letter')];
  return parts.filter((part) => part !== undefined).join(' and ');
}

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
