import type { MessageStatus } from '../../../router/messages/message-types.ts';
import { shownState } from '../models/naive-postponing.ts';
import type { NaiveMessage } from '../models/naive-queue.ts';
import type { Audited } from './audited.ts';

type GroupStatus = MessageStatus['groups'][number];

const live = [undefined, 'returned', 'due', 'redriven', 'again'] as const;
const ledBy: Readonly<
  Record<
    GroupStatus['state'],
    readonly (NonNullable<GroupStatus['events']>[number]['type'] | undefined)[]
  >
> = {
  ready: live,
  leased: live,
  scheduled: [undefined, 'returned', 'postponed', 'again'],
  acked: ['acked'],
  dead: ['dead'],
  expired: ['expired'],
  dropped: ['dropped'],
};

/**
 * Checks a message's status in one group against the model. With `isDue`, the status must exist.
 */
export function compareStatus(
  { ledger }: Audited,
  id: string,
  message: NaiveMessage,
  shown: GroupStatus | undefined,
  isDue = true,
): void {
  if (shown === undefined) {
    if (isDue) {
      ledger.report('missed', `the status of ${id} lacks a group where it is ${message.state}`);
    }
    return;
  }
  const isCorrect = shown.state === shownAs(message) && (shown.reason ?? '') === message.reason;
  if (isCorrect && leadsToState(shown)) {
    return;
  }
  ledger.report(
    'miscounted',
    `${id} is ${message.state} ${message.reason}, and reported as ${JSON.stringify(shown)}`,
  );
}

function shownAs(message: NaiveMessage): string {
  const state = shownState(message);
  return state === 'waiting' ? 'ready' : state;
}

/** Whether the last event explains the state. With `eventsMissing`, the list may be empty. */
function leadsToState({ events = [], eventsMissing = false, state }: GroupStatus): boolean {
  const last = events.at(-1)?.type;
  return ledBy[state].includes(last) || (eventsMissing && last === undefined);
}
