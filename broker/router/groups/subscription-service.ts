import { isDeepStrictEqual as isDeepEqual } from 'node:util';
import { reservedTopic } from '../../../proto/shared/text/topics/mqtt-names.ts';
import {
  areSameFilters,
  type FilterFields,
  filtersOf,
  otherFiltersText,
  toFilterFields,
} from '../../../proto/shared/text/topics/subscription-filters.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import {
  isVisibleTo,
  privateTopicOf,
  requireReadAll,
} from '../../core/catalog/access/resource-access.ts';
import type {
  SubscriptionStart as LoggedStart,
  SubscriptionRecord,
} from '../../core/catalog/catalog-record.ts';
import { backfillStartOf } from '../../core/catalog/partition-definition-updates.ts';
import { topicOfFilter } from '../../core/routing/topic-filter.ts';
import type { NodeRuntime } from '../../runtime/node-runtime.ts';
import type { CatalogService } from '../catalog-service.ts';
import { invalidField } from '../input-checks.ts';
import type { ListPage, ListRequest } from '../lists/list-types.ts';
import { listPage } from '../lists/resource-lister.ts';
import { groupViews, sumFields } from '../lists/resource-views.ts';
import type { SubscriptionStart, SubscriptionView } from '../lists/view-types.ts';
import { brokerActor, membersInSessions, membersOf } from '../mqtt/share-group-lookup.ts';
import { changeOptions } from '../option-changes.ts';
import { expectReply, type PartitionPort } from '../partition-ports.ts';
import type { AutomaticTopics } from '../topics/automatic-topics.ts';
import { checkFilters, withFilters } from './filter-changes.ts';
import { GroupMessageService, optionsUpdate } from './group-message-service.ts';
import { type GroupPatch, toGroupOptions, withCheckedTargets } from './group-options.ts';
import type { SeekResult, SubscriptionCalls } from './group-types.ts';

const kind = 'subscription';

/** The fields that only the subscription behind a `$share` filter has. */
export type ShareFields = Pick<SubscriptionRecord, 'maker' | 'routes'>;

export class SubscriptionService extends GroupMessageService implements SubscriptionCalls {
  readonly #catalog: CatalogService;
  readonly #automatic: AutomaticTopics;

  constructor(catalog: CatalogService, automatic: AutomaticTopics) {
    super(catalog, kind);
    this.#catalog = catalog;
    this.#automatic = automatic;
  }

  async put(
    actor: Actor,
    name: string,
    reading: Parameters<SubscriptionCalls['put']>[2],
    options: GroupPatch,
  ) {
    const catalog = this.#catalog;
    catalog.mustServe();
    const filters = filtersOf(checkFilters(reading ?? {}));
    const start = parseStart(reading.start ?? 'latest', catalog.runtime);
    if (catalog.records(kind).get(name)) {
      await catalog.catchUp();
    }
    try {
      const isNew = !catalog.records(kind).get(name);
      if (isNew) {
        return { isNew, view: await this.#create(actor, name, filters, start, options) };
      }
    } catch (error) {
      // Another client may have created it at the same moment.
      if (
        (error as BrokerError).code !== 'subscription_exists' ||
        !catalog.records(kind).get(name)
      ) {
        throw error;
      }
    }
    const existing = catalog.records(kind).get(name)!;
    const hasSameFilters = areSameFilters(filtersOf(existing), filters);
    if (hasSameFilters && (reading.start === undefined || isDeepEqual(existing.start, start))) {
      return { isNew: false, view: await this.update(actor, name, options) };
    }
    const detail = hasSameFilters
      ? 'It already exists with another start. To move it, use seek.'
      : otherFiltersText(filtersOf(existing));
    throw new BrokerError(
      'subscription_exists',
      isVisibleTo(catalog.state, actor)(existing) ? { detail } : {},
    );
  }

  get(actor: Actor, name: string): Promise<SubscriptionView> {
    const { ports } = this.#catalog;
    return this.#catalog.view(actor, kind, name, (records) => groupViews(ports, records, true));
  }

  list(actor: Actor, query: ListRequest): Promise<ListPage<SubscriptionView>> {
    return listPage(this.#catalog, actor, kind, query);
  }

  async update(
    actor: Actor,
    name: string,
    patch: FilterFields & GroupPatch,
  ): Promise<SubscriptionView> {
    const catalog = this.#catalog;
    const { filter, filters, ...options } = patch ?? {};
    const wanted =
      (filter ?? filters) === undefined ? undefined : checkFilters({ filter, filters });
    const change = { kind, name, patch: options } as const;
    const record = await changeOptions(catalog, actor, change, (before) => {
      const withPrivacy = this.#inheritPrivacy(before.filter, options);
      const entry = optionsUpdate(catalog, actor, before, withPrivacy);
      return wanted ? withFilters(entry, catalog.state, actor, before, wanted) : entry;
    });
    return (await groupViews(catalog.ports, [record]))[0]!;
  }

  seek(actor: Actor, name: string, to: SubscriptionStart): Promise<SeekResult> {
    return this.#catalog.use(actor, 'seek', kind, name, async (target) => {
      if (target.record.routes) {
        throw new BrokerError('invalid_request', {
          detail: 'The topics of this $share group follow its members, so it cannot seek.',
        });
      }
      const start = parseStart(to, this.#catalog.runtime);
      const ports = target.ports.filter((port) => seekPosition(start, port) !== undefined);
      if (ports.length === 0) {
        await target.mustExist();
      }
      const request = { type: 'seek', group: target.record.id, by: actor.user } as const;
      const replies = await target.askAll(
        async (port) =>
          expectReply('sought', await port.request({ ...request, ...seekPosition(start, port)! })),
        ports,
      );
      return {
        ...sumFields(replies, ['dropped', 'again']),
        seeking: replies.some(({ seeking }) => seeking),
      };
    });
  }

  delete(actor: Actor, name: string): Promise<void> {
    const catalog = this.#catalog;
    return catalog.remove(actor, kind, name, async (record) => {
      if (!may(actor, 'delete', { ...record, kind: 'queue' })) {
        await this.#mustBeOnlyMember(actor, record);
      }
      return catalog.append({ groupRemoved: { id: record.id, by: actor.user } });
    });
  }

  /** Creates the subscription behind an MQTT `$share` filter. */
  createShared(
    name: string,
    filter: string,
    options: GroupPatch,
    shared: ShareFields,
  ): Promise<SubscriptionView> {
    return this.#create(brokerActor, name, [filter], undefined, options, shared);
  }

  /**
   * Throws if another user is a member of a `$share` group, because deleting it would destroy their
   * messages.
   */
  async #mustBeOnlyMember({ user }: Actor, record: SubscriptionRecord): Promise<void> {
    const connected = await this.consumers(brokerActor, record.name);
    const { state } = this.#catalog;
    const stored = membersOf(state, record, membersInSessions(state));
    if ([...connected, ...stored].every((member) => member.user === user)) {
      return;
    }
    throw new BrokerError('forbidden', {
      detail: 'Another user is a member of this group. An admin can delete it.',
    });
  }

  async #create(
    actor: Actor,
    name: string,
    filters: readonly string[],
    from: LoggedStart | undefined,
    patch: GroupPatch,
    shared?: ShareFields,
  ) {
    const catalog = this.#catalog;
    // The first filter names the topic of all.
    const filter = filters[0]!;
    await catalog.mustBeCreatable(actor, kind, name);
    if (topicOfFilter(filter.split('/')) === reservedTopic) {
      await this.#automatic.ensureReserved(actor);
    }
    await catalog.retryIfOutdated(() => this.#mustReadTopic(actor, filters));
    const withAccess = await catalog.withDefaultAccess(this.#inheritPrivacy(filter, patch));
    const topic = catalog.state.topics.get(topicOfFilter(filter.split('/')) ?? '');
    const ports = topic === undefined ? catalog.ports.all : catalog.ports.ofRecord(topic);
    const options = toGroupOptions(kind, withAccess, ports.length);
    const start = from && { start: { ...from, offsets: [...from.offsets] } };
    const groupDefined = {
      name,
      owner: actor.user,
      createdAt: catalog.runtime.now,
      filter,
      ...toFilterFields(filters),
      options,
      ...start,
      ...shared,
    };
    const id = await catalog.append({
      groupDefined: withCheckedTargets(catalog, actor, groupDefined, patch),
    });
    const record = catalog.records(kind).get(name);
    // The deletion of the topic, or another subscription of this name, may have come first in the
    // log.
    if (record === undefined) {
      this.#mustReadTopic(actor, filters);
    }
    if (record?.id !== id) {
      throw new BrokerError('subscription_exists');
    }
    // The subscription must get every message that is published after this call returns. So wait
    // until all its partitions know it. If the wait fails, the caller can safely repeat `put`.
    await catalog.propagate(record);
    return (await groupViews(catalog.ports, [record]))[0]!;
  }

  /**
   * Throws unless the filters' topic exists and the actor may read them. A leading wildcard means all
   * public topics.
   */
  #mustReadTopic(actor: Actor, filters: readonly string[]): void {
    const { state } = this.#catalog;
    const name = topicOfFilter(filters[0]!.split('/'));
    const topic = state.topics.get(name ?? '');
    if (name === undefined || topic !== undefined) {
      requireReadAll(actor, topic, filters);
    } else {
      throw new BrokerError('topic_not_found', { detail: `The filter begins with ${name}.` });
    }
  }

  /**
   * Returns a subscription's options, with `private` forced on if its filter reads a private topic.
   */
  #inheritPrivacy(filter: string, options: GroupPatch): GroupPatch {
    const topic = privateTopicOf(this.#catalog.state, filter);
    if (topic !== undefined && options?.shared) {
      throw invalidField(
        'shared',
        `is not for the private topic ${topic.name}. Give grants instead`,
      );
    }
    return topic === undefined ? options : { ...options, private: true };
  }
}

/**
 * The offset and time to which a seek moves a subscription in one partition; undefined if it stays
 * unchanged there. An undefined `start` means the end of the log.
 */
function seekPosition(
  start: LoggedStart | undefined,
  { partition }: PartitionPort,
): ReturnType<typeof backfillStartOf> {
  return start === undefined
    ? { from: Number.MAX_SAFE_INTEGER, time: 0 }
    : backfillStartOf(start, partition);
}

/**
 * Converts a subscription's start position to its stored form; undefined means "latest". Throws
 * `invalid_start`.
 */
function parseStart(
  start: SubscriptionStart,
  { now, cluster }: NodeRuntime,
): LoggedStart | undefined {
  if (start === 'latest') {
    return undefined;
  }
  if (start === 'earliest') {
    return { earliest: true, time: 0, offsets: [] };
  }
  if (!isPosition(start)) {
    throw new BrokerError('invalid_start');
  }
  if ('time' in start) {
    if (start.time > now) {
      throw new BrokerError('invalid_start', { detail: 'The time lies in the future.' });
    }
    return { earliest: start.time <= 0, time: Math.max(0, start.time), offsets: [] };
  }
  const offsets = Object.entries(start.offsets).map(
    ([partition, offset]) => [Number(partition), offset] as const,
  );
  const unknown = offsets.find(
    ([partition]) =>
      !Number.isInteger(partition) || partition < 1 || partition > cluster.partitions,
  );
  if (unknown) {
    throw new BrokerError('invalid_start', { detail: `There is no partition ${unknown[0]}.` });
  }
  return { earliest: false, time: 0, offsets: offsets.sort((a, b) => a[0] - b[0]).flat() };
}

function isPosition(start: Exclude<SubscriptionStart, string>): boolean {
  if (typeof start !== 'object' || start === null) {
    return false;
  }
  if ('time' in start) {
    return Number.isInteger(start.time);
  }
  return (
    Boolean(start.offsets) &&
    Object.values(start.offsets).every((at) => Number.isInteger(at) && at >= 0)
  );
}
