import { parseStartPosition, startRule } from '../../../proto/shared/text/parse-start-position.ts';
import type { SubscriptionStart } from '../../client/client.ts';
import { usageError } from '../command-error.ts';
import type { Option } from '../option.ts';

/** Parses a subscription's start position. @throws CommandError `usage` */
function parseStart(typed: string): SubscriptionStart {
  const start = parseStartPosition(typed, Date.now());
  if (start === undefined) {
    throw usageError(`"${typed}" is no start: write ${startRule}.`);
  }
  return start;
}

export const startOption: Option<SubscriptionStart | undefined> = {
  describe:
    'Where it begins: latest (default), earliest for all kept messages, a time, 2h for two hours ago, or partition:offset,…',
  hint: 'latest, earliest, a time, or 2h for two hours ago',
  placeholder: 'where',
  absent: undefined,
  parse: parseStart,
};
