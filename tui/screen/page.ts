import { sumOf } from '../../proto/shared/sum.ts';
import type { KeyMeaning } from './key-bindings.ts';
import type { Area, Box, Size } from './terminal/areas-and-borders.ts';
import type { TextEdit } from './terminal/text-field.ts';

/**
 * Something that the user can do now. Keys, the footer, the help and `:` are all derived from
 * actions.
 */
export interface ScreenAction {
  readonly key?: KeyMeaning | undefined;
  /** The text in the footer and the help: at most four words, in lower case. */
  readonly label: string;
  /** The name under which `:` finds the action, such as `queue purge`. The default is the label. */
  readonly name?: string;
  /** The reason why the action cannot run now, as a sentence. */
  readonly refusal?: string | false | undefined;
  readonly inFooter?: boolean | undefined;
  /** Whether the action changes the broker. A read-only or disconnected screen refuses it. */
  readonly changes?: boolean;
  /**
   * Whether the action may run while the pane is loading. Other actions wait, so they never act on
   * old rows.
   */
  readonly isInstant?: boolean;
  /** Whether the action does the same wherever the cursor is, so that a jump cannot mislead it. */
  readonly ignoresCursor?: boolean;
  /** The ids of the messages that the action acts on. They must include all marked ones. */
  readonly targets?: readonly string[];
  /**
   * Runs the action. Further keys wait for a returned promise, and Esc aborts `signal`. An error is
   * shown and drops those keys. A promise of `false` only drops them.
   */
  run(signal: AbortSignal): unknown;
}

/** A rule of one pane that applies to all actions of its page. */
export interface ActionGuard {
  /** Returns the action, or a refused one in its place. `hasFocus` is about the rule's pane. */
  guard(action: ScreenAction, hasFocus: boolean): ScreenAction;
}

/**
 * A box on the screen. It keeps its own state, and is drawn again after each key and each response
 * from the node.
 */
export interface Pane {
  /** Returns the content for the space inside the border. */
  draw(size: Size, isFocused: boolean): Box;
  /** The actions while the pane has the focus. A pane without this method never gets the focus. */
  actions?(): readonly ScreenAction[];
  /** Receives typed and pasted text. In a pane with this method, letters do not run actions. */
  edit?(edit: TextEdit): void;
  isLoading?(): boolean;
  /** The marks of the list that the pane shows, or was opened from. */
  readonly marks?: ActionGuard;
  /**
   * Ties the cursor to its row, because the user acts on it. Returns false if the cursor has only
   * just jumped there.
   */
  holdCursor?(): boolean;
  /** The name of the row under the cursor. */
  selectedName?(): string | undefined;
}

/** The time that a person needs to notice that the cursor has jumped. */
export const reactionMs = 1_000;

/** A pane and its position. An area of one row has no border. */
export type PlacedPane = readonly [Pane, Area];

/** An arrangement of panes: a view, or something that is opened over a view. */
export interface Page {
  /** Places the panes. The first one that has actions starts with the focus. */
  layout(area: Area): readonly PlacedPane[];
  /** The actions that work in all panes of the page. */
  actions?(): readonly ScreenAction[];
  /**
   * Chooses the pane with the focus, for a page whose panes come and go. `current` is undefined
   * when the page has just been opened.
   */
  chooseFocus?(current: Pane | undefined): Pane | undefined;
  /**
   * Ties the focus to its pane, because the user clicks or runs an action there. Returns false if
   * the action may be meant for the pane that had the focus before.
   */
  holdFocus?(action: ScreenAction | undefined): boolean;
  /** The keys that start the footer whenever they work, in this order. */
  readonly footerKeys?: readonly KeyMeaning[];
  /**
   * Whether the page below stays visible. The keys for tabs, `:`, `?` and `q` do not work in a
   * dialog.
   */
  readonly isDialog?: boolean;
  /** Whether the page takes the place of all views. It has no tabs, and Esc does not close it. */
  readonly hidesViews?: boolean;
  /**
   * Whether letters and Tab do nothing until the page has been drawn. Pasted text then cannot
   * choose an answer.
   */
  readonly ignoresTypedAhead?: boolean;
  /** Selects the row with this name, for a jump from another view. */
  select?(name: string): void;
  /** Whether quitting would lose text that the user typed. */
  hasUnsentText?(): boolean;
  /** Called when the user switches to the view. */
  onShow?(): void;
  onClose?(): void;
}

/** A page that consists of one pane. */
export const pageOf = (pane: Pane): Page => ({ layout: (area) => [[pane, area]] });

/** Puts each pane into the area with the same index. */
export const placePanes = (panes: readonly Pane[], areas: readonly Area[]): PlacedPane[] =>
  panes.map((pane, index) => [pane, areas[index]!]);

/**
 * Cuts panes that lie side by side to the `needed` rows, if that leaves enough rows for another
 * pane below them.
 */
export function withSpareRows(
  panes: readonly PlacedPane[],
  needed: number,
  spare: Pane | undefined,
  rowsMin = 10,
): PlacedPane[] {
  const { left, top, height } = panes[0]![1];
  if (spare === undefined || height - needed < rowsMin) {
    return [...panes];
  }
  const width = sumOf(panes, ([, area]) => area.width);
  const cut = panes.map(([pane, area]): PlacedPane => [pane, { ...area, height: needed }]);
  return [...cut, [spare, { left, top: top + needed, width, height: height - needed }]];
}

/**
 * The actions that move a cursor or scroll. The first and the last row are an infinite distance
 * away.
 */
export function moveActions(
  pageRows: number,
  move: (by: number) => void,
  isInstant = (_by: number) => true,
): ScreenAction[] {
  const moves = [
    ['down', 'down', 1],
    ['up', 'up', -1],
    ['pageDown', 'page down', pageRows],
    ['pageUp', 'page up', -pageRows],
    ['first', 'first row', -Infinity],
    ['last', 'last row', Infinity],
  ] as const;
  return moves.map(([key, label, by]) => ({
    key,
    label,
    isInstant: isInstant(by),
    run: () => move(by),
  }));
}
