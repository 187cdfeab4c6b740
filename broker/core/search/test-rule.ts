import { Entry } from '../../../proto/log/log-messages.ts';
import type { Steps } from '../../../proto/steps.ts';
import type { ReadRow } from '../dispatch/read-rows.ts';
import type { RuleMatch, RuleResult, RuleTest } from '../dispatch/rule-test.ts';
import { messageSize } from '../groups/group-fold.ts';
import { formatMessageId } from '../routing/message-id.ts';
import { parseSearchInSteps } from './parse-search.ts';

/** Tests the rows that a leader has read against its group's rule of postponement. */
export function* testRule(
  partition: number,
  { rule, messages }: RuleTest,
  rows: readonly ReadRow[],
): Steps<RuleResult> {
  const searches = [rule.search, ...(rule.or ?? [])].map((text) =>
    parseSearchInSteps(text, rule.since, { isUncorrected: !rule.isCorrected }),
  );
  const untested = new Map(messages.map((message) => [message.offset, message]));
  const matches: RuleMatch[] = [];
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
    // A rule takes over all messages that the rule before it has postponed.
    let isMatch = dueAt !== undefined && rule.isCorrected === true;
    for (const search of searches) {
      isMatch ||= yield* search(tested);
    }
    if (isMatch) {
      matches.push({
        offset,
        from,
        attempts,
        dueAt,
        size: messageSize(message),
        publishedAt: timestamp,
      });
    }
  }
  return { rule: rule.offset, matches };
}
