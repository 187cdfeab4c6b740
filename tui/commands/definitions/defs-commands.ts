import type { Change, DefinitionSet } from '../../client/client.ts';
import { countText } from '../../text/number-text.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { flag, one } from '../option.ts';
import { confirmLoss, lossFlag } from '../option-change-loss-warning.ts';
import { describeError } from '../print/describe-error.ts';
import { plain, text, withCommandHints } from '../print/output-view.ts';
import type { DefinitionsFile } from './definitions-file.ts';
import { type ChangeRow, changeCountsText, changeRowText, withUnits } from './definitions-text.ts';

const file = one(
  'A YAML or JSON file, a RabbitMQ export, or a mosquitto.conf or its acl_file; - is stdin',
);

const exportDefinitions = defineCommand({
  name: 'defs export',
  summary: 'Write all definitions as YAML',
  details:
    'With --json it writes JSON. Passwords, secrets, webhooks and most defaults are left out, and stderr names those webhooks. Only admins get users and grants.',
  arguments: {},
  options: {},
  examples: ['chasqui defs export > broker.yaml', 'chasqui defs export --json > broker.json'],
  client: true,
  view: () => plain((yaml: string | DefinitionSet) => yaml as string),
  async run({ context: { client, call, common, note } }) {
    const definitions = await (await client()).definitions.export({ ...call, onWarning: note });
    if (definitions.users === undefined) {
      note('Only an admin gets users, grants and all private definitions.');
    }
    if (common.json) {
      return definitions;
    }
    return (await import('./definitions-file.ts')).toYaml(withUnits(definitions));
  },
});

export { exportDefinitions as export };

export const diff = defineCommand({
  name: 'defs diff',
  summary: 'Show how a file differs from the broker',
  details:
    'Each line begins with a sign. + means that only the file has the item, = that only the broker has it, and ~ that they differ. ! marks a change that cannot be applied. ? marks a part of a RabbitMQ or Mosquitto file that has no equivalent.',
  arguments: { file },
  options: { exitCode: flag('Exit with 6 if applying the file would change something or fail') },
  examples: ['chasqui defs diff broker.yaml', 'chasqui defs diff broker.yaml --exit-code'],
  client: true,
  view: () => withCommandHints(text(changeRowText)),
  async *run({ args, options, context }) {
    const { source, plan } = await planFile(args.file, false, context);
    yield* source.skipped;
    yield* plan.map((change) => toRow(source, change));
    const differences = plan.filter(({ action }) => action !== 'keep').length;
    if (differences === 0) {
      context.note('The broker has everything as the file defines it.');
    } else if (options.exitCode) {
      throw new CommandError('definitions_differ', `${countText(differences, 'difference')}.`);
    }
  },
});

export const apply = defineCommand({
  name: 'defs apply',
  summary: 'Make the broker match a file',
  details:
    'An option that the file leaves out returns to its default, but private, shared, disabled and quotas stay. The command asks before a change deletes messages. It is idempotent. If the plan has a conflict, nothing is applied. A new user has no password until an admin sets one, unless the password is imported from Mosquitto.',
  arguments: { file },
  options: {
    dryRun: flag('Show the changes without making them'),
    prune: flag('Delete empty resources that are not in the file, and list those that stay'),
    yes: lossFlag,
  },
  examples: [
    'chasqui defs apply broker.yaml --dry-run',
    'chasqui defs apply broker.yaml --prune',
    'chasqui defs apply /etc/mosquitto/mosquitto.conf --dry-run',
  ],
  client: true,
  view: () => withCommandHints(text(changeRowText)),
  async *run({ args, options: { dryRun, prune, yes }, context }) {
    const { source, plan: all } = await planFile(args.file, prune, context);
    const plan = all.filter(({ action }) => prune || action !== 'keep');
    const conflicts = plan
      .filter(({ action }) => action === 'conflict')
      .map((change) => toRow(source, change));
    yield* source.skipped;
    yield* conflicts;
    if (conflicts.length > 0) {
      const sentence = `Nothing was changed: ${countText(conflicts.length, 'difference')} cannot be applied.`;
      throw new CommandError(
        'definitions_differ',
        `${sentence} ${conflicts[0]!.at}: ${conflicts[0]!.reason}`,
      );
    }
    if (dryRun) {
      yield* plan.map((change) => toRow(source, change));
      return context.note(`Dry run: ${changeCountsText(plan, false) || 'nothing to change'}.`);
    }
    await confirmLoss(context, yes, () => lossText(plan));
    const done = yield* carryOut(source, plan, context);
    context.note(`${changeCountsText(done, true) || 'Nothing to change'}.`);
    if (done.some(lacksPassword)) {
      context.note(
        'New users without a password cannot log in until `chasqui user passwd NAME` gives them one.',
      );
    }
  },
});

const warningsShownMax = 5;

/** Says which messages a plan deletes. Undefined if it deletes none. */
function lossText(plan: readonly Change[]): string | undefined {
  const warnings = plan.flatMap(({ warning }) => warning ?? []);
  const shown = warnings.slice(0, warningsShownMax).join(' ');
  return warnings.length > warningsShownMax
    ? `${shown} In all, ${warnings.length} updates delete messages, and --dry-run lists them.`
    : shown || undefined;
}

const lacksPassword = ({ action, kind, fields }: Change) =>
  action === 'create' && kind === 'user' && !fields.some(({ field }) => field === 'passwordHash');

async function planFile(name: string, prune: boolean, context: CommandContext) {
  const source = await (await import('./definitions-file.ts')).readDefinitionsFile(name, context);
  const { client, call, note } = context;
  return {
    source,
    plan: await (await client()).definitions.plan(source.definitions, {
      ...call,
      prune,
      onWarning: note,
    }),
  };
}

function toRow(source: DefinitionsFile, { path, ...change }: Change): ChangeRow {
  return path === undefined ? change : { ...change, at: source.locationOf(path) };
}

/** Makes the changes and returns them. An error names the definition that the node refused. */
async function* carryOut(
  source: DefinitionsFile,
  plan: readonly Change[],
  context: CommandContext,
) {
  const { definitions } = await context.client();
  const done: Change[] = [];
  try {
    // The user has agreed to the deletions, and the rows show their warnings.
    const options = { ...context.call, deleteMessages: true, onWarning() {} };
    for await (const change of definitions.carryOut(plan, options)) {
      done.push(change);
      yield toRow(source, change);
    }
    return done;
  } catch (error) {
    const failed = plan.find(({ name }, index) => name !== done[index]?.name);
    if (failed === undefined) {
      throw error;
    }
    const { at, kind, name } = toRow(source, failed);
    const { code, message } = describeError(error);
    const others = changeCountsText(done, true);
    const sentence = `${at === undefined ? '' : `${at}: `}${kind} ${name}: ${message}`;
    if (others === '') {
      throw new CommandError(code as CommandError['code'], sentence, { cause: error });
    }
    throw new CommandError(
      'partly_done',
      `${sentence} Other changes: ${others}. Apply again to continue.`,
      {
        cause: error,
      },
    );
  }
}
