import {
  ineffectiveTermsText,
  type SearchedGroup,
} from '../../operations/messages/ineffective-search-terms.ts';
import type { CommandContext } from '../command.ts';
import type { GroupKind } from './group-kind.ts';

/**
 * The name of the value in which the screen passes the search that has listed some dead letters, if
 * it names them by their ids.
 */
export const listedByName = 'listed by';

/** Puts the negated terms that exclude nothing before a question. Empty if both are missing. */
export async function withIneffectiveTerms(
  kind: GroupKind,
  searched: SearchedGroup,
  context: CommandContext,
  question = '',
): Promise<string> {
  const { messages } = kind.calls(await context.client());
  const warning = await ineffectiveTermsText(messages, searched, context.call);
  return [warning, question].filter(Boolean).join(' ');
}

/** Prints the negated terms that exclude nothing, for a command that asks no question. */
export async function warnIneffectiveTerms(
  kind: GroupKind,
  searched: SearchedGroup,
  context: CommandContext,
): Promise<void> {
  const isSilent = context.screen !== undefined || context.common.quiet;
  const warning = isSilent ? '' : await withIneffectiveTerms(kind, searched, context);
  if (warning !== '') {
    context.note(warning);
  }
}
