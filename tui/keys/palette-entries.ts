import { limits } from '../../proto/limits.ts';
import type { FeedOf } from '../state/broker-port.ts';
import { viewOf } from '../state/reduce-lists.ts';
import type { Subject } from '../state/subject.ts';
import type { Dialog, UiState } from '../state/ui-state.ts';
import { type Action, type KeyContext, paneLayers } from './action.ts';
import { commandName } from './command-name.ts';
import { changeContext } from './context-actions.ts';
import { keyLabel } from './key-label.ts';
import { rankAll } from './rank-match.ts';

export type Palette = Extract<Dialog, { kind: 'palette' }>;

/** A line of the palette. */
export interface PaletteEntry {
  /** What is written to mean it; ends with a space where more has to follow. */
  readonly text: string;
  readonly key: string;
  readonly help: string;
  /** Why it does not work now. */
  readonly refusal: string | undefined;
  /** Without it more has to be written. */
  readonly run: ((context: KeyContext) => void) | undefined;
}

/** A command that is followed by the name of what it is about. */
interface Jump {
  readonly name: string;
  /** As the command line has it, if it says it otherwise. */
  readonly short?: string;
  readonly noun: string;
  readonly help: string;
  /** Where it is not the same for each. */
  readonly helpFor?: (name: string) => string;
  /** The names that are known here. */
  readonly known: (state: UiState) => readonly string[];
  /** Of what is typed and not known here: what running it would do; undefined when it can be no name. */
  readonly unknownHelp: (state: UiState, typed: string) => string | undefined;
  readonly run: (context: KeyContext, name: string) => void;
}

const contextHelp = {
  go: 'Go there with this screen.',
  use: 'Have commands in shells use it.',
  rm: 'Forget it and its tokens; asks first.',
} as const;
type ContextVerb = keyof typeof contextHelp;

const places: readonly Jump[] = [jumpTo('queue'), jumpTo('topic'), { ...jumpTo('subscription'), short: 'sub' }];

const jumps: readonly Jump[] = [
  ...places,
  {
    name: 'feed',
    noun: 'feed',
    help: "Watch a filter, such as 'orders/#', or a queue, as queue NAME.",
    known: ({ queues, subscriptions, topics }) => [
      ...topics.all.map(({ name }) => `'${name}/#'`),
      ...subscriptions.all.map(({ filter }) => `'${filter}'`),
      ...queues.all.map(({ name }) => `queue ${name}`),
    ],
    unknownHelp: ({ queues }, typed) => {
      const mayBe = queues.part !== undefined ? /^(?:queue \S+|'?[^\s']+'?)$/ : /^'?[^\s']+'?$/;
      return mayBe.test(typed) ? 'Watch what comes in there, without taking it.' : undefined;
    },
    // Where feeds are open it comes beside them.
    run: ({ session: { store } }, name) =>
      store.dispatch({
        type: 'feed-opened',
        of: feedOf(name, store.state()),
        isBeside: store.state().feeds.length > 0,
      }),
  },
  {
    name: 'context',
    noun: 'context',
    help: 'Go to a context: go NAME. Have shells use it: use NAME. Forget it: rm NAME.',
    helpFor: (typed) => contextHelp[typed.split(' ')[0] as ContextVerb],
    known: ({ contexts }) =>
      Object.keys(contextHelp).flatMap((verb) => contexts.all.map(({ name }) => `${verb} ${name}`).sort()),
    unknownHelp: () => undefined,
    run: (context, typed) => {
      const [verb, name = ''] = typed.split(' ');
      changeContext(context, verb as ContextVerb, name);
    },
  },
];

function jumpTo(kind: Subject['kind']): Jump {
  return {
    name: kind,
    noun: kind,
    help: `Go to a ${kind}, by its name.`,
    known: (state) => state[viewOf[kind]].all.map(({ name }) => name).sort(),
    unknownHelp: (state, typed) => {
      const { all, known, total } = state[viewOf[kind]];
      const areAll = known && all.length >= (total ?? Number.POSITIVE_INFINITY);
      return !areAll && new RegExp(limits.namePattern).test(typed) ? `Ask the node for this ${kind}.` : undefined;
    },
    run: ({ session: { store } }, name) => store.dispatch({ type: 'sought', subject: { kind, name } }),
  };
}

/** Filters are quoted, as they have to be in a shell, or not. A name alone means all that comes there. */
function feedOf(typed: string, { queues, topics }: UiState): FeedOf {
  const [, queue] = /^queue (.+)$/.exec(typed) ?? [];
  if (queue !== undefined) return { queue };
  const isKnown = ({ all }: { readonly all: readonly { readonly name: string }[] }) =>
    all.some(({ name }) => name === typed);
  if (isKnown(queues) && !isKnown(topics)) return { queue: typed };
  const isName = new RegExp(limits.namePattern).test(typed);
  return { filter: isName ? `${typed}/#` : typed.replaceAll("'", '') };
}

/** Needs no dialog, whatever pane of the view one is in, or whatever view. */
function isOffered({ everywhere, id, layer }: Action, { view }: UiState): boolean {
  if (everywhere || layer === 'panes' || layer === 'always') return id !== 'palette';
  return paneLayers(view, 'list').includes(layer) || paneLayers(view, 'messages').includes(layer);
}

/** An entry by the names that may be typed for it. */
interface Named {
  readonly names: readonly string[];
  readonly entry: PaletteEntry;
}

const toEntry = ({ entry }: Named): PaletteEntry => entry;

const rankEntries = (typed: string, named: readonly Named[]): PaletteEntry[] =>
  rankAll(typed, named, ({ names }) => names).map(toEntry);

/** What the palette offers for what was typed so far, best first; for nothing what was run last, then everything. */
export function paletteEntries(actions: readonly Action[], state: UiState, typed: string): PaletteEntry[] {
  const offered = actions.filter((action) => isOffered(action, state));
  const { jump, rest } = jumpOf(typed);
  if (jump !== undefined) return jumpEntries(jump, state, rest, verbsAfter(jump, offered, state));
  const words = typed.trim();
  const ranked = rankEntries(words, [
    ...jumps.map((each) => ({ names: [each.name], entry: bareJump(each) })),
    ...offered.map((action) => ({ names: namesOf(action, state), entry: actionEntry(action, state) })),
    ...(words === '' ? [] : placesNamed(words, state)),
  ]);
  if (words !== '') return ranked;
  const recent = state.commandsRun.flatMap((text) => recentEntry(text, ranked, offered, state));
  return [...recent, ...ranked.filter(({ text }) => !state.commandsRun.includes(text))];
}

function namesOf(action: Action, { view }: UiState): readonly string[] {
  return [action.id, ...(action.aliases ?? []), commandName(action, view) ?? action.id];
}

/** Where a name is enough: `orders` goes to the queue. */
function placesNamed(words: string, state: UiState): Named[] {
  const part = words.toLowerCase();
  return places.flatMap((jump) =>
    jump
      .known(state)
      .filter((name) => name.toLowerCase().includes(part))
      .map((name) => ({ names: [name], entry: jumpEntry(jump, name, jump.help) })),
  );
}

/** `queue` is followed by a name, or by what is done, as in a shell: `queue create`. */
function verbsAfter({ name, short = name }: Jump, offered: readonly Action[], state: UiState): Named[] {
  return offered.flatMap((action) => {
    const [noun, verb = ''] = commandName(action, state.view)?.split(' ') ?? [];
    return noun === short ? [{ names: [verb], entry: { ...actionEntry(action, state), text: `${noun} ${verb}` } }] : [];
  });
}

/** What is said where nothing is offered. */
export function unknownCommand(typed: string): string {
  const { jump, rest } = jumpOf(typed);
  return jump === undefined ? `There is no command "${typed.trim()}".` : `There is no ${jump.noun} "${rest}".`;
}

function jumpOf(typed: string): { jump: Jump | undefined; rest: string } {
  const [, head, rest = ''] = /^\s*(\S+)\s+(.*?)\s*$/s.exec(typed) ?? [];
  const noun = head?.toLowerCase();
  return { jump: jumps.find(({ name, short }) => noun !== undefined && [name, short].includes(noun)), rest };
}

function bareJump({ name, help }: Jump): PaletteEntry {
  return { text: `${name} `, key: '', help, refusal: undefined, run: undefined };
}

function jumpEntries(jump: Jump, state: UiState, typed: string, verbs: readonly Named[]): PaletteEntry[] {
  const known = [...new Set(jump.known(state))];
  const { help, helpFor = () => help } = jump;
  const named = known.map((name) => ({ names: [name], entry: jumpEntry(jump, name, helpFor(name)) }));
  const ranked = rankEntries(typed, [...named, ...verbs]);
  const isKnown = [...named, ...verbs].some(({ names }) => names.includes(typed));
  const unknownHelp = isKnown ? undefined : jump.unknownHelp(state, typed);
  if (unknownHelp === undefined) return ranked;
  // `queue pu` is the beginning of a purge before it is the name of a queue that nobody here knows.
  const begun = new Set(verbs.filter(({ names }) => names.some((name) => name.startsWith(typed))).map(toEntry));
  return [
    ...ranked.filter((entry) => begun.has(entry)),
    jumpEntry(jump, typed, unknownHelp),
    ...ranked.filter((entry) => !begun.has(entry)),
  ];
}

function jumpEntry(jump: Jump, name: string, help: string): PaletteEntry {
  const run = (context: KeyContext): void => jump.run(context, name);
  return { text: `${jump.name} ${name}`, key: '', help, refusal: undefined, run };
}

function actionEntry({ id, keys, help, when, run }: Action, state: UiState): PaletteEntry {
  const works = when({ ...state, dialogs: state.dialogs.slice(0, -1) }, () => undefined);
  return {
    text: id,
    key: keys[0] === undefined ? '' : keyLabel(keys[0]),
    help,
    refusal: works === true ? undefined : works,
    run,
  };
}

/** What was run before, if it is still there. */
function recentEntry(
  text: string,
  entries: readonly PaletteEntry[],
  offered: readonly Action[],
  state: UiState,
): PaletteEntry[] {
  const { jump, rest } = jumpOf(text);
  const listed = jump === undefined ? entries : jumpEntries(jump, state, rest, verbsAfter(jump, offered, state));
  return listed.filter((entry) => entry.text === text);
}
