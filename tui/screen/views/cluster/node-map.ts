import type { Cluster } from '../../../../proto/http/cluster.ts';
import { refusesWrites } from '../../../../proto/shared/diagnosis/cluster/replica-causes.ts';
import type { ClusterReport } from '../../../operations/cluster/cluster-report.ts';
import {
  isReplicaMissing,
  replicaSyncState,
} from '../../../operations/cluster/replica-placement-text.ts';
import { errorText } from '../../broker-connection.ts';
import { countColumn, type ListColumn, nameColumn, tableLines } from '../../lists/draw-table.ts';
import { List } from '../../lists/list.ts';
import type { ScreenAction } from '../../page.ts';
import type { Screen } from '../../screen.ts';
import { type Box, clamp, type Size } from '../../terminal/areas-and-borders.ts';
import {
  clickable,
  fitLine,
  type Line,
  lineText,
  paragraph,
  span,
  type TextSpan,
  wrapFacts,
} from '../../terminal/styled-line.ts';
import { fitText, truncateName } from '../../terminal/text-width.ts';
import {
  type ClusterNode,
  type ClusterPartition,
  isStandalone,
  troubleOf,
} from './classify-partition-health.ts';
import { freeSpaceText, nodeState, uptime } from './cluster-text.ts';
import { causesOfSafety, type DataSafety, dataSafetyOf } from './data-safety-text.ts';
import type { PartitionPane } from './partition-list-pane.ts';
import { moveLines } from './partition-moves.ts';

/**
 * The signs of the cells, in the order of the legend. They also differ without colours, and in
 * ASCII.
 */
export const cellSigns = {
  leader: span('■', 'ok'),
  'in sync': span('□', 'ok'),
  'new leader': span('★', 'accent'),
  'catching up': span('▲', 'warn'),
  missing: span('✖', 'danger'),
  'refuses messages': span('!', 'warn'),
  arriving: span('+', 'accent'),
  leaving: span('-', 'accent'),
  none: span('·', 'muted'),
};

const stateWidth = '▲ catching up'.length;
/** The width of the columns between the cells and the URLs. */
const countsWidth = 32;
/** The rows for the sentence about safety, and for the legend. A short text leaves one blank. */
const textRows = 2;
/** The most rows for the progress of moves. */
const moveRowsMax = 4;

/**
 * The layout of the cells. Partitions that do not fit beside a node continue below, in another
 * block of rows.
 */
function gridOf({ nodes, partitions }: Cluster, width: number) {
  const nameWidth = clamp(
    Math.max(...nodes.map(({ name }) => name.length)),
    4,
    Math.floor(width / 5),
  );
  const labelWidth = nameWidth + stateWidth + 6;
  const freeWidth = width - labelWidth - 1;
  const blocks = Math.ceil(partitions.length / freeWidth);
  const even = Math.ceil(partitions.length / blocks);
  const perRow = blocks === 1 ? even : Math.min(freeWidth, Math.ceil(even / 5) * 5);
  // Blanks between the cells give way to the advertised URLs.
  const urlWidth = Math.max(
    ...nodes.map(({ advertised }) => (advertised ? advertised.length + countsWidth : 0)),
  );
  const cellWidth = 2 * perRow + urlWidth <= freeWidth ? 2 : 1;
  return { nameWidth, blocks, perRow, cellWidth, factsWidth: freeWidth - perRow * cellWidth - 2 };
}
type Grid = ReturnType<typeof gridOf>;

/** The list of nodes, drawn as a map: a row for each node, and in it a cell for each partition. */
export class NodeMap extends List<ClusterNode> {
  readonly #screen: Screen;
  readonly #partitions: PartitionPane;
  /** The first visible node. */
  #top = 0;

  constructor(
    screen: Screen,
    partitions: PartitionPane,
    actions: (node: ClusterNode) => readonly ScreenAction[],
  ) {
    const { connection } = screen;
    const state = (node: ClusterNode) => nodeState(connection.cluster().value!, node).text;
    super(screen, {
      title: 'Nodes',
      noun: 'node',
      order: 'name',
      id: ({ name }) => name,
      rows: () => ({ ...connection.cluster(), value: connection.cluster().value?.nodes }),
      searchText: (node) =>
        `${node.name} ${node.address} ${node.advertised ?? ''} ${node.zone ?? ''} ${state(node)}`,
      columns: [
        nameColumn(({ name }) => name),
        { title: 'state', text: state },
        ...factColumns(screen),
      ],
      empty: () => ['No node is known.'],
      actions: (node) =>
        node === undefined ? [] : [...actions(node), ...partitions.sideActions()],
    });
    this.#screen = screen;
    this.#partitions = partitions;
  }

  /** The height, with the border, at which the whole map is visible. */
  rowsNeeded(width: number): number {
    const cluster = this.#screen.connection.cluster().value;
    const mapRows =
      cluster === undefined ? 4 : gridOf(cluster, width - 2).blocks * (cluster.nodes.length + 1);
    const moveRows = cluster === undefined ? 0 : moveLines(cluster, width - 2, moveRowsMax).length;
    // The first of those rows takes the place of the blank one.
    const addedRows = Math.max(0, moveRows - 1);
    return 2 + 2 * textRows + mapRows + addedRows + findingLines(cluster, width - 2).length;
  }

  override draw(size: Size, isFocused: boolean): Box {
    const list = super.draw(size, isFocused);
    const { value: cluster, error } = this.#screen.connection.cluster();
    if (cluster === undefined || this.selected === undefined) {
      return list;
    }
    const safety: DataSafety =
      error === undefined
        ? dataSafetyOf(cluster)
        : {
            text: `✖ It is unknown whether your data is safe. ${errorText(error)}`,
            token: 'danger',
          };
    const findings = error === undefined ? findingLines(cluster, size.width) : [];
    const sentence = [
      ...findings,
      ...paragraph(safety.text, size.width, safety.token).slice(0, textRows + 1),
    ];
    const cells = this.rows.map((node) =>
      cluster.partitions.map((each) => this.#sign(cluster, each, node)),
    );
    const legend = legendLines(new Set(cells.flat()), size.width);
    const viewer = !isStandalone(cluster) && cluster.node;

    // The progress gives way to the nodes.
    const spareRows = size.height - sentence.length - legend.length - (cells.length + 1);
    const moveRows = clamp(spareRows, sentence.length < textRows ? 1 : 0, moveRowsMax);
    const moves = error === undefined ? moveLines(cluster, size.width, moveRows) : [];
    const texts = [...sentence, ...moves];
    const above = texts.length < textRows ? [...texts, []] : texts;

    const height = size.height - above.length - legend.length;
    const { lines, foot } = this.#map(
      gridOf(cluster, size.width),
      cells,
      { width: size.width, height },
      isFocused,
    );
    return {
      title: [...(list.title ?? []), span(viewer ? `  as ${viewer} sees them` : '', 'muted')],
      foot: [...foot, ...(list.foot ?? [])],
      lines: [...above, ...lines, ...(lines.length < height ? [[]] : []), ...legend],
      spoken: [
        ...(cluster.findings ?? []).map(({ text }) => text),
        safety.text,
        ...moves.map(lineText),
        list.spoken,
      ].join(' '),
    };
  }

  #sign(cluster: Cluster, partition: ClusterPartition, node: ClusterNode): TextSpan {
    const state = replicaSyncState(partition, node);
    const refuses = refusesWrites(troubleOf(cluster, partition));
    if (refuses && (state === 'leader' || state === 'in sync')) {
      return cellSigns['refuses messages'];
    }
    if (state === 'leader' && this.#partitions.changeText(partition) !== '') {
      return cellSigns['new leader'];
    }
    if (isReplicaMissing(state)) {
      return cellSigns.missing;
    }
    return cellSigns[state];
  }

  /**
   * Draws the blocks and the nodes that fit, around the selected ones. The foot names a part of the
   * partitions.
   */
  #map(grid: Grid, cells: readonly Line[], { width, height }: Size, isFocused: boolean) {
    const { perRow, factsWidth } = grid;
    const count = cells[0]!.length;
    const cursor = this.rows.indexOf(this.selected!);
    const nodeRows = clamp(cells.length, 1, height - 1);
    this.#top = clamp(clamp(this.#top, cursor - nodeRows + 1, cursor), 0, cells.length - nodeRows);
    this.#partitions.perRow = perRow;
    const perPage = perRow * Math.max(1, Math.floor(height / (nodeRows + 1)));
    const from = this.#partitions.index - (this.#partitions.index % perPage);
    const to = Math.min(count, from + perPage);
    const facts =
      factsWidth < 5 ? [] : tableLines(factColumns(this.#screen), this.rows, factsWidth);
    const lines: Line[] = [];
    for (let first = from; first < to; first += perRow) {
      const factsOf = (row: number): Line =>
        first === from && facts.length > 0 ? [span('  '), ...facts[row]!] : [];
      lines.push([...this.#ruler(grid, first, count), ...factsOf(0)]);
      for (let row = this.#top; row < this.#top + nodeRows; row++) {
        const node = this.rows[row]!;
        const cellLine = this.#cells(grid, cells[row]!, first);
        const line = fitLine([...this.#label(grid, node), ...cellLine, ...factsOf(row + 1)], width);
        lines.push(
          isFocused && row === cursor ? line.map((each) => ({ ...each, isSelected: true })) : line,
        );
      }
    }
    return {
      lines,
      foot:
        to - from < count ? [span(`partitions ${from} to ${to - 1} of ${count} · `, 'muted')] : [],
    };
  }

  #label({ nameWidth }: Grid, node: ClusterNode): Line {
    const state = nodeState(this.#screen.connection.cluster().value!, node);
    const label = [
      span(
        `${node === this.selected ? '▸' : ' '} ${fitText(truncateName(node.name, nameWidth), nameWidth)}  `,
      ),
      span(fitText(state.text, stateWidth + 2), state.token),
    ];
    return clickable(label, () => this.select(node.name));
  }

  #cells({ perRow, cellWidth }: Grid, all: Line, first: number): Line {
    const partitions = this.#partitions;
    const selected = this.#screen.focused() === partitions ? partitions.index : undefined;
    const cells = all.slice(first, first + perRow).flatMap((sign, at): Line => {
      const cell = [
        { ...sign, isSelected: first + at === selected },
        span(' '.repeat(cellWidth - 1)),
      ];
      return clickable(cell, () => partitions.select(first + at));
    });
    return fitLine(cells, perRow * cellWidth);
  }

  /**
   * The heading of a block: the number of every fifth partition, and a marker above the selected
   * one.
   */
  #ruler({ nameWidth, perRow, cellWidth }: Grid, first: number, count: number): Line {
    const width = perRow * cellWidth;
    const markerColumn = (this.#partitions.index - first) * cellWidth;
    let numbers = '';
    for (let at = 0; at < Math.min(perRow, count - first); at += 5) {
      const column = at * cellWidth;
      const end = column + String(first + at).length;
      if (end <= width && (markerColumn < column || markerColumn >= end)) {
        numbers = numbers.padEnd(column) + (first + at);
      }
    }
    numbers = numbers.padEnd(width);
    const heading = span(
      `  ${'node'.padEnd(nameWidth)}  ${'partition'.padStart(stateWidth)}  `,
      'muted',
    );
    if (markerColumn < 0 || markerColumn >= width) {
      return [heading, span(numbers, 'muted')];
    }
    return [
      heading,
      span(numbers.slice(0, markerColumn), 'muted'),
      span('▾', 'key'),
      span(numbers.slice(markerColumn + 1), 'muted'),
    ];
  }
}

/** The causes that the sentence on safety leaves out. Home has their details. */
function findingLines(cluster: ClusterReport | undefined, width: number): Line[] {
  const { findings = [] } = cluster ?? {};
  const shown = findings.filter(
    ({ cause, kind }) => kind === 'waiting' || !causesOfSafety.includes(cause),
  );
  const lines = shown.flatMap(({ kind, text, isSevere }) => {
    const said = kind === 'waiting' ? text : text.replace(/\. .*/s, '.');
    return isSevere
      ? paragraph(`✖ ${said}`, width, 'danger')
      : paragraph(`! ${said}`, width, 'warn');
  });
  return lines.slice(0, 2 * textRows);
}

function legendLines(drawn: ReadonlySet<TextSpan>, width: number): Line[] {
  const used = Object.entries(cellSigns).filter(
    ([, sign]) => drawn.has(sign) && sign !== cellSigns.none,
  );
  const entries = used.map(([meaning, { text, token }]) => [
    span(`${text} ${meaning === 'in sync' ? 'in-sync replica' : meaning}`, token),
  ]);
  return wrapFacts(entries, width);
}

/** The columns to the right of the cells. */
function factColumns({ connection }: Screen): ListColumn<ClusterNode>[] {
  const nodes = connection.cluster().value?.nodes ?? [];
  const hasZones = nodes.some(({ zone }) => zone !== undefined);
  const zone: ListColumn<ClusterNode> = {
    title: 'zone',
    cut: 'middle',
    minWidth: 4,
    text: (node) => node.zone ?? '',
  };
  return [
    ...(hasZones ? [zone] : []),
    countColumn('leads', ({ leads }) => leads),
    countColumn('replicas', ({ replicas }) => replicas, { drop: 3 }),
    {
      title: 'up',
      align: 'right',
      minWidth: 4,
      drop: 2,
      text: (node) => uptime(node, connection.now()),
    },
    countColumn('free', ({ freeBytes = 0 }) => freeBytes, {
      minWidth: 7,
      drop: 1,
      text: (node) => freeSpaceText(connection.cluster().value, node),
    }),
    urlColumn('address', 5),
    ...(nodes.some(({ advertised }) => advertised) ? [urlColumn('advertised', 4)] : []),
  ];
}

const urlColumn = (title: 'address' | 'advertised', drop: number): ListColumn<ClusterNode> => ({
  title,
  drop,
  text: (node) => node[title]?.replace('http://', '') ?? '',
  token: () => 'muted',
});
