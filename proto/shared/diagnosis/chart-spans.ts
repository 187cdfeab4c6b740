/**
 * The periods that chart data can cover: so many steps of so many seconds. The finest comes first.
 */
export const chartSpans = {
  '2m': { steps: 120, stepSeconds: 1 },
  '1h': { steps: 120, stepSeconds: 30 },
  '1d': { steps: 144, stepSeconds: 600 },
} as const;
export type ChartSpan = keyof typeof chartSpans;
export const spanNames = Object.keys(chartSpans) as ChartSpan[];

/** The metrics of each step of chart data. */
export const measures = ['backlog', 'in', 'done', 'failed'] as const;
export type ChartMeasure = (typeof measures)[number];

/** The mean times of each step. Only the chart data of one queue or subscription has them. */
export const timeMeasures = ['waitMs', 'runMs'] as const;
export type TimeMeasure = (typeof timeMeasures)[number];
