import type { Cluster } from '../../../../proto/http/cluster.ts';
import { replicasText } from '../../../operations/cluster/replica-placement-text.ts';
import { commaCountText, shortDurationText } from '../../../text/number-text.ts';
import { type ListColumn, tableLines, zeroSign } from '../../lists/draw-table.ts';
import { moveActions, type Pane, type ScreenAction } from '../../page.ts';
import type { Screen } from '../../screen.ts';
import { type Box, clamp, type Size } from '../../terminal/areas-and-borders.ts';
import {
  clickable,
  fitLine,
  type Line,
  lineText,
  lineWidth,
  paragraph,
  span,
} from '../../terminal/styled-line.ts';
import { truncateName } from '../../terminal/text-width.ts';
import {
  type ClusterPartition,
  isStandalone,
  LeaderChangeTracker,
  partitionsByTrouble,
  troubleOf,
} from './classify-partition-health.ts';
import { partitionSummary } from './cluster-text.ts';
import { contentText } from './partition-contents.ts';

const troubleTokens = {
  'without a leader': 'danger',
  'below min in sync': 'danger',
  'missing a replica': 'warn',
  moving: 'accent',
} as const;

const singleNodeHint =
  'This node runs alone. chasqui up --nodes 3 starts a cluster on this machine.';
const clusterHint = 'A partition is a shard of the data. One node leads it, others replicate it.';

/** The rows above the table: the selected partition in words, and a hint. */
const summaryRows = 2;
const tableRowsMin = 3;
const leaderWidthMax = 20;

export const leaderChanges = (): LeaderChangeTracker => new LeaderChangeTracker();

/**
 * The pane that selects a column of the map, and lists the partitions with their queues and topics.
 */
export class PartitionPane implements Pane {
  /** The position of the selected partition, which is also its number. */
  index = 0;
  /** The number of partitions in one row of the map. The page keys move as far. */
  perRow = 1;
  /** The first partition in the table. */
  #top = 0;
  readonly #screen: Screen;
  readonly #actions: (cluster: Cluster, partition: ClusterPartition) => readonly ScreenAction[];

  constructor(
    screen: Screen,
    actions: (cluster: Cluster, partition: ClusterPartition) => readonly ScreenAction[],
  ) {
    this.#screen = screen;
    this.#actions = actions;
  }

  isLoading(): boolean {
    const { value, error } = this.#screen.connection.cluster();
    return value === undefined && error === undefined;
  }

  /** Selects the nearest partition that exists, and takes the focus. */
  select(index: number): void {
    const count = this.#screen.connection.cluster().value?.partitions.length ?? Infinity;
    this.index = clamp(index, 0, count - 1);
    this.#screen.focus(this);
  }

  /** The actions that go to a neighbouring partition. They also work on the list of nodes. */
  sideActions(): ScreenAction[] {
    return [
      { key: 'left', label: 'previous partition', run: () => this.select(this.index - 1) },
      { key: 'right', label: 'next partition', run: () => this.select(this.index + 1) },
    ];
  }

  actions(): ScreenAction[] {
    const cluster = this.#screen.connection.cluster().value;
    const selected = cluster?.partitions[this.index];
    if (cluster === undefined || selected === undefined) {
      return [];
    }
    return [
      ...this.#actions(cluster, selected),
      ...this.sideActions().map((action) => ({ ...action, inFooter: action.key === 'right' })),
      ...moveActions(this.perRow, (by) => this.select(this.index + by)),
    ];
  }

  draw({ width, height }: Size, isFocused: boolean): Box {
    const { value: cluster, error } = this.#screen.connection.cluster();
    const selected = cluster?.partitions[this.index];
    const title = span('Partitions', 'title');
    if (cluster === undefined || selected === undefined) {
      return { title: [title], lines: [] };
    }
    const age = shortDurationText(Date.now() - this.#screen.keep(leaderChanges).observedAt);
    const summary = partitionSummary(cluster, selected, this.changeText(selected));
    const lines = height === 1 ? [[span(` ${summary}`)]] : paragraph(summary, width);
    const hint = paragraph(isStandalone(cluster) ? singleNodeHint : clusterHint, width, 'muted');
    // A summary of two rows takes the place of the hint, so the table does not move.
    const above = lines.length + hint.length <= summaryRows ? [...lines, ...hint] : lines;
    const tableSize = { width, height: height - above.length };
    const content = [span(` Holds: ${contentText(this.#screen, this.index, width - 9)}`)];
    const hasTable = tableSize.height >= tableRowsMin;
    return {
      title: [
        title,
        ...(error === undefined
          ? healthLine(cluster)
          : [span(`  ✖ as they were ${age} ago`, 'danger')]),
      ],
      lines: hasTable
        ? [...above, ...this.#table(cluster, tableSize, isFocused)]
        : [...lines, content].slice(0, height),
      foot: hasTable
        ? [
            span(
              `${commaCountText(cluster.partitions.length - 1, 'partition')} and the catalog`,
              'muted',
            ),
          ]
        : [],
      spoken: `${summary}.${lineText(content)}`,
    };
  }

  /** The height, with the border and the headings, at which all partitions are visible. */
  get rowsNeeded(): number {
    return 3 + summaryRows + (this.#screen.connection.cluster().value?.partitions.length ?? 0);
  }

  /** Draws the headings, and the partitions that fit around the selected one. */
  #table(cluster: Cluster, { width, height }: Size, isFocused: boolean): Line[] {
    const { partitions } = cluster;
    const count = Math.min(height - 1, partitions.length);
    this.#top = clamp(
      clamp(this.#top, this.index - count + 1, this.index),
      0,
      partitions.length - count,
    );
    const visible = partitions.slice(this.#top, this.#top + count);

    const [headings, ...rows] = tableLines(columnsOf(cluster), visible, Math.floor(0.65 * width));
    const freeWidth = width - lineWidth(headings!) - 5;
    const lines = visible.map(({ partition }, row) => {
      const isSelected = isFocused && partition === this.index;
      const text = contentText(this.#screen, partition, freeWidth);
      const content = span(`  ${text}`, partition === 0 || text === zeroSign ? 'muted' : undefined);
      const line = fitLine([span(isSelected ? '▸ ' : '  '), ...rows[row]!, content], width);
      return clickable(
        line.map((each) => ({ ...each, isSelected })),
        () => this.select(partition),
      );
    });
    return [[span('  '), ...headings!, span('  holds', 'muted')], ...lines];
  }

  /** Describes a recent change of a partition's leader. Empty if there was none. */
  changeText(partition: ClusterPartition): string {
    const change = this.#screen.keep(leaderChanges).recent(partition, Date.now());
    if (change === undefined) {
      return '';
    }
    const how =
      change.from && change.from !== partition.leader ? `took over from ${change.from}` : 'elected';
    return ` (${how} ${shortDurationText(Date.now() - change.at)} ago)`;
  }
}

function columnsOf(cluster: Cluster): ListColumn<ClusterPartition>[] {
  const token = (partition: ClusterPartition) => {
    const trouble = troubleOf(cluster, partition);
    return trouble && troubleTokens[trouble];
  };
  return [
    { title: 'partition', align: 'right', text: ({ partition }) => String(partition) },
    {
      title: 'leader',
      text: ({ leader }) => truncateName(leader || 'none', leaderWidthMax),
      token: ({ leader }) => (leader ? undefined : 'danger'),
    },
    {
      title: 'replicas',
      cut: 'end',
      minWidth: 8,
      text: (partition) => replicasText(cluster, [partition]),
      token,
    },
  ];
}

function healthLine(cluster: Cluster): Line {
  const line = partitionsByTrouble(cluster).map(([trouble, { length }]) =>
    span(`  ${length} ${trouble}`, troubleTokens[trouble]),
  );
  const healthy = isStandalone(cluster)
    ? 'all on this node'
    : 'all have a leader and their replicas';
  return line.length === 0 ? [span(`  ✔ ${healthy}`, 'ok')] : line;
}
