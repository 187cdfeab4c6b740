import type { Matches } from '../../client/client.ts';
import { durationText } from '../../text/number-text.ts';
import type { CommandContext } from '../command.ts';
import { countEachSearch } from './count-matches.ts';
import type { GroupKind } from './group-kind.ts';

/** A rule of postponement without conditions. */
interface TimedRule {
  readonly name: string;
  readonly searches: readonly string[];
  /** The ready matches, unless the rule has postponed them already. */
  readonly ready?: readonly Matches[];
}

const warning = (reason: string): string =>
  `Postponed messages may expire, because ${reason}. Each waits for at most half of its remaining life, and a worker must take it before the rest is over.`;

/** Warns if a time to live applies to the matches of a timed rule. */
export async function expiryWarnings(
  kind: GroupKind,
  { name, searches, ready = [] }: TimedRule,
  context: CommandContext,
): Promise<string[]> {
  const { options } = await kind.group(await context.client(), name).info(context.call);
  if (options.ttlMs > 0) {
    return [warning(`the ${kind.word} has a ttl of ${durationText(options.ttlMs)}`)];
  }

  // The rule also covers delayed, retrying and postponed matches.
  const scheduled = await countEachSearch(kind, { name, searches, state: 'scheduled' }, context);
  const pages = [...ready, ...scheduled].flatMap((matches) => matches.pages);
  return pages.some(({ mayExpire }) => mayExpire) ? [warning('some have their own ttl')] : [];
}
