import type { BrokerCauses, BrokerCausesQuery } from '../../proto/http/broker-causes.ts';
import type { History, HistoryQuery } from '../../proto/http/chart-history.ts';
import type * as api from '../../proto/http/cluster.ts';
import type { FeedTicket, LatestMessages, LatestQuery } from '../../proto/http/feeds.ts';
import type { BrokerIncidentsQuery } from '../../proto/http/incidents.ts';
import type {
  PartitionContents,
  PartitionContentsQuery,
} from '../../proto/http/partition-contents.ts';
import { clusterPaths, feedPaths, statsPaths } from '../../proto/http/paths.ts';
import type { Stats, StatsQuery } from '../../proto/http/queues.ts';
import type { BrokerIncidents } from '../../proto/shared/diagnosis/incidents/incident-types.ts';
import { Definitions } from './definitions/definitions.ts';
import type { NodeDiscovery } from './nodes/node-discovery.ts';
import {
  type FeedMessage,
  type FeedOf,
  type FeedOptions,
  feedUsage,
  followFeed,
  type OpenFeed,
} from './receive/follow-feed.ts';
import { type HandleOptions, PayloadValidator } from './receive/payload-schema.ts';
import { Settlers } from './receive/settler.ts';
import { Grants, ServiceTokens } from './resources/grants-and-tokens.ts';
import type { ConsumerContext } from './resources/group-client.ts';
import { Messages } from './resources/low-level-message-calls.ts';
import { MqttClients } from './resources/mqtt-clients.ts';
import { QueueClient, type QueueDependencies } from './resources/queue-client.ts';
import { Queues } from './resources/queues.ts';
import { Schedules } from './resources/schedules.ts';
import {
  SubscriptionClient,
  type SubscriptionDependencies,
} from './resources/subscription-client.ts';
import { Subscriptions } from './resources/subscriptions.ts';
import { TopicClient, type TopicDependencies } from './resources/topic-client.ts';
import { Topics } from './resources/topics.ts';
import { Sessions, Users } from './resources/users.ts';
import { encodeJson } from './send/encode-json.ts';
import { Sender } from './send/sender.ts';
import type { AuthorizedCalls } from './transport/authorized-calls.ts';
import type { Backoff } from './transport/backoff.ts';
import { eitherSignal } from './transport/timers.ts';
import type { CallOptions, Transport } from './transport/transport.ts';
import {
  knownOptions,
  refuseAnyOptions,
  refuseMisplacedOptions,
  refuseUnknownOptions,
} from './unknown-option-checks.ts';
import { JobRun } from './worker/job-run.ts';
import { RunningCallbacks } from './worker/running-callbacks.ts';

export interface ChasquiOptions {
  readonly timeoutMs: number;
  readonly unsentBytesMax: number;
  readonly backoff: Backoff;
  /** Name of the saved connection (context) that the client was created from. */
  readonly context?: string | undefined;
  readonly discovery: NodeDiscovery;
}

/** A connection to a node or a cluster. Create one with `connect`. */
export class Chasqui implements AsyncDisposable {
  /** Manages user accounts and their quotas. */
  readonly users: Users;
  /** Manages user permissions. */
  readonly grants: Grants;
  /** Manages tokens for programs. */
  readonly tokens: ServiceTokens;
  /** Logs in and out. */
  readonly sessions: Sessions;
  /** Creates, lists and manages queues. To send and receive, use `queue(name)`. */
  readonly queues: Queues;
  /** Creates, lists and manages pub/sub topics. To publish, use `topic(name)`. */
  readonly topics: Topics;
  /** Lists and disconnects MQTT clients. */
  readonly clients: MqttClients;
  /** Creates, lists and manages subscriptions. To receive, use `subscription(name)`. */
  readonly subscriptions: Subscriptions;
  /** Creates, lists and manages schedules. */
  readonly schedules: Schedules;
  /** Looks up a message by its id, or waits for its result. */
  readonly messages: Messages;
  /** Exports and applies the definitions of the whole broker. */
  readonly definitions = new Definitions(this);
  /**
   * Name of the saved connection (context) in use. Undefined if options or the environment gave the
   * connection.
   */
  readonly context: string | undefined;

  readonly #transport: Transport;
  readonly #calls: AuthorizedCalls;
  readonly #discovery: NodeDiscovery;
  readonly #sender: Sender;
  readonly #receiving: ConsumerContext;
  readonly #queueParts: QueueDependencies;
  readonly #topicParts: TopicDependencies;
  readonly #subscriptionParts: SubscriptionDependencies;
  readonly #closing = new AbortController();
  /** Aborts when the handlers have ended. Until then they may wait for replies. */
  readonly #drained = new AbortController();
  #closed: Promise<void> | undefined;

  constructor(transport: Transport, calls: AuthorizedCalls, options: ChasquiOptions) {
    this.#transport = transport;
    this.#calls = calls;
    this.#discovery = options.discovery;
    this.context = options.context;
    this.#sender = new Sender(calls, {
      ...options,
      cluster: (call) => this.cluster(call),
      isUnreachable: () => transport.isUnreachable,
      spreadOf: async (topic, call) =>
        (await this.topics.definition(topic, call)).partitions.length,
    });
    this.users = new Users(calls);
    this.grants = new Grants(calls);
    this.tokens = new ServiceTokens(calls);
    this.sessions = new Sessions(calls);
    this.queues = new Queues(calls, this.#sender);
    this.clients = new MqttClients(calls);
    this.topics = new Topics(calls);
    this.subscriptions = new Subscriptions(calls);
    this.schedules = new Schedules(calls);
    this.messages = new Messages(calls, this.#sender, { ...options, signal: this.#drained.signal });
    const { backoff, timeoutMs } = options;
    this.#receiving = {
      backoff,
      timeoutMs,
      closing: this.#closing.signal,
      leaving: new Set(),
      wasServed: () => transport.wasServed,
      isUnreachable: () => transport.isUnreachable,
    };
    this.#queueParts = {
      groups: this.queues,
      settlers: new Settlers(this.queues.messages, options),
      receiving: this.#receiving,
      sender: this.#sender,
      messages: this.messages,
      feed: this.#feed,
    };
    this.#topicParts = { topics: this.topics, sender: this.#sender, feed: this.#feed };
    this.#subscriptionParts = {
      groups: this.subscriptions,
      settlers: new Settlers(this.subscriptions.messages, options),
      receiving: this.#receiving,
      feed: this.#feed,
    };
  }

  /**
   * Addresses of the nodes in use: first the configured ones, then those learned from the cluster.
   */
  get nodes(): readonly string[] {
    return this.#transport.urls;
  }

  /** The address of a node that is believed to be up. If all are down, the first address. */
  get answeringNode(): string {
    return this.#transport.respondingNode;
  }

  /**
   * Returns a handle for a queue. Makes no request, so a missing queue fails only at the first
   * call. `queue<Order>(name)` types its payloads. `queue(name, { schema })` also checks them.
   */
  queue<Input = unknown, Output = Input>(
    name: string,
    options?: HandleOptions<Input, Output>,
  ): QueueClient<Input, Output>;
  /** Returns an untyped handle, for callbacks such as `names.map(chasqui.queue, chasqui)`. */
  queue(name: string): QueueClient;
  queue(name: string, options?: HandleOptions): QueueClient {
    return new QueueClient(name, this.#queueParts, PayloadValidator.of('queue', options));
  }

  /** Returns a handle for a topic. Makes no request. */
  topic<Input = unknown>(name: string, options?: HandleOptions<Input, unknown>): TopicClient<Input>;
  /** Returns an untyped handle, for callbacks such as `names.map(chasqui.topic, chasqui)`. */
  topic(name: string): TopicClient;
  topic(name: string, options?: HandleOptions): TopicClient {
    return new TopicClient(name, this.#topicParts, PayloadValidator.of('topic', options));
  }

  /** Returns a handle for a subscription. Makes no request. */
  subscription<Input = unknown, Output = Input>(
    name: string,
    options?: HandleOptions<Input, Output>,
  ): SubscriptionClient<Input, Output>;
  /**
   * Returns an untyped handle, for callbacks such as `names.map(chasqui.subscription, chasqui)`.
   */
  subscription(name: string): SubscriptionClient;
  subscription(name: string, options?: HandleOptions): SubscriptionClient {
    return new SubscriptionClient(
      name,
      this.#subscriptionParts,
      PayloadValidator.of('subscription', options),
    );
  }

  /**
   * Watches new messages whose address matches `filter`, without consuming them. Leave the loop to
   * stop.
   * @throws ChasquiError on a permanent error: `invalid_filter`, `invalid_token`, …
   */
  feed<Payload = unknown>(
    filter: string,
    options: FeedOptions = {},
  ): AsyncGenerator<FeedMessage<Payload>, void, undefined> {
    return this.#feed({ filter }, options);
  }

  /**
   * Returns the latest messages of all queues and topics, or of one, newest first. They may have
   * been consumed.
   */
  async latestMessages(
    query: LatestQuery = {},
    options: CallOptions = {},
  ): Promise<LatestMessages> {
    refuseMisplacedOptions(query, options, 'latestMessages(query, …)');

    return this.#calls.ask({
      ...options,
      method: 'GET',
      path: feedPaths.latest,
      query,
      repeatable: true,
    });
  }

  /**
   * Returns a ticket with which a page without a token opens this feed. The ticket is valid for a
   * minute, and allows nothing else.
   * @throws ChasquiError `forbidden`, `queue_not_found`, …
   */
  async feedTicket(of: FeedOf, options: CallOptions = {}): Promise<FeedTicket> {
    refuseMisplacedOptions(of, options, 'feedTicket(of, …)');

    const call = { ...options, method: 'POST', path: feedPaths.tickets, repeatable: true } as const;
    return this.#calls.ask({ ...call, body: encodeJson(of) });
  }

  /**
   * Returns rates and depths of queues. With `cursor` and `waitMs`, waits until something changes.
   */
  async stats(query: StatsQuery = {}, options: CallOptions = {}): Promise<Stats> {
    refuseMisplacedOptions(query, options, 'stats(query, …)');

    const call = { ...options, method: 'GET', path: statsPaths.stats, repeatable: true } as const;
    const callFor = (waitMs: number) => ({
      ...call,
      query: query.waitMs === undefined ? query : { ...query, waitMs },
    });
    return this.#calls.poll(
      query.waitMs ?? 0,
      callFor,
      ({ cursor }: Stats) => cursor === query.cursor,
    );
  }

  /**
   * Fetches the backlog and the counts of the whole broker over time, as far as you may see them.
   */
  async history(query: HistoryQuery = {}, options: CallOptions = {}): Promise<History> {
    refuseMisplacedOptions(query, options, 'history(query, …)');

    return this.#calls.ask({
      ...options,
      method: 'GET',
      path: statsPaths.history,
      query,
      repeatable: true,
    });
  }

  /** Lists the causes of the broker's problems, worst first, as far as you may see them. */
  async why(query: BrokerCausesQuery = {}, options: CallOptions = {}): Promise<BrokerCauses> {
    refuseMisplacedOptions(query, options, 'why(query, …)');

    return this.#calls.ask({
      ...options,
      method: 'GET',
      path: statsPaths.why,
      query,
      repeatable: true,
      isSlowRead: true,
    });
  }

  /**
   * Lists the times when queues and subscriptions were late or failed, newest first, as far as you
   * may see them.
   */
  async incidents(
    query: BrokerIncidentsQuery = {},
    options: CallOptions = {},
  ): Promise<BrokerIncidents> {
    refuseMisplacedOptions(query, options, 'incidents(query, …)');

    const path = statsPaths.incidents;
    return this.#calls.ask({ ...options, method: 'GET', path, query, repeatable: true });
  }

  /** Returns the cluster's status, as the responding node sees it. */
  async cluster(options?: CallOptions): Promise<api.Cluster> {
    refuseUnknownOptions(options, 'cluster(…)');

    return this.#discovery.cluster(options);
  }

  /** Asks every known node once for its view of the cluster. Nodes that time out are omitted. */
  async clusterViews(options: CallOptions = {}): Promise<api.Cluster[]> {
    refuseUnknownOptions(options, 'clusterViews(…)');

    const call = {
      ...options,
      method: 'GET',
      path: clusterPaths.cluster,
      repeatable: false,
    } as const;
    const views = await this.#calls.askEach<api.Cluster>({ ...call, resultField: 'nodes' });
    return [...views.values()];
  }

  /**
   * Asks every known node once whether it waits to join its cluster, as after a wrong
   * `--coordinator`, and why.
   */
  async waitingNodes(options: CallOptions = {}): Promise<{ url: string; reason: string }[]> {
    refuseUnknownOptions(options, 'waitingNodes(…)');

    const isResponse = (body: unknown) => Object(body).waiting === true;
    const call = {
      ...options,
      method: 'GET',
      path: clusterPaths.readyz,
      repeatable: false,
      isResponse,
    } as const;
    // A waiting node cannot show its broker yet, so it gets no token.
    const responses = (await this.#transport.askEach(call, undefined)) as Map<string, api.Health>;
    return [...responses].flatMap(([url, health]) =>
      isResponse(health) ? [{ url, reason: String(health.reason) }] : [],
    );
  }

  /**
   * Returns the newest cluster events, or all events since `cursor`. For admins. @throws
   * ChasquiError `forbidden`
   */
  async clusterEvents(
    query: { readonly cursor?: string } = {},
    options: CallOptions = {},
  ): Promise<api.ClusterEvents> {
    refuseMisplacedOptions(query, options, 'clusterEvents(query, …)');

    return this.#calls.ask({
      ...options,
      method: 'GET',
      path: clusterPaths.events,
      query,
      repeatable: true,
    });
  }

  /** Lists the queues and topics of each partition. Those that you may not see are only counted. */
  async partitionContents(
    query: PartitionContentsQuery = {},
    options: CallOptions = {},
  ): Promise<PartitionContents> {
    refuseMisplacedOptions(query, options, 'partitionContents(query, …)');

    return this.#calls.ask({
      ...options,
      method: 'GET',
      path: clusterPaths.contents,
      query,
      repeatable: true,
    });
  }

  /**
   * Returns the settings of the whole cluster. For a closed broker, it also lists what is still
   * public.
   */
  async clusterSettings(options: CallOptions = {}): Promise<api.ClusterSettings> {
    refuseUnknownOptions(options, 'clusterSettings(…)');

    return this.#calls.ask({
      ...options,
      method: 'GET',
      path: clusterPaths.settings,
      repeatable: true,
    });
  }

  /**
   * Changes only the given settings. For admins. The replication factor (`copies`) can only rise.
   * At three or more, a `minInSync` of 1 rises to 2. @throws ChasquiError `forbidden`,
   * `invalid_request`
   */
  async updateClusterSettings(
    patch: api.ClusterSettingsPatch,
    options: CallOptions = {},
  ): Promise<api.ClusterSettings> {
    refuseMisplacedOptions(patch, options, 'updateClusterSettings(patch, …)');

    const body = encodeJson(patch);
    return this.#calls.ask({
      ...options,
      method: 'PATCH',
      path: clusterPaths.settings,
      body,
      repeatable: true,
    });
  }

  /**
   * Moves a node's partition leaderships and replicas to the other nodes.
   * @throws ChasquiError `node_not_found`, `node_alone`, `forbidden`
   */
  async drainNode(name: string, options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions(options, 'drainNode(name, …)');

    await this.#calls.call({
      ...options,
      method: 'POST',
      path: clusterPaths.drain(name),
      repeatable: true,
    });
  }

  /**
   * Cancels a drain: the node gets partition leaderships and replicas again. @throws ChasquiError
   * as `drainNode`
   */
  async undrainNode(name: string, options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions(options, 'undrainNode(name, …)');

    await this.#calls.call({
      ...options,
      method: 'DELETE',
      path: clusterPaths.drain(name),
      repeatable: true,
    });
  }

  /**
   * Makes a node the leader of a partition. The node needs an in-sync replica. Leaders stay
   * balanced, so the node may lose another partition.
   * @throws ChasquiError `not_in_sync`, `partition_not_found`, `node_not_found`, `node_alone`,
   * `forbidden`
   */
  async moveLeader(partition: number, node: string, options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions(options, 'moveLeader(partition, node, …)');

    const path = clusterPaths.leader(partition);
    const body = encodeJson({ node } satisfies api.LeaderRequest);
    await this.#calls.call({ ...options, method: 'PUT', path, body, repeatable: true });
  }

  /**
   * Replaces the key that signs tokens. All log-in sessions and signed tokens are revoked,
   * including this client's. For admins.
   * @throws ChasquiError `forbidden`
   */
  async replaceSigningKey(options: CallOptions = {}): Promise<api.KeyReplacement> {
    refuseUnknownOptions(options, 'replaceSigningKey(…)');

    return this.#calls.ask({
      ...options,
      method: 'POST',
      path: clusterPaths.replaceKey,
      repeatable: false,
    });
  }

  /**
   * Checks whether a node is ready. Needs no token. A node that is not ready returns `unavailable`
   * with a reason.
   * @throws ChasquiError `unreachable`
   */
  async ready(options: CallOptions = {}): Promise<api.Health> {
    refuseUnknownOptions(options, 'ready(…)');

    const call = {
      ...options,
      method: 'GET',
      path: clusterPaths.readyz,
      repeatable: true,
      isResponse: isHealth,
    } as const;
    return (await this.#transport.call(call)).body as api.Health;
  }

  /**
   * Stops receiving, releases unsettled messages, waits for handlers, sends, cancels and
   * settlements, and disconnects. Inside a handler, it only starts these steps and resolves at
   * once, because it would otherwise wait for that handler. It also waits for `onDone` and
   * `onDead`, except the one that called it. From now on, a `request` or a `send` with `wait` has
   * at most the client's `timeoutMs` to be stored.
   */
  close(): Promise<void>;
  async close(...given: unknown[]): Promise<void> {
    refuseAnyOptions(given, 'close()', 'work(handler, { stopGraceMs }), and then close()');

    RunningCallbacks.forgetCallerOf(this.#closing.signal);
    this.#closed ??= this.#leave();
    return JobRun.isCallerOf(this.#closing.signal) ? Promise.resolve() : this.#closed;
  }

  /** Calls `close` at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #leave(): Promise<void> {
    this.#sender.beginClosing();
    this.#closing.abort();
    await Promise.all([...this.#receiving.leaving].map((leave) => leave()));
    this.#drained.abort();
    await this.#sender.close();
    await Promise.all(
      [this.#queueParts, this.#subscriptionParts].map(({ settlers }) => settlers.finish()),
    );
    await this.#discovery.close();
    await this.#transport.close();
  }

  readonly #feed: OpenFeed = (of, given) => {
    const options = knownOptions(given, feedUsage);
    const { backoff, timeoutMs, wasServed } = this.#receiving;
    const signal = eitherSignal(options.signal, this.#closing.signal);
    return followFeed(this.#calls, of, { ...options, backoff, timeoutMs, wasServed, signal });
  };
}

function isHealth(body: unknown): boolean {
  return typeof body === 'object' && body !== null && (body as api.Health).status === 'unavailable';
}
