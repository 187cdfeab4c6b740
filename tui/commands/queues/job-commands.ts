import type { CancelResult, Job } from '../../client/client.ts';
import { ageText, countText } from '../../text/numbers.ts';
import { stateWord } from '../../text/postponement-text.ts';
import { defineCommand } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { noteRemains } from '../groups/remains.ts';
import { one } from '../option.ts';
import { text } from '../print/view.ts';

const jobArguments = {
  name: one('Name of the queue', 'queue'),
  dedupId: one('Dedup id of the job'),
};

function jobText(job: Job): string {
  const { id, attempts, dueAt, postponed, progress, reason, error, result } = job;
  const facts = [
    dueAt && `Due ${postponed ? 'within' : 'in'} ${ageText(dueAt, -1)}.`,
    attempts && `${countText(attempts, 'attempt')} failed.`,
    progress !== undefined && `Progress: ${JSON.stringify(progress)}`,
    (error || reason) && `Reason: ${error || reason}`,
    result !== undefined && `Result: ${JSON.stringify(result)}`,
  ];
  return [`Job ${id} is ${stateWord(job)}.`, ...facts.filter(Boolean)].join(' ');
}

export const find = defineCommand({
  name: 'queue find',
  summary: 'Show the newest job with a dedup id',
  details:
    'It finds an unfinished unique job at once, every dead letter, and any other job as far as the history reaches.',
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
        'The history has no job with this dedup id that you may read.',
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

export const cancel = defineCommand({
  name: 'queue cancel',
  summary: 'Drop the unfinished jobs with a dedup id',
  details:
    'The queue needs --dedup-until end. A sender may cancel its own waiting job, and the owner also a running one.',
  arguments: jobArguments,
  options: {},
  examples: ['chasqui queue cancel reminders remind-42'],
  client: true,
  view: () => text(cancelledText),
  async run({ args: { name, dedupId }, context }) {
    const result = await (await context.client()).queue(name).cancel(dedupId, context.call);
    if (result.cancelled.length > 0) {
      await noteRemains('queue', context);
    }
    return result;
  },
});
