import type { BrokerCausesQuery } from '../../proto/http/broker-causes.ts';
import type { ClusterSettingsPatch } from '../../proto/http/cluster.ts';
import type { ExplainQuery } from '../../proto/http/explain-route.ts';
import type { CopyRequest } from '../../proto/http/messages.ts';
import { lacksDiskSpace } from '../../proto/limits.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { Actor } from '../core/catalog/access/authorize.ts';
import { may, requireAllowed } from '../core/catalog/access/authorize.ts';
import { type QueueRecord, versionBumpEntry } from '../core/catalog/catalog-record.ts';
import { warningsOf } from '../runtime/events/event-detector.ts';
import type { NodeRuntime } from '../runtime/node-runtime.ts';
import { outageText } from '../runtime/store/disk-space-monitor.ts';
import type { AddressGuard } from '../webhook-security/address-guard.ts';
import { CatalogService, type ResourceKind } from './catalog-service.ts';
import { changeSettings, readSettings } from './cluster/cluster-settings.ts';
import type { ClusterView } from './cluster/cluster-view.ts';
import { buildClusterView } from './cluster/cluster-view.ts';
import { IncidentExaminer } from './diagnosis/incident-examiner.ts';
import { listCauses } from './diagnosis/list-causes.ts';
import { RefusedProgramTracker } from './diagnosis/refused-program-tracker.ts';
import type { EventsView } from './events/gather-events.ts';
import { type EventSources, gatherEvents } from './events/gather-events.ts';
import { explainRoute } from './explain/explain-route.ts';
import { ClusterFeeds } from './feed/cluster-feeds.ts';
import type { FeedQuery, FeedView, LatestQuery } from './feed/feed-types.ts';
import { pollFeed } from './feed/poll-local-partitions.ts';
import { moveDeadLetters } from './groups/dead-letter-mover.ts';
import { FormerFilterCleaner } from './groups/former-filter-cleaner.ts';
import { GroupDefinitionLookup } from './groups/group-definition-lookup.ts';
import { GroupMessageService, optionsUpdate } from './groups/group-message-service.ts';
import { type GroupPatch, toGroupOptions, withCheckedTargets } from './groups/group-options.ts';
import type { GroupCalls } from './groups/group-types.ts';
import { SqsDeliveryRules } from './groups/sqs-delivery-rules.ts';
import { SubscriptionService } from './groups/subscription-service.ts';
import { checkSend } from './input-checks.ts';
import type {
  ListPage,
  ListRequest,
  OverviewCalls,
  StatsQuery,
  StatsView,
} from './lists/list-types.ts';
import { OverviewService } from './lists/overview-service.ts';
import { readDefinition } from './lists/read-definition.ts';
import { readStatistics } from './lists/read-statistics.ts';
import { listPage } from './lists/resource-lister.ts';
import { groupView, groupViews } from './lists/resource-views.ts';
import type { QueueView } from './lists/view-types.ts';
import { JobsByPrefix } from './messages/cancel-jobs-by-prefix.ts';
import { copyMessages } from './messages/copy-messages.ts';
import { type Correction, correctMessage } from './messages/correct-message.ts';
import type { Ends, EndsQuery } from './messages/job-result-types.ts';
import { cancelJob, findJob } from './messages/jobs-by-id.ts';
import type { MessageStatus, MessageToSend, SendIdentity } from './messages/message-types.ts';
import { readLatest } from './messages/read-latest.ts';
import { readMessageStatus } from './messages/read-messages.ts';
import { readEnds } from './messages/read-results.ts';
import { sendMessages } from './messages/send-messages.ts';
import { MqttClientService } from './mqtt/client-service.ts';
import { ClientSessionRegistry } from './mqtt/client-session-registry.ts';
import { MqttTopicService } from './mqtt/mqtt-topic-service.ts';
import { ShareGroupLifecycle } from './mqtt/share-group-lifecycle.ts';
import { SharedSubscriptions } from './mqtt/shared-subscriptions.ts';
import { changeOptions, type OptionChange, previewChange } from './option-changes.ts';
import { expectReply } from './partition-ports.ts';
import { UserQuotas } from './quotas/user-quotas.ts';
import type { Router } from './router-interface.ts';
import { pauseSchedulesOf, ScheduleService } from './schedules/schedule-service.ts';
import { AutomaticTopics } from './topics/automatic-topics.ts';
import { TopicService } from './topics/topic-service.ts';
import type { TopicCalls } from './topics/topic-types.ts';

/**
 * The router of one node. It passes each call to the leaders of the partitions involved, on this
 * node or another.
 */
export class NodeRouter implements Router {
  readonly #runtime: NodeRuntime;
  readonly #catalog: CatalogService;
  readonly #feeds: ClusterFeeds;
  readonly #storageKind: string;
  readonly #automatic: AutomaticTopics;
  readonly mqttTopics: MqttTopicService;
  readonly clients: MqttClientService;
  readonly programs: RefusedProgramTracker;
  readonly sessions: ClientSessionRegistry;
  readonly shareGroupLifecycle: ShareGroupLifecycle;
  readonly sharedSubscriptions: SharedSubscriptions;
  readonly queues: GroupCalls;
  readonly queueDefinitions: GroupDefinitionLookup;
  readonly sqsDeliveries: SqsDeliveryRules;
  readonly jobsByPrefix: JobsByPrefix;
  readonly subscriptions: SubscriptionService;
  readonly topics: TopicCalls;
  readonly schedules: Router['schedules'];
  readonly overview: OverviewCalls;
  readonly memory: Router['memory'];
  readonly lines: Router['lines'];
  readonly contact: Router['contact'];
  readonly quotas: UserQuotas;
  readonly examiner: IncidentExaminer;
  readonly formerFilters: FormerFilterCleaner;

  /**
   * Creates the node's request router. `storageKind` is the store's URL scheme, shown in the
   * cluster status.
   */
  constructor(runtime: NodeRuntime, storageKind: string, webhookGuard?: AddressGuard) {
    this.#runtime = runtime;
    this.memory = runtime.memory;
    this.lines = runtime.lines;
    this.contact = runtime.connectivity;
    this.#catalog = new CatalogService(runtime);
    this.#feeds = new ClusterFeeds(this.#catalog);
    if (webhookGuard) {
      this.#catalog.webhookGuard = webhookGuard;
    }
    this.#storageKind = storageKind;
    this.#automatic = new AutomaticTopics(this.#catalog);
    this.mqttTopics = new MqttTopicService(this.#catalog, this.#automatic);
    this.sessions = new ClientSessionRegistry(this.#catalog, this.mqttTopics);
    this.programs = new RefusedProgramTracker(this.#catalog);
    this.clients = new MqttClientService(this.#catalog, this.sessions, this.programs);
    this.queues = new GroupMessageService(this.#catalog, 'queue');
    this.queueDefinitions = new GroupDefinitionLookup(this.#catalog);
    this.sqsDeliveries = new SqsDeliveryRules(this.#catalog);
    this.jobsByPrefix = new JobsByPrefix(this.#catalog);
    this.subscriptions = new SubscriptionService(this.#catalog, this.#automatic);
    this.shareGroupLifecycle = new ShareGroupLifecycle(this.#catalog, this.subscriptions);
    this.#catalog.isShareMember = (record, user) =>
      this.shareGroupLifecycle.hasMember(record, user);
    this.sharedSubscriptions = new SharedSubscriptions(
      this.#catalog,
      this.shareGroupLifecycle,
      this.mqttTopics,
    );
    this.topics = new TopicService(this.#catalog);
    this.schedules = new ScheduleService(this.#catalog);
    this.overview = new OverviewService(this.#catalog, this.clients, (actor, cursor) =>
      this.events(actor, cursor),
    );
    this.quotas = new UserQuotas(this.#catalog, this.clients, this.shareGroupLifecycle);
    this.examiner = new IncidentExaminer(this.#catalog);
    this.formerFilters = new FormerFilterCleaner(this.#catalog);
    runtime.addHooks({
      handleFeed: ({ actor, query }, signal) => pollFeed(this.#catalog, actor, query, signal),
      handleClients: (question) => this.clients.respond(question),
      takeOver: (connections) => this.sessions.takenOver(connections),
      tickSessions: () => {
        this.sessions.tick();
        this.programs.tick();
      },
      tickQuotas: () => this.quotas.tick(),
      tickFormerFilters: () => this.formerFilters.tick(),
      tickIncidents: () => this.examiner.tick(),
      moveDeadLetters: (runner) => moveDeadLetters(this.#catalog, runner),
    });
  }

  async createQueue(
    actor: Actor,
    name: string,
    patch: GroupPatch,
    isSqs?: boolean,
  ): Promise<QueueView> {
    const catalog = this.#catalog;
    await catalog.mustBeCreatable(actor, 'queue', name);
    const options = toGroupOptions('queue', await catalog.withDefaultAccess(patch));
    const defined = { name, owner: actor.user, createdAt: this.#runtime.now, options };
    const groupDefined = withCheckedTargets(catalog, actor, defined, patch, { isSqs });
    const record = await catalog.create('queue', name, { groupDefined });
    return (await catalog.viewCreated(record, groupViews)) ?? groupView(catalog.ports, record, []);
  }

  getQueue(actor: Actor, name: string): Promise<QueueView> {
    return this.#catalog.view(actor, 'queue', name, (records) =>
      groupViews(this.#catalog.ports, records, true),
    );
  }

  listQueues(actor: Actor, query: ListRequest): Promise<ListPage<QueueView>> {
    return listPage(this.#catalog, actor, 'queue', query);
  }

  async updateQueue(
    actor: Actor,
    name: string,
    patch: GroupPatch,
    isSqs?: boolean,
  ): Promise<QueueView> {
    const change = { kind: 'queue', name, patch } as const;
    const record = await changeOptions(this.#catalog, actor, change, (before) =>
      optionsUpdate(this.#catalog, actor, before, patch, isSqs),
    );
    return (await groupViews(this.#catalog.ports, [record]))[0]!;
  }

  definition(actor: Actor, kind: ResourceKind, name: string) {
    return readDefinition(this.#catalog, actor, kind, name);
  }

  previewChange(actor: Actor, change: OptionChange) {
    return previewChange(this.#catalog, actor, change);
  }

  deleteQueue(actor: Actor, name: string, { ifEmpty } = { ifEmpty: false }): Promise<void> {
    const catalog = this.#catalog;
    const by = actor.user;
    return catalog.remove(actor, 'queue', name, async (record) => {
      const { id } = record;
      const offset = await (ifEmpty
        ? removeIfEmpty(catalog, record, by)
        : catalog.append({ groupRemoved: { id, by } }));
      await pauseSchedulesOf(catalog, record);
      return offset;
    });
  }

  async send(actor: Actor, messages: readonly MessageToSend[], identity: SendIdentity = {}) {
    this.#catalog.mustServe();
    const checked = checkSend(messages, identity, this.#runtime.now);
    for (const { topic } of checked) {
      if (topic && this.#automatic.awaits(actor, topic)) {
        await this.#automatic.ensure(actor, topic.name, 'send');
      }
    }
    return await sendMessages(this.#catalog, actor, checked, identity);
  }

  async messageStatus(
    actor: Actor,
    id: string,
    { history = false } = {},
    signal?: AbortSignal,
  ): Promise<MessageStatus> {
    this.#catalog.mustServe();
    return readMessageStatus(this.#catalog, actor, id, history, signal);
  }

  findJob(actor: Actor, queue: string, dedupId: string, signal?: AbortSignal) {
    return findJob(this.#catalog, actor, queue, dedupId, signal);
  }

  correct(actor: Actor, correction: Correction) {
    const [message] = checkSend(
      [correction.message],
      { idempotencyKey: correction.idempotencyKey },
      this.#runtime.now,
    );
    return correctMessage(this.#catalog, actor, { ...correction, message: message! });
  }

  copy(actor: Actor, queue: string, request: CopyRequest) {
    return copyMessages(this.#catalog, actor, queue, request);
  }

  cancelJob(actor: Actor, queue: string, dedupId: string) {
    return cancelJob(this.#catalog, actor, queue, dedupId);
  }

  messageEnds(actor: Actor, query: EndsQuery, signal: AbortSignal): Promise<Ends> {
    return readEnds(this.#catalog, actor, query, signal);
  }

  explainRoute(actor: Actor, query: ExplainQuery) {
    return explainRoute(this.#catalog, this, actor, query);
  }

  causes(actor: Actor, query: BrokerCausesQuery, signal?: AbortSignal) {
    return listCauses(this.#catalog, actor, query, () => this.cluster(actor), this.clients, signal);
  }

  async stats(actor: Actor, query: StatsQuery, signal: AbortSignal): Promise<StatsView> {
    this.#catalog.mustServe();
    return readStatistics(this.#catalog, actor, query, signal).then((stats) =>
      this.clients.withDeliveries(actor, stats),
    );
  }

  feed(actor: Actor, query: FeedQuery, signal: AbortSignal): Promise<FeedView> {
    return this.#feeds.poll(actor, query, signal);
  }

  latest(actor: Actor, query: LatestQuery, signal?: AbortSignal) {
    return readLatest(this.#catalog, actor, query, signal);
  }

  async cluster(actor: Actor): Promise<ClusterView> {
    const { name, cluster, membership, description, health, now } = this.#runtime;
    const described = await membership.describe(description);
    const { disk: _, ...stats } = this.#runtime.storageStats;
    const full = stats.freeBytes !== undefined && lacksDiskSpace(stats.freeBytes);
    const storage = { kind: this.#storageKind, ...stats, full };
    const owner = actor.scope === undefined ? actor.user : undefined;
    const view = buildClusterView(
      described,
      cluster.partitions,
      now,
      may(actor, 'manageNodes'),
      owner,
    );
    const nodes = view.nodes.map((node) => ({ ...node, ...health.about(node) }));
    const { bridged } = described;
    return {
      id: cluster.id,
      node: name,
      ...view,
      nodes,
      ...(bridged.length > 0 && { bridged }),
      storage,
    };
  }

  settings(actor: Actor) {
    return readSettings(this.#catalog, actor);
  }

  updateSettings(actor: Actor, patch: ClusterSettingsPatch) {
    return changeSettings(this.#catalog, actor, patch);
  }

  async events(actor: Actor, cursor: string | undefined): Promise<EventsView> {
    requireAllowed(actor, 'manageNodes');
    const { name, events, membership } = this.#runtime;
    const ask: EventSources['ask'] = async (node, position) =>
      node === name
        ? events.since(position)
        : (await membership.calls.describe(node, position))?.events;
    return gatherEvents(
      { nodes: membership.isAlone ? [name] : [...membership.nodes.keys()], ask },
      cursor,
    );
  }

  async setDraining(actor: Actor, node: string, isDraining: boolean): Promise<void> {
    requireAllowed(actor, 'manageNodes');
    await this.#runtime.membership.setDraining(node, isDraining);
  }

  async moveLeader(actor: Actor, partition: number, node: string): Promise<void> {
    requireAllowed(actor, 'manageNodes');
    await this.#runtime.membership.moveLeader(partition, node);
  }

  notReadyReason(): string | undefined {
    const { notServing, isStoreUnavailable, outage, connectivity } = this.#runtime;
    const ofStore = outage === undefined ? 'the store does not respond' : outageText(outage);
    return notServing ?? connectivity.reason ?? (isStoreUnavailable ? ofStore : undefined);
  }

  warning(): string | undefined {
    return warningsOf(this.#runtime.localNodeState).join(' ') || undefined;
  }
}

/**
 * Deletes a queue only if it is empty, on behalf of user `by`. Returns the deletion's offset in the
 * catalog.
 */
async function removeIfEmpty(
  catalog: CatalogService,
  record: QueueRecord,
  by: string,
): Promise<number> {
  // The queue is first sealed against new messages. Redefining it ends the seal, so the removal
  // only counts if the definition is unchanged.
  const { id, catalogOffset: definedAt } = record;
  // The partition must have the definition that the seal names.
  await catalog.propagate(record);
  expectReply(
    'done',
    await catalog.ports.ofQueue(record).request({ type: 'seal', group: id, definedAt }),
  );
  const unseal = async () =>
    catalog.propagate(record, await catalog.append(versionBumpEntry(record)));
  const offset = await catalog
    .append({ groupRemoved: { id, by, ifDefinedAt: definedAt } })
    .catch((error) => {
      // The seal stays if the removal may still happen. The partition's leader ends any seal that
      // stays too long.
      if (error instanceof BrokerError && error.code !== 'outcome_unknown') {
        unseal().catch(() => undefined);
      }
      throw error;
    });
  if (catalog.state.groupById(id) === undefined) {
    return offset;
  }
  throw new BrokerError('partition_unavailable', {
    detail: 'The queue was altered while it was being deleted.',
  });
}
