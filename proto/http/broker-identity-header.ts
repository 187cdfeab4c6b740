/** The response header by which a node names its broker, also to callers without credentials. */
export const identityHeader = 'chasqui-broker';

/**
 * The facts that tell one broker from another. A restored backup has the cluster id of its
 * original, so the timeline counts too. An access token names only the cluster id.
 */
export interface BrokerIdentity {
  /** The cluster id. Empty while a starting node waits for its store or its cluster. */
  readonly cluster: string;
  readonly timeline?: string;
  /** The cluster's feature level. The SDK of release 0.9.0 reads it. */
  readonly level?: number;
}

/** The timeline that a single node shows. No cluster has it. */
export const standaloneTimeline = 'standalone';

/** The reasons why a client does not use a learned address, for error messages. */
export const distrustReasons = {
  otherBroker: 'it belongs to another broker',
  otherTimeline: 'it is on another timeline, as after a restore or a recovery',
  starting: 'it has not joined its cluster',
  nothingKnown: 'its broker cannot be checked before a configured address has responded',
} as const;

/** Formats an identity for the header, and for a saved context. */
export function identityText({ cluster, timeline, level }: BrokerIdentity): string {
  const text = `cluster=${cluster}`;
  return timeline === undefined ? text : `${text}&timeline=${timeline}&level=${level}`;
}

export function parseIdentity(text: string): BrokerIdentity {
  const fields = new URLSearchParams(text);
  const cluster = fields.get('cluster') ?? '';
  const timeline = fields.get('timeline');
  const level = Number(fields.get('level'));
  return timeline === null ? { cluster } : { cluster, timeline, level };
}
