// A repaired unique job gets its dedup id back, unless another job holds that. The commands say so
// before they repair.
import type { BrowsedMessage } from '../../client/client.ts';
import { hasCode } from '../../operations/has-code.ts';
import { countText } from '../../text/numbers.ts';
import type { CommandContext } from '../command.ts';

/** The dead letters of a redrive: those with these ids, or those that match, or else all. */
export interface ChosenLetters {
  readonly ids?: readonly string[];
  readonly search?: string | undefined;
}

type Letter = Pick<BrowsedMessage, 'dedupId' | 'idHeldBy'>;

/** The most dead letters that are examined for the warning. */
const examinedMax = 10_000;

const consequence = 'so both may run, and cancel reaches only the other one.';

/** Warns that one job will run without its id. */
export const takenIdText = (holder: string): string =>
  `The job will run without its dedup id. The job ${holder} holds that, ${consequence}`;

/**
 * Warns that redriven jobs will run without their ids. Undefined if none will, or if the user may
 * not read them.
 */
export async function takenIdsText(queue: string, chosen: ChosenLetters, context: CommandContext) {
  const { options } = await (await context.client()).queues.info(queue, context.call);
  if (options.dedupUntil !== 'end') {
    return undefined;
  }
  const seen = new Set<string>();
  let examined = 0;
  let taken = 0;
  try {
    for await (const { dedupId, idHeldBy } of lettersOf(queue, chosen, context)) {
      if (dedupId && (idHeldBy !== undefined || seen.has(dedupId))) {
        taken += 1;
      }
      if (dedupId) {
        seen.add(dedupId);
      }
      if (++examined === examinedMax) {
        break;
      }
    }
  } catch (error) {
    if (!hasCode(error, 'forbidden')) {
      throw error;
    }
  }
  if (taken === 0) {
    return undefined;
  }
  const count = `${examined === examinedMax ? 'At least ' : ''}${countText(taken, 'job')}`;
  return `${count} of ${queue} will run without a dedup id. Another job holds each id, ${consequence}`;
}

/** Prints the warning in a shell. The screen has shown it with its question. */
export async function noteTakenIds(
  queue: string,
  chosen: ChosenLetters,
  context: CommandContext,
): Promise<void> {
  const warning = context.screen ? undefined : await takenIdsText(queue, chosen, context);
  if (warning !== undefined) {
    context.note(warning);
  }
}

async function* lettersOf(
  queue: string,
  chosen: ChosenLetters,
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
    const place = status?.groups.find(({ name, state }) => name === queue && state === 'dead');
    if (status && place) {
      yield { ...status, ...place };
    }
  }
}
