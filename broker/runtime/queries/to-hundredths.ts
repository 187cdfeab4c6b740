/** Rounds a rate to two decimals, so that a decaying average finally reaches 0. */
export function toHundredths(perSecond: number): number {
  return Math.round(perSecond * 100) / 100;
}
