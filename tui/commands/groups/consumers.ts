import type { Consumer, WorkerInfo } from '../../client/client.ts';
import { ageText, durationText } from '../../text/number-text.ts';
import { defineCommand } from '../command.ts';
import { flag } from '../option.ts';
import { type TableColumn, table } from '../print/output-view.ts';
import type { GroupKind } from './group-kind.ts';

type Row = Partial<Consumer & WorkerInfo>;

const numberColumn = (
  title: string,
  field: 'waiting' | 'leased' | 'acks' | 'failures',
): TableColumn<Row> => ({
  title,
  align: 'right',
  cell: (row) => String(row[field] ?? '?'),
});

const userColumn: TableColumn<Row> = { title: 'USER', cell: ({ user = '' }) => user };

const attemptColumns: readonly TableColumn<Row>[] = [
  numberColumn('ACKS', 'acks'),
  numberColumn('FAILURES', 'failures'),
  {
    title: 'RUN TIME',
    align: 'right',
    cell: ({ meanRunMs }) => (meanRunMs === undefined ? '' : durationText(meanRunMs)),
  },
  { title: 'COUNTED', align: 'right', cell: ({ since }) => ageText(since) },
];

const consumerColumns: readonly TableColumn<Row>[] = [
  { title: 'CONSUMER', cell: ({ consumer = '' }) => consumer },
  userColumn,
  numberColumn('WAITING', 'waiting'),
  numberColumn('LEASED', 'leased'),
  { title: 'LEASE LEFT', cell: ({ leaseUntil }) => ageText(leaseUntil, -1) },
  ...attemptColumns,
  {
    title: 'PROCESS',
    isOptional: true,
    cell: ({ processes = [] }) =>
      processes.length > 1 ? `${processes.length}, see --workers` : processes.join(),
  },
];

const workerColumns: readonly TableColumn<Row>[] = [
  { title: 'WORKER', cell: ({ name = '' }) => name },
  userColumn,
  ...attemptColumns,
  {
    title: 'STATE',
    cell: ({ hasLeft, lastAt }) => (hasLeft ? `left, last seen ${ageText(lastAt)} ago` : 'here'),
  },
  {
    title: 'PROCESS',
    isOptional: true,
    cell: ({ name, process = '' }) => (process === name ? '' : process),
  },
];

export const consumers = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} consumers`,
    summary: `List the consumers of a ${kind.word}`,
    details:
      'RUN TIME is the mean time from a delivery to its end. COUNTED says how far back the counts go. You see the counts only if you may read the messages.',
    arguments: { name: kind.argument },
    options: { workers: flag('List each process, and also the workers that have left') },
    examples: [
      `chasqui ${kind.noun} consumers ${kind.example}`,
      `chasqui ${kind.noun} consumers ${kind.example} --workers`,
    ],
    client: true,
    view: ({ workers }) =>
      workers
        ? table<Row>(`This ${kind.word} has no known workers.`, workerColumns)
        : table<Row>(`This ${kind.word} has no consumers.`, consumerColumns),
    async *run({ args, options, context }): AsyncGenerator<Row> {
      const groups = kind.calls(await context.client());
      yield* await groups[options.workers ? 'workers' : 'consumers'](args.name, context.call);
    },
  });
