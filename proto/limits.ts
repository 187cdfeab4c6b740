/** The limits and defaults that the broker, the SDK and the OpenAPI document share. */
export const limits = {
  nameLengthMax: 128,
  /**
   * The pattern of valid names. It excludes `.` and `..`, because URL parsers treat them as path
   * steps.
   */
  namePattern: '^(?!\\.{1,2}$)[A-Za-z0-9._-]{1,128}$',
  /** The pattern of the names of existing topics: a valid name, or the reserved topic of MQTT. */
  topicPattern: '^(?!\\.{1,2}$)(?:[A-Za-z0-9._-]{1,128}|@mqtt)$',
  /** The pattern for the target of a permission grant: a name, or a prefix followed by `*`. */
  grantPattern: '^(?!\\.{1,2}$)(?:[A-Za-z0-9._-]{0,127}[A-Za-z0-9._*-]|@mqtt)$',
  addressPatternBytesMax: 256,
  usernameLengthMax: 64,
  usernamePattern: '^(?!\\.{1,2}$)[A-Za-z0-9._@:-]{1,64}$',
  passwordBytesMin: 8,
  passwordBytesMax: 1024,
  payloadBytesMax: 4 * 1024 * 1024,
  /** A message or a batch that is sent over SQS, as at AWS. */
  sqsMessageBytesMax: 1024 * 1024,
  batchMessagesMax: 500,
  batchBytesMax: 8 * 1024 * 1024,
  /** A request body: a full batch, base64 and field names included. */
  bodyBytesMax: 16 * 1024 * 1024,
  /** The total size of the request bodies that a node reads at the same time. */
  bodiesBytesMax: 256 * 1024 * 1024,
  /** Connections per listening address. Further ones are closed at once. */
  connectionsMax: 20_000,
  /** The open REST requests of an SDK client at one node, without its long-polls. */
  clientRequestsMax: 64,
  /** The WebSockets of an SDK client to one node. */
  clientSocketsMax: 64,
  /** A client's message on such a socket. A larger call gains nothing there, and uses REST. */
  socketMessageBytesMax: 65_535,
  /** How long a send waits for an overloaded node's time, before the node refuses it. */
  sendWaitMsMax: 3_000,
  /** An idle connection is closed after this time. It must be longer than any long poll. */
  connectionIdleMs: 120_000,
  /** After this many requests, a client must open a new connection. */
  requestsPerConnectionMax: 1_000_000,
  /** Headers per request. Together they may have 16 KiB. */
  requestHeadersMax: 200,
  /** Open long polls per user, and per listening address. */
  waitingPerUserMax: 10_000,
  waitingMax: 50_000,
  /** The nesting depth of arrays and objects in a body or payload. */
  jsonDepthMax: 1000,
  headersMax: 32,
  headerBytesMax: 8 * 1024,
  /** The labels of a queue or subscription, as JSON. */
  labelBytesMax: 16 * 1024,
  keyBytesMax: 256,
  /** Levels in an address (topic and path) or a filter. */
  addressLevelsMax: 128,
  addressBytesMax: 1024,
  subscriptionFiltersMax: 100,
  /** The removed filters whose messages a subscription to a private topic may still hold. */
  formerFiltersMax: 1_000,
  /** The removed filters for which a partition knows when its subscription had them. */
  filterPeriodsMax: 200,
  contentTypeLengthMax: 128,
  idempotencyKeyLengthMax: 128,
  producerIdLengthMax: 64,
  consumerLengthMax: 128,
  reasonBytesMax: 1024,
  waitMsMax: 60_000,
  /**
   * The default long-poll duration. It stays below proxies' idle timeouts: 15 s (Envoy), 50 s
   * (HAProxy on Debian) or a minute.
   */
  waitMsDefault: 10_000,
  leaseMsDefault: 30_000,
  leaseMsMin: 1_000,
  leaseMsMax: 12 * 3600_000,
  /**
   * How long a lease outlasts its revoked token, if its user has another token that could extend
   * it.
   */
  tokenHandOverMs: 60_000,
  lateAfterMsDefault: 60_000,
  delayMsMax: 366 * 24 * 3600_000,
  ttlMsMax: 366 * 24 * 3600_000,
  dedupIdLengthMax: 128,
  dedupWindowMsDefault: 5 * 60_000,
  dedupWindowMsMax: 24 * 3600_000,
  maxLengthMax: 1_000_000_000,
  maxBytesMax: 1024 * 1024 * 1024 * 1024,
  maxAttemptsDefault: 5,
  maxAttemptsMax: 1000,
  receiveMax: 500,
  settleMax: 500,
  resultBytesMax: 64 * 1024,
  keepResultsMsMin: 1_000,
  keepResultsMsMax: 30 * 24 * 3600_000,
  /**
   * The acked jobs with a result or a kept id that one queue keeps, and their bytes. Beyond either
   * limit, it loses its oldest.
   */
  queueResultsMax: 1_000_000,
  queueResultBytesMax: 1024 * 1024 * 1024,
  /** Such jobs of all queues in a partition. Beyond this, the queue with the most loses its oldest. */
  partitionResultsMax: 4_000_000,
  /** A consumer's progress with one message, as JSON. */
  progressBytesMax: 1024,
  /** The SDK reports progress, and asks for it, at most once in this time. */
  progressEveryMs: 250,
  /** The longest time between two heartbeats of a job in the SDK. A shorter job needs none. */
  workerHeartbeatMs: 1_000,
  /** The heartbeats per second of one user that do not count towards `--rate-limit`. */
  freeHeartbeatsPerSecond: 1_000,
  /** A cancelled job keeps its slot under the limits of its queue for at most this time. */
  cancelGraceMs: 10_000,
  /**
   * Message ids in one call that waits for their ends. The next limit is for all such calls of a
   * partition.
   */
  endsPerCallMax: 500,
  awaitedMax: 100_000,
  pageLimitDefault: 100,
  pageLimitMax: 500,
  browsePayloadsMax: 100,
  /** The most values of one address that the address tree shows. */
  addressValuesMax: 40,
  /** Stored messages of one group in one partition that were taken back from a worker. */
  takenBackMax: 10_000,
  /** Characters in a search text. */
  searchLengthMax: 1024,
  searchTermsMax: 16,
  /** The ids in one page of matches, and in one call that deletes them. */
  matchesMax: 10_000,
  postponeMsDefault: 3_600_000,
  /** The further searches of one rule of postponement. */
  postponeOrMax: 15,
  /** The most timed rules that have postponed messages in one group, and the most other rules. */
  postponeRulesMax: 60,
  /**
   * The causes that the broker lists by default, and the queues and subscriptions that it lists for
   * each.
   */
  causesListed: 20,
  affectedListed: 10,
  /** The incidents that a queue or subscription keeps, and for how long after their end. */
  incidentsKept: 5,
  incidentKeptMs: 3 * 86_400_000,
  /** The length of one incident's findings as JSON. */
  findingsLengthMax: 4_096,
  /** The bytes of all incidents. Each partition has an equal part. */
  incidentBytesMax: 16 * 1024 * 1024,
  /** The incidents that the list of the whole broker has by default. */
  incidentsListed: 20,
  /**
   * The queues with only a few retries that the list of causes searches for an unhealthy worker.
   */
  suspectsSearched: 10,
  /**
   * The failed messages of one partition whose errors are read to count causes. More are sampled.
   */
  errorsCountedMax: 5_000,
  partitionsDefault: 32,
  /** How many of the busiest queues and subscriptions have metrics of their own. */
  queueMetricsDefault: 300,
  queueMetricsMax: 5_000,
  partitionsMax: 1000,
  /** The nodes of a cluster. */
  nodesMax: 65,
  /**
   * Messages awaiting redelivery, per queue or subscription. No message is dropped silently at the
   * limit.
   */
  returnedMax: 1_000_000,
  scheduledMax: 1_000_000,
  /** Messages with an individual time to live, per queue or subscription. */
  expiriesMax: 1_000_000,
  /** Ready, leased and scheduled messages with a dedup id, per queue with `dedupUntil: 'end'`. */
  uniqueIdsMax: 1_000_000,
  /** Dedup ids of acked jobs, per partition. Part of the stored format (acked-ids.ts). */
  keptIdsMax: 1_000_000,
  /** At this many dead letters, a group stops delivering (dead-letter-limit.ts). */
  deadMax: 1_000_000,
  leasedMax: 100_000,
  priorityMax: 9,
  /** While lower priorities wait, they get one in this many deliveries. */
  lowPriorityEvery: 20,
  /**
   * Messages with a priority or their own retry options, per queue or subscription. With key order
   * or fair round robin: all.
   */
  indexedMax: 3_000_000,
  /**
   * Messages that a leader makes ready, expires or drops in one step, before it yields to other
   * work.
   */
  sliceMax: 1_000,
  /** The time after a crash in which a new leader lets workers reclaim their leases. */
  leaseGraceMs: 2_000,
  /** Leases per partition that survive a planned leader change. */
  handedOverMax: 100_000,
  /** Keys per partition whose deliveries count towards `ratePerKey`. */
  ratedKeysMax: 1_000_000,
  /** The most recently used of these keys, which survive a planned leader change. */
  handedOverKeysMax: 100_000,
  waitersPerGroupMax: 10_000,
  /**
   * Producers that a partition remembers for deduplication. The oldest are evicted, as are keys and
   * ids below.
   */
  producersMax: 10_000,
  oneShotKeysMax: 20_000,
  runsPerProducerMax: 64,
  /**
   * The bytes of a partition's senders, and of its keys of each kind. More than `partitions` share
   * the same sum.
   */
  senderBytes: { producers: 2.5 * 1024 * 1024, keys: 5 * 1024 * 1024, partitions: 32 },
  /** Pending send requests of one producer. */
  openRequestsMax: 8,
  /**
   * How long a send request waits for an earlier one of its producer, and how many may wait in one
   * partition.
   */
  earlyRequestMs: 1_000,
  earlyRequestsMax: 1_000,
  dedupIdsMax: 50_000,
  /** The most jobs of a partition whose `maxDelayMs` its leader remembers. */
  longestWaitsMax: 50_000,
  /** The most keys of a queue or subscription that workers can hold at once. */
  heldKeysMax: 1_000,
  /**
   * The polled jobs that a partition's leader remembers beyond the history, and the size of their
   * messages.
   */
  polledJobs: { max: 1_000, bytesMax: 512 * 1024 },
  /**
   * The memory in which a partition's leader records the dedup ids that `find` has read. An id
   * takes four bytes.
   */
  historyIdBytesMax: 2 * 1024 * 1024,
  /**
   * A partition packs its dedup ids once it has `from`. Then `max` replaces `dedupIdsMax`: 48 MiB
   * at most.
   */
  packedDedupIds: { from: 1_000, max: 2 ** 20 },
  /** Bytes appended and not yet durable, per node; beyond it sends are refused with Retry-After. */
  inFlightBytesMax: 64 * 1024 * 1024,
  /** Uncommitted bytes per partition, so that a slow partition cannot use up `inFlightBytesMax`. */
  unconfirmedBytesMax: 32 * 1024 * 1024,
  /**
   * Sends are refused below this much free disk space. The rest is for settlements, which also
   * write to the log.
   */
  freeBytesReserve: 64 * 1024 * 1024,
  accessTokenMs: 15 * 60_000,
  refreshTokenMs: 30 * 24 * 3600_000,
  refreshGraceMs: 60_000,
  sessionsPerUserMax: 100,
  serviceTokensPerUserMax: 100,
  serviceTokenMsDefault: 90 * 24 * 3600_000,
  serviceTokenMsMax: 5 * 366 * 24 * 3600_000,
  /** The grants that one user may get from admins, and from each owner. */
  grantsPerUserMax: 1_000,
  /** The address grants that one owner may give. Admins have no such limit. */
  addressGrantsPerOwnerMax: 10_000,
  /**
   * A node's polls of feeds (live, non-consuming message views) that wait at the other nodes too.
   * Further ones ask every two seconds, so that half of the calls to a peer stay free.
   */
  feedPeerWaitsMax: 5_000,
  /** Long polls that may wait on one live message feed. */
  feedWaitersMax: 10_000,
  /** How long a live message feed keeps buffering after its last poll. */
  feedKeepMs: 60_000,
  /** How long a ticket opens its feed. */
  feedTicketMs: 60_000,
  /** Messages buffered per live message feed. Beyond this, the oldest are dropped and counted. */
  feedMessagesMax: 5_000,
  feedBytesMax: 4 * 1024 * 1024,
  /**
   * Bytes buffered for all live message feeds of a node. Beyond this, the oldest messages are
   * dropped.
   */
  feedsBytesMax: 128 * 1024 * 1024,
  /** Messages per response when polling a live message feed. */
  feedPageMax: 1_000,
  /**
   * The most receivers that the explanation of a route lists, and the most MQTT connections that it
   * examines.
   */
  explainedReceiversMax: 200,
  explainedConnectionsMax: 2_000,
  /** Open server-sent event streams per user. The next limit is per node. */
  streamsPerUserMax: 100,
  streamsMax: 10_000,
  /** The default limit of unacknowledged messages per server-sent event stream. */
  streamInFlightDefault: 20,
  /**
   * The heartbeat interval of an idle stream. It keeps proxies from closing the stream, and detects
   * lost readers.
   */
  streamHeartbeatMs: 15_000,
  /**
   * If a streaming consumer stalls this long, its unsent messages are requeued. `streamStallMs`
   * disconnects it.
   */
  streamPatienceMs: 1_000,
  streamStallMs: 60_000,
  /**
   * How long a stream with `ack=true` delays its automatic ack, so a reconnecting consumer can get
   * a message again.
   */
  streamAckMs: 1_000,
  /** Bytes of a node's MQTT messages that wait for slow clients, and that wait for their commit. */
  mqttQueuedBytesMax: 256 * 1024 * 1024,
  mqttUncommittedBytesMax: 64 * 1024 * 1024,
  /** Bytes on their way to a node's MQTT clients. Its responses over HTTP have the same limit. */
  unsentBytesMax: 1024 * 1024 * 1024,
  /** MQTT sessions that are persistent or have a will. */
  clientSessionsMax: 100_000,
  sessionFiltersMax: 1_000,
  /** The grants and own private topics by which a persistent session narrows one filter. */
  routesPerFilterMax: 50,
  /** The grants and own private topics that a `$share` group with a leading wildcard follows. */
  shareRoutesMax: 1_000,
  /**
   * Persistent MQTT sessions with a QoS 1 or 2 filter that begins with a wildcard. Each costs every
   * publish work.
   */
  wildcardSessionsMax: 1_000,
  /**
   * Messages that wait for one persistent MQTT session in one partition. Beyond this, the oldest
   * are dropped.
   */
  inboxMessagesMax: 10_000,
  /**
   * The higher limit of waiting messages while the session's client is connected, so that it
   * survives a burst.
   */
  connectedInboxMessagesMax: 250_000,
  inboxBytesMax: 256 * 1024 * 1024,
  /** The longest time that a worker's ack or an MQTT PUBACK waits to share a commit. */
  ackWaitMs: 25,
  /**
   * Messages that wait for all MQTT sessions of a partition. Beyond this, no session grows past an
   * equal share.
   */
  partitionInboxMessagesMax: 2_000_000,
  webhookUrlLengthMax: 2_000,
  /**
   * The headers of a webhook together. The encoded headers of a message have the same limit in a
   * request.
   */
  webhookHeaderBytesMax: 4 * 1024,
  /**
   * Open requests of one webhook. The last limit is for the sum over all webhooks of the cluster.
   */
  webhookConcurrencyDefault: 4,
  webhookConcurrencyMax: 100,
  webhookRequestsMax: 10_000,
  /**
   * A node's webhooks may by default use a quarter of its open files, but no more connections than
   * this.
   */
  webhookConnectionsDefaultMax: 2_048,
  /** A webhook's connection is closed when a response is longer than this. */
  webhookResponseBytesMax: 64 * 1024,
  usersMax: 100_000,
  queuesMax: 100_000,
  topicsMax: 100_000,
  /**
   * No topic is created automatically once the cluster has this many topics. The rest of
   * `topicsMax` is for people.
   */
  automaticTopicsMax: 50_000,
  /**
   * The catalog remembers this many names of deleted private topics. Every replica must use the
   * same number.
   */
  deletedTopicsMax: 50_000,
  /**
   * The settings of a closed broker name this many public queues, and as many topics and
   * subscriptions.
   */
  publicNamesMax: 100,
  /** An empty automatic topic without subscriptions is removed this long after its last message. */
  automaticTopicIdleMs: 24 * 3600_000,
  /**
   * Addresses with a retained message, per topic and partition. The next limit is for the length of
   * these addresses.
   */
  retainedMax: 1_000_000,
  retainedIndexBytesMax: 128 * 1024 * 1024,
  subscriptionsMax: 100_000,
  schedulesMax: 10_000,
  /** The payload of a schedule's message. Every node keeps it in memory. */
  schedulePayloadBytesMax: 16 * 1024,
  scheduleEveryMsMin: 1_000,
  /**
   * A run of a schedule that is later than this counts as missed. It is much longer than a
   * failover.
   */
  scheduleLateMsMax: 60_000,
  topicPartitionsMax: 256,
  historyMsDefault: 3600_000,
  historyMsMin: 60_000,
  historyMsMax: 30 * 24 * 3600_000,
  historyBytesDefault: 64 * 1024 * 1024,
  historyBytesMin: 8 * 1024 * 1024,
  historyBytesMax: 4 * 1024 * 1024 * 1024,
  retentionMsDefault: 7 * 24 * 3600_000,
  retentionMsMin: 1_000,
  retentionMsMax: 10 * 366 * 24 * 3600_000,
  retentionBytesDefault: 1024 * 1024 * 1024,
  retentionBytesMin: 64 * 1024,
  retentionBytesMax: 1024 * 1024 * 1024 * 1024,
} as const;

/** Whether the remaining disk space is reserved for settlements, so that sends must be refused. */
export function lacksDiskSpace(freeBytes: number): boolean {
  return freeBytes < limits.freeBytesReserve;
}

/** Whether a disk is so full that the history must shrink. Sends are still accepted at first. */
export const isLowOnSpace = (freeBytes: number | undefined): boolean =>
  freeBytes !== undefined && freeBytes < 2 * limits.freeBytesReserve;
