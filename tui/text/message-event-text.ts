import type { MessageEvent } from '../../proto/http/messages.ts';
import { escapeForTerminal } from '../../proto/shared/text/json/escape-for-terminal.ts';
import { stringifyExactJson } from '../../proto/shared/text/json/exact-json.ts';

type EventFacts = Pick<MessageEvent, 'type' | 'by' | 'attempts' | 'reason' | 'error' | 'movedTo'>;

/** Describes an event in a message's history: `attempt 2 failed, given back by ana: no stock`. */
export function messageEventText(event: EventFacts): string {
  const { error, movedTo } = event;
  if (movedTo) {
    return `moved to the queue ${movedTo.queue} as ${movedTo.id}`;
  }
  return `${happened(event)}${error === undefined ? '' : `: ${error}`}`;
}

function happened({ attempts = 0, by, reason, type }: EventFacts): string {
  const why =
    reason === undefined || reason === 'attempts_exhausted' ? '' : `, ${deadReasonText(reason)}`;
  const whose = by === undefined ? '' : ` by ${by}`;
  switch (type) {
    case 'returned':
      return returnText(reason, attempts, whose);
    case 'due':
      return by === undefined ? 'due, ready again' : `made ready early${whose}`;
    case 'postponed':
      return 'postponed';
    case 'again':
      return 'delivered again by a seek';
    case 'dead': {
      // The last consumer only nacked the message, so the text must not say that they rejected it.
      const how =
        reason === 'attempts_exhausted' && by !== undefined
          ? `, given back${whose}`
          : `${why}${whose}`;
      return `dead letter after ${attempts} ${attempts === 1 ? 'attempt' : 'attempts'}${how}`;
    }
    case 'dropped':
      return `dropped${whose}${why}`;
    case 'acked':
    case 'redriven':
    case 'expired':
      return `${type}${whose}`;
  }
}

function returnText(reason: string | undefined, attempts: number, whose: string): string {
  if (reason === 'resumed') {
    return `attempt ${attempts + 1} resumed late${whose}`;
  }
  if (reason === 'taken_back') {
    return `attempt ${attempts} taken back${whose}`;
  }
  return `attempt ${attempts} failed, ${reason === 'lease_expired' ? 'its lease ran out' : `given back${whose}`}`;
}

/** Describes why a message became a dead letter. A consumer's own reason is shown unchanged. */
export function deadReasonText(reason: string | undefined): string {
  if (reason === 'taken_back') {
    return 'taken back';
  }
  return reason === 'attempts_exhausted' ? 'no attempts left' : (reason ?? '');
}

/** Formats a consumer's progress as JSON that is safe on a terminal. */
export const progressText = (progress: unknown): string =>
  escapeForTerminal(stringifyExactJson(progress));
