/**
 * Server and SDK share these paths. They are separate from the schemas because the SDK loads no
 * schema library.
 */
const segment = encodeURIComponent;

/** Whether a name is absent. As text, `undefined` and `null` would be valid names. */
export const isMissingName = (name: unknown): boolean => name === undefined || name === null;

/** Stands in a path for a missing name. The SDK refuses to send such a path. */
export const missingNameSegment = '{missing name}';

const nameSegment = (name: string) => (isMissingName(name) ? missingNameSegment : segment(name));

export const userPaths = {
  users: '/v1/users',
  user: (username: string) => `/v1/users/${segment(username)}`,
  handover: (username: string) => `/v1/users/${segment(username)}/handover`,
  import: '/v1/imported-users',
  reservation: (username: string) => `/v1/users/${segment(username)}/reservation`,
  sessions: '/v1/sessions',
  refresh: '/v1/sessions/refresh',
  me: '/v1/me',
  rights: '/v1/me/rights',
  password: '/v1/me/password',
} as const;

export const accessPaths = {
  explain: '/v1/access',
  grants: '/v1/grants',
  grant: (username: string, pattern: string) =>
    `/v1/grants/${segment(username)}/${segment(pattern)}`,
  tokens: '/v1/tokens',
  tokensOf: (username: string) => `/v1/users/${segment(username)}/tokens`,
  token: (id: string) => `/v1/tokens/${segment(id)}`,
} as const;

/** The paths that queues and subscriptions have in common, below `root`. */
function groupPaths(root: string) {
  const one = (name: string) => `${root}/${nameSegment(name)}`;
  return {
    all: root,
    one,
    definition: (name: string) => `${one(name)}/definition`,
    updatePreview: (name: string) => `${one(name)}/update-preview`,
    purge: (name: string) => `${one(name)}/purge`,
    pause: (name: string) => `${one(name)}/pause`,
    resume: (name: string) => `${one(name)}/resume`,
    why: (name: string) => `${one(name)}/why`,
    incidents: (name: string) => `${one(name)}/incidents`,
    history: (name: string) => `${one(name)}/history`,
    consumers: (name: string) => `${one(name)}/consumers`,
    workers: (name: string) => `${one(name)}/workers`,
    messages: (name: string) => `${one(name)}/messages`,
    message: (name: string, id: string) => `${one(name)}/messages/${segment(id)}`,
    takeBack: (name: string, id: string) => `${one(name)}/messages/${segment(id)}/take-back`,
    finished: (name: string) => `${one(name)}/finished`,
    receive: (name: string) => `${one(name)}/receive`,
    settle: (name: string) => `${one(name)}/settle`,
    events: (name: string) => `${one(name)}/events`,
    redrive: (name: string) => `${one(name)}/redrive`,
    retry: (name: string) => `${one(name)}/retry`,
    matches: (name: string) => `${one(name)}/matches`,
    deleteMatches: (name: string) => `${one(name)}/delete-matches`,
    postpone: (name: string) => `${one(name)}/postpone`,
    postponement: (name: string) => `${one(name)}/postponement`,
    retryPostponed: (name: string) => `${one(name)}/retry-postponed`,
  } as const;
}
export type GroupPaths = ReturnType<typeof groupPaths>;

export const queuePaths = {
  ...groupPaths('/v1/queues'),
  job: (name: string) => `/v1/queues/${nameSegment(name)}/job`,
  cancel: (name: string) => `/v1/queues/${nameSegment(name)}/cancel`,
  countPrefix: (name: string) => `/v1/queues/${nameSegment(name)}/count-prefix`,
  copy: (name: string) => `/v1/queues/${nameSegment(name)}/copy`,
  cancelPrefix: (name: string) => `/v1/queues/${nameSegment(name)}/cancel-prefix`,
  correct: (name: string, id: string) =>
    `/v1/queues/${nameSegment(name)}/messages/${segment(id)}/correct`,
} as const;
export const subscriptionPaths = {
  ...groupPaths('/v1/subscriptions'),
  seek: (name: string) => `/v1/subscriptions/${nameSegment(name)}/seek`,
} as const;

export const topicPaths = {
  all: '/v1/topics',
  retained: '/v1/retained',
  addresses: '/v1/addresses',
  explain: '/v1/route',
  one: (name: string) => `/v1/topics/${nameSegment(name)}`,
  definition: (name: string) => `/v1/topics/${nameSegment(name)}/definition`,
  updatePreview: (name: string) => `/v1/topics/${nameSegment(name)}/update-preview`,
  deletion: (name: string) => `/v1/topics/${nameSegment(name)}/deletion`,
  purge: (name: string) => `/v1/topics/${nameSegment(name)}/purge`,
  history: (name: string) => `/v1/topics/${nameSegment(name)}/history`,
  messages: (name: string) => `/v1/topics/${nameSegment(name)}/messages`,
} as const;

export const schedulePaths = {
  all: '/v1/schedules',
  times: '/v1/schedule-times',
  one: (name: string) => `/v1/schedules/${nameSegment(name)}`,
  run: (name: string) => `/v1/schedules/${nameSegment(name)}/run`,
} as const;

const clientPath = (username: string, client: string) =>
  `/v1/clients/${segment(username)}/${segment(client)}`;
export const clientPaths = {
  all: '/v1/clients',
  one: clientPath,
  disconnect: (username: string, client: string) => `${clientPath(username, client)}/disconnect`,
} as const;

/** Message paths that name no queue or topic. */
export const messagePaths = {
  all: '/v1/messages',
  one: (id: string) => `/v1/messages/${segment(id)}`,
  end: (id: string) => `/v1/messages/${segment(id)}/end`,
  ends: '/v1/messages/ends',
} as const;

export const pollPaths = { one: (id: string) => `/v1/polls/${segment(id)}` } as const;
/** The request header that gives a receive call its id for `pollPaths`. */
export const pollHeader = 'chasqui-poll';

/**
 * The response header by which a node says that every node of its cluster takes the field `process`
 * in a receive.
 */
export const takesProcessHeader = { name: 'chasqui-takes', value: 'process' } as const;

export const statsPaths = {
  stats: '/v1/stats',
  history: '/v1/history',
  why: '/v1/why',
  incidents: '/v1/incidents',
} as const;
export const feedPaths = {
  feed: '/v1/feed',
  latest: '/v1/feed/latest',
  tickets: '/v1/feed/tickets',
} as const;

export const clusterPaths = {
  cluster: '/v1/cluster',
  events: '/v1/cluster/events',
  contents: '/v1/cluster/contents',
  settings: '/v1/cluster/settings',
  drain: (node: string) => `/v1/cluster/nodes/${segment(node)}/drain`,
  leader: (partition: number) => `/v1/cluster/partitions/${partition}/leader`,
  replaceKey: '/v1/cluster/signing-key/replace',
  healthz: '/healthz',
  readyz: '/readyz',
  metrics: '/metrics',
  openapi: '/openapi.json',
  docs: '/docs',
} as const;
