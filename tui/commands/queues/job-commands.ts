import { stringifyExactJson } from '../../../proto/shared/text/json/exact-json.ts';
import type { CancelPrefixResult, CancelResult, Job } from '../../client/client.ts';
import { ageText, commaCountText, countText, thousandsText } from '../../text/number-text.ts';
import { stateWord } from '../../text/postponement-text.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { confirmFlag, planOnce } from '../confirm.ts';
import { one, optional, text as textOption } from '../option.ts';
import { text } from '../print/output-view.ts';

const jobArguments = {
  name: one('Name of the queue', 'queue'),
  dedupId: one('Dedup id of the job'),
};

function jobText(job: Job): string {
  const { id, attempts, dueAt, postponed, progress, reason, error, result, movedTo } = job;
  if (movedTo !== undefined) {
    return `Job ${id} became a dead letter, and moved to the queue ${movedTo.queue} as ${movedTo.id}.`;
  }

  const facts = [
    dueAt && `Due ${postponed ? 'within' : 'in'} ${ageText(dueAt, -1)}.`,
    attempts && `${countText(attempts, 'attempt')} failed.`,
    progress !== undefined && `Progress: ${stringifyExactJson(progress)}`,
    (error || reason) && `Reason: ${error || reason}`,
    result !== undefined && `Result: ${stringifyExactJson(result)}`,
  ];
  return [`Job ${id} is ${stateWord(job)}.`, ...facts.filter(Boolean)].join(' ');
}

export const find = defineCommand({
  name: 'queue find',
  summary: 'Show the newest job with a dedup id',
  details:
    'It finds an unfinished unique job at once, every dead letter, and every job whose result or id is kept. It finds other jobs as far as the history reaches.',
  arguments: jobArguments,
  options: {},
  examples: ['chasqui queue find reminders remind-42'],
  client: true,
  view: () => text(jobText),
  async run({ args: { name, dedupId }, context: { client, call } }) {
    const job = await (await client()).queue(name).find(dedupId, call);
    if (job === undefined) {
      throw new CommandError(
        'message_not_found',
        'The queue has no job with this dedup id that you may read.',
      );
    }
    if (!(job.result instanceof Uint8Array)) {
      return job;
    }
    return { ...job, result: undefined, resultBase64: Buffer.from(job.result).toString('base64') };
  },
});

function cancelledText({ cancelled }: CancelResult): string {
  if (cancelled.length === 0) {
    return 'No unfinished job has this dedup id.';
  }
  const running = cancelled.find(({ wasLeased }) => wasLeased);
  const warning = running ? ` The worker of ${running.id} may still finish it.` : '';
  return `Cancelled ${cancelled.map(({ id }) => id).join(' and ')}.${warning}`;
}

const jobsText = (count: number, leased: number): string =>
  `${commaCountText(count, 'job')}${leased > 0 ? ` (${thousandsText(leased)} running)` : ''}`;

const cancelledPrefixText = ({ cancelled, leased }: CancelPrefixResult): string =>
  cancelled === 0
    ? 'No unfinished job that you may cancel has this prefix.'
    : `Cancelled ${jobsText(cancelled, leased)}.`;

interface CancelArguments {
  readonly name: string;
  readonly dedupId: string | undefined;
}

function mustNameJobs({ dedupId }: CancelArguments, prefix: string | undefined): void {
  if ((dedupId === undefined) === (prefix === undefined)) {
    throw usageError('Give either a dedup id or --prefix.');
  }
  if (prefix === '') {
    throw usageError('The prefix is empty. To drop all jobs, use queue purge.');
  }
}

async function countPrefix(args: CancelArguments, prefix: string, context: CommandContext) {
  const { queues } = await context.client();
  return planOnce(args, () => queues.countPrefix(args.name, prefix, context.call));
}

/** Asks the user, and cancels only the jobs that the question has counted. */
async function cancelCounted(args: CancelArguments, prefix: string, context: CommandContext) {
  const { count, below } = await countPrefix(args, prefix, context);
  if (count === 0) {
    return { cancelled: 0, leased: 0 };
  }

  await context.confirm();
  const { queues } = await context.client();
  return queues.cancelPrefix(args.name, prefix, { ...context.call, below });
}

export const cancel = defineCommand({
  name: 'queue cancel',
  summary: 'Drop the unfinished jobs with a dedup id, or with a prefix of it',
  details:
    'The queue needs --dedup-until end. A sender may cancel its own waiting job. With --senders-cancel on the queue, it may also cancel its running jobs, and use --prefix.',
  arguments: { ...jobArguments, dedupId: optional('Dedup id of the job') },
  options: {
    prefix: textOption('text', 'All jobs whose dedup id starts with this; asks first'),
    yes: confirmFlag,
  },
  examples: [
    'chasqui queue cancel reminders remind-42',
    'chasqui queue cancel pages --prefix report-42/',
  ],
  client: true,
  async question({ args, options: { prefix }, context }) {
    mustNameJobs(args, prefix);
    const found = prefix === undefined ? undefined : await countPrefix(args, prefix, context);
    if (!found?.count) {
      return undefined;
    }
    const jobs = jobsText(found.count, found.leased);
    const examples = found.examples.length > 0 ? `, such as ${found.examples.join(', ')}` : '';
    return `Cancel ${jobs} of queue ${args.name}${examples}?`;
  },
  view: () =>
    text((result: CancelResult | CancelPrefixResult) =>
      'leased' in result ? cancelledPrefixText(result) : cancelledText(result),
    ),
  async run({ args, options: { prefix }, context }) {
    mustNameJobs(args, prefix);
    if (prefix !== undefined) {
      return cancelCounted(args, prefix, context);
    }

    return (await context.client()).queue(args.name).cancel(args.dedupId!, context.call);
  },
});
