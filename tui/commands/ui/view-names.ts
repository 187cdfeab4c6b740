/**
 * The terminal UI's views, in the order of their shortcut keys from `0`. `home` lists queues and
 * subscriptions, `cluster` lists nodes, and `contexts` lists saved connections.
 */
export const views = [
  'home',
  'queues',
  'topics',
  'subscriptions',
  'cluster',
  'users',
  'contexts',
  'events',
  'clients',
  'schedules',
] as const;
export type ViewName = (typeof views)[number];

/** The views that the screen calls by another word, by that word. */
export const shownNames = { map: 'flow', subs: 'subscriptions', mqtt: 'clients' } as const;
