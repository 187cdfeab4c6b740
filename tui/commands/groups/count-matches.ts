import { joinSearches } from '../../../proto/shared/text/search/search-term.ts';
import type { Matches } from '../../client/client.ts';
import { commaCountText } from '../../text/number-text.ts';
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import { searchOption } from '../common-options.ts';
import { ProgressLine } from '../print/progress-line.ts';
import type { GroupKind } from './group-kind.ts';

/** Counts the matches of a search in one state, with a progress bar. */
export async function countMatches(
  kind: GroupKind,
  { name, search, state }: { readonly name: string } & Pick<Matches, 'search' | 'state'>,
  context: CommandContext,
): Promise<Matches> {
  const group = kind.group(await context.client(), name);
  const { counts, retrying = 0, postponed = 0 } = await group.info(context.call);
  const total = { ...counts, retrying, postponed }[state];
  using progress = new ProgressLine(context);
  const onLooked = (scanned: number) =>
    progress.show(
      scanned,
      Math.max(total, scanned),
      `${commaCountText(scanned, 'message')} looked at`,
    );
  return await group.countMatches(search, { ...context.call, state, onLooked });
}

/** Counts the matches of each search in one state. */
export async function countEachSearch(
  kind: GroupKind,
  { name, searches, state }: { name: string; searches: readonly string[]; state: Matches['state'] },
  context: CommandContext,
): Promise<Matches[]> {
  const found: Matches[] = [];
  for (const search of searches) {
    found.push(await countMatches(kind, { name, search, state }, context));
  }
  return found;
}

/**
 * The --search option of a command that refuses an empty search. It refuses an empty one beside
 * another too, because a script's variable may be unset.
 */
export const requiredSearchOption: typeof searchOption = {
  ...searchOption,
  join: (earlier, later) => (earlier.trim() && later.trim() ? joinSearches(earlier, later) : ''),
};

/** The --search option of a command that otherwise changes all messages. It must not be empty. */
export const narrowingSearchOption: typeof searchOption = {
  ...searchOption,
  parse(typed) {
    if (typed.trim() === '') {
      throw usageError('It is empty. For all messages, leave it out.');
    }
    return typed;
  },
};

/** Returns a search that is not empty. `whole` is the command that acts on all messages. */
export function requiredSearch(search: string | undefined, whole: string): string {
  if (search?.trim()) {
    return search;
  }
  throw usageError(`--search must name what to look for. For all messages, use ${whole}.`);
}
