import { type ErrorGroup, groupByCause } from '../../../proto/shared/diagnosis/error-pattern.ts';
import { errorPhrase } from '../../../proto/shared/diagnosis/format-text.ts';
import { listedByName } from '../../commands/command-form-registry.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { deadReasonText } from '../../text/message-event-text.ts';
import { commaCountText, thousandsText } from '../../text/number-text.ts';
import type { Page, PlacedPane, ScreenAction } from '../page.ts';
import type { CommandUse } from '../run-command-form.ts';
import type { Screen } from '../screen.ts';
import { type Area, type Box, clamp, type Size, splitRows } from '../terminal/areas-and-borders.ts';
import { clickable, span } from '../terminal/styled-line.ts';
import { MessageList, messageColumns } from './message-list.ts';
import { loadedMax, MessageLoader } from './message-loader.ts';
import { errorOf, type GroupName, groupClient, type ShownMessage } from './message-model.ts';
import {
  deleteMatchesAction,
  idsOf,
  redriveMany,
  redriveMatchesAction,
  repairActions,
  selectionOf,
} from './repair-actions.ts';

/**
 * Opens the dead letters of a queue or subscription. `scope` is a search that limits the page to
 * some of them.
 */
export function openDeadLetters(
  screen: Screen,
  noun: GroupName['noun'],
  name: string,
  scope = '',
): void {
  screen.open(new DeadLetters(screen, { noun, name }, scope));
}

/** The text by which the node, too, groups a dead letter. */
const failureOf = ({ error, reason }: ShownMessage): string => error || reason || '';

/**
 * The title of a cause. It begins with the reason if all letters share one:
 * `no attempts left: card declined`.
 */
function titleOf({ error, items }: ErrorGroup<ShownMessage>): string {
  const { reason, error: firstError } = items[0]!;
  if (!firstError) {
    return deadReasonText(reason);
  }
  return reason && items.every((letter) => letter.reason === reason)
    ? `${deadReasonText(reason)}: ${errorPhrase(error)}`
    : error;
}

/**
 * The dead letters of a queue or subscription: their causes, and below them the letters of the
 * chosen cause.
 */
class DeadLetters implements Page {
  readonly #screen: Screen;
  readonly #group: GroupName;
  readonly #scope: string;
  readonly #loader: MessageLoader;
  readonly #list: MessageList;
  /**
   * The loaded letters by the id of their cause, the most frequent cause first. The key `undefined`
   * has all letters.
   */
  #byCause = new Map<string | undefined, readonly ShownMessage[]>([[undefined, []]]);
  #titles = new Map<string | undefined, string>();
  #cause: string | undefined;
  /** The number of dead letters on the node. */
  #count = 0;
  /** Whether the letters were read, so that the causes have counts. */
  #isLoaded = false;

  constructor(screen: Screen, group: GroupName, scope: string) {
    this.#screen = screen;
    this.#group = group;
    this.#scope = scope;
    this.#loader = new MessageLoader(screen);
    const { age, attempts, cause } = messageColumns(screen);
    this.#list = new MessageList(screen, {
      title: () => [
        span(
          this.#titles.get(this.#cause) ?? (this.#search === '' ? 'All causes' : 'Matches'),
          'title',
        ),
      ],
      noun: 'dead letter',
      canMark: true,
      source: () => group.name,
      loader: this.#loader,
      rows: () => this.#read(),
      total: () => this.#listedCount,
      columns: () => [age, attempts, ...(this.#hasSeveralErrors ? [cause] : [])],
      empty: () => [
        `${group.name} has no dead letters${scope && ' with this cause'}.`,
        'Esc  go back',
      ],
      actions: (letters, onDone) => {
        const alternatives = letters.length < this.#listedCount ? [this.#deleteAll()] : [];
        return repairActions(screen, group, letters, { onDone, alternatives }).toSpliced(
          2,
          0,
          this.#redriveAll(),
        );
      },
    });
  }

  layout(area: Area): PlacedPane[] {
    const causeRows = this.#list.rows.length === 0 ? 1 : this.#byCause.size;
    const [above, below] = splitRows(area, 2 + Math.min(causeRows, Math.floor(area.height / 4)));
    return [[{ draw: (size) => this.#drawCauses(size) }, above], ...this.#list.placePanes(below)];
  }

  actions(): ScreenAction[] {
    const causes = [...this.#byCause.keys()];
    const refusal = causes.length <= 2 && 'There is no other cause.';
    const go = (by: number) => () =>
      this.#choose(causes[clamp(causes.indexOf(this.#cause) + by, 0, causes.length - 1)]);
    return [
      { key: 'right', label: 'next cause', inFooter: true, refusal, run: go(1) },
      { key: 'left', label: 'previous cause', refusal, run: go(-1) },
      deleteMatchesAction(this.#screen, this.#group, 'dead', this.#listedSearch),
    ];
  }

  /** The search that selects the listed letters. It is empty until the user has searched. */
  get #listedSearch(): string {
    return this.#list.search === '' ? '' : this.#causeSearch;
  }

  /** The page's search, narrowed to the chosen cause. */
  get #causeSearch(): string {
    return this.#cause === undefined ? this.#search : `${this.#search} cause:${this.#cause}`;
  }

  /** The page's scope together with the user's search. */
  get #search(): string {
    return `${this.#scope} ${this.#list.search}`.trim();
  }

  #read() {
    const client = groupClient(this.#screen, this.#group);
    const key = `dead letters ${this.#group.noun} ${this.#group.name}`;
    const { value: counts, error } = this.#screen.read(
      key,
      async (call) => (await client.info(call)).counts,
    );
    if (counts === undefined) {
      return { value: undefined, error, isLoading: true };
    }
    this.#count = counts.dead;
    const search = this.#causeSearch;
    const polled = this.#loader.read({
      key,
      search: this.#search,
      wanted: loadedMax,
      total: counts.dead,
      // Letters can also change while their number stays the same.
      version: `${counts.dead} ${Math.floor(Date.now() / 15_000)}`,
      page: (query, call) => client.browse({ ...query, state: 'dead' }, call),
      pageToSave: (query, call) =>
        client.browse({ ...query, ...(search && { search }), state: 'dead' }, call),
    });
    const all = hasErrorCode(polled.error, 'forbidden') ? undefined : polled.value;
    this.#isLoaded = all !== undefined;
    if (all !== undefined && all !== this.#byCause.get(undefined)) {
      const causes = groupByCause(all, failureOf);
      this.#byCause = new Map([[undefined, all]]);
      for (const { id, items } of causes) {
        this.#byCause.set(id, items);
      }
      this.#titles = new Map(causes.map((cause) => [cause.id, titleOf(cause)]));
      if (!this.#byCause.has(this.#cause)) {
        this.#cause = undefined;
      }
    }
    return { ...polled, value: all && this.#byCause.get(this.#cause) };
  }

  #choose(cause: string | undefined): void {
    this.#cause = cause;
    this.#list.move(-Infinity);
  }

  /** Whether the listed letters differ in their errors, which they can also do within one cause. */
  get #hasSeveralErrors(): boolean {
    const letters = this.#byCause.get(this.#cause)!;
    return letters.some(
      (letter) =>
        (errorOf(letter) || letter.reason) !== (errorOf(letters[0]!) || letters[0]!.reason),
    );
  }

  /** Whether the list stands for all dead letters, loaded or not. */
  get #isWhole(): boolean {
    return this.#cause === undefined && this.#search === '';
  }

  get #listedCount(): number {
    return this.#isWhole && this.#loader.hasMore ? this.#count : this.#list.rows.length;
  }

  #redriveAll(): ScreenAction {
    const { rows } = this.#list;
    const search = this.#search;
    const count = commaCountText(
      this.#listedCount,
      this.#isWhole ? 'dead letter' : 'listed dead letter',
    );
    const rest =
      search === ''
        ? `${thousandsText(this.#count - this.#byCause.get(undefined)!.length)} more`
        : 'More';
    const note = `${rest} are not loaded and stay. To reach them, choose "all causes" and search for the cause with /.`;
    const use =
      this.#cause === undefined
        ? redriveMany(
            this.#group,
            search && this.#loader.hasMore ? 'all matching dead letters' : count,
            { search },
          )
        : redriveMany(this.#group, count, { id: idsOf(rows) }, this.#loader.hasMore ? note : '');
    return redriveMatchesAction(this.#screen, this.#group, this.#listedSearch, {
      ...use,
      key: 'redriveAll',
      name: 'redrive all',
      inFooter: true,
    });
  }

  #deleteAll(): CommandUse {
    const { noun, name } = this.#group;
    const label = `delete all ${thousandsText(this.#listedCount)}`;
    return this.#isWhole
      ? { command: `${noun} purge`, label, values: { name, scope: 'dead' } }
      : {
          command: `${noun} delete`,
          label: `${label} listed`,
          values: {
            name,
            ...selectionOf(this.#list.rows),
            ifDead: 'yes',
            [listedByName]: this.#listedSearch,
          },
        };
  }

  #drawCauses({ height }: Size): Box {
    const causes = [...this.#byCause];
    const chosen = causes.findIndex(([cause]) => cause === this.#cause);
    const top = Math.max(0, chosen - height + 1);
    const { hasMore } = this.#loader;
    const all = this.#search === '' ? 'all causes' : 'all matches';
    const lines = causes.slice(top, top + height).map(([cause, { length }]) => {
      const isChosen = cause === this.#cause;
      const title = this.#titles.get(cause) ?? all;
      const count = this.#isLoaded ? thousandsText(length) : '?';
      const text = `${isChosen ? '▸' : ' '} ${count.padStart(5)}${hasMore ? '+' : ' '} ${title}`;
      return clickable([span(text, isChosen ? 'title' : undefined)], () => this.#choose(cause));
    });
    const notes = [
      hasMore && `first ${thousandsText(causes[0]![1].length)} of ${thousandsText(this.#count)}`,
      causes.length > 2 && `← → choose among ${commaCountText(causes.length - 1, 'cause')}`,
    ];
    const foot = [span(notes.filter(Boolean).join(' · '), 'muted')];
    return { title: [span(`Dead letters of ${this.#group.name}`, 'title')], foot, lines };
  }
}
