import type { Cluster } from '../../../../proto/http/cluster.ts';
import { bytesText } from '../../../commands/print/units.ts';
import { errorText } from '../../connection.ts';
import { type Action, moveActions, type Pane } from '../../page.ts';
import type { Screen } from '../../screen.ts';
import type { Box, Size } from '../../terminal/box.ts';
import { factLines } from '../../terminal/facts.ts';
import { clickable, joinFacts, type Line, paragraph, span } from '../../terminal/line.ts';
import { clamp, formatAge, formatShort } from '../../terminal/numbers.ts';
import { longName, nodeLetters, partitionFacts, partitionSummary, shortName } from './facts.ts';
import { copyState, isStandalone, LeaderChanges, type Partition, partitionsByTrouble, troubleOf } from './health.ts';

/** The signs of the map, in the order of its legend. They differ also without colours. */
const signs = {
  leader: span('L', 'title'),
  'in sync': span('●', 'ok'),
  'catching up': span('○', 'warn'),
  down: span('x', 'danger'),
  stopped: span('■', 'warn'),
  'refuses messages': span('!', 'danger'),
  'new leader': span('*', 'accent'),
  moving: span('→', 'accent'),
  arriving: span('+', 'accent'),
  leaving: span('-', 'accent'),
  none: span('·', 'muted'),
};

const troubleTokens = {
  'without a leader': 'danger',
  'with too few copies': 'danger',
  'missing a copy': 'warn',
  moving: 'accent',
} as const;

const singleNodeHint =
  'This node runs alone, so each message has one copy. chasqui up --nodes 3 starts a cluster on this machine.';

export const leaderChanges = (): LeaderChanges => new LeaderChanges();

/** A grid with a cell for each partition, and in each cell a sign for each node's copy. */
export class PartitionMap implements Pane {
  /** The position of the selected partition, which is also its number. */
  index = 0;
  readonly #screen: Screen;
  readonly #actions: (cluster: Cluster, partition: Partition) => readonly Action[];
  #grid = { columns: 1, rows: 1, top: 0 };

  constructor(screen: Screen, actions: (cluster: Cluster, partition: Partition) => readonly Action[]) {
    this.#screen = screen;
    this.#actions = actions;
  }

  isLoading(): boolean {
    const { value, error } = this.#screen.connection.cluster();
    return value === undefined && error === undefined;
  }

  /** The rows for the whole grid, and for the notes below it. */
  rowsNeeded(width: number): number {
    const { partitions = [], nodes = [] } = this.#screen.connection.cluster().value ?? {};
    return 14 + Math.ceil(partitions.length / Math.floor((width - 1) / (12 + nodes.length)));
  }

  actions(): Action[] {
    const cluster = this.#screen.connection.cluster().value;
    const selected = cluster?.partitions[this.index];
    if (cluster === undefined || selected === undefined) return [];
    const move = (by: number): void => {
      this.index = clamp(this.index + by, 0, cluster.partitions.length - 1);
    };
    return [
      ...this.#actions(cluster, selected),
      { key: 'left', label: 'previous partition', run: () => move(-1) },
      { key: 'right', label: 'next partition', inFooter: true, run: () => move(1) },
      ...moveActions(this.#grid.rows, (rows) => move(rows * this.#grid.columns)),
    ];
  }

  draw({ width, height }: Size, isFocused: boolean): Box {
    const { value: cluster, error } = this.#screen.connection.cluster();
    const selected = cluster?.partitions[this.index];
    if (cluster === undefined || selected === undefined) return { title: [span('Partitions', 'title')], lines: [] };
    const age = formatAge(Date.now() - this.#screen.keep(leaderChanges).observedAt);
    const about =
      error === undefined ? joinFacts(clusterFacts(cluster), width - 2) : [span(errorText(error), 'danger')];
    const head = height < 8 ? [] : [[span(' '), ...about]];
    const grid = this.#gridLines(cluster, { width, height: height - head.length - 1 }, isFocused);
    const hidden = cluster.partitions.length - (this.#grid.top + this.#grid.rows) * this.#grid.columns;
    const drawn = new Set(grid.flat().map(({ text }) => text));
    const legend = Object.entries(signs).filter(([meaning, { text }]) => meaning !== 'none' && drawn.has(text));
    return {
      title: [
        span('Partitions', 'title'),
        ...(error === undefined ? healthLine(cluster) : [span(`  ✖ as they were ${age} ago`, 'danger')]),
      ],
      foot: joinFacts(
        [
          ...(hidden > 0 ? [[span(`↓ ${hidden} more`, 'warn')]] : []),
          ...legend.map(([meaning, sign]) => [sign, span(` ${meaning}`, 'muted')]),
        ],
        width - 2,
      ),
      lines: [
        ...head,
        ...grid,
        ...this.#notes(cluster, selected, { width, height: height - head.length - grid.length }),
      ],
      spoken: partitionSummary(cluster, selected, this.changeText(selected)),
    };
  }

  /** Describes a recent change of a partition's leader. Empty if there was none. */
  changeText(partition: Partition): string {
    const change = this.#screen.keep(leaderChanges).recent(partition, Date.now());
    if (change === undefined) return '';
    return ` (${change.from && change.from !== partition.leader ? `took over from ${change.from}` : 'elected'} ${formatAge(Date.now() - change.at)} ago)`;
  }

  #gridLines(cluster: Cluster, { width, height }: Size, isFocused: boolean): Line[] {
    const { partitions } = cluster;
    const nameWidth = Math.max(3, String(partitions.length).length);
    const heading = `  ${'#'.padStart(nameWidth)} ${nodeLetters(cluster).join('')}  lag `;
    const columns = clamp(Math.floor((width + 1) / heading.length), 1, partitions.length);
    const allRows = Math.ceil(partitions.length / columns);
    const rows = clamp(allRows, 1, height - 1);
    const cursor = Math.floor(this.index / columns);
    const top = clamp(clamp(this.#grid.top, cursor - rows + 1, cursor), 0, allRows - rows);
    this.#grid = { columns, rows, top };
    const cell = (partition: Partition): Line => {
      const isSelected = partition === partitions[this.index];
      const line = [span(isSelected ? '▸' : ' '), ...this.#cell(cluster, partition, nameWidth)];
      const styled = isSelected && isFocused ? line.map(({ text }) => span(text, 'selected')) : line;
      return clickable([...styled, span(' ')], () => {
        this.index = partitions.indexOf(partition);
      });
    };
    const row = (index: number): Line => partitions.slice(index * columns, (index + 1) * columns).flatMap(cell);
    return [
      [span(heading.repeat(columns).trimEnd(), 'muted')],
      ...Array.from({ length: rows }, (_, index) => row(top + index)),
    ];
  }

  #cell(cluster: Cluster, partition: Partition, nameWidth: number): Line {
    const trouble = troubleOf(cluster, partition);
    const token = trouble && troubleTokens[trouble];
    const mark =
      (token === 'danger' && signs['refuses messages']) ||
      (this.changeText(partition) && signs['new leader']) ||
      (partition.target && signs.moving);
    const lags = partition.replicas.filter(({ inSync }) => !inSync).map(({ lag }) => lag ?? -1);
    const lag = Math.max(...lags);
    return [
      mark || span(' '),
      span(`${shortName(partition).padStart(nameWidth)} `, token),
      ...cluster.nodes.map((node) => signs[copyState(partition, node)]),
      span((lag > 0 ? formatShort(lag) : lag === -1 ? '?' : '').padStart(5), 'warn'),
    ];
  }

  /** The lines below the grid: the selected partition, then as many troubled ones as fit. */
  #notes(cluster: Cluster, selected: Partition, { width, height }: Size): Line[] {
    const summary = (partition: Partition) => partitionSummary(cluster, partition, this.changeText(partition));
    const facts = factLines(partitionFacts(cluster, selected, this.changeText(selected)), width);
    const lines: Line[] =
      height >= facts.length + 4
        ? [[], [span(` ${longName(selected)}`, 'title')], ...facts, []]
        : [...(height > 2 ? [[]] : []), ...paragraph(summary(selected), width, 'title')];
    if (isStandalone(cluster)) return [...lines, ...paragraph(singleNodeHint, width, 'muted')];
    const troubled = partitionsByTrouble(cluster).flatMap(([trouble, partitions]) =>
      partitions.filter((each) => each !== selected).map((each) => [span(` ${summary(each)}`, troubleTokens[trouble])]),
    );
    const room = Math.max(1, height - lines.length);
    if (troubled.length <= room) return [...lines, ...troubled];
    return [
      ...lines,
      ...troubled.slice(0, room - 1),
      [span(` … and ${troubled.length - room + 1} more with problems`, 'muted')],
    ];
  }
}

function healthLine(cluster: Cluster): Line {
  const line = partitionsByTrouble(cluster).map(([trouble, { length }]) =>
    span(`  ${length} ${trouble}`, troubleTokens[trouble]),
  );
  const healthy = isStandalone(cluster) ? 'all on this node' : 'all have a leader and their copies';
  return line.length === 0 ? [span(`  ✔ ${healthy}`, 'ok')] : line;
}

/** Facts about the whole cluster, the most important first. */
function clusterFacts(cluster: Cluster): Line[] {
  const { id, controller, coordinator, coordinatorReachable, partitionCount, storage } = cluster;
  const alarms = [
    !coordinatorReachable && 'coordinator not reachable',
    storage.full && 'disk full: new messages are refused',
    storage.durability.weak !== undefined && 'weak durability',
  ];
  const facts = isStandalone(cluster)
    ? ['single node', `store ${storage.kind}`, `${bytesText(storage.bytes)} used`]
    : [
        controller ? `controller ${controller}` : 'no controller',
        `coordinator ${coordinator}`,
        `cluster ${id.slice(0, 8)}`,
      ];
  return [
    ...alarms.filter(Boolean).map((alarm) => [span(`✖ ${alarm}`, 'danger')]),
    ...[`${partitionCount} partitions and the catalog`, ...facts].map((fact) => [span(fact, 'muted')]),
  ];
}
