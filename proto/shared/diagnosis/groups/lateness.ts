// The rule that says whether a queue or subscription is late. Findings and metrics share it.
import { limits } from '../../../limits.ts';

/** How long the ready messages of a group wait. Times are ms since 1970. */
export interface BacklogWait {
  /**
   * When the oldest ready message became ready. If the leader does not know, it is the latest
   * possible time.
   */
  readonly since: number;
  /**
   * The wait of a new message at the present rate. Absent if the rate is not known, or if it could
   * overtake others.
   */
  readonly newWaitMs?: number | undefined;
  /** Whether messages still arrive. */
  readonly isArriving: boolean;
  /** Whether jobs still begin or end. */
  readonly isDraining: boolean;
}

/** What a leader knows of a group's consumers. */
export interface ConsumerContact {
  /** When a consumer last polled, settled or extended. */
  readonly since: number;
  /** After this time without a call, the holders of leases count as gone. */
  readonly silentMs: number;
  /** The longest run time of the recent jobs that were acked, or 0. */
  readonly longestRunMs: number;
}

/** A smaller backlog is normal: so many messages, or so many seconds of work. */
const backlogMin = { messages: 10, seconds: 5 };

/** Whether more messages are ready than is normal at this rate. */
export const isBacklog = (ready: number, outPerSecond: number): boolean =>
  ready >= backlogMin.messages && ready > backlogMin.seconds * outPerSecond;

/** The waits of several partitions as one. */
export function mergeBacklogWaits(parts: readonly BacklogWait[]): BacklogWait | undefined {
  if (parts.length <= 1) {
    return parts[0];
  }
  const newWaits = parts.flatMap(({ newWaitMs }) => newWaitMs ?? []);
  return {
    since: Math.min(...parts.map(({ since }) => since)),
    newWaitMs: newWaits.length === 0 ? undefined : Math.max(...newWaits),
    isArriving: parts.some(({ isArriving }) => isArriving),
    isDraining: parts.some(({ isDraining }) => isDraining),
  };
}

export function mergeContacts(parts: readonly ConsumerContact[]): ConsumerContact | undefined {
  if (parts.length <= 1) {
    return parts[0];
  }
  const largest = (field: keyof ConsumerContact) => Math.max(...parts.map((part) => part[field]));
  return {
    since: largest('since'),
    silentMs: largest('silentMs'),
    longestRunMs: largest('longestRunMs'),
  };
}

export const isSilent = (contact: ConsumerContact | undefined, now: number): boolean =>
  contact !== undefined && now - contact.since >= contact.silentMs;

/** The facts of a group that is late. At least one of the waits is longer than `lateAfterMs`. */
export type Lateness = {
  readonly lateAfterMs: number;
  readonly waitedMs: number;
  readonly newWaitMs: number | undefined;
};

/**
 * Judges the wait of a group. `chosenMs` is its option `lateAfterMs`. Without that option, a
 * backlog is not late while it drains and nothing else arrives. A backlog that is not moving has no
 * rate, so only its oldest message counts.
 */
export function latenessOf(
  waiting: BacklogWait | undefined,
  chosenMs: number | undefined,
  isMoving: boolean,
  now: number,
): Lateness | undefined {
  const lateAfterMs = chosenMs ?? limits.lateAfterMsDefault;
  if (waiting === undefined || lateAfterMs === 0) {
    return undefined;
  }

  const isCatchingUp = isMoving && waiting.isDraining && !waiting.isArriving;
  if (chosenMs === undefined && isCatchingUp) {
    return undefined;
  }

  const waitedMs = Math.max(0, now - waiting.since);
  const newWaitMs = isMoving ? waiting.newWaitMs : undefined;
  return Math.max(waitedMs, newWaitMs ?? 0) > lateAfterMs
    ? { lateAfterMs, waitedMs, newWaitMs }
    : undefined;
}
