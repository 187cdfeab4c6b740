import type { Unexamined } from '../../client/client.ts';
import {
  ineffectiveTermsText,
  type SearchedGroup,
} from '../../operations/messages/ineffective-search-terms.ts';
import { commaCountText } from '../../text/number-text.ts';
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

/** The part of a command's result that counts the unexamined messages. Null is an unknown count. */
export interface UnexaminedField {
  readonly unexamined?: number | null;
}

export const unexaminedField = ({ unexamined }: Unexamined): UnexaminedField => ({
  unexamined: unexamined ?? null,
});

/** Adds to a sentence how many messages its search has left out. */
export function withUnexamined(sentence: string, { unexamined = 0 }: UnexaminedField): string {
  if (unexamined === 0) {
    return sentence;
  }
  const addition =
    unexamined === null
      ? 'An older node does not say how many it could not examine.'
      : `Could not examine ${commaCountText(unexamined, 'message')}: a search cannot read such payloads.`;
  return `${sentence} ${addition}`.trimStart();
}
