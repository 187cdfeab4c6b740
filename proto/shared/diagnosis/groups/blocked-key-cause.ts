// The finding about a failed message in an ordered group. cause-definition.ts explains a row.

import { limits } from '../../../limits.ts';
import { defineQueueCause } from '../cause-definition.ts';
import { formatCount } from '../format-text.ts';
import { waitsForJobs } from './count-waiting-messages.ts';
import { allowedWait, chosenWait } from './finding-tolerances.ts';

/** A key is stuck after as many failures as make a dead letter in a queue without order. */
export const stuckAttempts = limits.maxAttemptsDefault;

export const blockedKeyRow = defineQueueCause({
  cause: 'blocked_key',
  meaning: `A failed message blocks its key. After ${stuckAttempts} failures the key is stuck, and the cause warns even if no message waits.`,
  find: ({ symptoms: { blocked, keys } }) =>
    blocked && { facts: { ...blocked, key: keys?.[blocked.message] || undefined } },
  facts: { message: 'public', attempts: 'public', blocks: 'public', key: 'private' },
  countedBy: 'blocks',
  allowance: ({ attempts }) => (attempts >= stuckAttempts ? chosenWait : allowedWait),
  isAside: waitsForJobs,
  sentence({ message, attempts, blocks, key }) {
    const failures =
      attempts >= stuckAttempts ? ` has failed ${formatCount(attempts)} times and` : '';
    const behind = blocks > 0 ? `, with ${formatCount(blocks)} waiting behind it` : '';
    return `Blocked key${key ? ` "${key}"` : ''}: ${message}${failures} waits for a retry${behind}.`;
  },
  title: 'A failed message blocks its key',
  summary: ({ key }) => `a failed message blocks ${key ? `key "${key}"` : 'its key'}`,
  effect: 'late',
  role: 'afterFailures',
  advise: ({ facts: { message, blocks }, own }) => ({
    look: own('browse', '--state', blocks > 0 ? 'blocking' : 'retrying'),
    text: 'Fix the cause of its failure.',
    more: 'Deleting the message also frees its key.',
    repair: { command: own('retry', message), isSafe: false },
    key: ['retry', `retries ${message} now`],
  }),
  example: 'blocking',
});
