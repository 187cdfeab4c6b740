// The words and the advice for dead letters that cannot move to the queue of `deadTo`.

import type { Advice, AdviceInput } from '../cause-definition.ts';

/** The reasons for which a move is refused, each with its way out. */
const reasons = new Map<string, readonly [problem: string, advice: string]>([
  ['queue_full', ['that queue is full', 'Consume messages from that queue, or raise its limit.']],
  ['queue_not_found', ['that queue was deleted', 'Create that queue again, or set --dead-to.']],
  ['payload_too_large', ['some are too large for that queue', 'Raise --max-bytes of that queue.']],
  [
    'too_many_headers',
    [
      'some have no room for the headers that a move adds',
      'Resend these dead letters with fewer headers, or delete them.',
    ],
  ],
  [
    'setter_has_no_right',
    [
      'the user who set --dead-to has lost the permission',
      'Check that these dead letters belong in that queue.',
    ],
  ],
  [
    'owner_may_not_receive',
    [
      'their owner is disabled or may not read them',
      'Enable the owner, or let the owner read these messages.',
    ],
  ],
  [
    'owner_may_not_send',
    ['their owner may not send to that queue', 'Let the owner publish to that queue.'],
  ],
  ['cycle', ['they would come back from there', 'Change --dead-to of one of these queues.']],
]);

export const notMovedText = (reason: string): string =>
  reasons.get(reason)?.[0] ?? reason.replaceAll('_', ' ');

export function adviseOnNotMoved({ facts, own }: AdviceInput): Advice {
  const reason = String(facts.reason);
  const text = reasons.get(reason)?.[1] ?? 'Check that the target queue exists, and has room.';
  const advice = { look: own('info'), text };

  // The user who sets the option again lends their own permissions to it.
  if (reason === 'setter_has_no_right') {
    const command = own('update', '--dead-to', String(facts.target));
    return { ...advice, repair: { command, isSafe: false, isForScripts: true } };
  }
  if (reason === 'queue_not_found' || reason === 'cycle') {
    return { ...advice, key: ['options', 'chooses another queue for them', 'deadTo'] };
  }
  return advice;
}
