import { limits } from '../../../proto/limits.ts';
import type { BrowsePage } from '../../client/client.ts';
import type { PayloadJson } from '../../client/internal.ts';
import {
  explainNoMatch,
  type FetchSearchPage,
} from '../../operations/messages/explain-no-match.ts';
import { type PageRequest, paginate } from '../../operations/paginate.ts';
import { countText } from '../../text/number-text.ts';
import type { CommandContext } from '../command.ts';
import { integer } from '../option.ts';
import { ProgressLine } from './progress-line.ts';

const terminalCount = 100;

export const messageCountOption = integer(
  `Maximum number to list; default ${terminalCount} on a terminal, and all in a file or a pipe`,
);

interface Search<Message> {
  readonly text: string | undefined;
  ask(
    request: PageRequest & { readonly search?: string },
  ): Promise<Pick<BrowsePage, 'looked' | 'cursor'> & { readonly messages: readonly Message[] }>;
  /** Fetches the number of messages to search. It is called at most once. */
  countAll(): Promise<number>;
}

/**
 * Yields up to `count` messages, with a progress bar while pages come back empty. Returns whether
 * there are more. Without a count, only a terminal has a limit.
 */
export async function* searchWithProgress<Message extends PayloadJson>(
  context: CommandContext,
  count: number | undefined,
  search: Search<Message>,
) {
  using progress = new ProgressLine(context);
  let scanned = 0;
  let found = 0;
  let total: number | undefined;
  const ask = async (request: PageRequest) => {
    const page = await search.ask(
      search.text === undefined ? request : { ...request, search: search.text },
    );
    found += page.messages.length;
    scanned += page.looked ?? 0;
    if (page.messages.length > 0) {
      progress.clear();
    } else if (page.cursor !== undefined) {
      total ??= await search.countAll();
      // New messages may have arrived since they were counted.
      progress.show(
        scanned,
        Math.max(total, scanned),
        `${countText(scanned, 'message')} looked at`,
      );
    }
    return page;
  };
  const countMax = count ?? (context.shell.terminal.stdout ? terminalCount : Infinity);
  const isMore = yield* paginate(countMax, 'messages', ask, limits.browsePayloadsMax);
  progress.clear();
  if (found === 0) {
    await printNoMatchAdvice(context, search.text, search.ask);
  }
  return isMore;
}

/** Prints advice about a search that has found nothing, if there is any. */
export async function printNoMatchAdvice(
  context: CommandContext,
  search: string | undefined,
  ask: FetchSearchPage,
): Promise<void> {
  const advice =
    search === undefined || context.common.quiet ? undefined : await explainNoMatch(search, ask);
  if (advice !== undefined) {
    context.note(advice);
  }
}
