type Permission = 'publish' | 'consume' | 'admin' | 'watch';
/** The permission that an operation requires. */
type Need =
  | 'nothing'
  | 'an account'
  /** A logged-in user, not a service token. */
  | 'a session'
  | 'to be an admin'
  | 'to create'
  | 'to subscribe'
  | 'to read the topic'
  /** The row has a rule of its own. */
  | 'its rule'
  /** `see` needs any permission on the record. Otherwise the named one is needed. */
  | 'see'
  | Permission;

/** The words by which the OpenAPI document describes each permission. */
const sentences: Readonly<Record<Need, RegExp>> = {
  nothing: /^anyone\b/,
  'an account': /^any signed-in user\b/,
  'a session': / not with a (?:service )?token$/,
  'to be an admin': /^an admin\b/,
  'to create': /^any signed-in user, who becomes its owner$/,
  'to subscribe': /^any signed-in user, who becomes its owner$/,
  'its rule': /\b(?:queue|subscription)\b/,
  see: /^any signed-in user$/,
  publish: /^any signed-in user$/,
  'to read the topic': /^any signed-in user$/,
  watch: /^a user who may watch /,
  consume:
    /^(?:.* any signed-in user if it is shared|the holder of the leases|.*a user who may read .*)$/,
  admin: /^the owner of the \w+ or an admin$/,
};

/** The names under test, and the ids of one message in the queue and one in the subscription. */
export interface Things {
  readonly queue: string;
  readonly topic: string;
  readonly subscription: string;
  readonly queued: string;
  readonly published: string;
}

interface Row {
  readonly needs: Need;
  readonly rule?: (caller: Caller, isPrivate: boolean) => boolean;
  /** Overrides the name in the path. */
  readonly name?: (things: Things, caller: string) => string;
  readonly query?: (things: Things) => string;
  readonly json?: (things: Things) => unknown;
  /** The error code that a permitted caller gets. A list allows another code in a cluster. */
  readonly errorCode?: string | readonly string[];
  /** The error code for a refused caller, if it reveals less than `forbidden`. */
  readonly refusal?: string;
  /** The response is an endless stream. */
  readonly isEndless?: true;
  /** A permitted call would end the sessions of all callers. */
  readonly logsAllOut?: true;
}

const credentials = { username: 'nobody-else', password: 'guessed wrong' };
const noSuchNode = ['node_not_found', 'node_alone'];
const messages = { messages: [{ payload: 1 }] };
const groupRows = (noun: 'Queue' | 'Subscription'): Record<string, Row> => ({
  [`receiveFrom${noun}`]: { needs: 'consume', json: () => ({ waitMs: 0 }) },
  [`settle${noun}`]: { needs: 'consume', json: () => ({ ack: ['no lease'] }) },
  [`list${noun}Consumers`]: { needs: 'see' },
  [`list${noun}Workers`]: { needs: 'consume' },
  [`list${noun}Incidents`]: { needs: 'see' },
  [`explain${noun}`]: { needs: 'see' },
  [`${noun.toLowerCase()}History`]: { needs: 'see' },
  [`browse${noun}`]: { needs: 'consume' },
  [`browseFinishedOf${noun}`]: { needs: 'consume' },
  [`follow${noun}`]: { needs: 'consume', isEndless: true },
  [`retry${noun}`]: { needs: 'admin', json: () => ({}) },
  [`redrive${noun}`]: { needs: 'admin', json: () => ({}) },
  [`pause${noun}`]: { needs: 'admin' },
  [`resume${noun}`]: { needs: 'admin' },
  [`get${noun}`]: { needs: 'see' },
  [`get${noun}Definition`]: { needs: 'see' },
  [`update${noun}`]: { needs: 'admin', json: () => ({ leaseMs: 2_000 }) },
  [`preview${noun}Update`]: { needs: 'admin' },
  [`takeBack${noun}Message`]: { needs: 'admin', json: () => ({}), errorCode: 'not_leased' },
  [`delete${noun}Message`]: { needs: 'admin' },
  [`list${noun}Matches`]: { needs: 'consume' },
  [`get${noun}Postponement`]: { needs: 'consume' },
  [`postpone${noun}Matches`]: {
    ...withBoth(mayManageAnd('consume')),
    json: () => ({ search: 'nothing', forMs: 1 }),
  },
  [`retryPostponedOf${noun}`]: withBoth(mayManageAnd('consume')),
  [`delete${noun}Matches`]: {
    ...withBoth(mayManageAnd('consume')),
    json: () => ({
      state: 'dead',
      search: 'nothing',
      ids: ['1-1'],
      newestAt: '2030-01-31T12:00:00Z',
    }),
  },
  [`purge${noun}`]: { needs: 'admin', json: () => ({}) },
  [`delete${noun}`]: { needs: 'admin' },
});

const has = (needs: Need) => (caller: Caller, isPrivate: boolean) =>
  isPermitted(caller, needs, isPrivate);
/** A token needs `admin` and another permission for these operations. */
const withBoth = (rule: NonNullable<Row['rule']>): Row => ({
  needs: 'its rule',
  rule: (caller, isPrivate) =>
    caller.isToken ? caller.permission === 'all' : rule(caller, isPrivate),
});
const mayManageAnd = (needs: Need) => (caller: Caller, isPrivate: boolean) =>
  has('admin')(caller, isPrivate) && has(needs)(caller, isPrivate);
const scheduleOf = ({ queue }: Pick<Things, 'queue'>) => ({
  name: queue,
  queue,
  cron: '@yearly',
  message: { payload: 1 },
});
/** The permissions to a schedule are those to its queue. */
const scheduleRows: Record<string, Row> = {
  listSchedules: { needs: 'an account' },
  scheduleTimes: { needs: 'an account', errorCode: 'invalid_options' },
  createSchedule: { ...withBoth(has('publish')), json: scheduleOf, errorCode: 'schedule_exists' },
  getSchedule: {
    needs: 'its rule',
    rule: (caller, isPrivate) =>
      has('consume')(caller, isPrivate) ||
      (caller.isToken === true && caller.permission === 'admin'),
  },
  updateSchedule: {
    ...withBoth(({ is }) => is !== undefined),
    json: () => ({ message: { payload: 2 } }),
  },
  runSchedule: withBoth(mayManageAnd('publish')),
  deleteSchedule: { needs: 'its rule', rule: has('admin') },
};

/** One row for each operation id of the OpenAPI document. */
const table: Readonly<Record<string, Row>> = {
  healthz: { needs: 'nothing' },
  readyz: { needs: 'nothing' },
  metrics: { needs: 'nothing' },
  openapi: { needs: 'nothing' },
  register: {
    needs: 'nothing',
    json: () => ({ ...credentials, username: 'admin' }),
    errorCode: 'user_exists',
  },
  importUser: {
    needs: 'to be an admin',
    json: () => ({ username: 'admin', passwordHash: `$6$${'A'.repeat(16)}$${'A'.repeat(86)}==` }),
    errorCode: 'user_exists',
  },
  logIn: { needs: 'nothing', json: () => credentials, errorCode: 'invalid_credentials' },
  refresh: {
    needs: 'nothing',
    json: () => ({ refreshToken: 'x' }),
    errorCode: 'invalid_refresh_token',
  },
  me: { needs: 'an account' },
  brokerCauses: { needs: 'an account' },
  brokerIncidents: { needs: 'an account' },
  stats: { needs: 'an account' },
  cluster: { needs: 'an account' },
  changePassword: {
    needs: 'a session',
    json: () => ({ currentPassword: 'guessed wrong', newPassword: 'guessed wrong' }),
    errorCode: 'invalid_credentials',
  },
  myRights: { needs: 'an account' },
  listUsers: { needs: 'to be an admin' },
  getUser: { needs: 'to be an admin', errorCode: 'user_not_found' },
  updateUser: {
    needs: 'to be an admin',
    json: () => ({ disabled: true }),
    errorCode: 'user_not_found',
  },
  deleteUser: { needs: 'to be an admin', errorCode: 'user_not_found' },
  freeUserName: { needs: 'to be an admin', errorCode: 'user_not_found' },
  handOver: { needs: 'to be an admin', json: () => ({ to: 'admin' }), errorCode: 'user_not_found' },
  explainAccess: {
    needs: 'to be an admin',
    query: () => '?username=nobody&action=send&name=x',
    errorCode: 'user_not_found',
  },
  listGrants: { needs: 'to be an admin' },
  grant: {
    needs: 'to be an admin',
    json: () => ({ rights: ['admin'] }),
    errorCode: 'user_not_found',
  },
  revoke: { needs: 'to be an admin' },
  clusterEvents: { needs: 'to be an admin' },
  partitionContents: { needs: 'an account' },
  clusterSettings: { needs: 'an account' },
  history: { needs: 'an account' },
  updateClusterSettings: { needs: 'to be an admin', json: () => ({ closed: false, copies: 1 }) },
  drainNode: { needs: 'to be an admin', errorCode: noSuchNode },
  undrainNode: { needs: 'to be an admin', errorCode: noSuchNode },
  moveLeader: { needs: 'to be an admin', json: () => ({ node: 'nowhere' }), errorCode: noSuchNode },
  replaceSigningKey: { needs: 'to be an admin', logsAllOut: true },
  listClients: { needs: 'a session' },
  getClient: { needs: 'to be an admin', errorCode: 'client_not_found' },
  disconnectClient: { needs: 'to be an admin', errorCode: 'client_not_found' },
  deleteClient: { needs: 'to be an admin', errorCode: 'client_not_found' },
  listUserTokens: { needs: 'to be an admin', errorCode: 'user_not_found' },
  listServiceTokens: { needs: 'a session' },
  createServiceToken: {
    needs: 'a session',
    json: () => ({ name: 'mine', pattern: '*', rights: ['admin'] }),
  },
  deleteServiceToken: { needs: 'a session', errorCode: 'token_not_found' },
  listQueues: { needs: 'an account' },
  listTopics: { needs: 'an account' },
  listSubscriptions: { needs: 'an account' },
  createQueue: {
    needs: 'to create',
    json: ({ queue }) => ({ name: queue }),
    errorCode: 'queue_exists',
  },
  createTopic: {
    needs: 'to create',
    json: ({ topic }) => ({ name: topic }),
    errorCode: 'topic_exists',
  },
  sendMessages: { needs: 'publish', json: ({ queue }) => ({ messages: [{ queue, payload: 1 }] }) },
  sendToQueue: { needs: 'publish', json: () => messages },
  getMessage: { needs: 'consume', refusal: 'message_not_found' },
  waitForMessage: { needs: 'consume', refusal: 'message_not_found' },
  waitForMessages: {
    needs: 'consume',
    json: ({ queued }) => ({ ids: [queued] }),
    refusal: 'message_not_found',
  },
  findJob: {
    needs: 'its rule',
    rule: (caller, isPrivate) =>
      has('consume')(caller, isPrivate) || has('publish')(caller, isPrivate),
    query: () => '?dedupId=a',
  },
  cancelJob: {
    needs: 'its rule',
    rule: (caller, isPrivate) =>
      has('admin')(caller, isPrivate) || has('publish')(caller, isPrivate),
    json: () => ({ dedupId: 'a' }),
    errorCode: 'invalid_options',
  },
  countPrefix: {
    ...withBoth(mayManageAnd('consume')),
    query: () => '?prefix=a',
    errorCode: 'invalid_options',
  },
  cancelPrefix: {
    ...withBoth(mayManageAnd('consume')),
    json: () => ({ prefix: 'a' }),
    errorCode: 'invalid_options',
  },
  sendCopies: {
    needs: 'its rule',
    rule: has('consume'),
    json: ({ queue, queued }) => ({ to: `${queue}-missing`, ids: [queued] }),
    errorCode: 'queue_not_found',
  },
  correctQueueMessage: { ...withBoth(mayManageAnd('publish')), json: () => messages },
  endPoll: { needs: 'an account' },
  feed: { needs: 'watch', query: ({ queue }) => `?queue=${queue}` },
  latestMessages: { needs: 'consume', query: ({ queue }) => `?queue=${queue}` },
  createFeedTicket: { needs: 'watch', json: ({ subscription }) => ({ subscription }) },
  getTopic: { needs: 'see' },
  getTopicDefinition: { needs: 'see' },
  topicHistory: {
    needs: 'see',
    rule: (caller, isPrivate) => caller.permission !== 'see' && has('see')(caller, isPrivate),
  },
  explainRoute: { needs: 'see', query: ({ topic }) => `?address=${topic}` },
  readRetained: { needs: 'to read the topic', query: ({ topic }) => `?filter=${topic}` },
  listAddresses: { needs: 'to read the topic', query: ({ topic }) => `?under=${topic}` },
  readTopic: { needs: 'to read the topic' },
  publishToTopic: { needs: 'publish', json: () => messages },
  updateTopic: { needs: 'admin', json: () => ({ retentionMs: 2_000 }) },
  purgeTopic: { needs: 'admin' },
  previewTopicUpdate: { needs: 'admin' },
  previewTopicDeletion: { needs: 'admin' },
  putSubscription: {
    needs: 'to subscribe',
    name: ({ subscription }, caller) => `${subscription}-of-${caller}`,
    json: ({ topic }) => ({ filter: `${topic}/#` }),
  },
  seekSubscription: { needs: 'admin', json: () => ({ to: 'latest' }) },
  ...scheduleRows,
  ...groupRows('Queue'),
  ...groupRows('Subscription'),
  // Comes last, because a subscription needs the topic.
  deleteTopic: { needs: 'admin', errorCode: 'topic_in_use' },
  logOut: { needs: 'a session' },
};

/** The caller in a test: a user, or a program with a token of the owner or of an admin. */
export interface Caller {
  readonly name: string;
  readonly ask: Ask;
  readonly is?: 'admin' | 'owner';
  /** The permission of the caller's grant or token. */
  readonly permission?: Permission | 'see' | 'all';
  readonly isToken?: boolean;
}

export type Ask = (
  method: string,
  path: string,
  options?: { json?: unknown },
) => Promise<RestResponse>;
interface RestResponse {
  readonly status: number;
  // biome-ignore lint/suspicious/noExplicitAny: of every operation
  readonly body: any;
}

interface Operation {
  readonly operationId: string;
  readonly description: string;
}

/** One operation, on things that are private, or have default options. */
export interface PermissionCase {
  readonly name: string;
  readonly isPrivate: boolean;
  isPermitted(caller: Caller): boolean;
  /** Calls the operation. `refused` means that the caller lacks a permission. */
  ask(
    caller: Caller,
    things: Things,
  ): Promise<{ readonly refused: boolean; readonly isGood: boolean; readonly code: string }>;
}

/**
 * Lists all operations of the document. Throws if the table lacks one or disagrees with the
 * document.
 */
export function permissionCases(document: object): PermissionCase[] {
  const { paths } = document as { paths: Record<string, Record<string, Operation>> };
  const operations = new Map(
    Object.entries(paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, operation]) => [
        operation.operationId,
        { method, path, ...operation },
      ]),
    ),
  );
  for (const id of operations.keys()) {
    if (!(id in table)) {
      throw new Error(`Nobody says who may call ${id}.`);
    }
  }
  return Object.entries(table).flatMap(([id, row]) => {
    const { method, path, description } = operations.get(id)!;
    const said = description.split('Permission: ')[1]!.replace(/\.$/, '');
    if (!sentences[row.needs].test(said)) {
      throw new Error(`${id} needs ${row.needs}, and the document says: ${said}`);
    }
    const isAboutThings = !/^(?:nothing|an? (?:account|session)|to be an admin|to create)$/.test(
      row.needs,
    );
    return (isAboutThings ? [false, true] : [false]).map((isPrivate) => ({
      name: `${id}${isPrivate ? ' of something private' : ''}`,
      isPrivate,
      isPermitted: (caller) => (row.rule ?? has(row.needs))(caller, isPrivate),
      ask: async (caller, things) => {
        if ((row.isEndless || row.logsAllOut) && isPermitted(caller, row.needs, isPrivate)) {
          return { refused: false, isGood: true, code: '' };
        }
        const json = row.json && { json: row.json(things) };
        const target =
          fillPath(path, things, row.name?.(things, caller.name)) + (row.query?.(things) ?? '');
        const { status, body } = await caller.ask(method.toUpperCase(), target, json);
        const code = (body?.results ?? body?.refused)?.[0]?.error?.code ?? body?.code;
        const refused =
          code !== undefined && ['unauthenticated', 'forbidden', row.refusal].includes(code);
        return {
          refused,
          isGood: status < 300 || [row.errorCode].flat().includes(code),
          code: `${status} ${code}`,
        };
      },
    }));
  });
}

/**
 * The expected decision. It follows the documentation and does not use the broker's access table.
 */
function isPermitted(caller: Caller, needs: Need, isPrivate: boolean): boolean {
  const { name, is, permission, isToken } = caller;
  if (needs === 'nothing') {
    return true;
  }
  if (name === 'nobody') {
    return false;
  }
  if (needs === 'an account') {
    return true;
  }
  if (isToken) {
    return isPermittedToToken(permission, needs);
  }
  if (needs === 'to be an admin') {
    return is === 'admin';
  }
  if (needs === 'a session' || needs === 'to create') {
    return true;
  }
  const isForTopic = needs === 'to subscribe' || needs === 'to read the topic';
  const needed = isForTopic ? 'consume' : needs;
  const isOpen = !isPrivate && (isForTopic || needs === 'see' || needs === 'publish');
  const hasPermission =
    permission !== undefined && (needed === 'see' || includes(permission, needed));
  return is !== undefined || hasPermission || isOpen;
}

/** A token of somebody who may do everything with the thing. */
function isPermittedToToken(permission: Caller['permission'], needs: Need): boolean {
  if (permission === undefined || needs === 'a session' || needs === 'to be an admin') {
    return false;
  }
  if (permission === 'all' || needs === 'see') {
    return true;
  }
  const needed = needs === 'to read the topic' ? 'consume' : needs;
  return includes(permission, needed) || (needs === 'to create' && permission === 'admin');
}

const includes = (permission: string, needs: Need): boolean =>
  permission === needs || (permission === 'consume' && needs === 'watch');

function fillPath(path: string, things: Things, name: string | undefined): string {
  // A schedule has the name of its queue.
  const kind = /^\/v1\/(queue|topic|subscription)s\//.exec(
    path.replace('/schedules/', '/queues/'),
  )?.[1] as 'queue' | 'topic' | 'subscription' | undefined;
  const values: Readonly<Record<string, string>> = {
    name: name ?? (kind === undefined ? 'nowhere' : things[kind]),
    id: kind === 'subscription' ? things.published : things.queued,
    username: 'nowhere',
    pattern: 'thing',
    partition: '1',
    token: 'none',
    client: 'none',
  };
  return path.replaceAll(/\{(\w+)\}/g, (_, key: string) => values[key]!);
}

/**
 * Creates the queue, topic and subscription. Tokens and grants cover all names that begin with
 * `thing`.
 */
export async function makeThings(owner: Ask, name: string, isPrivate: boolean): Promise<Things> {
  const queue = `thing-${name}`;
  const topic = `thing-${name}`;
  const subscription = `thing-${name}`;
  const made = async (
    method: string,
    path: string,
    json: unknown,
  ): Promise<RestResponse['body']> => {
    const { status, body } = await owner(method, path, { json });
    if (status !== 201) {
      throw new Error(`${method} ${path}: ${JSON.stringify(body)}`);
    }
    return body;
  };
  await made('POST', '/v1/queues', { name: queue, private: isPrivate });
  await made('POST', '/v1/topics', { name: topic, private: isPrivate });
  await made('PUT', `/v1/subscriptions/${subscription}`, {
    filter: `${topic}/#`,
    private: isPrivate,
  });
  await made('POST', '/v1/schedules', scheduleOf({ queue }));
  const idOf = async (path: string) => (await made('POST', path, messages)).results[0].id;
  return {
    queue,
    topic,
    subscription,
    queued: await idOf(`/v1/queues/${queue}/messages`),
    published: await idOf(`/v1/topics/${topic}/messages`),
  };
}

/**
 * Creates one caller of each kind. `as` logs a user in. `withToken` calls with a token, or without
 * one for `null`.
 */
export async function makeCallers(
  as: (username: string) => Promise<Ask>,
  withToken: (token: string | null) => Ask,
): Promise<Caller[]> {
  const admin = await as('admin');
  const owner = await as('owner');
  const callers: Caller[] = [
    { name: 'nobody', ask: withToken(null) },
    { name: 'admin', ask: admin, is: 'admin' },
    { name: 'owner', ask: owner, is: 'owner' },
    { name: 'other', ask: await as('other') },
  ];
  for (const permission of ['publish', 'consume', 'admin', 'watch'] as const) {
    const name = `granted-${permission}`;
    callers.push({ name, ask: await as(name), permission });
    await admin('PUT', `/v1/grants/${name}/thing*`, { json: { rights: [permission] } });
  }
  for (const permission of ['publish', 'consume', 'admin', 'watch', undefined] as const) {
    const name = `token-${permission ?? 'for-others'}`;
    const wish = permission
      ? { pattern: 'thing*', rights: [permission] }
      : { pattern: 'others*', rights: ['publish', 'consume'] };
    const { token } = (await owner('POST', '/v1/tokens', { json: { name, ...wish } })).body;
    callers.push({ name, ask: withToken(token), isToken: true, ...(permission && { permission }) });
  }
  const monitor = { name: 'monitor', pattern: '*', rights: [] };
  const seeing = (await admin('POST', '/v1/tokens', { json: monitor })).body.token;
  callers.push({ name: 'token-see', ask: withToken(seeing), isToken: true, permission: 'see' });
  const all = { name: 'everything', pattern: '*', rights: ['publish', 'consume', 'admin'] };
  const { token } = (await admin('POST', '/v1/tokens', { json: all })).body;
  callers.push({ name: 'token-of-admin', ask: withToken(token), isToken: true, permission: 'all' });
  return callers;
}
