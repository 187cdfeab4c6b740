// The settings of a node. A row gives the flag of `serve` and `up`, the variable `CHASQUI_NODE_…`,
// the line of docs/commands.md#settings-of-a-node, the field of `NodeSettings`, and the argument
// with which `up` starts a node.
import { limits } from './limits.ts';

/** The headings of settings in `--help`, in their order. */
export const settingHeadings = [
  'MQTT',
  'Webhooks',
  'Access and TLS',
  'Storage',
  'Cluster',
  'Advanced',
] as const;

interface SettingBase {
  readonly help: string;
  /** The heading above the flag. The settings that a newcomer needs have none. */
  readonly heading?: (typeof settingHeadings)[number];
  /**
   * The field of `NodeSettings`, if it differs from the row's name. A path such as `tls.cert` means
   * a part that tui/commands/serve/ checks and builds as a whole. With `false`, only the command
   * line reads the setting.
   */
  readonly field?: string | false;
}

/**
 * One setting. `placeholder` names the value in `--help`, and in a `file` a leading `~` means the
 * home directory.
 */
export type SettingSpec = SettingBase &
  (
    | { readonly type: 'flag' }
    | { readonly type: 'integer' | 'duration'; readonly min: number; readonly max?: number }
    | { readonly type: 'text'; readonly placeholder: string }
    | { readonly type: 'choice'; readonly placeholder: string; readonly choices: readonly string[] }
    | { readonly type: 'list'; readonly placeholder: string; readonly items?: ListItem }
  );

/**
 * The form of a list's items: an IP address or range, an exact origin, or any URL of a web site.
 */
export type ListItem = 'range' | 'origin' | 'site';
export type SettingTable = Readonly<Record<string, SettingSpec>>;

/** The address that a node listens on by default. */
export const defaultUrl = 'http://127.0.0.1:7470';
export const clusterDefaults = {
  peerListen: '127.0.0.1:7471',
  expectNodes: 3,
  copies: 3,
  minInSync: 2,
  keepMovedReplicasMs: 15 * 60_000,
};

/**
 * The callers who may create an account without an admin: anybody, direct clients on the node's own
 * machine, or nobody.
 */
export type RegistrationMode = (typeof settingTable.registration.choices)[number];

/** The variable with the first admin's password. */
export const adminPasswordVariable = 'CHASQUI_NODE_ADMIN_PASSWORD';

/** The settings that say where a node keeps its data. */
export const storeSettingTable = {
  data: {
    type: 'text',
    placeholder: 'dir',
    help: 'Data directory; default $XDG_DATA_HOME/chasqui or ~/.local/share/chasqui',
  },
  store: {
    type: 'text',
    placeholder: 'url',
    heading: 'Storage',
    help: 'Where messages are kept; default sqlite: in the data directory',
  },
  config: {
    type: 'text',
    placeholder: 'file',
    field: false,
    help: 'Settings file, with one CHASQUI_NODE_…=value per line; default node.env in $XDG_CONFIG_HOME/chasqui or ~/.config/chasqui, if it is there; none: no file',
  },
} as const satisfies SettingTable;

/** The settings of a node in a cluster. */
export const clusterSettingTable = {
  coordinator: {
    type: 'text',
    placeholder: 'url',
    field: 'cluster.coordinator',
    heading: 'Cluster',
    help: 'The coordinator: standalone: (a single node; default) or zookeeper://HOST,HOST/PATH',
  },
  peerListen: {
    type: 'text',
    placeholder: 'host:port',
    field: 'cluster.peerListen',
    heading: 'Cluster',
    help: `Address to listen on for gRPC from other nodes; default ${clusterDefaults.peerListen}`,
  },
  peerAdvertise: {
    type: 'text',
    placeholder: 'host:port',
    field: 'cluster.peerAdvertise',
    heading: 'Cluster',
    help: 'Address that other nodes connect to; default --peer-listen',
  },
  zone: {
    type: 'text',
    placeholder: 'name',
    field: 'cluster.zone',
    heading: 'Cluster',
    help: 'The availability zone or rack of this machine; the replicas of a partition go to different zones',
  },
  expectNodes: {
    type: 'integer',
    min: 1,
    field: 'cluster.expectNodes',
    heading: 'Cluster',
    help: `Number of nodes that a new cluster waits for, up to ${limits.nodesMax}; default ${clusterDefaults.expectNodes}`,
  },
  copies: {
    type: 'integer',
    min: 1,
    field: 'cluster.copies',
    heading: 'Cluster',
    help: `Replication factor of a new cluster; default ${clusterDefaults.copies}; cluster settings --copies raises it later`,
  },
  minInSync: {
    type: 'integer',
    min: 1,
    field: 'cluster.minInSync',
    heading: 'Cluster',
    help: `Replicas that must have a message before it is confirmed; default ${clusterDefaults.minInSync}`,
  },
  clusterSecretFile: {
    type: 'text',
    placeholder: 'file',
    field: false,
    heading: 'Cluster',
    help: 'A secret that all nodes of the cluster share, or $CHASQUI_NODE_CLUSTER_SECRET',
  },
  peerCa: {
    type: 'text',
    placeholder: 'file',
    field: 'cluster.tls.ca',
    heading: 'Cluster',
    help: 'CA certificate that nodes trust; with --peer-cert and --peer-key nodes talk over TLS',
  },
  peerCert: {
    type: 'text',
    placeholder: 'file',
    field: 'cluster.tls.cert',
    heading: 'Cluster',
    help: 'The certificate of this node, for other nodes',
  },
  peerKey: {
    type: 'text',
    placeholder: 'file',
    field: 'cluster.tls.key',
    heading: 'Cluster',
    help: 'Private key for --peer-cert',
  },
  insecurePeers: {
    type: 'flag',
    field: 'cluster.insecurePeers',
    heading: 'Cluster',
    help: 'Let nodes talk without certificates beyond loopback; anybody who reaches --peer-listen can then act as a node',
  },
} as const satisfies SettingTable;

/** All settings of a node. */
export const settingTable = {
  ...storeSettingTable,
  plugin: {
    type: 'list',
    placeholder: 'file',
    field: 'plugins',
    heading: 'Advanced',
    help: 'A module that adds a kind of --store or --listen, repeatable',
  },
  listen: {
    type: 'list',
    placeholder: 'url',
    help: `Address to listen on, repeatable: http, https, for MQTT mqtt, mqtts, ws, wss, and for SQS sqs, sqss; default ${defaultUrl}`,
  },
  advertise: {
    type: 'text',
    placeholder: 'url',
    heading: 'Cluster',
    help: 'An additional URL at which clients reach this node, such as its public address behind NAT',
  },
  node: {
    type: 'text',
    placeholder: 'name',
    heading: 'Cluster',
    help: 'Name of the node; default node1, and none in a cluster',
  },
  partitions: {
    type: 'integer',
    min: 1,
    max: limits.partitionsMax,
    heading: 'Storage',
    help: `Number of partitions, fixed at the first start; default ${limits.partitionsDefault}`,
  },
  registration: {
    type: 'choice',
    placeholder: 'who',
    choices: ['open', 'local', 'closed'],
    heading: 'Access and TLS',
    help: 'Who may register: anybody, clients on this machine, or nobody; default closed, and local for up on loopback',
  },
  trustedProxies: {
    type: 'list',
    placeholder: 'address',
    items: 'range',
    heading: 'Access and TLS',
    help: 'IP address or range of a reverse proxy whose X-Forwarded-For is trusted, repeatable',
  },
  httpKeepAlive: {
    type: 'duration',
    min: 5_000,
    max: 3_600_000,
    field: 'httpKeepAliveMs',
    heading: 'Advanced',
    help: 'How long an HTTP connection stays open between requests; default 72s',
  },
  allowOrigin: {
    type: 'list',
    placeholder: 'origin',
    items: 'origin',
    field: 'allowedOrigins',
    heading: 'Access and TLS',
    help: 'A web site whose pages may call the REST API (CORS), repeatable; default none',
  },
  webhookAllow: {
    type: 'list',
    placeholder: 'address',
    items: 'range',
    heading: 'Webhooks',
    help: 'IP address or range that webhooks may call although it is not public, repeatable',
  },
  webhookConnections: {
    type: 'integer',
    min: 1,
    max: limits.webhookRequestsMax,
    heading: 'Webhooks',
    help: `Maximum number of connections for all webhooks of this node; default a quarter of the limit on open files, up to ${limits.webhookConnectionsDefaultMax}`,
  },
  mqttAnonymousUser: {
    type: 'text',
    placeholder: 'user',
    heading: 'MQTT',
    help: 'The user that MQTT clients without a password act as; default: they are refused',
  },
  mqttAnonymousOrigin: {
    type: 'list',
    placeholder: 'origin',
    items: 'site',
    field: 'mqttAnonymousOrigins',
    heading: 'MQTT',
    help: 'A web site whose pages may use MQTT without a password, repeatable',
  },
  mqttUnknownUsers: {
    type: 'choice',
    placeholder: 'action',
    choices: ['refuse', 'anonymous'],
    heading: 'MQTT',
    help: 'What happens to MQTT clients with an unknown user name; default refuse',
  },
  mqttClientCa: {
    type: 'text',
    placeholder: 'file',
    heading: 'MQTT',
    help: 'CA of the certificates that log MQTT clients in; the common name is the user',
  },
  mqttAutoTopics: {
    type: 'choice',
    placeholder: 'state',
    choices: ['on', 'off'],
    heading: 'MQTT',
    help: 'Whether MQTT clients create missing topics; default on',
  },
  mqttInFlightMax: {
    type: 'integer',
    min: 1,
    max: 10_000,
    heading: 'MQTT',
    help: 'Maximum number of unacknowledged messages to an MQTT client; default 256 to 1024',
  },
  mqttSessionExpiryMax: {
    type: 'duration',
    min: 1_000,
    heading: 'MQTT',
    help: 'Delete an MQTT session when its client has been offline this long; default never',
  },
  sqsAnonymousUser: {
    type: 'text',
    placeholder: 'user',
    heading: 'Advanced',
    help: 'For tests: SQS clients with any key act as this user; default: they are refused',
  },
  rateLimit: {
    type: 'integer',
    min: 1,
    heading: 'Access and TLS',
    help: 'Calls per second that one user may make, apart from heartbeats of valid leases; default no limit',
  },
  queueMetrics: {
    type: 'integer',
    min: 0,
    max: limits.queueMetricsMax,
    heading: 'Advanced',
    help: `How many of the busiest queues and subscriptions have their own metrics; default ${limits.queueMetricsDefault}, 0: no queue has any`,
  },
  keepMovedReplicas: {
    type: 'duration',
    min: 1_000,
    field: 'keepMovedReplicasMs',
    heading: 'Cluster',
    help: `How long a replica that has moved to other nodes is kept before it is deleted; default ${clusterDefaults.keepMovedReplicasMs / 60_000}m`,
  },
  maxFeatureLevel: {
    type: 'integer',
    min: 1,
    heading: 'Advanced',
    help: 'Do not raise the feature level above this, so that an upgrade can be undone',
  },
  adminPasswordFile: {
    type: 'text',
    placeholder: 'file',
    heading: 'Access and TLS',
    help: `The password of the user admin, who is created at the first start; or $${adminPasswordVariable}`,
  },
  logLevel: {
    type: 'choice',
    placeholder: 'level',
    choices: ['debug', 'info', 'warn', 'error', 'silent'],
    heading: 'Advanced',
    help: 'Log level; default info',
  },
  tlsCert: {
    type: 'text',
    placeholder: 'file',
    field: 'tls.cert',
    heading: 'Access and TLS',
    help: 'Certificate for https, mqtts and wss, with --tls-key; a renewed one is loaded automatically',
  },
  tlsKey: {
    type: 'text',
    placeholder: 'file',
    field: 'tls.key',
    heading: 'Access and TLS',
    help: 'Private key for --tls-cert',
  },
  tlsCa: {
    type: 'text',
    placeholder: 'file',
    field: 'tls.ca',
    heading: 'Access and TLS',
    help: 'Private CA of --tls-cert, for commands on this machine',
  },
  standby: {
    type: 'flag',
    heading: 'Storage',
    help: 'If another node uses the store, wait and take over when it has gone; not in a cluster',
  },
  acceptWeakDurability: {
    type: 'flag',
    heading: 'Storage',
    help: 'Accept a database server whose settings may lose confirmed messages',
  },
  acceptStorage: {
    type: 'text',
    placeholder: 'code',
    heading: 'Storage',
    help: 'Start although the store has failed, is empty or belongs to a cluster; the node prints the code when it refuses to start',
  },
  insecure: {
    type: 'flag',
    heading: 'Access and TLS',
    help: 'Listen for clients without TLS on an address that others can reach',
  },
  ...clusterSettingTable,
} as const satisfies SettingTable;

/** The value of a setting. Durations are milliseconds. */
export type SettingValue<S extends SettingSpec> = S extends {
  readonly choices: readonly (infer Choice)[];
}
  ? Choice | undefined
  : OtherValues[Exclude<S['type'], 'choice'>];

interface OtherValues {
  flag: boolean;
  list: readonly string[];
  text: string | undefined;
  integer: number | undefined;
  duration: number | undefined;
}

type Rows = typeof settingTable;
type FieldOf<Name extends keyof Rows> = Rows[Name] extends {
  readonly field: infer Field extends string | false;
}
  ? Field
  : Name;

/** The fields of `NodeSettings` that hold the value of one row each. */
export type SettingFields = {
  readonly [Name in keyof Rows as Exclude<
    FieldOf<Name>,
    false | `${string}.${string}`
  >]?: SettingValue<Rows[Name]>;
};
