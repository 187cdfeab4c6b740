import { createHmac } from 'node:crypto';
import { QueueOptionsPatch } from '../../proto/http/queues.ts';
import { limits } from '../../proto/limits.ts';
import { BrokerError } from '../core/broker-error.ts';
import { allowed, mayCreate } from '../core/catalog/allowed.ts';
import type { QueueRecord } from '../core/catalog/catalog-record.ts';
import { type Action, mustBeAllowed } from '../core/catalog/may.ts';
import type { SipKey } from '../core/dispatch/sip-hash.ts';
import { lacksRoom } from '../core/partition/admission.ts';
import { alterGroup } from './alter-group.ts';
import type { BrokerParts } from './broker-parts.ts';
import { clusterView } from './cluster-view.ts';
import { feedWish } from './feed-wish.ts';
import { gatherEvents } from './gather-events.ts';
import { type FeedNodes, gatherFeed } from './gather-feed.ts';
import { toGroupOptions } from './group-options.ts';
import { queueView, queueViewOf, queueViews } from './group-view.ts';
import { checkFields, checkName, checkSend } from './input-checks.ts';
import { knownNow, shownNow } from './known-here.ts';
import { listQueues } from './list-queues.ts';
import { messageStatus } from './message-status.ts';
import { obeyRemoval, shownCreated } from './obey-decision.ts';
import { plainActor } from './plain-actor.ts';
import { pollFeed } from './poll-feed.ts';
import { removeIfEmpty } from './remove-if-empty.ts';
import { RoutedGroups } from './routed-groups.ts';
import { RoutedSubscriptions } from './routed-subscriptions.ts';
import { RoutedTopics } from './routed-topics.ts';
import type * as contract from './router.ts';
import { sendMessages } from './send-messages.ts';
import { statistics } from './statistics.ts';
import { withOldest } from './with-oldest.ts';

/** The router of a node, wherever the partitions are led. */
export class NodeRouter implements contract.Router {
  readonly #parts: BrokerParts;
  readonly #storageKind: string;
  readonly queues: contract.GroupCalls;
  readonly subscriptions: contract.SubscriptionCalls;
  readonly topics: contract.TopicCalls;

  /** `storageKind`: the scheme of the store's URL. */
  constructor(parts: BrokerParts, storageKind: string) {
    this.#parts = parts;
    this.#storageKind = storageKind;
    const leaseKey = leaseKeyOf(parts.cluster.leaseSecret);
    const mustServe = () => this.#mustServe();
    this.queues = new RoutedGroups(parts, leaseKey, (name) => this.#queue(name));
    this.subscriptions = new RoutedSubscriptions(parts, leaseKey, mustServe);
    this.topics = new RoutedTopics(parts, mustServe);
    parts.feedPeers.answerWith((actor, query, signal) => this.#ownFeed(actor, query, signal));
  }

  async createQueue(
    actor: contract.Actor,
    name: string,
    options: Partial<contract.GroupOptions>,
  ): Promise<contract.QueueView> {
    this.#mustServe();
    checkName(name);
    mayCreate(actor, name);
    if (this.#parts.catalog.queues.get(name)) await this.#parts.catchUp();
    const { queues } = this.#parts.catalog;
    if (queues.get(name)) throw new BrokerError('queue_exists');
    if (queues.size >= limits.queuesMax) {
      throw new BrokerError('limit_reached', { detail: `The cluster has ${limits.queuesMax} queues (queuesMax).` });
    }
    const groupDefined = {
      name,
      owner: actor.user,
      createdAt: this.#parts.now,
      options: toGroupOptions('queue', checkFields(QueueOptionsPatch, options)),
    };
    const id = await this.#parts.appendToCatalog({ groupDefined });
    const record = this.#parts.catalog.queues.get(name);
    // Someone else's creation of the same name came first in the log.
    if (record?.id !== id) throw new BrokerError('queue_exists');
    return shownCreated(this.#parts, record, queueView, queueViewOf);
  }

  getQueue(actor: contract.Actor, name: string): Promise<contract.QueueView> {
    const { ports } = this.#parts;
    return shownNow(this.#parts, this.#look(actor, name, 'see'), async (record) => {
      const [view] = await withOldest(ports, [record], queueViews(ports, [record]));
      return view!;
    });
  }

  async listQueues(actor: contract.Actor, query: contract.ListQueues): Promise<contract.ListPage<contract.QueueView>> {
    this.#mustServe();
    return listQueues(this.#parts, actor, query);
  }

  async updateQueue(
    actor: contract.Actor,
    name: string,
    options: Partial<contract.GroupOptions>,
  ): Promise<contract.QueueView> {
    const before = await knownNow(this.#parts, this.#look(actor, name, 'alter'));
    const altered = toGroupOptions('queue', checkFields(QueueOptionsPatch, options), before.options);
    return queueView(this.#parts.ports, await alterGroup(this.#parts, actor, before, altered));
  }

  async deleteQueue(actor: contract.Actor, name: string, { ifEmpty }: { readonly ifEmpty: boolean }): Promise<void> {
    const record = await knownNow(this.#parts, this.#look(actor, name, 'delete'));
    const { partition } = this.#parts.ports.ofQueue(record);
    const catalogOffset = ifEmpty
      ? await removeIfEmpty(this.#parts, record, actor.user)
      : await this.#parts.appendToCatalog({ groupRemoved: { id: record.id, by: actor.user } });
    await obeyRemoval(this.#parts, [partition], catalogOffset);
  }

  async send(
    actor: contract.Actor,
    messages: readonly contract.OutgoingMessage[],
    identity: contract.SendIdentity = {},
  ): Promise<readonly contract.SendResult[]> {
    this.#mustServe();
    return sendMessages(this.#parts, actor, checkSend(messages, identity, this.#parts.now), identity);
  }

  async messageStatus(
    actor: contract.Actor,
    id: string,
    wish: { readonly history?: boolean } = {},
  ): Promise<contract.MessageStatus> {
    this.#mustServe();
    return messageStatus(this.#parts, actor, id, wish);
  }

  async stats(actor: contract.Actor, query: contract.StatsQuery, signal: AbortSignal): Promise<contract.StatsView> {
    this.#mustServe();
    return statistics(this.#parts, actor, query, signal);
  }

  async feed(actor: contract.Actor, query: contract.FeedQuery, signal: AbortSignal): Promise<contract.FeedView> {
    this.#mustServe();
    const { feedPeers } = this.#parts;
    const { others, own } = feedPeers;
    const ask: FeedNodes['ask'] = (node, asked, until) =>
      node === own ? this.#ownFeed(actor, asked, until) : feedPeers.ask(node, plainActor(actor), asked, until);
    const after: FeedNodes['after'] = (delayMs, callback) => this.#parts.after(delayMs, callback);
    const view = await gatherFeed({ own, others, ask, after }, query, signal);
    // The other nodes were told the rights that the actor had when they were asked.
    if (view.messages.length > 0) feedWish(this.#parts, actor, query).check();
    return view;
  }

  /** What came in where this node leads. */
  async #ownFeed(actor: contract.Actor, query: contract.FeedQuery, signal: AbortSignal): Promise<contract.FeedView> {
    this.#mustServe();
    const { cursor, waitMs } = query;
    const wish = feedWish(this.#parts, actor, query);
    const subject = () => {
      this.#mustServe();
      return wish.subject();
    };
    const view = await pollFeed(this.#parts, actor, { ...wish, subject, cursor, waitMs }, signal);
    // Something private of this name may have come since the feed began, or a right have gone.
    if (view.messages.length > 0) wish.check();
    return view;
  }

  async cluster(_actor: contract.Actor): Promise<contract.ClusterView> {
    const { id, partitions } = this.#parts.cluster;
    const described = await this.#parts.describeCluster();
    const stats = this.#parts.storageStats;
    const full = stats.freeBytes !== undefined && lacksRoom(stats.freeBytes);
    const storage = { kind: this.#storageKind, ...stats, full };
    return { id, ...clusterView(described, partitions), storage };
  }

  async events(actor: contract.Actor, cursor: string | undefined): Promise<contract.EventsView> {
    mustBeAllowed(actor, 'manageNodes');
    return gatherEvents(this.#parts.eventSources, cursor);
  }

  async setDraining(actor: contract.Actor, node: string, isDraining: boolean): Promise<void> {
    mustBeAllowed(actor, 'manageNodes');
    await this.#parts.setDraining(node, isDraining);
  }

  async moveLeader(actor: contract.Actor, partition: number, node: string): Promise<void> {
    mustBeAllowed(actor, 'manageNodes');
    await this.#parts.moveLeader(partition, node);
  }

  notReadyReason(): string | undefined {
    const { notServing, isStoreAway } = this.#parts;
    return notServing ?? (isStoreAway ? 'the store does not answer' : undefined);
  }

  warning(): string | undefined {
    const { warnings } = this.#parts;
    return warnings.length === 0 ? undefined : warnings.join(' ');
  }

  #mustServe(): void {
    const reason = this.#parts.notServing;
    if (this.#parts.hasFailed) throw new BrokerError('storage_failed');
    if (reason !== undefined)
      throw new BrokerError('shutting_down', { detail: `${reason[0]!.toUpperCase()}${reason.slice(1)}.` });
  }

  #queue(name: string): QueueRecord {
    this.#mustServe();
    const record = this.#parts.catalog.queues.get(name);
    if (record === undefined) throw new BrokerError('queue_not_found');
    return record;
  }

  #look(actor: contract.Actor, name: string, action: Action): () => QueueRecord {
    return () => allowed(this.#parts.catalog, actor, action, this.#queue(name));
  }
}

function leaseKeyOf(secret: Uint8Array): SipKey {
  const bytes = createHmac('sha256', secret).update('chasqui lease tokens').digest();
  const word = (index: number) => bytes.readInt32LE(index * 4);
  return { k0: [word(0), word(1)], k1: [word(2), word(3)] };
}
