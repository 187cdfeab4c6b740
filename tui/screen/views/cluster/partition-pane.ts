import type { Cluster } from '../../../../proto/http/cluster.ts';
import { shortDurationText } from '../../../text/numbers.ts';
import { type Action, moveActions, type Pane } from '../../page.ts';
import type { Screen } from '../../screen.ts';
import { type Box, clamp, type Size } from '../../terminal/box.ts';
import { type Line, paragraph, span } from '../../terminal/line.ts';
import { partitionSummary } from './cluster-facts.ts';
import { isStandalone, LeaderChanges, type Partition, partitionsByTrouble } from './health.ts';

const troubleTokens = {
  'without a leader': 'danger',
  'with too few copies': 'danger',
  'missing a copy': 'warn',
  moving: 'accent',
} as const;

const singleNodeHint =
  'This node runs alone. chasqui up --nodes 3 starts a cluster on this machine.';
const clusterHint = 'A partition is a part of the data. One node leads it, others keep copies.';

export const leaderChanges = (): LeaderChanges => new LeaderChanges();

/** The pane that selects a column of the map, and describes its partition in words. */
export class PartitionPane implements Pane {
  /** The position of the selected partition, which is also its number. */
  index = 0;
  /** The number of partitions in one row of the map. The page keys move as far. */
  perRow = 1;
  readonly #screen: Screen;
  readonly #actions: (cluster: Cluster, partition: Partition) => readonly Action[];

  constructor(
    screen: Screen,
    actions: (cluster: Cluster, partition: Partition) => readonly Action[],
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
  sideActions(): Action[] {
    return [
      { key: 'left', label: 'previous partition', run: () => this.select(this.index - 1) },
      { key: 'right', label: 'next partition', run: () => this.select(this.index + 1) },
    ];
  }

  actions(): Action[] {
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

  draw({ width, height }: Size): Box {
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
    return {
      title: [
        title,
        ...(error === undefined
          ? healthLine(cluster)
          : [span(`  ✖ as they were ${age} ago`, 'danger')]),
      ],
      lines: lines.length + hint.length <= height ? [...lines, ...hint] : lines,
      spoken: summary,
    };
  }

  /** Describes a recent change of a partition's leader. Empty if there was none. */
  changeText(partition: Partition): string {
    const change = this.#screen.keep(leaderChanges).recent(partition, Date.now());
    if (change === undefined) {
      return '';
    }
    const how =
      change.from && change.from !== partition.leader ? `took over from ${change.from}` : 'elected';
    return ` (${how} ${shortDurationText(Date.now() - change.at)} ago)`;
  }
}

function healthLine(cluster: Cluster): Line {
  const line = partitionsByTrouble(cluster).map(([trouble, { length }]) =>
    span(`  ${length} ${trouble}`, troubleTokens[trouble]),
  );
  const healthy = isStandalone(cluster) ? 'all on this node' : 'all have a leader and their copies';
  return line.length === 0 ? [span(`  ✔ ${healthy}`, 'ok')] : line;
}
