import type { AnyCommand } from './command.ts';
import type { GroupKind } from './groups/group-kind.ts';

type Load = () => Promise<AnyCommand>;
type Loaders = Record<string, Load>;

/**
 * Builds lazy loaders for the commands `chasqui NOUN VERB`, from a module that exports one command
 * per verb.
 */
function from<Verb extends string>(
  noun: string,
  module: () => Promise<Record<NoInfer<Verb>, AnyCommand>>,
  ...verbs: Verb[]
): Loaders {
  return Object.fromEntries(
    verbs.map((verb) => [`${noun} ${verb}`.trim(), async () => (await module())[verb]]),
  );
}

/**
 * Returns a function that registers shared commands for one kind: queues, subscriptions or topics.
 */
function sharedWith<Kind>(noun: string, kind: () => Promise<Kind>) {
  return <Verb extends string>(
    module: () => Promise<Record<NoInfer<Verb>, (kind: Kind) => AnyCommand>>,
    ...verbs: Verb[]
  ): Loaders =>
    Object.fromEntries(
      verbs.map((verb) => [`${noun} ${verb}`, async () => (await module())[verb](await kind())]),
    );
}

const resources = () => import('./resource-commands.ts');
const histories = () => import('./stats/history.ts');
const takingBack = () => import('./groups/take-back.ts');
const queues = () => import('./queues/queue-commands.ts');
const topics = () => import('./topics/topic-commands.ts');
const subs = () => import('./subscriptions/subscription-commands.ts');
const schedules = () => import('./schedules/schedule-commands.ts');
const users = () => import('./users/user-commands.ts');
const queueKind = async () => (await queues()).queueKind;

function groupCommands(noun: string, kind: () => Promise<GroupKind>): Loaders {
  const shared = sharedWith(noun, kind);
  const manage = () => import('./groups/purge-pause-delete-commands.ts');
  return {
    ...shared(resources, 'ls', 'info', 'update', 'rm'),
    ...shared(() => import('./diagnosis/group-why.ts'), 'why'),
    ...shared(histories, 'history'),
    ...shared(manage, 'purge', 'pause', 'resume'),
    ...shared(() => import('./groups/consumers.ts'), 'consumers'),
    ...shared(() => import('./groups/receive.ts'), 'receive'),
    ...shared(
      () => import('./groups/settle-commands.ts'),
      'ack',
      'nack',
      'reject',
      'extend',
      'release',
    ),
    ...shared(() => import('./groups/browse.ts'), 'browse'),
    [`${noun} delete`]: async () => (await manage()).deleteMessages(await kind()),
    ...shared(() => import('./groups/redrive.ts'), 'redrive', 'retry'),
    ...shared(() => import('./groups/postpone.ts'), 'postpone'),
    [`${noun} take-back`]: async () => (await takingBack()).takeBack(await kind()),
    ...shared(() => import('./groups/resend.ts'), 'resend'),
    ...shared(() => import('./feed/tail-command.ts'), 'tail'),
    ...shared(() => import('./groups/work.ts'), 'work'),
  };
}

/**
 * All commands, in the order of the help page. They load on demand, which keeps each start of
 * `chasqui` fast.
 */
const registry: Readonly<Loaders> = {
  up: async () => (await import('./up/up.ts')).up,
  down: async () => (await import('./up/down.ts')).down,
  serve: async () => (await import('./serve/serve.ts')).serve,
  ui: async () => (await import('./ui/ui.ts')).ui,
  ...from(
    '',
    () => import('./session/register-and-login-commands.ts'),
    'register',
    'login',
    'logout',
    'whoami',
  ),
  ...sharedWith('queue', queueKind)(resources, 'create'),
  ...from('queue', queues, 'send'),
  ...groupCommands('queue', queueKind),
  ...from('queue', () => import('./queues/move.ts'), 'move'),
  ...from('queue', () => import('./queues/job-commands.ts'), 'find', 'cancel'),
  ...sharedWith('topic', async () => (await topics()).topicKind)(
    resources,
    'create',
    'ls',
    'info',
    'update',
    'rm',
  ),
  'topic history': async () => (await histories()).history((await topics()).topicKind),
  ...from('topic', topics, 'purge', 'publish', 'read', 'latest', 'clear', 'tail'),
  ...from('topic', () => import('./topics/tree.ts'), 'tree'),
  ...from('sub', subs, 'create', 'seek'),
  ...groupCommands('sub', async () => (await subs()).subscriptionKind),
  ...from('schedule', schedules, 'create', 'ls', 'info', 'update', 'pause', 'resume', 'run', 'rm'),
  'route explain': async () => (await import('./explain/route-explain-command.ts')).explain,
  ...from(
    'client',
    () => import('./mqtt/client-commands.ts'),
    'ls',
    'info',
    'disconnect',
    'rm',
    'prune',
  ),
  'message status': async () => (await import('./messages/status.ts')).status,
  'message wait': async () => (await import('./messages/wait.ts')).wait,
  why: async () => (await import('./diagnosis/why.ts')).why,
  ...from(
    'cause',
    () => import('./diagnosis/act-on-cause-commands.ts'),
    'retry',
    'redrive',
    'pause',
    'resume',
  ),
  stats: async () => (await import('./stats/stats.ts')).stats,
  history: async () => (await histories()).history(),
  'cluster status': async () => (await import('./cluster/status.ts')).status,
  'cluster events': async () => (await import('./cluster/events.ts')).events,
  'cluster settings': async () => (await import('./cluster/settings.ts')).settings,
  'cluster drain': async () => (await import('./cluster/drain.ts')).drain,
  'cluster lead': async () => (await import('./cluster/transfer-leadership.ts')).lead,
  'cluster replace-key': async () => (await import('./cluster/replace-signing-key.ts')).replaceKey,
  'cluster recover': async () => (await import('./cluster/recover.ts')).recover,
  'cluster replace-secret': async () => (await import('./cluster/replace-secret.ts')).replaceSecret,
  'storage info': async () => (await import('./storage/info.ts')).info,
  'storage verify': async () => (await import('./storage/verify.ts')).verify,
  'storage copy': async () => (await import('./storage/copy.ts')).copy,
  'storage backup': async () => (await import('./storage/backup.ts')).backup,
  'storage restore': async () => (await import('./storage/restore.ts')).restore,
  'storage set-aside': async () => (await import('./storage/set-aside.ts')).setAside,
  'storage renew': async () => (await import('./storage/renew-store-identity.ts')).renew,
  'cert dev': async () => (await import('./cert/dev.ts')).dev,
  ...from(
    'user',
    users,
    'ls',
    'create',
    'disable',
    'enable',
    'handover',
    'promote',
    'demote',
    'passwd',
  ),
  ...from('user', users, 'info', 'quota', 'rm', 'free'),
  ...from('grant', () => import('./grant/grant-commands.ts'), 'ls', 'add', 'rm'),
  ...from('access', () => import('./grant/grant-commands.ts'), 'explain'),
  ...from('token', () => import('./token/token-commands.ts'), 'ls', 'create', 'rm'),
  ...from('defs', () => import('./definitions/defs-commands.ts'), 'export', 'diff', 'apply'),
  ...from(
    'context',
    () => import('./contexts/context-commands.ts'),
    'ls',
    'use',
    'add',
    'mark',
    'rm',
  ),
  demo: async () => (await import('./demo/demo.ts')).demo,
  completion: async () =>
    (await import('./completion/completion.ts')).completionCommand(loadCommands, nouns),
};

/** The description of each command group, such as `queue`, for the top-level help page. */
export const nouns: Readonly<Record<string, string>> = {
  queue: 'Create and inspect queues, send, receive and settle',
  topic: 'Create and inspect pub/sub topics, publish and read',
  sub: 'Subscribe to topics, receive and settle',
  schedule: 'Send a recurring message, by cron or at an interval',
  route: 'See where a message would go',
  client: 'Inspect, disconnect and delete MQTT clients',
  message: 'Follow single messages',
  cause: 'Retry, redrive or pause everything that one cause affects',
  cluster: 'Inspect and manage nodes and replicas',
  storage: 'The store of a node',
  cert: 'Certificates for TLS between nodes',
  user: 'Manage user accounts',
  grant: 'Permissions on queues, topics and subscriptions',
  access: 'See why a user may or may not do something',
  token: 'Tokens with limited permissions, for programs',
  defs: 'All definitions as a file: export, compare, apply',
  context: 'Saved connections',
};

/** The names of all commands, such as `queue send`. */
export const commandNames: readonly string[] = Object.keys(registry);

const load = (names: readonly string[]) => Promise.all(names.map((name) => registry[name]!()));

/**
 * Imports the CLI commands whose names consist only of these words, or all commands if `words` is
 * omitted.
 */
export function loadCommands(words?: readonly string[]): Promise<AnyCommand[]> {
  if (words === undefined) {
    return load(commandNames);
  }
  return load(commandNames.filter((name) => name.split(' ').every((word) => words.includes(word))));
}

/** Imports the commands that the help page or the usage error for this command line can show. */
export function loadCommandsForHelp(argv: readonly string[]): Promise<AnyCommand[]> {
  const [first = '', second] = argv[0] === 'help' ? argv.slice(1) : argv;
  const named = commandNames.find((name) => name === first || name === `${first} ${second}`);
  if (named !== undefined) {
    return load([named]);
  }
  // The first page lists the commands that have no noun. For a noun, it needs only the description.
  const mayBeFirstPage = !Object.hasOwn(nouns, first);
  return load(
    commandNames.filter((name) =>
      name.includes(' ') ? argv.includes(name.split(' ')[0]!) : mayBeFirstPage,
    ),
  );
}
