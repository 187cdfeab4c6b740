import { limits } from '../../../proto/limits.ts';
import type {
  BrokerCause,
  BrokerCauses,
  BrokerCausesQuery,
  BrokerIncident,
} from '../../client/client.ts';
import { fetchCurrentIncidents } from '../../operations/diagnosis/current-incidents.ts';
import { fetchBrokerCauses } from '../../operations/diagnosis/fetch-broker-causes.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { commaCountText } from '../../text/number-text.ts';
import { type CommandContext, defineCommand, isHumanReadable } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { flag, integer, optional } from '../option.ts';
import { text } from '../print/output-view.ts';
import { commandLine } from './advice-lines.ts';
import { type AdvisedCause, causeText, withFindings } from './broker-cause-findings.ts';
import { incidentTexts } from './incident-text.ts';
import { brokerIncidents, pastFlag, pastIncidentText } from './past-incidents.ts';
import { timeoutAdviceText } from './timeout-advice.ts';

export const why = defineCommand({
  name: 'why',
  summary: 'Say what is wrong with the whole broker, the worst first',
  details:
    'The text gives each incident as a fact, a culprit and an action. JSON and --by-cause list the causes instead, by severity, with the findings of their worst queues. A cause is an error that messages share, a node, a link, a disk, a quota, or a problem such as missing consumers. The exit code is 0 even with problems.',
  arguments: { cause: optional('Id of one cause, to list all its queues and subscriptions') },
  options: {
    count: integer(
      `Maximum number of causes or incidents to list; default ${limits.causesListed}`,
      1,
      limits.pageLimitMax,
    ),
    byCause: flag('List the causes with all findings and commands, as JSON does'),
    past: pastFlag,
  },
  examples: [
    'chasqui why',
    'chasqui why 5f3a9c1e',
    'chasqui why --past',
    "chasqui why --json | jq -r '.title'",
  ],
  client: true,
  view: () => text(rowText),
  async *run({ args: { cause: id }, options: { count, past, byCause }, context }) {
    const query = count === undefined ? {} : { limit: count };
    if (past && id !== undefined) {
      const meant = commandLine(context, ['queue', 'why', id, '--past']);
      throw usageError(`--past takes no cause. For one queue, run ${meant}`);
    }
    if (past) {
      yield* brokerIncidents(query, context);
      return;
    }
    if (id !== undefined) {
      yield* await withFindings([await findCause(id, 'why', context)], context);
      return;
    }
    if (isHumanReadable(context) && !byCause) {
      yield* listIncidents(count ?? limits.causesListed, context);
      return;
    }

    const response = await askCauses(query, context);
    yield* await withFindings(response.causes, context);
    reportUnlisted(response.total - response.causes.length, 'cause', context);
    if (response.causes.every(({ severity }) => severity === 'fine')) {
      reportNoProblems(response, context);
    }
  },
});

function rowText(row: AdvisedCause | BrokerIncident | { readonly lines: string }): string {
  if ('lines' in row) {
    return row.lines;
  }
  return 'group' in row ? pastIncidentText(row) : causeText(row);
}

async function* listIncidents(limit: number, context: CommandContext) {
  const asked = fetchCurrentIncidents(await context.client(), limit, context.call);
  const { incidents, ...response } = await checked(asked, context);
  for (const lines of await incidentTexts(incidents, context)) {
    yield { lines };
  }

  reportUnlisted(response.total - incidents.length, 'incident', context);
  if (incidents.every(({ harm }) => harm === 'none')) {
    reportNoProblems(response, context);
  } else {
    context.note('--by-cause shows all findings and commands.');
  }
}

function reportUnlisted(count: number, noun: string, { note }: CommandContext): void {
  if (count > 0) {
    note(`${commaCountText(count, `more ${noun}`)}. --count lists more.`);
  }
}

type Gaps = Pick<BrokerCauses, 'missingPartitions' | 'sampled'>;

function reportNoProblems({ missingPartitions }: Gaps, { note }: CommandContext): void {
  if (missingPartitions === 0) {
    note('No problem found.');
  }
}

const askCauses = async (query: BrokerCausesQuery, context: CommandContext) =>
  checked(fetchBrokerCauses(await context.client(), query, context.call), context);

/** Awaits a list. Explains its failure, or says what its totals leave out. */
async function checked<List extends Gaps>(asked: Promise<List>, context: CommandContext) {
  const response = await asked.catch((error: unknown) => {
    if (hasErrorCode(error, 'timed_out')) {
      const advice = timeoutAdviceText(context.common);
      throw new CommandError('timed_out', `The node did not list the causes in time. ${advice}`);
    }
    throw error;
  });

  const { missingPartitions, sampled } = response;
  if (missingPartitions > 0) {
    context.note(
      `${commaCountText(missingPartitions, 'partition')} did not respond, so the totals may be too low.`,
    );
  }
  if (sampled > 0) {
    context.note(
      `Errors were sampled in ${commaCountText(sampled, 'queue')}, so a rare cause may be missing.`,
    );
  }
  return response;
}

/**
 * Fetches one cause with all its queues and subscriptions. `verb` is the command that a queue's
 * name would suit.
 */
export async function findCause(
  id: string,
  verb: string,
  context: CommandContext,
): Promise<BrokerCause> {
  if (!/^[\da-f]{8}$/.test(id)) {
    const meant = commandLine(context, ['queue', verb, id]);
    throw usageError(
      `"${id}" is not the id of a cause, which chasqui why prints. For one queue, run ${meant}`,
    );
  }
  const [cause] = (await askCauses({ cause: id }, context)).causes;
  if (cause !== undefined) {
    return cause;
  }
  throw new CommandError(
    'cause_not_found',
    `No current cause has the id ${id}. chasqui why lists the causes.`,
  );
}
