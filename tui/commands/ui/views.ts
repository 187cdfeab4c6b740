/**
 * The terminal UI's views, in the order of their shortcut keys from `0`. `home` lists queues and subscriptions, and
 * `cluster` lists nodes. `contexts` lists local data and needs no node.
 */
export const views = ['home', 'queues', 'topics', 'subscriptions', 'cluster', 'users', 'contexts'] as const;
export type ViewName = (typeof views)[number];

export const firstView: ViewName = 'queues';
