interface EventKind {
  /** Level of the event in the node's log. */
  readonly level: 'info' | 'warn' | 'error';
  /**
   * The message for the operator: the event and its consequence. Names in braces are placeholders
   * for values.
   */
  readonly text: string;
}

/**
 * Every event that a node reports to its operators: in its log, at `GET /v1/cluster/events` and by
 * `chasqui cluster events`. Codes and names of facts are the contract; texts may be improved. To
 * report one, call `EventLog.record` with its code and facts.
 */
export const eventTable = {
  coordinator_away: {
    level: 'warn',
    text: 'ZooKeeper is unreachable. Until it is back, a partition refuses sends if a node with one of its replicas fails.',
  },
  coordinator_back: { level: 'info', text: 'ZooKeeper responds again, after {seconds} s.' },
  controller_changed: {
    level: 'info',
    text: 'Node {peer} is the controller now: it elects leaders and places replicas.',
  },
  feature_level_raised: {
    level: 'info',
    text: 'The feature level is now {featureLevel}. Releases that do not understand it can no longer run on this data.',
  },
  cluster_founded: { level: 'info', text: 'This node founded the cluster from {source}.' },
  option_ignored: {
    level: 'warn',
    text: 'This node ignores {option} {wanted}, which applies only to a new cluster. This cluster has {used}. To raise its replication factor, use chasqui cluster settings --copies.',
  },
  cluster_recovered: {
    level: 'warn',
    text: "The cluster's records were rebuilt from {stores} stores. Leases from before the recovery are no longer valid.",
  },
  partitions_revived: {
    level: 'warn',
    text: 'Partitions recovered without an in-sync replica: {partitions}. They may lack confirmed messages.',
  },
  copies_set_aside: {
    level: 'warn',
    text: 'Partitions recovered without this node: {partitions}. Its old replicas may contain messages that the cluster lacks, and are kept as {file}.',
  },
  replica_deleted: {
    level: 'info',
    text: 'This node deleted its replica of partition {partition}, which has moved to {nodes}.',
  },
  replica_diverged: {
    level: 'error',
    text: 'This node has {entries} confirmed entries of partition {partition} that the leader {leader} lacks, because a store has gone back. They begin at offset {offset}. The node keeps them, and does not follow {leader}. Do not delete the data of this node.',
  },
  counts_estimated: {
    level: 'warn',
    text: 'Internal error: the log of {name} contains a wrong settlement, so its counts are estimates until it is empty. One possible cause is a restore with release 0.2.0 or older. Otherwise, please report it.',
  },
  log_cut: {
    level: 'warn',
    text: 'This node dropped {entries} entries of partition {partition}: {reason}.',
  },
  node_waits: { level: 'error', text: 'This node waits and serves nothing. {reason}' },
  store_set_aside: {
    level: 'warn',
    text: 'The store was damaged. This node keeps it as {file}, and fetches its data from the other nodes.',
  },
  node_joined: { level: 'info', text: 'Node {peer} has joined the cluster.' },
  node_left: { level: 'info', text: 'Node {peer} has stopped.' },
  node_unregistered: {
    level: 'warn',
    text: 'Node {peer} has lost its ZooKeeper session. It cannot reach ZooKeeper, or it ended without notice.',
  },
  node_down: { level: 'warn', text: 'Node {peer} is down: it does not respond.' },
  node_paused: {
    level: 'warn',
    text: 'This node did not run for {seconds} s: it was frozen, or its machine is overloaded.',
  },
  node_back: { level: 'info', text: 'Node {peer} responds again.' },
  cut_off: {
    level: 'error',
    text: 'This node is cut off: {reason}. It refuses clients meanwhile.',
  },
  cut_off_ended: { level: 'info', text: 'This node is no longer cut off, after {seconds} s.' },
  link_broken: {
    level: 'warn',
    text: 'This node cannot reach {peer}, although {peer} runs. Check the network and the peer port of {peer}. Leaders move to the nodes that all can reach.',
  },
  link_works: { level: 'info', text: 'This node reaches {peer} again.' },
  node_catching_up: {
    level: 'info',
    text: 'Node {peer} is catching up. Partitions where its replica lags: {partitions}.',
  },
  node_in_sync: { level: 'info', text: 'Node {peer} has caught up: all its replicas are in sync.' },
  leaders_changed: {
    level: 'info',
    text: 'Partitions with a new leader: {partitions}. Partitions that each node leads now: {leaders}.',
  },
  leaders_missing: {
    level: 'error',
    text: 'Partitions without a leader: {partitions}. They work again when a node that has all their messages is back, or after chasqui cluster recover.',
  },
  leaders_complete: { level: 'info', text: 'Every partition has a leader again.' },
  copies_moving: { level: 'info', text: 'Replicas are moving to other nodes.' },
  copies_moved: { level: 'info', text: 'Replicas are no longer moving.' },
  copies_fetched: {
    level: 'info',
    text: 'Partitions that this node copied in full from other nodes, because it was too far behind: {partitions}.',
  },
  node_overloaded: {
    level: 'warn',
    text: 'This node is overloaded, and refuses some sends. Acks and receives continue.',
  },
  overload_ended: { level: 'info', text: 'This node is no longer overloaded.' },
  sends_refused: {
    level: 'error',
    text: 'Partitions that refuse sends: {partitions}. Too few replicas respond, so acks fail too.',
  },
  sends_accepted: {
    level: 'info',
    text: 'All partitions that this node leads accept sends again.',
  },
  sends_moved: {
    level: 'info',
    text: 'This node no longer leads the partitions that refused sends.',
  },
  store_away: {
    level: 'error',
    text: 'The store does not respond. Sends and settlements wait for it.',
  },
  store_back: { level: 'info', text: 'The store responds again, after {seconds} s.' },
  disk_full: {
    level: 'error',
    text: 'The disk is full: {freeMiB} MiB are free. This node takes no more messages, and replicas with free space take over as leaders.',
  },
  disk_largest_part: {
    level: 'warn',
    text: 'The largest part of the store is {filler}, with {usedMiB} MiB.',
  },
  disk_has_room: { level: 'info', text: 'The disk has space again: {freeMiB} MiB are free.' },
  history_trimmed_early: {
    level: 'info',
    text: 'The history of partition {partition} goes back only {seconds} s, because {reason}. Older finished messages are deleted early.',
  },
  quota_full: {
    level: 'warn',
    text: 'The quota of {user} is full at {limit} bytes. Their queues and topics take no new messages. Largest part: {filler}.',
  },
  quota_has_room: { level: 'info', text: 'The quota of {user} has room again.' },
  wills_dropped: {
    level: 'warn',
    text: 'This node has stored 16 MiB of MQTT wills beyond the full quota of {user}. It drops further wills until the quota has room.',
  },
  publish_dropped: {
    level: 'warn',
    text: 'This node drops publishes of the MQTT client {client} of {user}. {problem}',
  },
  program_refused: { level: 'warn', text: 'This node keeps refusing {user}. {problem}' },
  dead_letters: { level: 'warn', text: '{count} new dead letters in the {kind} {name}.' },
  moved_letters_wait: {
    level: 'warn',
    text: 'Dead letters that moved to the queue {name} before the restore or recovery cannot be sent again: {reason}. This node retries for an hour. After that, any that have not reached the queue are lost.',
  },
  deleted: { level: 'info', text: '{by} deleted the {kind} {name}.' },
  purged: { level: 'info', text: '{by} purged the {kind} {name}.' },
  message_deleted: { level: 'info', text: '{by} deleted a message of the {kind} {name}.' },
  matches_deleted: {
    level: 'info',
    text: '{by} deleted the matches of a search in the {kind} {name}.',
  },
  options_delete: {
    level: 'warn',
    text: '{by} set {options} of the {kind} {name}. That deletes {loss}.',
  },
  postponed: {
    level: 'info',
    text: '{by} postponed the matches of a search in the {kind} {name}.',
  },
  postponed_retried: {
    level: 'info',
    text: '{by} made the postponed messages of the {kind} {name} ready.',
  },
  topic_created: { level: 'info', text: 'The topic {name} was created automatically for {user}.' },
  settings_changed: { level: 'info', text: '{user} set {changes}.' },
  schedule_skipped: {
    level: 'warn',
    text: 'The schedule {name} sent nothing to the queue {queue}: {reason}.',
  },
  webhooks_limited: {
    level: 'warn',
    text: 'Webhooks wait for a connection: this node allows {max} connections for all webhooks. Look for unresponsive targets, or raise --webhook-connections.',
  },
  webhooks_out_of_files: {
    level: 'error',
    text: 'Webhooks wait, because this node cannot open more files. Raise its limit on open files, or set --webhook-connections below {max}.',
  },
  clock_set: {
    level: 'warn',
    text: 'The clock of this machine was set {change}. This node keeps its time for a minute, then adopts the new one. A cluster node does so only if most machines agree. If the clock is wrong, correct it.',
  },
  clock_followed: {
    level: 'info',
    text: 'This node follows the clock of its machine, which was set {change}.',
  },
  clock_restored: {
    level: 'info',
    text: 'The machine clock agrees with this node again.',
  },
  clock_off: {
    level: 'error',
    text: 'The clock of this machine is {gap}. This node uses the time of the other nodes instead. Correct the clock.',
  },
  clock_right: {
    level: 'info',
    text: 'The clock of this machine agrees with the other nodes again.',
  },
  clock_disputed: {
    level: 'error',
    text: 'The clocks of {nodes} differ by {gap}, and no majority shows which is right. Messages come due and expire up to that much late. Correct the wrong clock, or start the other nodes.',
  },
  clock_undisputed: { level: 'info', text: 'This node knows the correct time again.' },
  certificate_renewed: {
    level: 'info',
    text: 'The new certificate {file} is in use. It is valid until {validTo}.',
  },
  certificate_refused: {
    level: 'error',
    text: 'The new certificate {file} cannot be used: {reason}. The old one stays in use.',
  },
  certificate_expires: {
    level: 'warn',
    text: 'The certificate {subject} in {file} is valid only until {validTo}. After that, new connections that need it fail: replace it.',
  },
  token_expires: {
    level: 'warn',
    text: 'The token {name} of {user} is valid only until {validTo}, and {dependent} depends on it. Replace it with a new token.',
  },
  signing_key_replaced: {
    level: 'warn',
    text: 'The signing key was replaced by the key {key}. Users must log in again, and programs need new tokens. Tokens created with --short stay valid.',
  },
} as const satisfies Readonly<Record<string, EventKind>>;

export type EventCode = keyof typeof eventTable;

/** Section of docs/troubleshooting.md → the events that it explains. */
const helpSections: Readonly<Record<string, readonly EventCode[]>> = {
  'node-down': ['node_joined', 'node_left', 'node_unregistered', 'node_down', 'node_back'],
  'a-node-keeps-pausing': ['node_paused'],
  'a-node-is-overloaded': ['node_overloaded', 'overload_ended'],
  'a-node-is-cut-off': ['cut_off', 'cut_off_ended'],
  'a-link-is-broken': ['link_broken', 'link_works'],
  'zookeeper-is-unreachable': ['coordinator_away', 'coordinator_back'],
  'zookeeper-has-lost-its-data': ['cluster_recovered', 'cluster_founded'],
  'a-node-waits': ['node_waits'],
  'a-node-dropped-entries': ['log_cut'],
  'a-store-has-gone-back': ['replica_diverged'],
  'a-store-that-stopped-after-a-restore': ['counts_estimated'],
  'a-partition-has-no-copy-left': ['partitions_revived'],
  'a-node-returns-after-a-revival': ['copies_set_aside'],
  'a-store-is-damaged': ['store_set_aside'],
  'sends-are-refused': [
    'sends_refused',
    'sends_accepted',
    'sends_moved',
    'leaders_missing',
    'leaders_complete',
  ],
  'copies-are-missing': [
    'node_catching_up',
    'node_in_sync',
    'copies_moving',
    'copies_moved',
    'replica_deleted',
    'copies_fetched',
  ],
  'mqtt-publishes-are-dropped': ['publish_dropped'],
  'dead-letters-pile-up': ['dead_letters'],
  'a-schedule-sends-nothing': ['schedule_skipped'],
  'webhooks-wait': ['webhooks_limited', 'webhooks_out_of_files'],
  'leaders-change': ['leaders_changed', 'controller_changed'],
  'the-disk-is-full': ['disk_full', 'disk_largest_part', 'disk_has_room'],
  'a-quota-is-full': ['quota_full', 'quota_has_room', 'wills_dropped'],
  'the-store-is-slow-or-away': ['store_away', 'store_back'],
  'the-clock-is-wrong': [
    'clock_set',
    'clock_followed',
    'clock_restored',
    'clock_off',
    'clock_right',
    'clock_disputed',
    'clock_undisputed',
  ],
  'a-certificate-is-refused': ['certificate_renewed', 'certificate_refused'],
  'a-certificate-expires': ['certificate_expires'],
  'a-token-expires': ['token_expires'],
  'a-feature-needs-an-upgrade': ['feature_level_raised'],
};

/** Returns the link, relative to docs/, to the advice for an event. */
export function eventHelp(code: string): string | undefined {
  if (code === 'signing_key_replaced') {
    return 'secrets.md#replace-the-signing-key';
  }
  if (code === 'program_refused') {
    return 'access.md#find-a-refused-program';
  }
  if (code === 'moved_letters_wait') {
    return 'dead-letters.md#moved-dead-letters-after-a-restore';
  }
  if (code === 'topic_created') {
    return 'topics.md#automatic-topics';
  }
  if (code === 'history_trimmed_early') {
    return 'production.md#keep-finished-messages-longer';
  }
  if (code === 'settings_changed' || code === 'option_ignored') {
    return 'cluster.md#settings';
  }
  if (
    ['deleted', 'purged', 'message_deleted', 'matches_deleted', 'options_delete'].includes(code)
  ) {
    return 'cluster.md#who-deleted-or-purged';
  }
  if (code === 'postponed' || code === 'postponed_retried') {
    return 'postponing-and-holds.md#let-the-others-through';
  }
  const section = Object.keys(helpSections).find((name) =>
    helpSections[name]!.includes(code as EventCode),
  );
  return section && `troubleshooting.md#${section}`;
}

type NamesIn<Text extends string> = Text extends `${string}{${infer Name}}${infer Rest}`
  ? Name | NamesIn<Rest>
  : never;

/** The values for the `{name}` placeholders in an operator event's message. */
export type OperatorEventFacts<Code extends EventCode> = Readonly<
  Record<NamesIn<(typeof eventTable)[Code]['text']>, string | number>
>;

/** A callback that reports an event to operators, for code that may not import `EventLog`. */
export type ReportEvent = <Code extends EventCode>(
  code: Code,
  facts: OperatorEventFacts<Code>,
) => void;

export function operatorEventText<Code extends EventCode>(
  code: Code,
  facts: OperatorEventFacts<Code>,
): string {
  const values: Readonly<Record<string, string | number>> = facts;
  return eventTable[code].text.replace(/\{(\w+)\}/g, (_, name: string) => String(values[name]));
}
