import type { Traits } from '../traits/message-traits.ts';
import type { ComparedMessage, FailedState } from './shared-traits.ts';

export interface SampledMessage extends Traits, Pick<ComparedMessage, 'state' | 'cause'> {
  /** The publish date, in ms. */
  readonly sentAt: number;
}

/** The failed messages of one cause in one state and partition. */
export interface CausePart {
  readonly state: FailedState;
  readonly id: string;
  readonly error: string;
  /** A fraction if it is an estimate. */
  readonly count: number;
  readonly isEstimate: boolean;
}

/** One partition's data for the comparison of a group's failures. */
export interface FailureSample {
  readonly causes: readonly CausePart[];
  /** Failed messages and the messages that follow them, in the order of their sends. */
  readonly messages: readonly SampledMessage[];
  /** Whether `messages` lacks no success between the first failure and the last. */
  readonly isComplete: boolean;
}

/** The commonest causes are compared. The others are only counted. */
export const comparedCausesMax = 5;

/** The fractional parts of the multiples of this number spread evenly, and have no period. */
const goldenRatio = (1 + Math.sqrt(5)) / 2;

/** A number in [0, 1) that looks random. The numbers for successive indexes are far apart. */
export const scatter = (index: number): number => (index * goldenRatio) % 1;

/**
 * Chooses at most `max` of `count` indexes, ascending. Unequal steps keep a sample from missing
 * every nth message.
 */
export function spreadIndexes(count: number, max: number): number[] {
  if (count <= max) {
    return Array.from({ length: count }, (_, index) => index);
  }
  const startOf = (part: number) => Math.floor((part * count) / max);
  return Array.from({ length: max }, (_, part) => {
    const width = startOf(part + 1) - startOf(part);
    return startOf(part) + Math.floor(scatter(part) * width);
  });
}
