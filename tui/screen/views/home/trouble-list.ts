import { rankOf, severityOf } from '../../../../proto/verdict.ts';
import { waitingIn } from '../../../operations/group-view.ts';
import type { ListWindow } from '../../../operations/lists-and-totals.ts';
import { thousandsText } from '../../../text/numbers.ts';
import { List } from '../../lists/list.ts';
import type { Action } from '../../page.ts';
import type { PollCall, Reading } from '../../polls.ts';
import type { Screen } from '../../screen.ts';
import type { Box, Size } from '../../terminal/box.ts';
import { clickable, fitLine, type Line, span } from '../../terminal/line.ts';
import { textWidth, truncateName, wrapWords } from '../../terminal/text-width.ts';
import { clusterProblems } from '../cluster/problems.ts';
import { type GroupNoun, type ListedGroup, nounOf } from '../queues/queues.ts';
import { reasonText, severityLooks, troublesIn } from '../queues/verdict.ts';
import { fetchWindow } from '../resource-page.ts';

/** A row of "Needs attention". */
interface Problem {
  readonly id: string;
  readonly isFailure: boolean;
  /** The order among problems of one severity. The cluster's problems come first. */
  readonly rank: number;
  readonly about: string;
  readonly text: string;
  /** The queue or subscription, or else a function that opens the problem's row in another view. */
  readonly of: ListedGroup | (() => void);
}

/** The most queues, and the most subscriptions, that are examined for trouble. */
const groupsMax = 50;
const none: Reading<ListWindow<ListedGroup>> = { value: { items: [], start: 0, total: 0 } };

/** The queues or subscriptions with the worst trouble. */
function worstGroups(screen: Screen, noun: GroupNoun): Reading<ListWindow<ListedGroup>> {
  const totals = screen.connection.totals().value;
  if (totals?.[noun === 'queue' ? 'queues' : 'subscriptions'] === 0) return none;
  const query = { search: '', sort: 'trouble', at: 'first', limit: groupsMax } as const;
  return screen.read(`worst ${noun}`, (call: PollCall) => fetchWindow(screen, noun, query, call));
}

/** The problems of the cluster and of its queues and subscriptions, worst first. Their sentences are wrapped, not cut. */
export class TroubleList extends List<Problem> {
  readonly #screen: Screen;

  constructor(screen: Screen, actionsOn: (group: ListedGroup) => readonly Action[], onMove: () => void) {
    super(screen, {
      title: 'Needs attention',
      noun: 'problem',
      isRanking: true,
      id: ({ id }) => id,
      rows: () => readProblems(screen),
      searchText: ({ about, text }) => `${about} ${text}`,
      columns: [
        { title: 'name', text: ({ about }) => about },
        { title: 'problem', text: ({ text }) => text },
      ],
      empty: () => ['✔ Nothing needs attention.'],
      copy: ({ about }) => [about, about],
      onMove,
      actions: (problem) => {
        if (problem === undefined) return [];
        const { of } = problem;
        if (typeof of !== 'function') return actionsOn(of);
        return [{ key: 'open', label: 'go there', inFooter: true, run: of }];
      },
    });
    this.#screen = screen;
  }

  /** Whether the rows come from the node's latest answer. Without one, nobody knows whether all is well. */
  get isCurrent(): boolean {
    const { value, error } = readProblems(this.#screen);
    return value !== undefined && error === undefined;
  }

  get #cursor(): number {
    const { id } = this.selected ?? {};
    return this.rows.findIndex((row) => row.id === id);
  }

  override draw(size: Size, isFocused: boolean): Box {
    const box = super.draw(size, isFocused);
    const { rows } = this;
    if (rows.length === 0) return box;
    const cursor = isFocused ? this.#cursor : 0;
    const nameWidth = Math.min(Math.floor(size.width / 3), Math.max(...rows.map(({ about }) => textWidth(about))));
    const blocks = rows.slice(0, cursor + size.height).map((problem, index) => {
      const lines = problemLines(problem, size.width, nameWidth, isFocused && index === cursor);
      return lines.map((line) => clickable(line, () => this.move(index - this.#cursor)));
    });
    const fits = (from: number, to: number) => blocks.slice(from, to).flat().length <= size.height;
    let first = 0;
    while (first < cursor && !fits(first, cursor + 1)) first += 1;
    let end = cursor + 1;
    while (end < blocks.length && fits(first, end + 1)) end += 1;
    const more = end < rows.length ? [span(`${thousandsText(rows.length - end)} more`, 'muted')] : [];
    return { ...box, lines: blocks.slice(first, end).flat(), foot: isFocused ? (box.foot ?? []) : more };
  }
}

function problemLines({ isFailure, about, text }: Problem, width: number, nameWidth: number, isSelected: boolean) {
  const { sign, token } = severityLooks[isFailure ? 'failure' : 'warning'];
  const indent = nameWidth + 7;
  const head = [span(isSelected ? '▸ ' : '  '), span(`${sign}  ${truncateName(about, nameWidth)}`, token)];
  return wrapWords(text, width - indent - 1).map((part, row): Line => {
    const line = fitLine([...fitLine(row === 0 ? head : [], indent), span(part)], width);
    return line.map((each) => ({ ...each, isSelected }));
  });
}

function readProblems(screen: Screen): Reading<readonly Problem[]> {
  const readings = [worstGroups(screen, 'queue'), worstGroups(screen, 'sub')];
  const groups = readings.flatMap(({ value }) => value?.items ?? []).sort((a, b) => waitingIn(b) - waitingIn(a));
  const quotas = problemsOfQuotas(screen);
  const problems = [...problemsOfCluster(screen), ...quotas, ...groups.flatMap((one) => problemsOfGroup(one, quotas))];
  problems.push(...problemsOfPublishers(screen));
  problems.sort((a, b) => Number(b.isFailure) - Number(a.isFailure) || a.rank - b.rank);
  const isLoading = readings.some((reading) => reading.isLoading);
  const isMissing = readings.some((reading) => reading.isLoading && reading.value === undefined);
  const error = readings.find((reading) => reading.error !== undefined)?.error;
  return { value: isMissing ? undefined : problems, isLoading, isUnasked: !isLoading, error };
}

function problemsOfCluster(screen: Screen): Problem[] {
  const cluster = screen.connection.cluster().value;
  return (cluster === undefined ? [] : clusterProblems(cluster)).map(({ about, text, isSevere, select }) => ({
    id: `${about} ${text}`,
    isFailure: isSevere,
    rank: -1,
    about,
    text,
    of: () => screen.show('cluster', select),
  }));
}

function problemsOfQuotas(screen: Screen): Problem[] {
  return (screen.connection.totals().value?.fullQuotas ?? []).map(({ user, sentence }) => ({
    id: `quota ${user}`,
    isFailure: true,
    rank: -1,
    about: user,
    text: sentence,
    of: () => screen.show('users', user),
  }));
}

function problemsOfPublishers(screen: Screen): Problem[] {
  return (screen.connection.totals().value?.droppedPublishes ?? []).map(({ user, sentence }, index) => ({
    id: `dropped ${user} ${index}`,
    isFailure: false,
    rank: -1,
    about: user,
    text: sentence,
    of: () => screen.show('clients'),
  }));
}

/**
 * The worst cause, besides a quota that is listed already. Dead letters get their own row, because fixing another cause
 * does not repair them.
 */
const problemsOfGroup = (group: ListedGroup, quotas: readonly Problem[]): Problem[] =>
  troublesIn(group.why)
    .filter(({ cause, facts }) => cause !== 'quota_full' || !quotas.some(({ about }) => about === facts.user))
    .filter(({ cause }, index) => index === 0 || cause === 'dead_letters')
    .map((reason, index) => ({
      id: `${nounOf(group)} ${group.name} ${index}`,
      isFailure: severityOf(reason) === 'failure',
      rank: rankOf(reason),
      about: group.name,
      text: reasonText(reason),
      of: group,
    }));
