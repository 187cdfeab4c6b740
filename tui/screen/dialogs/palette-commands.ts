// The names by which `:` finds the CLI's commands.
import { type CommandFormName, commandForms } from '../../commands/command-form-registry.ts';
import { keysOf, type keyTable } from '../key-bindings.ts';
import type { ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import { keyLabel } from '../terminal/input-events.ts';

/** Commands that need no selection, because their form asks for everything. */
export const formCommands = (Object.keys(commandForms) as CommandFormName[]).filter(
  (name) =>
    /^(queue|sub|topic|user|grant|access|cluster) (?!ls|update|resend|ack|nack|reject|extend|release)/.test(
      name,
    ) || ['schedule create', 'route explain', 'client prune'].includes(name),
);

/**
 * The commands of a view, each with its key. A command without a key only shows something that the
 * view shows too.
 */
type KeysByVerb = Readonly<Record<string, keyof typeof keyTable | undefined>>;

const shown = (...names: string[]): KeysByVerb =>
  Object.fromEntries(names.map((name) => [name, undefined]));
const ofResources: KeysByVerb = {
  ...shown('ls', 'info'),
  update: 'options',
  history: 'history',
  tail: 'feed',
};
const ofGroups: KeysByVerb = {
  ...ofResources,
  ...shown('why', 'consumers', 'browse'),
  receive: 'receive',
  work: 'consume',
  ack: 'ack',
  nack: 'nack',
  reject: 'reject',
  extend: 'extend',
  release: 'release',
  resend: 'resend',
};

/**
 * The locations of the commands that need a view: the command's noun, the view, the thing to
 * select, and the verbs.
 */
const viewCommands: readonly (readonly [
  noun: string,
  view: string,
  row: string,
  verbs: KeysByVerb,
])[] = [
  ['queue', 'queues', 'a queue', ofGroups],
  ['sub', 'subscriptions', 'a subscription', ofGroups],
  ['topic', 'topics', 'a topic', { ...ofResources, ...shown('read') }],
  ['topic', 'clients', 'an address', shown('latest', 'tree')],
  ['message', 'queues', 'a message', { status: 'open' }],
  [
    'schedule',
    'schedules',
    'a schedule',
    { ...shown('ls', 'info'), update: 'options', rm: 'delete' },
  ],
  ['schedule', 'schedules', 'a schedule', { pause: 'pause', resume: 'resume', run: 'send' }],
  [
    'client',
    'clients',
    'an MQTT client',
    { ...shown('ls', 'info'), disconnect: 'delete', rm: 'delete' },
  ],
  ['cluster', 'cluster', 'a node', shown('status')],
  ['cluster', 'events', 'an event', shown('events')],
  ['user', 'users', 'a user', shown('ls')],
  [
    'context',
    'contexts',
    'a context',
    { ...shown('ls'), use: 'useContext', mark: 'options', rm: 'delete' },
  ],
  ['', 'contexts', 'a context', shown('whoami')],
  ['', 'home', 'a queue', shown('why', 'stats', 'history')],
];

const locatedCommands = viewCommands.flatMap(([noun, view, row, keys]) =>
  Object.entries(keys).map(([verb, key]) => ({ name: `${noun} ${verb}`.trim(), view, row, key })),
);

export const isCommandName = (name: string): boolean =>
  Object.hasOwn(commandForms, name) || locatedCommands.some((each) => each.name === name);

/** Whether typed text is the start of a command, or of one of its words. */
export const isPartOfCommand = (typed: string): boolean =>
  [...Object.keys(commandForms), ...locatedCommands.map(({ name }) => name)].some((name) =>
    ` ${name}`.includes(` ${typed}`),
  );

/**
 * An action for each command that needs a view. It opens the view and names the key. The open
 * view's come first.
 */
export function viewCommandActions(screen: Screen, here: readonly ScreenAction[]): ScreenAction[] {
  const isOpen = ({ view }: { view: string }) => Number(view === screen.view?.name);
  return locatedCommands
    .toSorted((a, b) => isOpen(b) - isOpen(a))
    .map(({ name, view, row, key }) => {
      const step = key && `select ${row}, then press ${keyLabel(keysOf(key)[0]!)}`;
      const run: ScreenAction['run'] = (signal) => {
        const feed =
          key === 'feed' && screen.view?.name === view && here.find((each) => each.key === key);
        if (feed && !feed.refusal) {
          return feed.run(signal);
        }
        screen.show(view);
        return step && screen.activity.report('note', `For ${name}, ${step}.`);
      };
      return { name, label: `Open ${view}${step ? `: ${step}` : ''}`, run };
    });
}

/** Other words for a name, or for its last word. */
const synonyms: Readonly<Record<string, readonly string[]>> = {
  ls: ['list'],
  rm: ['remove'],
  tail: ['follow', 'watch'],
  feed: ['follow', 'watch', 'tail'],
  work: ['consume', 'push'],
  'queue work': ['queue subscribe'],
  'sub create': ['subscribe', 'topic subscribe'],
  'sub rm': ['unsub', 'unsubscribe'],
  'user passwd': ['password'],
  login: ['log in', 'sign in'],
  logout: ['log out', 'sign out'],
  register: ['sign up'],
  tokens: ['token ls', 'token list', 'token rm'],
  grants: ['grant ls', 'grant list'],
  quit: ['exit', 'down'],
};

/** A name, and the other names that mean the same. */
export function synonymsOf(name: string): string[] {
  const others = Object.entries(synonyms).flatMap(([end, words]) =>
    ` ${name}`.endsWith(` ${end}`) ? words.map((word) => name.slice(0, -end.length) + word) : [],
  );
  return [name, ...others];
}
