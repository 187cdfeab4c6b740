// Checks the options of queues and subscriptions, and converts them to the form that the log
// stores.

import { QueueOptionsPatch } from '../../../proto/http/queues.ts';
import { limits } from '../../../proto/limits.ts';
import type { OptionSpec } from '../../../proto/option-spec.ts';
import {
  type GroupOptions,
  groupOptions,
  keyLimitAmong,
  type Labels,
  mergeLabels,
  rateOptions,
  withImpliedOptions,
} from '../../../proto/options.ts';
import { uniqueJobsProblem } from '../../../proto/shared/check-dedup-options.ts';
import { retryContradiction } from '../../../proto/shared/check-retry-options.ts';
import { parseRate, rateRule } from '../../../proto/shared/text/parse-rate.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type AccessOptions, type Actor, isShared } from '../../core/catalog/access/authorize.ts';
import { deadTargetOf } from '../../core/catalog/access/dead-letter-permissions.ts';
import {
  type GroupKind,
  type GroupRecord,
  groupRecordOf,
} from '../../core/catalog/catalog-record.ts';
import {
  decodeGroupOptions,
  defaultGroupOptions,
  type GroupOptions as LoggedOptions,
} from '../../core/groups/group-options.ts';
import type { CatalogService } from '../catalog-service.ts';
import { checkFields, invalidField } from '../input-checks.ts';
import { toWebhook, withCheckedWebhook } from './webhook-options.ts';

export type GroupPatch = Partial<GroupOptions>;

const specs = Object.entries(groupOptions) as [
  keyof GroupPatch & keyof LoggedOptions,
  OptionSpec,
][];

/**
 * Validates the options of a new queue or subscription, or merges changed ones into `before`.
 * `partitions` is the number of partitions that it reads.
 */
export function toGroupOptions(
  kind: GroupKind,
  patch: GroupPatch,
  partitions = 1,
  before?: LoggedOptions,
): LoggedOptions {
  const given = checkFields(QueueOptionsPatch, patch);
  const checked = before ? given : withDefaultAttempts(withImpliedOptions(given));
  const {
    expiredTo,
    overflow,
    webhook,
    webhookSecret,
    webhookConcurrency,
    webhookHeaders,
    labels,
    shared: _shared,
    ...same
  } = checked;
  const merged = decodeGroupOptions({
    ...(before ?? defaultGroupOptions),
    ...(same.retryDelayMs === 0 && { retryMaxDelayMs: 0, retryJitter: 0 }),
    ...same,
    ...(labels && { labels: toStoredLabels(before?.labels, labels) }),
    ...unsetBy(same),
    ...accessAfter(checked, before),
    ...(same.maxAttempts !== undefined && { hasDefaultAttempts: false }),
    ...(expiredTo !== undefined && { deadOnExpiry: expiredTo === 'dead' }),
    ...(overflow !== undefined && { dropOldest: overflow === 'drop-oldest' }),
    webhook:
      toWebhook({ webhook, webhookSecret, webhookConcurrency, webhookHeaders }, before?.webhook) ??
      null,
  });
  if (kind !== 'queue') {
    refuseQueueOptions(same);
  }
  refuseInvalidValues(merged);
  const detail =
    (overflow && overflowProblem(kind, overflow, merged)) ??
    retryContradiction(merged) ??
    (before && fixedProblem(kind, before, merged)) ??
    keyLimitProblem(kind, merged) ??
    uniqueJobsProblem(merged) ??
    partitionsProblem(partitions, merged);
  if (detail !== undefined) {
    throw new BrokerError('invalid_options', { detail });
  }
  return merged;
}

/** Refuses the values that the schema cannot tell from valid ones. */
function refuseInvalidValues(options: LoggedOptions): void {
  for (const name of rateOptions) {
    if (options[name] !== undefined && parseRate(options[name]) === undefined) {
      throw invalidField(name, `is not ${rateRule}, or 0 for no limit`);
    }
  }

  const { keepResultsMs } = options;
  if (keepResultsMs !== undefined && keepResultsMs < limits.keepResultsMsMin) {
    const rule = `at least ${limits.keepResultsMsMin}, or -1 for the history's age`;
    throw invalidField('keepResultsMs', `is not ${rule}`);
  }
}

/**
 * Gives a new ordered group the most attempts, because a dead letter lets the later messages of its
 * key overtake it. With `deadTo`, the user wants dead letters. A webhook uses up no attempts while
 * its target is down.
 */
function withDefaultAttempts(given: GroupPatch): GroupPatch {
  const mustKeepOrder = given.ordered === 'key' && !given.deadTo && !given.webhook;
  return mustKeepOrder
    ? { ...given, maxAttempts: given.maxAttempts ?? limits.maxAttemptsMax }
    : given;
}

/**
 * Who may use a group after a patch. Turning on one of `private` and `shared` turns the other off.
 * Turning one off never turns the other on.
 */
function accessAfter(patch: GroupPatch, before: AccessOptions | undefined): AccessOptions {
  if (patch.private && patch.shared) {
    throw invalidField('shared', 'and private exclude each other. Turn on only one');
  }
  const isPrivate = patch.private ?? (!patch.shared && before?.private === true);
  const shared = patch.shared ?? (before !== undefined && isShared(before));
  return { private: isPrivate, restricted: !isPrivate && !shared };
}

/**
 * The options that a patch turns off with their first choice, or a rate with 0. The log stores an
 * empty text.
 */
function unsetBy(patch: GroupPatch) {
  const isOff = (spec: OptionSpec, value: unknown) =>
    spec.type === 'choice' && spec.default === undefined && value === spec.choices[0];
  const names = specs.filter(([name, spec]) => isOff(spec, patch[name])).map(([name]) => name);
  names.push(...rateOptions.filter((name) => patch[name] === '0'));
  return Object.fromEntries(names.map((name) => [name, '']));
}

/**
 * Refuses an option that only a queue can choose. `overflowProblem` has a more precise text for
 * `overflow`.
 */
function refuseQueueOptions(patch: Omit<GroupPatch, 'overflow'>): void {
  for (const [name, { subscriptionValue: only }] of specs) {
    if (only !== undefined && (patch[name] ?? only) !== only) {
      throw invalidField(name, 'is for queues only');
    }
  }
}

/** Applies changes to stored labels. Returns the new JSON, or an empty text if no label is left. */
function toStoredLabels(before: string | undefined, changes: Labels): string {
  const labels = mergeLabels(JSON.parse(before ?? '{}'), changes);
  const names = Object.keys(labels);
  const json = JSON.stringify(labels);
  if (names.some((name) => !/^[^\p{Cc}\p{Cs}]{1,256}$/u.test(name))) {
    throw invalidField('labels', 'has a name that is not 1 to 256 printable characters');
  }
  if (names.length > groupOptions.labels.max || Buffer.byteLength(json) > limits.labelBytesMax) {
    throw invalidField(
      'labels',
      `would exceed ${groupOptions.labels.max} names or 16 KiB. An empty value removes one`,
    );
  }
  return names.length === 0 ? '' : json;
}

/**
 * Checks a new definition's webhook and `deadTo`, and records who set them. The same `deadTo` again
 * takes it over. It also records that a new group has no chosen `maxAttempts`. `isSqs` means that
 * `deadTo` comes from a RedrivePolicy.
 */
export function withCheckedTargets<D extends Pick<GroupRecord, 'name' | 'owner' | 'options'>>(
  catalog: CatalogService,
  actor: Actor,
  defined: D,
  patch: GroupPatch,
  {
    before,
    isSqs = false,
  }: { readonly before?: LoggedOptions; readonly isSqs?: boolean | undefined } = {},
): D {
  const hasDefaultAttempts = before === undefined && patch?.maxAttempts === undefined;
  const flagged = hasDefaultAttempts
    ? { ...defined, options: { ...defined.options, hasDefaultAttempts } }
    : defined;
  const checked = withCheckedWebhook(catalog, actor, flagged, patch, before?.webhook);
  if (!patch?.deadTo) {
    return checked;
  }
  const queueId = catalog.state.queues.get(patch.deadTo)?.id ?? 0;
  const route = { queueId, setBy: actor.user, token: actor.token?.id ?? null };
  const options = {
    ...checked.options,
    deadRoute: isSqs ? { ...route, isSqsPolicy: true } : route,
  };
  // The caller has checked the token's expiry. The owner may get the permissions later, as in a
  // definitions file.
  const problem = deadTargetOf(catalog.state, groupRecordOf({ ...checked, options }, 0, 0), 0);
  if (problem === 'cycle') {
    throw invalidField('deadTo', `makes a cycle: dead letters would return to ${checked.name}`);
  }
  if (problem === 'queue_not_found') {
    throw invalidField('deadTo', 'is not the name of a queue. Create that queue first');
  }
  const detail = `deadTo needs permission to consume ${checked.name} and to publish to ${patch.deadTo}.`;
  if (problem === 'setter_has_no_right') {
    throw new BrokerError('forbidden', { detail });
  }
  if (isSqs && typeof problem === 'string') {
    throw new BrokerError('forbidden', {
      detail: `${detail} Its owner, ${checked.owner}, lacks one of them.`,
    });
  }
  return { ...checked, options };
}

function overflowProblem(
  kind: GroupKind,
  overflow: string,
  { maxLength, maxBytes }: LoggedOptions,
): string | undefined {
  if (kind === 'subscription' && overflow === 'reject') {
    return 'A subscription cannot reject messages published to its topic: its overflow is drop-oldest.';
  }
  return maxLength === 0 && maxBytes === 0
    ? 'An overflow needs a maxLength or a maxBytes.'
    : undefined;
}

function keyLimitProblem(kind: GroupKind, options: LoggedOptions): string | undefined {
  const name = keyLimitAmong(options);
  if (name === undefined || options.fairBy === 'key') {
    return undefined;
  }
  return `${name} needs fairBy: key, which only a new ${kind} can get. Create one with ${name}.`;
}

function fixedProblem(
  kind: GroupKind,
  before: LoggedOptions,
  after: LoggedOptions,
): string | undefined {
  const [changed] = specs.find(([name, { fixed }]) => fixed && before[name] !== after[name]) ?? [];
  return changed && `${changed} cannot be changed. Create a new ${kind} instead.`;
}

/**
 * Returns an error text if a subscription with several partitions has an option that needs a single
 * one.
 */
function partitionsProblem(partitions: number, options: LoggedOptions): string | undefined {
  // The last one is named, because a limit of keys may have implied `fairBy`.
  const [name] =
    specs.findLast(([one, spec]) => spec.singlePartition && options[one] !== undefined) ?? [];
  if (partitions <= 1 || name === undefined) {
    return undefined;
  }
  return `${name} needs a single partition, and this subscription reads ${partitions}. Use a queue, or a topic with one partition.`;
}
