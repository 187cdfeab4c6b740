// The headings under which `--help` and the forms of the screen list commands and options.
import type { OptionSet } from './option.ts';

/** Headings in their order, each with a pattern for the words below it. The first match wins. */
export type Groups = Readonly<Record<string, RegExp>>;

export const commandGroups: Groups = {
  Start: /^(up|down|ui|demo)$/,
  Messages: /^(queue|topic|sub|schedule)$/,
  Watch: /^(stats|history|message|route|client)$/,
  Access: /^(register|login|logout|whoami|context|user|grant|access|token)$/,
  Operate: /^(serve|cluster|storage|cert|defs)$/,
  More: /./,
};

/** The groups of the verbs of queues, subscriptions and topics. */
export const verbGroups: Groups = {
  Manage: /^(create|update|pause|resume)$/,
  'Send and receive': /^(send|publish|receive|work)$/,
  Inspect: /^(ls|info|why|history|consumers|browse|read|latest|tree|tail)$/,
  Settle: /^(ack|nack|reject|extend|release)$/,
  Repair: /^(retry|redrive|resend|move|seek)$/,
  Delete: /^(delete|clear|purge|rm)$/,
  More: /./,
};

/** The groups of the options of queues and subscriptions. The everyday options have none. */
export const deliveryGroups: Groups = {
  Expiry: /^(ttl|expiredTo)$/,
  Retries: /^(retry|deadTo)/,
  Limits: /^(dedupWindow|dedupUntil|maxBytes|overflow|rate|maxLeased)$/,
  Order: /^(ordered|fairBy)$/,
  Webhook: /^webhook/,
};

/** The groups of the options of `up` and `serve`. The options that a newcomer needs have none. */
export const nodeGroups: Groups = {
  MQTT: /^mqtt/,
  Webhooks: /^webhook/,
  'Access and TLS': /^(registration|adminPassword|allowOrigin|trustedProxies|rateLimit|tls|insecure|localAdmin)/,
  Storage: /^(store|partitions|accept)/,
  Cluster: /^(node$|coordinator|peer|expectNodes|copies|minInSync|cluster)/,
  Advanced: /^(?!(data|listen|nodes|sqs|config)$)/,
};

export const groupOf = (groups: Groups, word: string): string | undefined =>
  Object.keys(groups).find((heading) => groups[heading]!.test(word));

/** Sorts items by their group. Items without a group come first. */
export function byGroup<T>(groups: Groups, items: readonly T[], wordOf: (item: T) => string): T[] {
  const place = (item: T) => Object.keys(groups).indexOf(groupOf(groups, wordOf(item)) ?? '');
  return items.toSorted((a, b) => place(a) - place(b));
}

/** Copies options, gives each its group, and sorts them by it. */
export function inGroups<S extends OptionSet>(groups: Groups, options: S): S {
  const sorted = byGroup(groups, Object.entries(options), ([key]) => key);
  return Object.fromEntries(sorted.map(([key, option]) => [key, { ...option, group: groupOf(groups, key) }])) as S;
}
