import type { Cluster } from '../../../../proto/http/cluster.ts';
import { formatCommand } from '../../../text/suggested-commands.ts';
import { errorText } from '../../broker-connection.ts';
import { askQuestion } from '../../dialogs/question-dialog.ts';
import { TextPane } from '../../lists/text-pane.ts';
import { type Page, type Pane, pageOf, type ScreenAction, withSpareRows } from '../../page.ts';
import { commandAction, runCommandForm } from '../../run-command-form.ts';
import type { Screen, ScreenView } from '../../screen.ts';
import { type Box, type Size, splitRows } from '../../terminal/areas-and-borders.ts';
import { factLines, type LabelledValues } from '../../terminal/labelled-values.ts';
import { span } from '../../terminal/styled-line.ts';
import {
  type ClusterNode,
  type ClusterPartition,
  isStandalone,
  possibleLeaders,
} from './classify-partition-health.ts';
import { nodeFacts, partitionFacts, partitionName } from './cluster-text.ts';
import { NodeMap } from './node-map.ts';
import { contentFacts } from './partition-contents.ts';
import { leaderChanges, PartitionPane } from './partition-list-pane.ts';

export const clusterView: ScreenView = {
  name: 'cluster',
  open: clusterPage,
  watch(screen) {
    const { value } = screen.connection.cluster();
    if (value !== undefined) {
      screen.keep(leaderChanges).observe(value, Date.now());
    }
  },
};

const onlyNode = 'This is the only node, so no other can take over its work.';
const partitionRows = 4;
/** The fewest spare rows in which the details of the selection are shown. */
const detailRowsMin = 8;

function clusterPage(screen: Screen): Page {
  const partitions: PartitionPane = new PartitionPane(screen, (cluster, selected) => [
    detailsAction(screen, (size) => partitionDetails(screen, partitions, size)),
    moveLeaderAction(screen, cluster, selected),
  ]);
  const nodes = new NodeMap(screen, partitions, (node) => nodeActions(screen, node));
  const details: Pane = {
    draw: (size) => {
      const box =
        screen.focused(screen.pages[0]) === partitions
          ? partitionDetails(screen, partitions, size)
          : nodeDetails(screen, nodes.selected!.name, size);
      const isCut = box.lines.length > size.height;
      return { ...box, foot: isCut ? [span('Enter shows all', 'muted')] : [] };
    },
  };
  return {
    layout: (area) => {
      // On a small screen the map needs the rows, and the selected partition gets one without a
      // border.
      const mapRows =
        area.height < 16
          ? area.height - 1
          : Math.min(nodes.rowsNeeded(area.width), area.height - partitionRows);
      const [upper, lower] = splitRows(area, mapRows);
      return [
        [nodes, upper],
        ...withSpareRows(
          [[partitions, lower]],
          partitions.rowsNeeded,
          nodes.selected && details,
          detailRowsMin,
        ),
      ];
    },
    actions: () =>
      screen.focused() === nodes
        ? [
            {
              key: 'nextPane',
              label: 'partitions',
              inFooter: true,
              run: () => screen.focus(partitions),
            },
          ]
        : [],
    select: (name) => {
      const [, number] = name.split('partition ');
      if (number === undefined) {
        nodes.select(name);
      } else {
        partitions.select(Number(number));
      }
    },
  };
}

function nodeActions(screen: Screen, { name, live, draining }: ClusterNode): ScreenAction[] {
  const { connection } = screen;
  const { value: cluster, error } = connection.cluster();
  const { localNodes } = connection.broker;
  const drain = { command: 'cluster drain', inFooter: true } as const;
  return [
    detailsAction(screen, (size) => nodeDetails(screen, name, size)),
    (localNodes?.runs(name) ?? (live && error === undefined))
      ? stopAction(screen, name)
      : startAction(screen, name),
    commandAction(screen, {
      ...drain,
      key: 'delete',
      label: 'drain',
      values: { node: name },
      isProtected: connection.mark.protected === true,
      refusal: isStandalone(cluster!)
        ? onlyNode
        : draining && `${name} is already draining. Z cancels.`,
    }),
    commandAction(screen, {
      ...drain,
      key: 'resume',
      label: 'cancel drain',
      name: 'cancel drain',
      values: { node: name, undo: 'yes' },
      refusal: !draining && `${name} is not draining.`,
    }),
  ];
}

/** The action that stops or kills a node of a local cluster, after a question. */
function stopAction(screen: Screen, name: string): ScreenAction {
  const { activity, connection, options } = screen;
  const { localNodes } = connection.broker;
  const end = (how: 'stop' | 'kill', done: string) => async () => {
    await localNodes!.end(name, how);
    activity.report('ok', `${done} ${name}. Z starts it again.`);
    connection.polls.refresh();
  };
  const answers = [
    {
      label: 'Stop it',
      note: 'It first hands its partitions to the other nodes.',
      run: end('stop', 'Stopped'),
    },
    {
      label: 'Kill it',
      note: 'As in a crash: the other nodes notice it, and take over.',
      run: end('kill', 'Killed'),
    },
  ];
  const text = `Stop ${name}? Its data is kept. Messages flow while most nodes run.`;
  const refusal =
    (options.isReadOnly && 'This screen is read-only.') ||
    (localNodes === undefined &&
      'Only the screen that started a local cluster can stop its nodes.') ||
    (connection.mark.protected && 'This context is protected, so the screen stops no node.');
  const run = () => askQuestion(screen, { title: `Node ${name}`, text, answers });
  return { key: 'pause', label: 'stop node', inFooter: true, refusal, run };
}

/** The action that starts a node of a local cluster again. It also works while no node responds. */
function startAction({ activity, connection, options }: Screen, name: string): ScreenAction {
  const { localNodes } = connection.broker;
  const command = localNodes?.commands.get(name);
  const start = async (): Promise<boolean> => {
    await localNodes!.start(name).then(
      () => activity.report('ok', `Started ${name}. It is catching up.`, { command }),
      (error: unknown) => activity.report('error', errorText(error), { command }),
    );
    return true;
  };
  const refusal = options.isReadOnly
    ? 'This screen is read-only.'
    : command === undefined && `This screen did not start ${name}. Start it on its machine.`;
  return {
    key: 'resume',
    label: 'start node',
    inFooter: true,
    refusal,
    run: () => activity.start(command!, 0, start),
  };
}

function moveLeaderAction(
  screen: Screen,
  cluster: Cluster,
  partition: ClusterPartition,
): ScreenAction {
  const answers = possibleLeaders(cluster, partition).map((node) => {
    const values = { partition: String(partition.partition), node };
    const use = {
      command: 'cluster lead',
      label: 'move leader',
      values,
      isConfirmed: true,
    } as const;
    const note = formatCommand(screen.connection.target, use.command, [values.partition, node]);
    return { label: node, note, run: (signal: AbortSignal) => runCommandForm(screen, use, signal) };
  });
  const refusal =
    (isStandalone(cluster) && onlyNode) ||
    (partition.leader === '' && 'The partition has no leader that could hand over.') ||
    (answers.length === 0 && 'No other node has an in-sync replica.');
  const text = `Which node takes over from ${partition.leader}? Leaders stay balanced, so another partition may move the other way.`;
  const run = () => askQuestion(screen, { title: partitionName(partition), text, answers });
  return { label: 'move the leader', name: 'cluster lead', changes: true, refusal, run };
}

/** The action that opens all facts about a node or a partition. They stay current. */
function detailsAction(screen: Screen, draw: (size: Size) => Box): ScreenAction {
  const run = () => screen.open(pageOf(new TextPane(draw)));
  return { key: 'open', label: 'details', inFooter: true, run };
}

function nodeDetails({ connection }: Screen, name: string, size: Size): Box {
  const cluster = connection.cluster().value!;
  const node = cluster.nodes.find((each) => each.name === name);
  const command = !node?.live && connection.broker.localNodes?.commands.get(name);
  const facts = node && { ...nodeFacts(cluster, node, connection.now()), 'To start it': command };
  return factsBox(`Node ${name}`, facts, size);
}

function partitionDetails(screen: Screen, pane: PartitionPane, size: Size): Box {
  const cluster = screen.connection.cluster().value!;
  const partition = cluster.partitions[pane.index];
  const facts = partition && {
    ...partitionFacts(cluster, partition, pane.changeText(partition)),
    ...contentFacts(screen, pane.index),
  };
  return factsBox(partitionName({ partition: pane.index }), facts, size);
}

const factsBox = (title: string, facts: LabelledValues | undefined, { width }: Size): Box => ({
  title: [span(title, 'title')],
  lines: factLines(facts ?? { State: 'no longer part of the cluster' }, width),
});
