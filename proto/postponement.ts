/**
 * The due time of a postponed message that only the conditions of its rule can bring back. It is
 * the last second of the year 9999, and is never shown.
 */
export const undatedAt = 253_402_300_799_000;
