import type { BrokerCause } from '../../client/client.ts';
import { counted } from '../../text/numbers.ts';
import { List } from '../lists/list.ts';
import type { Reading } from '../polls.ts';
import type { Screen } from '../screen.ts';
import { fitLine, type Line, span } from '../terminal/line.ts';
import { textWidth, truncateName } from '../terminal/text-width.ts';
import { causeActions, readWorstGroup } from './cause-actions.ts';
import { readCauses, scopeText } from './causes.ts';
import { severityLooks } from './verdict.ts';

/** The time after a move of the cursor for which the rows keep their order. */
const steadyMs = 5_000;

/** The list of the broker's causes, one in each row, the worst first. */
export class CauseList extends List<BrokerCause> {
  readonly #screen: Screen;

  constructor(screen: Screen, onMove: () => void) {
    let movedAt = -Infinity;
    let shown: readonly BrokerCause[] = [];
    const rows = (): Reading<readonly BrokerCause[]> => {
      const { value, ...reading } = readCauses(screen);
      const arrange = screen.steadyNow() - movedAt < steadyMs ? inOrderOf : withoutSwaps;
      shown = arrange(shown, value?.causes ?? []);
      const isUnknown = value === undefined || (shown.length === 0 && reading.error !== undefined);
      // A repair removes its row. The same key, pressed twice, must not repair the next row unseen.
      return { ...reading, value: isUnknown ? undefined : shown, isUnasked: true };
    };
    super(screen, {
      title: () => titleOf(screen),
      noun: 'cause',
      isRanking: true,
      isUrgent: () => true,
      id: ({ id }) => id,
      rows,
      total: () =>
        this.search === '' ? shown.length + (readCauses(screen).value?.unlisted ?? 0) : 0,
      searchText: ({ title, affected }) => `${title} ${affected.map(({ name }) => name).join(' ')}`,
      lines: { line: rowLine, spoken: spokenRow },
      empty: () => ['✔ Nothing needs attention.'],
      emptyToken: 'ok',
      copy: ({ title }) => [title, 'the cause'],
      onMove: (by) => {
        movedAt = by === -Infinity ? -Infinity : screen.steadyNow();
        onMove();
      },
      actions: (cause) => (cause ? causeActions(screen, cause) : []),
    });
    this.#screen = screen;
  }

  /** Keys also wait for the selected cause's queue, because some of them act on its messages. */
  override isLoading(): boolean {
    const { selected } = this;
    const worst = selected && readWorstGroup(this.#screen, selected);
    return super.isLoading() || (worst?.isLoading === true && worst.error === undefined);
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

/**
 * A cause's title, and its scope at the right end. The title is cut first, because the details show
 * all of it.
 */
function rowLine(cause: BrokerCause, width: number): Line {
  const { sign, token } = severityLooks[cause.severity];
  const scope = truncateName(scopeText(cause), Math.max(14, width - 4 - textWidth(cause.title)));
  const end = scope && `  ${scope}`;
  return [
    ...fitLine([span(`${sign} `, token), span(cause.title)], width - textWidth(end)),
    span(end),
  ];
}
