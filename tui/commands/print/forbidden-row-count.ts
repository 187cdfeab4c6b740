// Carries the number of rows that a user may not see from a listing command to its printer.
import type { PageRequest } from '../../operations/paginate.ts';
import { type HiddenCount, unlistedText } from '../../text/no-access-count-text.ts';
import { type CommandContext, isHumanReadable } from '../command.ts';
import type { RowPrinter } from './row-printer.ts';

const hiddenByRun = new WeakMap<CommandContext, { noun: string; hidden: HiddenCount }>();

/** Wraps the request for a list's pages, so that the first page also counts the hidden rows. */
export function withHiddenCount<Page extends { readonly hidden?: number | undefined }>(
  context: CommandContext,
  noun: string,
  ask: (request: PageRequest & { readonly part?: 'first' }) => Promise<Page>,
): (request: PageRequest) => Promise<Page> {
  return async (request) => {
    if (request.cursor !== undefined || !isHumanReadable(context)) {
      return ask(request);
    }
    const page = await ask({ ...request, part: 'first' });
    hiddenByRun.set(context, { noun, hidden: page.hidden ?? 'unknown' });
    return page;
  };
}

/** Ends a command's output, and then counts its hidden rows on stderr. */
export async function endOutput<Row>(
  printer: RowPrinter<Row>,
  context: CommandContext,
): Promise<void> {
  const { noun = '', hidden = 0 } = hiddenByRun.get(context) ?? {};
  await printer.end(hidden === 0 ? undefined : `There are no ${noun}s that you may see.`);

  const sentence = unlistedText(noun, hidden);
  if (sentence) {
    context.note(sentence);
  }
}
