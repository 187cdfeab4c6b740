// The two dialogs that find an action by typing: the palette (`:`) and the help (`?`).
import { type CommandFormName, commandForms } from '../../commands/command-form-registry.ts';
import { keysOf, keyTable, noEffectText } from '../key-bindings.ts';
import { type ListColumn, tableLines } from '../lists/draw-table.ts';
import { addToHistory, compileSearch } from '../lists/search-and-prompt.ts';
import { TextPane } from '../lists/text-pane.ts';
import { moveActions, type Pane, type ScreenAction } from '../page.ts';
import { commandAction, optionActions } from '../run-command-form.ts';
import type { Screen } from '../screen.ts';
import { clamp, type Size } from '../terminal/areas-and-borders.ts';
import { keyLabel } from '../terminal/input-events.ts';
import {
  clickable,
  fitLine,
  justify,
  type Line,
  paragraph,
  span,
} from '../terminal/styled-line.ts';
import {
  editField,
  emptyField,
  fieldKeys,
  fieldLine,
  oneLine,
  textFieldOf,
} from '../terminal/text-field.ts';
import { keyOverview } from './key-overview.ts';
import { formCommands, synonymsOf, viewCommandActions } from './palette-commands.ts';

interface FinderEntry {
  readonly name: string;
  readonly keys: string;
  readonly about: string;
  readonly refusal: string | undefined;
  readonly run: ScreenAction['run'];
}

interface Finder {
  readonly title: string;
  readonly hint: string;
  readonly columns: readonly ListColumn<FinderEntry>[];
  entries(typed: string): readonly FinderEntry[];
  /** The content while there are no entries. It scrolls if it is too long. */
  empty(typed: string, size: Size): readonly Line[];
}

function openFinder(screen: Screen, { title, hint, columns, entries, empty }: Finder): void {
  const below = screen.focused();
  let field = emptyField;
  let chosen = 0;
  const found = () => entries(field.value.trim());
  const emptyPane = new TextPane((size) => ({ title: [], lines: empty(field.value.trim(), size) }));
  let canScroll = false;
  const move = (by: number): void => {
    chosen = clamp(chosen + by, 0, found().length - 1);
  };
  const setField = (edited: typeof field): void => {
    if (edited.value.length <= 300) {
      field = edited;
    }
    chosen = 0;
  };
  const rows = (all: readonly FinderEntry[], { width, height }: Size): Line[] => {
    const top = Math.max(0, chosen - height + 1);
    const [, ...lines] = tableLines(columns, all.slice(top, top + height), width - 3, {
      search: field.value,
    });
    return lines.map((cells, row) => {
      const line = fitLine([span(top + row === chosen ? '▸ ' : '  '), ...cells], width);
      return top + row === chosen
        ? line.map((each) => ({ ...each, isSelected: true }))
        : clickable(line, () => move(top + row - chosen));
    });
  };
  const pane: Pane = {
    draw: ({ width, height }) => {
      const all = found();
      const size = { width, height: height - 1 };
      chosen = clamp(chosen, 0, all.length - 1);
      const entry = all[chosen];
      const prompt = justify(
        [span(' > ', 'key'), ...fieldLine(field, width - 4)],
        [span(`${hint} `, 'muted')],
        width,
      );
      const spoken = entry && `${entry.name} ${entry.keys}: ${entry.refusal ?? entry.about}`;
      const { lines, foot = [] } = entry ? { lines: rows(all, size) } : emptyPane.draw(size);
      canScroll = foot.length > 0;
      return {
        title: [span(title, 'title')],
        foot,
        lines: [prompt, ...lines],
        spoken,
      };
    },
    edit: (edit) => setField(editField(field, oneLine(edit))),
    isLoading: () =>
      screen.connection.polls.isLoading('palette') || (below?.isLoading?.() ?? false),
    actions: () => {
      const entry = found()[chosen];
      const run: ScreenAction['run'] = (signal) => {
        screen.close();
        return entry?.run(signal);
      };
      const scrolling = emptyPane
        .actions()
        .map((action) => ({ ...action, inFooter: canScroll && action.key === 'down' }));
      return [
        {
          key: 'open',
          label: 'run',
          inFooter: true,
          refusal: entry ? entry.refusal : 'Nothing is selected.',
          run,
        },
        {
          key: 'nextPane',
          label: 'complete',
          inFooter: !!entry?.name,
          run: () => entry?.name && setField(textFieldOf(entry.name)),
        },
        ...(entry ? moveActions(10, move) : scrolling),
      ];
    },
  };
  screen.open({ isDialog: true, layout: (area) => [[pane, area]] });
}

const keysText = ({ key }: Pick<ScreenAction, 'key'>): string =>
  keysOf(key).map(keyLabel).join(' ');
const dimIfRefused = ({ refusal }: FinderEntry) => (refusal === undefined ? undefined : 'muted');
const keysColumn: ListColumn<FinderEntry> = {
  title: '',
  text: ({ keys }) => keys,
  token: (entry) => dimIfRefused(entry) ?? 'key',
};
const moveKeys = new Set<ScreenAction['key']>([
  ...moveActions(0, () => {}).map(({ key }) => key),
  'back',
  'palette',
]);
const recentCommands = (): string[] => [];

const webhookAction = (screen: Screen): ScreenAction =>
  commandAction(screen, {
    command: 'queue create',
    name: 'webhook create',
    label: 'Create a queue that pushes its messages to a URL',
    form: {
      title: 'Create a queue with a webhook',
      fields: ['queue', 'webhook'],
      values: { webhook: 'https:// …' },
    },
    onDone: (_, { queue }) => screen.show('queues', queue?.trim()),
  });

/**
 * Everything that has a name: the actions of this page, then those of all views, the remaining
 * commands, and options.
 */
function namedEntries(screen: Screen, here: readonly ScreenAction[], typed: string): FinderEntry[] {
  const actions = [
    ...here.filter(({ key }) => !moveKeys.has(key)),
    ...screen.views.flatMap((view) => view.commands?.(screen, typed) ?? []),
    ...formCommands.map((command) =>
      commandAction(screen, {
        command,
        label: command,
        form: {},
        isJob: command.endsWith(' redrive'),
      }),
    ),
    webhookAction(screen),
    ...viewCommandActions(screen, here),
  ];
  // There are many options, so one is offered only if its name contains the last typed word.
  const word = typed.toLowerCase().split(' ').at(-1)!;
  const options =
    word.length < 3 ? [] : actions.flatMap((action) => optionActions(screen, action, word));
  return [...Map.groupBy([...actions, ...options], ({ name, label }) => name ?? label)].map(
    ([name, [action]]) => {
      const { key, label, run } = action!;
      const meaning =
        typeof key === 'number' ? 'Open this view' : key && key !== 'open' && keyTable[key].meaning;
      const about = Object.hasOwn(commandForms, name)
        ? commandForms[name as CommandFormName].summary
        : meaning || label;
      return { name, keys: keysText(action!), about, refusal: screen.refusalOf(action!), run };
    },
  );
}

/** How well typed text fits a name. 0 is best, and -1 is no match. */
function rank(typed: string, { name, about }: FinderEntry): number {
  const wanted = typed.toLowerCase();
  const text = name.toLowerCase();
  const matches = compileSearch(typed);
  let position = 0;
  const hasLettersInOrder = [...wanted].every((letter) => {
    position = text.indexOf(letter, position) + 1;
    return position > 0;
  });
  const names = synonymsOf(text);
  return [
    text === wanted || (wanted === 'q' && text === 'quit'),
    text.endsWith(` ${wanted}`),
    names.some((each) => ` ${each}`.endsWith(` ${wanted}`)),
    text.startsWith(wanted),
    matches(text),
    names.some(matches),
    matches(`${text} ${about}`),
    hasLettersInOrder,
  ].indexOf(true);
}

export function openPalette(screen: Screen, here: () => readonly ScreenAction[]): void {
  const recent = screen.keep(recentCommands);
  // Until the user types, the entries that cannot run now come last.
  const recency = ({ name, refusal }: FinderEntry): number =>
    recent.includes(name) ? recent.indexOf(name) : recent.length + Number(refusal !== undefined);
  const remembered = (entry: FinderEntry): FinderEntry => ({
    ...entry,
    run: (signal) => {
      addToHistory(recent, entry.name);
      return entry.run(signal);
    },
  });
  openFinder(screen, {
    title: 'Go to',
    hint: 'a command, option, queue, topic, subscription or device',
    columns: [
      { title: '', cut: 'middle', minWidth: 24, text: ({ name }) => name, token: dimIfRefused },
      keysColumn,
      {
        title: '',
        cut: 'end',
        text: ({ about, refusal }) => refusal ?? about,
        token: dimIfRefused,
      },
    ],
    entries: (typed) =>
      namedEntries(screen, here(), typed || (recent[0] ?? ''))
        .map((entry) => ({ entry, order: typed === '' ? recency(entry) : rank(typed, entry) }))
        .filter(({ order }) => order >= 0)
        .sort((a, b) => a.order - b.order)
        .map(({ entry }) => remembered(entry)),
    empty: (typed, { width }) =>
      paragraph(
        screen.connection.polls.isLoading('palette')
          ? 'Searching …'
          : `No command or name matches "${typed}".`,
        width,
      ),
  });
}

export function openHelp(screen: Screen, here: () => readonly ScreenAction[]): void {
  const all = (): FinderEntry[] => {
    const actions = here();
    const elsewhere = { name: '', refusal: 'This key does nothing here.', run: () => {} };
    const ofKeys = Object.entries(keyTable).map(([key, { keys, meaning }]) => {
      const bound = actions.filter((each) => each.key === key);
      const action = bound.find((each) => screen.refusalOf(each) === undefined) ?? bound[0];
      const refusal = noEffectText(keys[0], false);
      const entry = { ...elsewhere, refusal, keys: keys.map(keyLabel).join(' '), about: meaning };
      return action === undefined
        ? entry
        : { ...entry, refusal: screen.refusalOf(action), run: action.run };
    });
    const named = namedEntries(screen, actions, '').filter(({ keys }) => /^\d*$/.test(keys));
    return [
      ...ofKeys,
      ...named.map((entry) => ({ ...entry, keys: `${entry.keys} :${entry.name}`.trim() })),
      ...fieldKeys.map(({ keys, help }) => ({
        ...elsewhere,
        keys: keyLabel(keys[0]!),
        about: `In a field: ${help.toLowerCase()}`,
      })),
    ];
  };
  openFinder(screen, {
    title: 'Keys',
    hint: 'type to search all keys and commands',
    columns: [
      keysColumn,
      { title: '', cut: 'end', text: ({ about }) => about, token: dimIfRefused },
    ],
    entries: (typed) => {
      const isKey = ({ keys }: FinderEntry) => Number(keys.split(' ').includes(typed));
      const matches = compileSearch(typed);
      return typed === ''
        ? []
        : all()
            .filter(({ keys, about }) => matches(`${keys} ${about}`))
            .sort((a, b) => isKey(b) - isKey(a));
    },
    empty: (typed, size) =>
      typed === ''
        ? keyOverview(screen, here(), size)
        : paragraph(`No key matches "${typed}".`, size.width),
  });
}
