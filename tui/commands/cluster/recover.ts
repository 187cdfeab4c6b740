import { crc32 } from 'node:zlib';
import type { RecoveryPlan } from '../../../broker/admin/operator-session.ts';
import { countText } from '../../text/number-text.ts';
import { safeText } from '../../text/safe-text.ts';
import { defineCommand } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { confirmFlag } from '../confirm.ts';
import { duration, flag, repeated, text as textOption } from '../option.ts';
import { details, text } from '../print/output-view.ts';
import { withStartErrors } from '../serve/run-node.ts';
import { readClusterAccess, zooKeeperAccessOptions } from './zookeeper-access-options.ts';

const waitMs = 20_000;
/** The most names that the text lists in one line. The JSON has all. */
const namesMax = 12;

type Plan = ReturnType<typeof planRow>;
type RecoveryRow = Plan | { readonly recovered: boolean };

export const recover = defineCommand({
  name: 'cluster recover',
  summary:
    "Rebuild ZooKeeper's records from the stores, or recover partitions that lost all in-sync replicas",
  details: [
    "Start all nodes first. The command talks only to ZooKeeper, and needs the cluster's secret instead of a login.",
    'It shows its plan before it changes anything. If confirmed messages may be lost, the plan has a code for --accept-loss.',
    'If only some partitions are lost, the others keep serving during the recovery. For any larger repair, all nodes stop confirming messages until the command is finished.',
    'It can be interrupted and run again.',
  ].join('\n'),
  arguments: {},
  options: {
    ...zooKeeperAccessOptions,
    dryRun: flag('Only show the plan'),
    acceptLoss: textOption('code', 'Carry out a plan that is not safe; the plan shows the code'),
    partition: repeated(
      'number',
      'Recover only this lost partition, repeatable; default all that are lost',
    ),
    nodes: repeated('names', 'All nodes of the cluster, if the stores do not list them'),
    wait: duration('How long to wait for nodes to respond; default 20s'),
    yes: confirmFlag,
  },
  examples: [
    'chasqui cluster recover --coordinator zookeeper://zk1,zk2,zk3/chasqui --cluster-secret-file cluster.secret',
    'chasqui cluster recover --config /etc/chasqui/chasqui.env --cluster-secret-file /etc/chasqui/cluster.secret --dry-run',
  ],
  client: false,
  question: () => 'Carry out this plan?',
  view: () => text(rowText),
  async *run({ options, context }): AsyncGenerator<RecoveryRow> {
    const { coordinator, secret, copies, minInSync } = readClusterAccess(
      options,
      context.shell.env,
    );
    const given = {
      nodes: itemsOf(options.nodes),
      partitions: itemsOf(options.partition).map(partitionOf),
    };
    const { openOperatorSession } = await import('../../../broker/admin/operator-session.ts');
    using session = await withStartErrors(
      (async () => openOperatorSession(coordinator, secret, context.signal))(),
    );
    const asked = {
      ...given,
      copies,
      minInSync,
      waitMs: options.wait ?? waitMs,
      say: context.note,
    };
    const plan = await withStartErrors(session.plan(asked));
    if (plan === undefined) {
      return yield { recovered: false };
    }
    const row = planRow(plan);
    yield row;
    if (options.dryRun) {
      return;
    }
    if (row.code !== undefined && options.acceptLoss !== row.code) {
      throw new CommandError('not_confirmed', unacceptedText(row, options.acceptLoss));
    }
    await context.confirm();
    await withStartErrors(session.carryOut(plan));
    yield { recovered: true };
    for (const step of remainingSteps(row)) {
      context.note(step);
    }
  },
});

const itemsOf = (lists: readonly string[]) =>
  lists.flatMap((list) => list.split(',')).filter((item) => item !== '');

function partitionOf(typed: string): number {
  if (/^\d+$/.test(typed)) {
    return Number(typed);
  }
  throw usageError(`--partition: "${typed}" is not the number of a partition.`);
}

function unacceptedText({ missing, code }: Plan, given: string | undefined): string {
  const silent = missing.filter(({ why }) => why === 'did not answer').map(({ node }) => node);
  const other = given === undefined ? '' : ' The code that you gave belongs to another plan.';
  const accept =
    silent.length > 0 ? `Start ${silent.join(', ')}, or accept the loss` : 'Accept the loss';
  return `Nothing was changed: this plan may lose confirmed messages.${other} ${accept} with --accept-loss ${code}.`;
}

function planRow({ answered, missing, partitions, lacking, change }: RecoveryPlan) {
  const named = (definitions: RecoveryPlan['lacking']) =>
    definitions.map(({ kind, name }) => ({ kind, name }));
  const atRisk = partitions.flatMap(({ partition, risk, isEmpty }) =>
    risk === undefined ? [] : [[partition, isEmpty]],
  );
  const isSafe = atRisk.length === 0 && lacking.length === 0;
  // The code is valid for this loss only, so it cannot confirm a greater loss in a later run.
  const loss = JSON.stringify([change.cluster.id, missing, atRisk, lacking]);
  return {
    scope: change.request.partitions === undefined ? 'cluster' : 'partitions',
    answered,
    missing: missing.map(({ node, why, backupAt }) => {
      return {
        node,
        why,
        backupAt: backupAt === undefined ? undefined : new Date(backupAt).toISOString(),
      };
    }),
    partitions: partitions.map(({ partition, node, isEmpty, risk, definitions }) => {
      return {
        partition,
        node,
        empty: isEmpty,
        safe: risk === undefined,
        risk,
        holds: named(definitions),
      };
    }),
    lacking: named(lacking),
    /** The number of nodes that must be added before sends are confirmed. */
    nodesNeeded: Math.max(
      0,
      ...[...change.records.values()].map(({ record }) => record.minInSync - answered.length),
    ),
    safe: isSafe,
    code: isSafe ? undefined : crc32(loss).toString(16).padStart(8, '0'),
  };
}

function rowText(row: RecoveryRow): string {
  if ('scope' in row) {
    return planText(row);
  }
  return row.recovered
    ? 'Recovered. The nodes continue by themselves; chasqui cluster status --wait returns when all replicas are in sync.'
    : 'Nothing to recover: ZooKeeper has the cluster, and every partition has an in-sync replica on a registered node.';
}

/** The steps for the nodes that took no part. The cluster is not healthy without them. */
function remainingSteps({ scope, missing }: Plan): string[] {
  return missing.flatMap(({ node, why }) => {
    const setAside = 'run chasqui storage set-aside on it, and start it';
    if (why === 'belongs to another history') {
      return `${node} cannot join with its store: stop it, ${setAside}.`;
    }
    if (why !== 'did not answer') {
      return [];
    }
    const rejoin =
      scope === 'cluster'
        ? `${node} cannot join with its old store: while it is stopped, ${setAside}.`
        : `Start ${node}.`;
    return `${rejoin} If it is lost for good, replace it, or run chasqui cluster drain ${node}.`;
  });
}

/** The limits of work that spans two partitions, when they continue from different moments. */
const movesText = [
  'Dead letters that moved between two backups are sent again, unless they have left the history of their source.',
  'Messages that "queue move" moved between two backups may be in neither queue.',
];

/**
 * Clients do not trust a learned address on a new timeline (tui/client/nodes/broker-identity.ts).
 */
const clientsText = [
  'The cluster begins a new timeline. A client follows only if one of its configured addresses responds.',
  'If they are all lost, give it the address of a running node: in its option nodes, or with chasqui login --url URL.',
];

function planText({
  scope,
  answered,
  missing,
  partitions,
  lacking,
  nodesNeeded,
  safe,
  code,
}: Plan): string {
  const atRisk = partitions.filter((one) => !one.safe);
  const lines = atRisk.flatMap(({ partition, node, empty, risk, holds }) => [
    `Partition ${partition} ${empty ? 'starts empty' : `continues from ${node}`}: ${risk}.`,
    `  ${partition === 0 ? 'the catalog: users, permissions, MQTT sessions and all definitions' : namesText(holds)}`,
  ]);
  if (lacking.length > 0) {
    lines.push(
      'Newer than the catalog, and deleted with their messages:',
      `  ${namesText(lacking)}`,
    );
  }
  if (scope === 'cluster' && !safe && answered.length > 1) {
    lines.push(...movesText);
  }
  if (nodesNeeded > 0) {
    lines.push(
      `Nothing is served until you add ${countText(nodesNeeded, 'node')}. Empty ones will do.`,
    );
  }
  if (scope === 'cluster') {
    lines.push(...clientsText);
  }
  return [
    details([
      [
        'plan',
        scope === 'cluster'
          ? "rebuild ZooKeeper's records"
          : `revive ${countText(partitions.length, 'partition')}`,
      ],
      ['answered', answered.join(', ')],
      ...missingRows(missing),
      [
        'safe',
        `${partitions.length - atRisk.length} of ${countText(partitions.length, 'partition')}`,
      ],
    ]),
    ...lines,
    safe
      ? 'No confirmed message is lost.'
      : 'Confirmed messages may be lost, and settled ones may be delivered again.',
    ...(safe ? [] : [`To carry out this plan, use --accept-loss ${code}.`]),
  ].join('\n');
}

/** Gives each restored backup a row with its date. The other missing nodes share one row. */
function missingRows(missing: Plan['missing']): [string, string][] {
  // The JSON output keeps the word "history" for a timeline, because scripts may compare it.
  const others = missing
    .filter(({ backupAt }) => backupAt === undefined)
    .map(({ node, why }) => `${node} ${why.replace('history', 'timeline')}`);
  const rows = missing.flatMap(({ node, backupAt }): [string, string][] =>
    backupAt === undefined ? [] : [['restored', `${node} from a backup of ${backupAt}`]],
  );
  if (others.length > 0 || rows.length === 0) {
    rows.push(['missing', others.join('; ') || 'none']);
  }
  return rows;
}

function namesText(all: Plan['lacking']): string {
  const names = all.slice(0, namesMax).map(({ kind, name }) => `${kind} ${safeText(name)}`);
  if (all.length > namesMax) {
    names.push(`and ${all.length - namesMax} more; --json lists all`);
  }
  return names.join(', ') || 'no queue, topic or MQTT session';
}
