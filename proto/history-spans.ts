/** The periods that a history can cover: so many steps of so many seconds. The finest comes first. */
export const historySpans = {
  '2m': { steps: 120, stepSeconds: 1 },
  '1h': { steps: 120, stepSeconds: 30 },
  '1d': { steps: 144, stepSeconds: 600 },
} as const;
export type HistorySpan = keyof typeof historySpans;
export const spanNames = Object.keys(historySpans) as HistorySpan[];

/** The figures of each step of a history. */
export const measures = ['backlog', 'in', 'done', 'failed'] as const;
export type Measure = (typeof measures)[number];
