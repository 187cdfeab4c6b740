import type { BrokerCause } from '../../client/client.ts';
import { counted } from '../../text/numbers.ts';
import { List } from '../lists/list.ts';
import type { Reading } from '../polls.ts';
import type { Screen } from '../screen.ts';
import type { Box, Size } from '../terminal/box.ts';
import { fitLine, type Line, lineText, span } from '../terminal/line.ts';
import { textWidth, truncateName } from '../terminal/text-width.ts';
import { causeActions, readWorstGroup } from './cause-actions.ts';
import { detailsBox } from './cause-details.ts';
import { identityOf, readCauses, scopeText } from './causes.ts';
import { severityLooks } from './verdict.ts';

/** The time after a move of the cursor for which the rows keep their order. */
const steadyMs = 5_000;

/** The causes in the order in which the user sees them. */
class ShownCauses {
  /** The time at which the user last moved the cursor. */
  movedAt = -Infinity;
  readonly #screen: Screen;
  #shown: readonly BrokerCause[] = [];

  constructor(screen: Screen) {
    this.#screen = screen;
  }

  read(): Reading<readonly BrokerCause[]> {
    const screen = this.#screen;
    const { value, ...reading } = readCauses(screen);
    // A dialog such as the help can run an action on the cause that was selected when it opened.
    const isFrozen = screen.page.isDialog && this.#shown.length > 0;
    if (!isFrozen) {
      const arrange = screen.steadyNow() - this.movedAt < steadyMs ? inOrderOf : withoutSwaps;
      this.#shown = arrange(this.#shown, value?.causes ?? []);
    }

    const hasFailed = this.#shown.length === 0 && reading.error !== undefined;
    const isUnknown = value === undefined || hasFailed;
    // A repair removes its row. The same key, pressed twice, must not repair the next row unseen.
    return { ...reading, value: isUnknown ? undefined : this.#shown, isUnasked: true };
  }
}

/**
 * The pane of the broker's causes: one in each row, the worst first. A single cause needs no list,
 * so the pane then shows its details.
 */
export class CauseList extends List<BrokerCause> {
  readonly #screen: Screen;
  readonly #shown: ShownCauses;
  /** The width at which the rows were drawn last. */
  #rowWidth = wholeWidth;

  constructor(screen: Screen, onMove: () => void) {
    const shown = new ShownCauses(screen);
    super(screen, {
      title: () => titleOf(screen),
      noun: 'cause',
      isRanking: true,
      isUrgent: () => true,
      id: ({ id }) => id,
      identity: identityOf,
      rows: () => shown.read(),
      total: () =>
        this.search === '' ? this.all.length + (readCauses(screen).value?.unlisted ?? 0) : 0,
      searchText: ({ title, affected }) => `${title} ${affected.map(({ name }) => name).join(' ')}`,
      lines: {
        line: (cause, width) => {
          this.#rowWidth = width;
          return rowLine(cause, width);
        },
        spoken: spokenRow,
      },
      empty: () => [],
      copy: ({ title }) => [title, 'the cause'],
      onMove: (by) => {
        shown.movedAt = by === -Infinity ? -Infinity : screen.steadyNow();
        onMove();
      },
      actions: (cause) => (cause ? causeActions(screen, cause) : []),
    });
    this.#screen = screen;
    this.#shown = shown;
  }

  /** The causes, also those that the filter hides. */
  get all(): readonly BrokerCause[] {
    return this.#shown.read().value ?? [];
  }

  get isKnown(): boolean {
    return this.#shown.read().value !== undefined;
  }

  /** Whether the rows only stand in for the node's list, which is still loading. */
  get isStandIn(): boolean {
    return readCauses(this.#screen).value?.isStandIn === true;
  }

  /** Whether the pane is needed: there are causes, or nobody knows that there are none. */
  get isShown(): boolean {
    return !this.isKnown || this.all.length > 0;
  }

  /** Whether the pane shows the details of its only cause. */
  get isSingle(): boolean {
    return this.all.length === 1 && this.search === '';
  }

  /** Keys also wait for the selected cause's queue, because some of them act on its messages. */
  override isLoading(): boolean {
    const { selected } = this;
    const worst = selected && readWorstGroup(this.#screen, selected);
    return super.isLoading() || (worst?.isLoading === true && worst.error === undefined);
  }

  /** A single cause has no other row. Home judges a key that was meant for an ended cause. */
  override holdCursor(): boolean {
    return super.holdCursor() || this.isSingle;
  }

  override draw(size: Size, isFocused: boolean): Box {
    if (!this.isSingle) {
      return super.draw(size, isFocused);
    }

    const box = detailsBox(this.#screen, this.selected!, size, { hasFocus: isFocused });
    const age = readCauses(this.#screen).error === undefined ? [] : [span('  not current', 'warn')];
    return { ...box, title: [span(isFocused ? '▸ ' : ''), ...box.title, ...age] };
  }

  /** Draws the details of the selected cause, for the pane beside the list. */
  drawDetails(size: Size, hasFocus: boolean): Box {
    const cause = this.selected!;
    const isTitleListed = lineText(rowLine(cause, this.#rowWidth)).includes(cause.title);
    return detailsBox(this.#screen, cause, size, { hasFocus, isTitleListed });
  }
}

/** Sorts causes as they were `shown`. New ones come last. */
function inOrderOf(
  shown: readonly BrokerCause[],
  causes: readonly BrokerCause[],
): readonly BrokerCause[] {
  const places = new Map(shown.map(({ id }, index) => [id, index]));
  const placeOf = ({ id }: BrokerCause) => places.get(id) ?? shown.length;
  return causes.toSorted((a, b) => placeOf(a) - placeOf(b));
}

/**
 * Keeps the causes in the order in which they were `shown`, because the broker ranks errors by
 * counts that keep changing. A cause that is new, or whose severity has changed, takes the place
 * that the broker gives it.
 */
export function withoutSwaps(
  shown: readonly BrokerCause[],
  causes: readonly BrokerCause[],
): readonly BrokerCause[] {
  const severities = new Map(shown.map(({ id, severity }) => [id, severity]));
  const isKnown = ({ id, severity }: BrokerCause) => severities.get(id) === severity;
  const known = Map.groupBy(inOrderOf(shown, causes.filter(isKnown)), ({ severity }) => severity);
  return causes.map((cause) => (isKnown(cause) ? known.get(cause.severity)!.shift()! : cause));
}

function titleOf(screen: Screen): Line {
  const { causes = [], unlisted } = readCauses(screen).value ?? {};
  const count = `${counted(causes.length + (unlisted ?? 0), 'cause')}${unlisted === undefined ? ' or more' : ''}`;
  return [span('Needs attention', 'title'), span(causes.length > 1 ? ` ── ${count}` : '', 'muted')];
}

const spokenRow = (cause: BrokerCause): string =>
  `${cause.severity}: ${cause.title} ${scopeText(cause)}`;

/** The width up to which a title or a scope is not cut for the sake of the other. */
const wholeWidth = 14;

/**
 * A cause's title, and its scope at the right end. A long title is cut first, because the details
 * show all of it.
 */
function rowLine(cause: BrokerCause, width: number): Line {
  const { sign, token } = severityLooks[cause.severity];
  const room = width - 4;
  const titleWidth = textWidth(cause.title);
  const scopeWidthMin = Math.min(wholeWidth, room - Math.min(titleWidth, wholeWidth));
  const scope = truncateName(scopeText(cause), Math.max(scopeWidthMin, room - titleWidth));
  const end = scope && `  ${scope}`;
  return [
    ...fitLine([span(`${sign} `, token), span(cause.title)], width - textWidth(end)),
    span(end),
  ];
}
