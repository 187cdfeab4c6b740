import { limits } from '../../../proto/limits.ts';
import {
  minInSyncAfterRaise,
  replicationFactorMax,
  tooFewNodesText,
} from '../../../proto/shared/replication-factor-rules.ts';
import type { ClusterSettings } from '../../client/client.ts';
import { omitUndefined } from '../../operations/omit-undefined.ts';
import { durationText, sizeText } from '../../text/number-text.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { confirmFlag, requirePermission } from '../confirm.ts';
import { choice, duration, integer, size } from '../option.ts';
import { details, text, withCommandHints } from '../print/output-view.ts';
import { canAsk } from '../shell/shell.ts';

const yesOrNo = (describe: string) => choice('yes|no', ['no', 'yes'], describe);
const typedValuesOf = ({
  closed,
  dropsAbsentQos0,
  historyMs,
  historyBytes,
  copies,
}: ClusterSettings) => ({
  closed: closed ? 'yes' : 'no',
  keepAbsentQos0: dropsAbsentQos0 ? 'no' : 'yes',
  ...(historyMs && { history: durationText(historyMs) }),
  ...(historyBytes && { historyBytes: sizeText(historyBytes) }),
  ...(copies && { copies: String(copies) }),
});

export const settings = defineCommand({
  name: 'cluster settings',
  summary: 'Show the settings of the whole cluster; admins can change them',
  details:
    'Closing a broker changes nothing that exists. The command lists what stays public. Shortening the history and raising the replication factor cannot be undone, so the command asks first. With three or more replicas, at least two must store a message before it is confirmed.',
  arguments: {},
  options: {
    closed: yesOrNo(
      'New queues, topics and subscriptions are private, and creating one needs a grant',
    ),
    keepAbsentQos0: {
      ...yesOrNo('The session of an offline MQTT client keeps QoS 0 messages'),
      label: 'offline QoS 0',
    },
    history: duration('How long finished messages are kept; also the default of --keep-results', {
      min: limits.historyMsMin,
      max: limits.historyMsMax,
    }),
    historyBytes: size('The size of the finished messages that each partition keeps', {
      min: limits.historyBytesMin,
      max: limits.historyBytesMax,
    }),
    copies: {
      ...integer(
        'Raise the replication factor, up to the number of nodes',
        1,
        replicationFactorMax,
      ),
      label: 'replicas',
    },
    yes: confirmFlag,
  },
  examples: [
    'chasqui cluster settings',
    'chasqui cluster settings --closed yes',
    'chasqui cluster settings --history 2d --history-bytes 1GiB',
    'chasqui cluster settings --copies 3',
  ],
  client: true,
  current: async (_values, { client, call }) =>
    typedValuesOf(await (await client()).clusterSettings(call)),
  view: () => withCommandHints(text(settingsText)),
  async question({ options, context }) {
    const warnings = [
      await historyWarning(options, context),
      await raiseWarning(options.copies, context),
    ].filter(Boolean);
    return warnings.length > 0 ? `${warnings.join(' ')} Go on?` : undefined;
  },
  async run({
    options: { closed, keepAbsentQos0: keeps, history, historyBytes, copies, yes },
    context,
  }) {
    const { client, call } = context;
    const raise = await raiseWarning(copies, context);
    const warnings = [await historyWarning({ history, historyBytes }, context), raise];
    await confirmWarnings(warnings.filter(Boolean).join(' '), yes, context);
    const patch = omitUndefined({
      closed: closed && closed === 'yes',
      dropsAbsentQos0: keeps && keeps === 'no',
      historyMs: history,
      historyBytes,
      copies,
    });
    if (Object.keys(patch).length === 0) {
      return (await client()).clusterSettings(call);
    }
    const changed = await (await client()).updateClusterSettings(patch, call);
    if (raise !== undefined) {
      context.note(
        'The new replicas are being created. To wait for them: chasqui cluster status --wait',
      );
    }
    return changed;
  },
});

/** Says what a shorter or smaller history deletes. Undefined if neither limit is lowered. */
async function historyWarning(
  { history, historyBytes }: Record<'history' | 'historyBytes', number | undefined>,
  { client, call }: CommandContext,
): Promise<string | undefined> {
  if ((history ?? historyBytes) === undefined) {
    return undefined;
  }
  const { historyMs: ms = 0, historyBytes: bytes = 0 } = await (await client()).clusterSettings(
    call,
  );
  const isShorter = history !== undefined && history < ms;
  const changes = [
    isShorter && `from ${durationText(ms)} to ${durationText(history)}`,
    historyBytes && historyBytes < bytes && `from ${sizeText(bytes)} to ${sizeText(historyBytes)}`,
  ].filter(Boolean);
  if (changes.length === 0) {
    return undefined;
  }
  const warning = `The history shrinks ${changes.join(' and ')}. That deletes older finished messages of all queues.`;
  return isShorter
    ? `${warning} Queues without --keep-results also lose their older results and kept dedup ids.`
    : warning;
}

/**
 * Says what raising the replication factor to `wanted` will do. Undefined if that is not more than
 * the cluster has.
 * @throws CommandError if the cluster would refuse it.
 */
async function raiseWarning(
  wanted: number | undefined,
  context: CommandContext,
): Promise<string | undefined> {
  if (wanted === undefined) {
    return undefined;
  }
  const { client, call } = context;
  const { copies = 1, minInSync = 1 } = await (await client()).clusterSettings(call);
  if (wanted <= copies) {
    return undefined;
  }
  const { nodes } = await (await client()).cluster(call);
  await requirePermission({ action: 'manageNodes' }, context);
  const lack = tooFewNodesText(
    wanted,
    nodes.filter(({ live, draining }) => live && !draining).length,
  );
  if (lack !== undefined) {
    throw new CommandError('invalid_request', `--copies ${lack}.`);
  }
  const raise = `Each partition gets ${wanted} replicas instead of ${copies}. This cannot be undone.`;
  const raised = minInSyncAfterRaise(minInSync, wanted);
  if (raised === minInSync) {
    return raise;
  }
  return `${raise} Min in sync rises from ${minInSync} to ${raised} as each partition gets its replicas: it then refuses sends while fewer than ${raised} replicas are in sync.`;
}

/**
 * Asks if there is a warning. Where the command cannot or need not ask, it prints the warning
 * instead.
 */
async function confirmWarnings(
  warning: string,
  isConfirmed: boolean,
  context: CommandContext,
): Promise<void> {
  if (warning === '' || context.screen !== undefined) {
    return;
  }
  if (isConfirmed || !canAsk(context.shell)) {
    context.note(warning);
  }
  await context.confirm();
}

function settingsText(settings: ClusterSettings): string {
  const {
    closed,
    keepAbsentQos0,
    history = 'unknown',
    historyBytes = 'unknown',
    copies = 'unknown',
  } = typedValuesOf(settings);
  const lists = Object.entries(settings.stillPublic ?? {}).map(
    ([kinds, { count, names }]): [string, string] => {
      const more = count > names.length ? ` and ${count - names.length} more` : '';
      return [`public ${kinds}`, count === 0 ? 'none' : `${count}: ${names.join(', ')}${more}`];
    },
  );
  return details([
    ['closed', closed],
    ['keep absent QoS 0', keepAbsentQos0],
    ['history', history],
    ['history bytes', historyBytes],
    ['replication factor', copies],
    ['min in sync', String(settings.minInSync ?? 'unknown')],
    ...lists,
  ]);
}
