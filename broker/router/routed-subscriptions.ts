import { isDeepStrictEqual as isDeepEqual } from 'node:util';
import { SubscriptionOptionsPatch } from '../../proto/http/subscriptions.ts';
import { limits } from '../../proto/limits.ts';
import { BrokerError } from '../core/broker-error.ts';
import {
  allowed,
  isShownTo,
  mayCreate,
  mayReadAll,
  privateTopicOf,
  withTopicPrivacy,
} from '../core/catalog/allowed.ts';
import type { SubscriptionStart as LoggedStart, SubscriptionRecord } from '../core/catalog/catalog-record.ts';
import { fillOf } from '../core/catalog/definition-changes.ts';
import type { SipKey } from '../core/dispatch/sip-hash.ts';
import type { ReplyValue } from '../core/partition/partition-input.ts';
import { formatLevels, parseFilter, topicOfFilter } from '../core/routing/filter.ts';
import { alterGroup } from './alter-group.ts';
import type { BrokerParts } from './broker-parts.ts';
import { toGroupOptions } from './group-options.ts';
import { subscriptionView, subscriptionViews } from './group-view.ts';
import { checkFields, checkName } from './input-checks.ts';
import { knownHere, knownNow, shownNow } from './known-here.ts';
import { obeyRemoval } from './obey-decision.ts';
import { pageOfNames } from './page-of-names.ts';
import { RoutedGroups } from './routed-groups.ts';
import type * as contract from './router.ts';
import { parseStart } from './subscription-start.ts';
import { askEach, mustBeThere } from './target.ts';
import { withOldest } from './with-oldest.ts';

/** Subscriptions: groups that topics feed. */
export class RoutedSubscriptions extends RoutedGroups implements contract.SubscriptionCalls {
  readonly #parts: BrokerParts;
  readonly #mustServe: () => void;

  constructor(parts: BrokerParts, leaseKey: SipKey, mustServe: () => void) {
    super(parts, leaseKey, (name) => this.#record(name));
    this.#parts = parts;
    this.#mustServe = mustServe;
  }

  async put(
    actor: contract.Actor,
    name: string,
    { filter, start }: { readonly filter: string; readonly start?: contract.SubscriptionStart },
    options: Partial<contract.GroupOptions>,
  ): Promise<{ isNew: boolean; view: contract.SubscriptionView }> {
    this.#mustServe();
    checkName(name);
    const levels = typeof filter === 'string' ? parseFilter(filter) : undefined;
    if (levels === undefined) throw new BrokerError('invalid_filter');
    const reading = { filter: formatLevels(levels), start: start && this.#parseStart(start) };
    if (this.#subscriptions.get(name)) await this.#parts.catchUp();
    const standing = this.#subscriptions.get(name);
    if (standing === undefined) return { isNew: true, view: await this.#create(actor, name, reading, options) };
    const isSame = start === undefined || isDeepEqual(standing.start, reading.start);
    if (standing.filter === reading.filter && isSame) {
      return { isNew: false, view: await this.update(actor, name, options) };
    }
    throw new BrokerError('subscription_exists', {
      detail: `Its filter is ${standing.filter}; filter and start never change.`,
    });
  }

  get(actor: contract.Actor, name: string): Promise<contract.SubscriptionView> {
    const { ports } = this.#parts;
    return shownNow(this.#parts, this.#look(actor, name, 'see'), async (record) => {
      const [view] = await withOldest(ports, [record], subscriptionViews(ports, [record]));
      return view!;
    });
  }

  async list(actor: contract.Actor, query: contract.ListGroups): Promise<contract.ListPage<contract.SubscriptionView>> {
    this.#mustServe();
    const { catalog, ports } = this.#parts;
    const { items: found, ...page } = pageOfNames(this.#subscriptions, query, isShownTo(catalog, actor));
    const items = found.map((record) => withTopicPrivacy(catalog, record));
    const views = subscriptionViews(ports, items);
    return { ...page, items: await (query.oldest ? withOldest(ports, items, views) : views) };
  }

  async update(
    actor: contract.Actor,
    name: string,
    options: Partial<contract.GroupOptions>,
  ): Promise<contract.SubscriptionView> {
    const before = await knownNow(this.#parts, this.#look(actor, name, 'alter'));
    const wanted = this.#optionsFor(before.filter, options);
    const altered = toGroupOptions('subscription', wanted, before.options);
    return subscriptionView(this.#parts.ports, await alterGroup(this.#parts, actor, before, altered));
  }

  seek(actor: contract.Actor, name: string, to: contract.SubscriptionStart): Promise<contract.SeekResult> {
    return this.on(actor, name, 'seek', async (target) => {
      const start = to === 'latest' ? to : this.#parseStart(to);
      const ports = target.ports.filter(({ partition }) => placeOfSeek(start, partition) !== undefined);
      if (ports.length === 0) await mustBeThere(target);
      const moved = await askEach({ ...target, ports }, async (port) => {
        const place = placeOfSeek(start, port.partition)!;
        return movedBy(await port.request({ type: 'seek', group: target.record.id, ...place, by: actor.user }));
      });
      return moved.reduce(addMoved, notMoved);
    });
  }

  async delete(actor: contract.Actor, name: string): Promise<void> {
    const record = await knownNow(this.#parts, this.#look(actor, name, 'delete'));
    const partitions = this.#parts.ports.ofRecord(record).map(({ partition }) => partition);
    const groupRemoved = { id: record.id, by: actor.user };
    const catalogOffset = await this.#parts.appendToCatalog({ groupRemoved });
    await obeyRemoval(this.#parts, partitions, catalogOffset);
  }

  get #subscriptions() {
    return this.#parts.catalog.subscriptions;
  }

  async #create(
    actor: contract.Actor,
    name: string,
    { filter, start }: { readonly filter: string; readonly start: LoggedStart | undefined },
    options: Partial<contract.GroupOptions>,
  ): Promise<contract.SubscriptionView> {
    mayCreate(actor, name);
    await knownHere(this.#parts, () => this.#mustHaveItsTopic(actor, filter));
    if (this.#subscriptions.size >= limits.subscriptionsMax) {
      throw new BrokerError('limit_reached', {
        detail: `The cluster has ${limits.subscriptionsMax} subscriptions (subscriptionsMax).`,
      });
    }
    const createdAt = this.#parts.now;
    const groupDefined = {
      name,
      owner: actor.user,
      createdAt,
      filter,
      options: toGroupOptions('subscription', this.#optionsFor(filter, options)),
      ...(start && { start: { ...start, offsets: [...start.offsets] } }),
    };
    const id = await this.#parts.appendToCatalog({ groupDefined });
    const record = this.#subscriptions.get(name);
    // Something else came first in the log: a subscription of the same name, or the end of its topic.
    if (record === undefined) this.#mustHaveItsTopic(actor, filter);
    if (record?.id !== id) throw new BrokerError('subscription_exists');
    // It has what is published from now on: not before its partitions know it. To ask for the same again does no harm.
    await this.#parts.definitions.define(record);
    return subscriptionView(this.#parts.ports, record);
  }

  #parseStart(start: contract.SubscriptionStart): LoggedStart | undefined {
    return parseStart(start, this.#parts.now, this.#parts.cluster.partitions);
  }

  /** One that it is about and the actor may read; a filter that begins with a wildcard has none, and no message of private ones. */
  #mustHaveItsTopic(actor: contract.Actor, filter: string): void {
    const name = topicOfFilter(filter.split('/'));
    if (name === undefined) {
      mayReadAll(actor);
      return;
    }
    const topic = this.#parts.catalog.topics.get(name);
    if (topic === undefined) throw new BrokerError('topic_not_found', { detail: `The filter begins with ${name}.` });
    allowed(this.#parts.catalog, actor, 'browse', topic);
  }

  /** A subscription to a private topic is private, whatever was asked for. */
  #optionsFor(filter: string, options: Partial<contract.GroupOptions>): Partial<contract.GroupOptions> {
    const isPrivate = privateTopicOf(this.#parts.catalog, filter) !== undefined;
    const checked = checkFields(SubscriptionOptionsPatch, options);
    return isPrivate ? { ...checked, private: true } : checked;
  }

  #look(actor: contract.Actor, name: string, action: 'see' | 'alter' | 'delete'): () => SubscriptionRecord {
    return () => allowed(this.#parts.catalog, actor, action, this.#record(name));
  }

  #record(name: string): SubscriptionRecord {
    this.#mustServe();
    const record = this.#subscriptions.get(name);
    if (record === undefined) throw new BrokerError('subscription_not_found');
    return record;
  }
}

/** Where it begins in this partition; undefined: it stays where it is. */
function placeOfSeek(to: LoggedStart | 'latest' | undefined, partition: number): ReturnType<typeof fillOf> {
  if (to === 'latest' || to === undefined) return { from: Number.MAX_SAFE_INTEGER, time: 0 };
  return fillOf(to, partition);
}

const notMoved: contract.SeekResult = { dropped: 0, again: 0, seeking: false };

/** Throws the refusal. */
function movedBy(value: ReplyValue): contract.SeekResult {
  if (value.type === 'refused') throw new BrokerError(value.refused, value.detail ? { detail: value.detail } : {});
  return value.type === 'sought' ? value : notMoved;
}

function addMoved(sum: contract.SeekResult, { dropped, again, seeking }: contract.SeekResult): contract.SeekResult {
  return { dropped: sum.dropped + dropped, again: sum.again + again, seeking: sum.seeking || seeking };
}
