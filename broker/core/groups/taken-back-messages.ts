import type { IReturnedMessage, ITakenBack } from '../../../proto/log/protobuf-types.ts';

/** The reason of a failed attempt that an owner ended. */
export const takenBackReason = 'taken_back';

/**
 * The messages of a group that were taken back from a worker, each with the latest such attempt.
 */
export type TakenBackMessages = readonly ITakenBack[];

export const noneTakenBack: TakenBackMessages = [];

type Failure = Pick<IReturnedMessage, 'offset' | 'attempts' | 'reason'>;

/**
 * Adds the take-back among the failures of a log entry, if there is one. Messages that have ended
 * are then forgotten.
 */
export function withTakeBack(
  known: TakenBackMessages,
  failures: readonly Failure[] | null | undefined,
  group: { isRetained(offset: number): boolean },
): TakenBackMessages {
  // The entry of a take-back has one message.
  const [{ offset, attempts, reason } = {}] = failures ?? [];
  if (reason !== takenBackReason) {
    return known;
  }
  const others = known.filter((one) => one.offset !== offset && group.isRetained(one.offset ?? 0));
  // A redrive restarts the attempts, so an earlier take-back may have the higher number.
  const attempt = Math.max(attempts ?? 0, lastTakenBackAttempt(known, offset ?? 0));
  return [...others, { offset: offset ?? 0, attempt }];
}

/** The attempt up to which no ended lease may settle a message. 0 if it was never taken back. */
export const lastTakenBackAttempt = (known: TakenBackMessages, offset: number): number =>
  known.find((one) => one.offset === offset)?.attempt ?? 0;
