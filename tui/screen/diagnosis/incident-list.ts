import { incidentGroupsOf } from '../../../proto/shared/diagnosis/incidents/current-incidents.ts';
import { headlineOf, scopeText } from '../../operations/diagnosis/current-incidents.ts';
import { commaCountText, dayText, minuteText } from '../../text/number-text.ts';
import type { PollResult } from '../data-poller.ts';
import { List } from '../lists/list.ts';
import type { ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import type { Box, Size } from '../terminal/areas-and-borders.ts';
import { fitLine, type Line, lineText, lineWidth, span } from '../terminal/styled-line.ts';
import { textWidth, truncateName } from '../terminal/text-width.ts';
import { hasGroupChoice, incidentActions, readGroup } from './incident-actions.ts';
import { incidentDetailsBox } from './incident-details.ts';
import { type IncidentListing, readIncidents } from './poll-current-incidents.ts';
import { type IncidentRow, refreshRows, withNextGroup } from './stable-incident-rows.ts';
import { incidentStyle } from './verdict-style.ts';

/** The time for which the list keeps the space of rows that have gone. */
const keptMs = 10_000;
/** The share of a row that the names may take. The details have a longer name whole. */
const namesShare = 0.4;
const dayMs = 86_400_000;

/**
 * The pane of the current incidents: one in each row, the worst first. A single incident needs no
 * list, so the pane then shows its details.
 */
export class IncidentList extends List<IncidentRow> {
  readonly #screen: Screen;
  #shown: readonly IncidentRow[] = [];
  /** The response from which the rows were made. */
  #response: IncidentListing | undefined;
  #cursor: string | undefined;
  /**
   * The row that followed the cursor at the user's last key. A repair may sink the cursor's row.
   */
  #next: string | undefined;
  /** Whether the user has pressed a key in the list since home was opened. */
  #isUsed = false;
  /** The most rows of late, and the time at which there were last so many. */
  #reserved = { rows: 0, at: 0 };
  /** The width at which the rows were drawn last. */
  #rowWidth = 0;

  constructor(screen: Screen, onMove: () => void) {
    super(screen, {
      title: () => titleOf(screen),
      noun: 'incident',
      id: ({ id }) => id,
      name: (row) => (scopeText(row) ? `${scopeText(row)} (${headlineOf(row)})` : headlineOf(row)),
      rows: () => this.#read(),
      total: () =>
        this.search === '' ? this.all.length + (readIncidents(screen).value?.unlisted ?? 0) : 0,
      searchText: (row) =>
        [headlineOf(row), ...incidentGroupsOf(row).map(({ name }) => name)].join(' '),
      lines: {
        line: (row, width) => {
          this.#rowWidth = width;
          return this.#rowLine(row);
        },
        spoken: (row) => `${scopeText(row)} ${headlineOf(row)}`,
      },
      rowToken: (row) => incidentStyle(row).token,
      empty: () => [],
      copy: (row) => [headlineOf(row), 'the incident'],
      onMove,
      actions: (row) => (row ? [...incidentActions(screen, row), ...this.#stepActions(row)] : []),
    });
    this.#screen = screen;
  }

  /** The rows, also those that the filter hides. */
  get all(): readonly IncidentRow[] {
    return this.#read().value ?? [];
  }

  override get selected(): IncidentRow | undefined {
    const row = super.selected;
    this.#cursor = row?.id;
    return row;
  }

  get isKnown(): boolean {
    return this.#read().value !== undefined;
  }

  /** Whether the rows only stand in for the node's list, which is still loading. */
  get isStandIn(): boolean {
    return this.#response?.isStandIn === true;
  }

  /** Whether the pane is needed: there are incidents, or nobody knows that there are none. */
  get isShown(): boolean {
    return !this.isKnown || this.all.length > 0;
  }

  /** The number of rows for which the pane needs space. No key but `0` changes it. */
  get reservedRows(): number {
    return Math.max(this.all.length, this.#reserved.rows);
  }

  /** Whether the pane shows the details of its only incident. */
  get isSingle(): boolean {
    return this.reservedRows === 1 && this.search === '' && !hasGroupChoice(this.all[0]!);
  }

  /** Sorts the rows anew, and puts the cursor on the worst. */
  reset(): void {
    this.#response = undefined;
    this.#shown = [];
    this.#reserved = { rows: 0, at: 0 };
    this.#isUsed = false;
    this.move(-Infinity);
  }

  override holdCursor(): boolean {
    this.#isUsed = true;
    this.#next = this.#rowAfterCursor();
    return super.holdCursor();
  }

  override move(by: number): void {
    super.move(by);
    this.#cursor = super.selected?.id;
    this.#next = this.#isUsed ? this.#rowAfterCursor() : undefined;
  }

  /** Keys also wait for the selected queue, because some of them act on its messages. */
  override isLoading(): boolean {
    const group = readGroup(this.#screen, this.selected?.group);
    return super.isLoading() || (group?.isLoading === true && group.error === undefined);
  }

  override draw(size: Size, isFocused: boolean): Box {
    if (!this.isSingle) {
      return super.draw(size, isFocused);
    }

    // The details keep their words while a question about them is open.
    const hasFocus = this.#screen.focused(this.#screen.pages[0]) === this;
    const box = incidentDetailsBox(this.#screen, this.selected!, size, { hasFocus });
    const isCurrent = readIncidents(this.#screen).error === undefined;
    const age = isCurrent ? [] : [span('  not current', 'warn')];
    return { ...box, title: [span(isFocused ? '▸ ' : ''), ...box.title, ...age] };
  }

  /** Draws the details of the selected incident, for the pane below the list. */
  drawDetails(size: Size, hasFocus: boolean): Box {
    const row = this.selected;
    if (row === undefined) {
      return { title: [], lines: [] };
    }

    const listed = lineText(this.#rowLine(row));
    const steps = this.#stepActions(row).slice(0, 1);
    return incidentDetailsBox(this.#screen, row, size, { hasFocus, listed, steps });
  }

  #read(): PollResult<readonly IncidentRow[]> {
    const { value, ...polled } = readIncidents(this.#screen);
    // A dialog such as the help can run an action on the row that was selected when it opened.
    const isFrozen = this.#screen.page.isDialog && this.#shown.length > 0;
    if (value !== this.#response && !isFrozen) {
      this.#take(value);
    }

    const hasFailed = this.#shown.length === 0 && polled.error !== undefined;
    const isUnknown = this.#response === undefined || hasFailed;
    return { ...polled, value: isUnknown ? undefined : this.#shown };
  }

  #take(response: IncidentListing | undefined): void {
    // A stand-in lacks some incidents, so its first row may not be the worst.
    const startsAfresh = this.isStandIn && !response?.isStandIn && !this.#isUsed;
    this.#shown = refreshRows(
      startsAfresh ? [] : this.#shown,
      response?.incidents ?? [],
      this.#cursor,
    );
    this.#response = response;
    this.#leaveEndedRow();

    const now = this.#screen.steadyNow();
    const rows = this.#shown.length;
    if (
      rows >= this.#reserved.rows ||
      rows === 0 ||
      startsAfresh ||
      now - this.#reserved.at >= keptMs
    ) {
      this.#reserved = { rows, at: now };
    }
  }

  #rowAfterCursor(): string | undefined {
    const { rows, selected } = this;
    return rows[rows.indexOf(selected!) + 1]?.id;
  }

  /** Moves the cursor from an incident that has ended to the next one, or else to the worst. */
  #leaveEndedRow(): void {
    const ids = this.#shown.map(({ id }) => id);
    if (this.#cursor === undefined || ids.includes(this.#cursor) || this.search !== '') {
      return;
    }

    this.#cursor = ids.find((id) => id === this.#next) ?? ids[0];
    if (this.#cursor !== undefined) {
      this.select(this.#cursor);
    }
  }

  #stepActions(row: IncidentRow): ScreenAction[] {
    const step = (by: 1 | -1) => (): void => {
      this.#shown = this.#shown.map((one) => (one.id === row.id ? withNextGroup(one, by) : one));
    };
    const actions: ScreenAction[] = [
      { key: 'right', label: 'next queue', isInstant: true, run: step(1) },
      { key: 'left', label: 'previous queue', isInstant: true, run: step(-1) },
    ];
    return hasGroupChoice(row) ? actions : [];
  }

  /** The sign, the queue, the headline and the start. The headline gets the space that is left. */
  #rowLine(row: IncidentRow): Line {
    const { sign, token } = incidentStyle(row);
    const longest = Math.max(...this.#shown.map((one) => textWidth(scopeText(one))));
    const nameWidth = Math.min(longest, Math.floor(namesShare * this.#rowWidth));
    const name = truncateName(scopeText(row), nameWidth);
    const start = row.since ? `  ${startText(row.since, this.#screen.connection.now())}` : '';

    const head = [
      span(`${sign} `, token),
      ...(name ? fitLine([span(name, 'title')], nameWidth + 2) : []),
    ];
    const freeWidth = this.#rowWidth - lineWidth(head) - start.length;
    const words = span(fittedHeadline(row, freeWidth));
    return [...head, ...fitLine([words], freeWidth), span(start, 'muted')];
  }
}

/** Drops the filler of a headline that is too long. The row cuts any further excess at its end. */
function fittedHeadline(row: IncidentRow, width: number): string {
  const headline = headlineOf(row);
  return textWidth(headline) <= width
    ? headline
    : headline.replaceAll(' for messages with', ' with');
}

const startText = (since: string, now: number): string =>
  now - Date.parse(since) < dayMs ? minuteText(since) : dayText(since);

function titleOf(screen: Screen): Line {
  const { incidents = [], unlisted } = readIncidents(screen).value ?? {};
  const count = commaCountText(incidents.length + (unlisted ?? 0), 'incident');
  const countLabel = ` ── ${count}${unlisted === undefined ? ' or more' : ''}`;
  return [span('Needs attention', 'title'), span(incidents.length > 1 ? countLabel : '', 'muted')];
}
