import { Entry } from '../../../proto/log/protobuf-types.ts';
import type { Steps } from '../../../proto/shared/stepwise-work.ts';
import type { ReadRow } from '../dispatch/decode-picked-messages.ts';
import { messageSize } from '../groups/data-partition-state.ts';
import { formatMessageId } from '../routing/message-id.ts';
import { parseSearchInSteps } from '../search/parse-search.ts';
import type { CheckedMessage, RuleMatchRequest, RuleMatchResult } from './rule-match-request.ts';

/** Tests the rows that a leader has read against its group's rule of postponement. */
export function* matchRule(
  partition: number,
  { rule, messages }: RuleMatchRequest,
  rows: readonly ReadRow[],
): Steps<RuleMatchResult> {
  const searches = [rule.search, ...(rule.or ?? [])].map((text) =>
    parseSearchInSteps(text, rule.since, { isUncorrected: rule.kind === 'turns' }),
  );
  const untested = new Map(messages.map((message) => [message.offset, message]));
  // A rule of feature level 9 has no id, and so cannot leave a message to an earlier rule.
  const takesAll = rule.id === 0 && rule.kind !== 'turns';

  const found: CheckedMessage[] = [];
  for (const { offset, bytes } of rows) {
    const known = untested.get(offset);
    if (known === undefined) {
      continue;
    }
    yield;
    const { message, timestamp } = Entry.decode(bytes);
    if (!message) {
      continue;
    }
    const { from, attempts, dueAt } = known;
    const tested = { id: formatMessageId(partition, offset), timestamp, message, attempts };
    let isMatch = dueAt !== undefined && takesAll;
    for (const search of searches) {
      isMatch ||= (yield* search(tested)) === true;
    }
    if (isMatch || dueAt !== undefined) {
      found.push({
        isMatch,
        offset,
        from,
        attempts,
        dueAt,
        size: messageSize(message),
        publishedAt: timestamp,
      });
    }
  }
  return { rule: rule.offset, messages: found };
}
