/**
 * The due time of a postponed message that only the conditions of its rule can bring back. It is
 * the last second of the year 9999, and is never shown.
 */
export const undatedAt = 253_402_300_799_000;

/** The due time of a scheduled message as users may see it. Undefined if it has no date. */
export const shownDueTime = (dueAt: number | undefined): number | undefined =>
  dueAt === undefined || dueAt >= undatedAt ? undefined : dueAt;
