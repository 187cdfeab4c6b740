import type { AnyCommand } from './command.ts';
import type { GroupKind } from './group/group-kind.ts';

type Load = () => Promise<AnyCommand>;
type Verbs = Readonly<Record<string, () => Promise<(kind: GroupKind) => AnyCommand>>>;

/** Management verbs that queues and subscriptions share. */
const managing: Verbs = {
  info: async () => (await import('./group/manage-commands.ts')).info,
  update: async () => (await import('./group/manage-commands.ts')).update,
  rm: async () => (await import('./group/manage-commands.ts')).rm,
  purge: async () => (await import('./group/manage-commands.ts')).purge,
  pause: async () => (await import('./group/manage-commands.ts')).pause,
  resume: async () => (await import('./group/manage-commands.ts')).resume,
  consumers: async () => (await import('./group/manage-commands.ts')).consumers,
};
const receiving: Verbs = {
  receive: async () => (await import('./group/receive.ts')).receive,
  ack: async () => (await import('./group/settle-commands.ts')).ack,
  nack: async () => (await import('./group/settle-commands.ts')).nack,
  reject: async () => (await import('./group/settle-commands.ts')).reject,
  extend: async () => (await import('./group/settle-commands.ts')).extend,
  release: async () => (await import('./group/settle-commands.ts')).release,
  browse: async () => (await import('./group/browse.ts')).browse,
  delete: async () => (await import('./group/manage-commands.ts')).deleteMessages,
  redrive: async () => (await import('./group/redrive.ts')).redrive,
  tail: async () => (await import('./feed/tail-command.ts')).tail,
  work: async () => (await import('./group/work.ts')).work,
};

const kinds = {
  queue: async () => (await import('./queue/queue-commands.ts')).queueKind,
  sub: async () => (await import('./sub/sub-commands.ts')).subscriptionKind,
};

function groupCommands(noun: keyof typeof kinds, verbs: Verbs): Record<string, Load> {
  return Object.fromEntries(
    Object.entries(verbs).map(([verb, load]) => [`${noun} ${verb}`, async () => (await load())(await kinds[noun]())]),
  );
}

/** All commands, in the order of the help page. They load on demand, which keeps each start of `chasqui` fast. */
const registry: Readonly<Record<string, Load>> = {
  up: async () => (await import('./up/up.ts')).up,
  down: async () => (await import('./up/down.ts')).down,
  serve: async () => (await import('./serve/serve.ts')).serve,
  ui: async () => (await import('./ui/ui.ts')).ui,
  register: async () => (await import('./session/session-commands.ts')).register,
  login: async () => (await import('./session/session-commands.ts')).login,
  logout: async () => (await import('./session/session-commands.ts')).logout,
  whoami: async () => (await import('./session/session-commands.ts')).whoami,
  'queue create': async () => (await import('./queue/queue-commands.ts')).create,
  'queue ls': async () => (await import('./queue/queue-commands.ts')).ls,
  ...groupCommands('queue', managing),
  'queue send': async () => (await import('./queue/queue-commands.ts')).send,
  ...groupCommands('queue', receiving),
  'topic create': async () => (await import('./topic/topic-commands.ts')).create,
  'topic ls': async () => (await import('./topic/topic-commands.ts')).ls,
  'topic info': async () => (await import('./topic/topic-commands.ts')).info,
  'topic update': async () => (await import('./topic/topic-commands.ts')).update,
  'topic rm': async () => (await import('./topic/topic-commands.ts')).rm,
  'topic purge': async () => (await import('./topic/topic-commands.ts')).purge,
  'topic publish': async () => (await import('./topic/topic-commands.ts')).publish,
  'topic read': async () => (await import('./topic/topic-commands.ts')).read,
  'topic tail': async () => (await import('./topic/topic-commands.ts')).tail,
  'sub create': async () => (await import('./sub/sub-commands.ts')).create,
  'sub seek': async () => (await import('./sub/sub-commands.ts')).seek,
  'sub ls': async () => (await import('./sub/sub-commands.ts')).ls,
  ...groupCommands('sub', managing),
  ...groupCommands('sub', receiving),
  'message status': async () => (await import('./message/status.ts')).status,
  stats: async () => (await import('./stats/stats.ts')).stats,
  'cluster status': async () => (await import('./cluster/status.ts')).status,
  'cluster events': async () => (await import('./cluster/events.ts')).events,
  'cluster drain': async () => (await import('./cluster/drain.ts')).drain,
  'cluster lead': async () => (await import('./cluster/lead.ts')).lead,
  'storage info': async () => (await import('./storage/info.ts')).info,
  'storage verify': async () => (await import('./storage/verify.ts')).verify,
  'storage copy': async () => (await import('./storage/copy.ts')).copy,
  'storage backup': async () => (await import('./storage/backup.ts')).backup,
  'storage restore': async () => (await import('./storage/restore.ts')).restore,
  'storage renew': async () => (await import('./storage/renew.ts')).renew,
  'cert dev': async () => (await import('./cert/dev.ts')).dev,
  'user ls': async () => (await import('./user/user-commands.ts')).ls,
  'user disable': async () => (await import('./user/user-commands.ts')).disable,
  'user enable': async () => (await import('./user/user-commands.ts')).enable,
  'user handover': async () => (await import('./user/user-commands.ts')).handover,
  'user promote': async () => (await import('./user/user-commands.ts')).promote,
  'user demote': async () => (await import('./user/user-commands.ts')).demote,
  'user passwd': async () => (await import('./user/user-commands.ts')).passwd,
  'grant ls': async () => (await import('./grant/grant-commands.ts')).ls,
  'grant add': async () => (await import('./grant/grant-commands.ts')).add,
  'grant rm': async () => (await import('./grant/grant-commands.ts')).rm,
  'token ls': async () => (await import('./token/token-commands.ts')).ls,
  'token create': async () => (await import('./token/token-commands.ts')).create,
  'token rm': async () => (await import('./token/token-commands.ts')).rm,
  'context ls': async () => (await import('./context/context-commands.ts')).ls,
  'context use': async () => (await import('./context/context-commands.ts')).use,
  'context add': async () => (await import('./context/context-commands.ts')).add,
  'context mark': async () => (await import('./context/context-commands.ts')).mark,
  'context rm': async () => (await import('./context/context-commands.ts')).rm,
  demo: async () => (await import('./demo/demo.ts')).demo,
  completion: async () => (await import('./completion/completion.ts')).completionOf(loadCommands, nouns),
};

/** The description of each command group, such as `queue`, for the top-level help page. */
export const nouns: Readonly<Record<string, string>> = {
  queue: 'Create and look at queues, send, receive and settle',
  topic: 'Create and look at topics, publish and read',
  sub: 'Subscribe to topics, receive and settle',
  message: 'Follow single messages',
  cluster: 'Look at the nodes',
  storage: 'The store of a node',
  cert: 'Certificates for TLS between nodes',
  user: 'Manage user accounts',
  grant: 'Rights of users to queues, topics and subscriptions',
  token: 'Tokens with limited rights, for programs',
  context: 'Saved connections',
};

/** Imports the CLI commands whose names consist only of these words, or all commands if `words` is omitted. */
export function loadCommands(words?: readonly string[]): Promise<AnyCommand[]> {
  const names = Object.keys(registry);
  const wanted =
    words === undefined ? names : names.filter((name) => name.split(' ').every((word) => words.includes(word)));
  return Promise.all(wanted.map((name) => registry[name]!()));
}
