// A repaired unique job gets its dedup id back, unless another job holds that. If an acked job
// keeps the id, the repair repeats finished work. The commands warn of both before they repair.
import type { BrowsedMessage } from '../../client/client.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { countText } from '../../text/number-text.ts';
import type { CommandContext } from '../command.ts';

/** The dead letters of a redrive: those with these ids, or those that match, or else all. */
export interface DeadLetterSelection {
  readonly ids?: readonly string[];
  readonly search?: string | undefined;
}

type Letter = Pick<BrowsedMessage, 'dedupId' | 'idHeldBy' | 'idKeptBy'>;

/** The most dead letters that are examined for the warning. */
const examinedMax = 10_000;

const consequence = 'so both may run, and cancel reaches only the other one.';

/** Warns that one job will run without its id, or a second time. Undefined if it will not. */
export function dedupIdWarning({ idHeldBy, idKeptBy }: Letter): string | undefined {
  if (idHeldBy !== undefined) {
    return `The job will run without its dedup id. The job ${idHeldBy} holds that, ${consequence}`;
  }
  return idKeptBy && `The job will run again. Its dedup id has since been acked, as ${idKeptBy}.`;
}

/**
 * Warns that redriven jobs will run without their ids, or a second time. Undefined if none will, or
 * if the user may not read them.
 */
export async function dedupIdsWarning(
  queue: string,
  chosen: DeadLetterSelection,
  context: CommandContext,
) {
  const { options } = await (await context.client()).queues.info(queue, context.call);
  if (options.dedupUntil !== 'end') {
    return undefined;
  }

  const { examined, taken, kept } = await countIds(lettersOf(queue, chosen, context));
  const atLeast = examined === examinedMax ? 'At least ' : '';
  const jobs = (count: number) => `${atLeast}${countText(count, 'job')} of ${queue}`;
  const warnings = [
    taken &&
      `${jobs(taken)} will run without a dedup id. Another job holds each id, ${consequence}`,
    kept && `${jobs(kept)} will run again. A job with the same dedup id has since been acked.`,
  ];
  return warnings.filter(Boolean).join(' ') || undefined;
}

/** Counts the letters whose ids another job holds or keeps. A user who may not read them gets 0. */
async function countIds(letters: AsyncIterable<Letter>) {
  const counts = { examined: 0, taken: 0, kept: 0 };
  const seen = new Set<string>();
  try {
    for await (const { dedupId, idHeldBy, idKeptBy } of letters) {
      if (dedupId) {
        counts.taken += Number(idHeldBy !== undefined || seen.has(dedupId));
        counts.kept += Number(idKeptBy !== undefined);
        seen.add(dedupId);
      }
      if (++counts.examined === examinedMax) {
        break;
      }
    }
  } catch (error) {
    if (!hasErrorCode(error, 'forbidden')) {
      throw error;
    }
  }
  return counts;
}

/** Prints the warning in a shell. The screen has shown it with its question. */
export async function warnOfTakenIds(
  queue: string,
  chosen: DeadLetterSelection,
  context: CommandContext,
): Promise<void> {
  const warning = context.screen ? undefined : await dedupIdsWarning(queue, chosen, context);
  if (warning !== undefined) {
    context.note(warning);
  }
}

async function* lettersOf(
  queue: string,
  chosen: DeadLetterSelection,
  context: CommandContext,
): AsyncGenerator<Letter> {
  const { messages } = await context.client();
  const { ids = [], search = '' } = chosen;
  if (ids.length === 0) {
    yield* messages.search(queue, search, { ...context.call, state: 'dead' });
  }
  for (const id of new Set(ids)) {
    // The redrive itself reports an id that is no dead letter.
    const status = await messages.status(id, context.call).catch(() => undefined);
    const groupStatus = status?.groups.find(
      ({ name, state }) => name === queue && state === 'dead',
    );
    if (status && groupStatus) {
      yield { ...status, ...groupStatus };
    }
  }
}
