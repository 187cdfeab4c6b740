export interface MetricDefinition {
  readonly type: 'counter' | 'gauge' | 'histogram';
  /** The description that Prometheus and `docs/codes.md#metrics` show. */
  readonly help: string;
  readonly labels?: readonly string[];
  /** The upper bounds of a histogram's buckets. */
  readonly buckets?: readonly number[];
  /**
   * Only a scrape with a token gets the metric. Set it unless the metric is a sum or a state of the
   * whole node that names nothing, and is the same whether or not a certain user exists.
   */
  readonly needsToken?: true;
}

/**
 * The metrics of a whole node. Each node counts only the partitions that it leads, so the sum over
 * all nodes covers the cluster. Labels contain no queue or user names, because every token may read
 * them.
 */
export const nodeMetricTable = {
  chasqui_ready: { type: 'gauge', help: '1 while the node is ready.' },
  chasqui_scrape_has_token: {
    type: 'gauge',
    help: '1 if this scrape sent a token. With 0, it lacks the metrics that need one, and the names of queues.',
  },
  chasqui_node_info: {
    type: 'gauge',
    help: "Always 1. The label node is this node's name, so a query can find a node's instance.",
    labels: ['node'],
    needsToken: true,
  },
  chasqui_coordinator_reachable: {
    type: 'gauge',
    help: '1 while ZooKeeper responds. Always 1 on a single node.',
  },
  chasqui_coordinator_servers: {
    type: 'gauge',
    help: 'ZooKeeper servers in --coordinator, by state as this node sees it: up or down. Both are 0 unless there are several.',
    labels: ['state'],
  },
  chasqui_broken_links: {
    type: 'gauge',
    help: 'Running nodes that this node cannot reach.',
  },
  chasqui_sick_nodes: {
    type: 'gauge',
    help: '1 for each node that chasqui why calls unhealthy. The label problem is store_hung, store_slow, node_pauses, link_flaps, clock_wrong or clocks_differ, and peer names the other nodes of link_flaps and clocks_differ. Each node reports the whole cluster.',
    labels: ['node', 'problem', 'peer'],
    needsToken: true,
  },
  chasqui_broker_trouble: {
    type: 'gauge',
    help: '1 for each cause that chasqui why finds in the broker or in MQTT clients, such as node_down. The label node is empty if no node is the cause. Each node reports the whole cluster, as of its last survey.',
    labels: ['cause', 'node'],
    needsToken: true,
  },
  chasqui_examiner_survey_age_seconds: {
    type: 'gauge',
    help: 'Time since the node started or last surveyed all its queues and subscriptions. Surveys are 5 to 60 s apart. Above about three minutes, health is unknown.',
  },
  chasqui_examiner_failures_total: {
    type: 'counter',
    help: 'Errors and timeouts while diagnosing queues, nodes or incidents. The log has the stack frames.',
  },
  chasqui_partitions: {
    type: 'gauge',
    help: 'Partition replicas on this node, including the catalog.',
    labels: ['role'],
  },
  chasqui_partitions_lacking_copies: {
    type: 'gauge',
    help: "Partitions led by this node with a missing or lagging replica. A move's extra replica counts only while the move is stalled.",
  },
  chasqui_partitions_refusing_sends: {
    type: 'gauge',
    help: 'Partitions that refuse sends, by what they lack: running replicas (copies), disk space (room) or a leader. Only the controller reports partitions without a leader.',
    labels: ['lack'],
  },
  chasqui_quotas_full: {
    type: 'gauge',
    help: 'Users with a full byte quota, by its largest part: messages, dead, results, retention, retained or sessions. Each node counts the whole cluster.',
    labels: ['stored'],
    needsToken: true,
  },
  chasqui_messages: {
    type: 'gauge',
    help: 'Unsettled messages and dead letters.',
    labels: ['state'],
  },
  chasqui_messages_accepted_total: {
    type: 'counter',
    help: 'Accepted messages. A topic message counts once, however many subscriptions it reaches.',
  },
  chasqui_duplicates_ignored_total: {
    type: 'counter',
    help: 'Sends to queues and topics that were ignored because of their dedup ids.',
  },
  chasqui_messages_delivered_total: {
    type: 'counter',
    help: 'Deliveries to consumers, including redeliveries.',
  },
  chasqui_messages_redelivered_total: {
    type: 'counter',
    help: 'Repeated deliveries.',
  },
  chasqui_messages_acked_total: { type: 'counter', help: 'Acked messages.' },
  chasqui_messages_failed_total: {
    type: 'counter',
    help: 'Messages that became dead letters, expired or were dropped. Purges and deletions do not count.',
    labels: ['outcome'],
  },
  chasqui_dedup_ids_forgotten_total: {
    type: 'counter',
    help: 'Dedup ids that a full partition forgot too early.',
  },
  chasqui_history_early_trims_total: {
    type: 'counter',
    help: 'Trims that deleted finished messages early, because the history or the disk was full.',
  },
  chasqui_schedule_runs_sent_total: {
    type: 'counter',
    help: 'Scheduled runs that sent their message.',
  },
  chasqui_schedule_runs_skipped_total: {
    type: 'counter',
    help: 'Scheduled runs that sent nothing, by reason.',
    labels: ['reason'],
  },
  chasqui_webhooks: {
    type: 'gauge',
    help: 'Webhooks that this node pushes, by state: working, down (the target fails) or stopped (the owner may not receive).',
    labels: ['state'],
  },
  chasqui_webhook_requests_total: {
    type: 'counter',
    help: 'Successful (2xx) and failed webhook requests.',
    labels: ['outcome'],
  },
  chasqui_webhook_connections: {
    type: 'gauge',
    help: 'Open webhook connections, including idle ones.',
  },
  chasqui_webhook_connections_max: {
    type: 'gauge',
    help: 'The limit set by --webhook-connections.',
  },
  chasqui_webhooks_waiting: {
    type: 'gauge',
    help: 'Webhooks waiting at the connection limit.',
  },
  chasqui_fold_entries: {
    type: 'gauge',
    help: "In-memory records of this node's replicas, by kind: groups (queues and subscriptions), exceptions (returned, scheduled and dead messages), intervals of settled messages, deadlines and senders.",
    labels: ['kind'],
  },
  chasqui_fold_bytes: {
    type: 'gauge',
    help: 'Memory for tracking returned, scheduled, dead and settled messages, and for deadlines, senders and dedup ids.',
  },
  chasqui_journal_write_seconds: {
    type: 'histogram',
    help: 'Store transaction latency, including fsync. One transaction takes all waiting writes.',
    buckets: [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1, 5],
  },
  chasqui_journal_write_bytes: {
    type: 'histogram',
    help: 'Store transaction size.',
    buckets: [256, 1024, 4096, 16_384, 65_536, 262_144, 1_048_576, 8_388_608],
  },
  chasqui_journal_bytes_total: {
    type: 'counter',
    help: 'Bytes of log entries submitted to the store.',
  },
  chasqui_journal_waiting_bytes: {
    type: 'gauge',
    help: 'Bytes of log entries not yet fsynced.',
  },
  chasqui_storage_bytes: { type: 'gauge', help: 'Store size.' },
  chasqui_storage_free_bytes: {
    type: 'gauge',
    help: 'Free store space. Omitted if it is unknown, as for a remote database server.',
  },
  chasqui_http_request_seconds: {
    type: 'histogram',
    help: "Request latency until the response was written. Includes long polling waits, and calls on the SDK's socket.",
    labels: ['method', 'route', 'status'],
    buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1, 5, 60],
  },
  chasqui_http_refusals_total: {
    type: 'counter',
    help: 'Requests refused as a whole, by error code.',
    labels: ['code'],
  },
  chasqui_items_refused_total: {
    type: 'counter',
    help: 'Messages and leases refused individually within a batch, by error code.',
    labels: ['code'],
  },
  chasqui_mqtt_connections: { type: 'gauge', help: 'Logged-in MQTT clients on this node.' },
  chasqui_mqtt_packets_total: {
    type: 'counter',
    help: 'MQTT packets, in and out.',
    labels: ['direction'],
  },
  chasqui_mqtt_messages_total: {
    type: 'counter',
    help: 'MQTT PUBLISH packets, in and out.',
    labels: ['direction'],
  },
  chasqui_mqtt_bytes_total: {
    type: 'counter',
    help: 'MQTT packet bytes, in and out.',
    labels: ['direction'],
  },
  chasqui_mqtt_waiting_bytes: {
    type: 'gauge',
    help: 'Bytes of MQTT messages waiting for their commit (in) or for a slow client (out).',
    labels: ['direction'],
  },
  chasqui_mqtt_messages_dropped_total: {
    type: 'counter',
    help: 'MQTT messages that were not stored (refused), dropped by a persistent session at its limit (session_full), or not sent to a connected subscriber (forbidden, too_large, expired, too_slow).',
    labels: ['cause'],
  },
  chasqui_mqtt_takeovers_total: {
    type: 'counter',
    help: 'MQTT connections closed because a new connection used their client id.',
  },
  chasqui_mqtt_connections_closed_total: {
    type: 'counter',
    help: 'MQTT connections that the node refused or closed, by MQTT reason.',
    labels: ['reason'],
  },
  chasqui_certificate_expiry_time_seconds: {
    type: 'gauge',
    help: "Earliest certificate expiry in each file that the node uses, in Unix seconds. The label use names the file's option: tls-cert, tls-ca, mqtt-client-ca, peer-cert or peer-ca.",
    labels: ['use'],
    needsToken: true,
  },
  chasqui_token_expiry_time_seconds: {
    type: 'gauge',
    help: 'Earliest expiry of a token in use, in Unix seconds; 0 if one was revoked. The label use is webhook, schedule, dead_to or client. Client tokens count if their lifetime exceeds a day, and this node saw them in the last 8 days.',
    labels: ['use'],
    needsToken: true,
  },
  chasqui_tokens_expiring: {
    type: 'gauge',
    help: 'The tokens of chasqui_token_expiry_time_seconds that have ended, or end soon: within 30 days, within 7 days if their lifetime is under 60 days, or within a day if it is under 14 days.',
    labels: ['use'],
    needsToken: true,
  },
  chasqui_log_lines_dropped_total: {
    type: 'counter',
    help: 'Log lines dropped because they could not be written.',
    // Wrong passwords cause an event, and so a line, only for a user who exists.
    needsToken: true,
  },
  chasqui_event_loop_delay_seconds: {
    type: 'gauge',
    help: 'Event loop delay since the last scrape, at the quantiles 0.5, 0.99 and 1. A gauge, not a summary: it has no sum or count, and promtool warns about its label.',
    labels: ['quantile'],
  },
  process_resident_memory_bytes: { type: 'gauge', help: 'Process resident memory.' },
  process_cpu_seconds_total: { type: 'counter', help: 'Process CPU time, across all threads.' },
  process_start_time_seconds: {
    type: 'gauge',
    help: 'Process start time, in Unix seconds.',
  },
} as const satisfies Readonly<Record<string, MetricDefinition>>;

const groupLabels = ['kind', 'name'] as const;

/**
 * The metrics of each queue and subscription. Groups that the caller may not see are summed under
 * `kind="private"`.
 */
export const queueMetricTable = {
  chasqui_queue_messages: {
    type: 'gauge',
    help: 'Messages in the queue or subscription, by state: ready, leased, scheduled or dead.',
    labels: [...groupLabels, 'state'],
  },
  chasqui_queue_messages_retrying: {
    type: 'gauge',
    help: 'Scheduled messages that failed and await a retry. Omitted for the name private.',
    labels: groupLabels,
  },
  chasqui_queue_messages_postponed: {
    type: 'gauge',
    help: 'Scheduled messages postponed by a rule. Omitted for the name private.',
    labels: groupLabels,
  },
  chasqui_queue_messages_runnable: {
    type: 'gauge',
    help: 'Postponed messages that their rule would let an idle worker have now. Add them to the ready ones to scale workers. Omitted for the name private.',
    labels: groupLabels,
  },
  chasqui_queue_oldest_message_age_seconds: {
    type: 'gauge',
    help: 'Age of the oldest ready, leased or scheduled message; 0 if none. Omitted for the name private.',
    labels: groupLabels,
  },
  chasqui_queue_wait_seconds: {
    type: 'gauge',
    help: 'How long the oldest ready message has been ready; 0 if none. Excludes send and retry delays. Omitted for the name private.',
    labels: groupLabels,
  },
  chasqui_queue_run_seconds: {
    type: 'gauge',
    help: 'Mean run time of the last few dozen jobs. Omitted until the leader has timed a job, and for the name private.',
    labels: groupLabels,
  },
  chasqui_queue_late: {
    type: 'gauge',
    help: '1 while chasqui why calls the queue or subscription late, as of the last survey. Omitted while unknown. The names private and other appear only with the value 1.',
    labels: groupLabels,
  },
  chasqui_queue_trouble: {
    type: 'gauge',
    help: '1 for each warning and failure that chasqui why finds in the queue or subscription, as of the last survey. A node names up to 2,000 troubled ones. The rest share the kind and name other.',
    labels: [...groupLabels, 'cause'],
  },
  chasqui_queue_consumers: {
    type: 'gauge',
    help: 'Consumers that wait for messages or have leases. A subscription may have the same consumer on several nodes.',
    labels: groupLabels,
  },
  chasqui_queue_messages_accepted_total: {
    type: 'counter',
    help: 'Messages received. Omitted for the name private.',
    labels: groupLabels,
  },
  chasqui_queue_duplicates_ignored_total: {
    type: 'counter',
    help: 'Sends that the queue ignored because of their dedup ids, since this node began to lead it. Omitted for subscriptions, and for the name private.',
    labels: groupLabels,
  },
  chasqui_queue_messages_acked_total: {
    type: 'counter',
    help: 'Messages acked. Omitted for the name private.',
    labels: groupLabels,
  },
} as const satisfies Readonly<Record<string, MetricDefinition>>;
