// The waiting time and the run time in the charts of one queue or subscription. They are in its
// leader's memory only.
import {
  mergeSeries,
  type PackedReadings,
  readingAt,
  workBetween,
} from '../../core/diagnosis/trends/workload-readings.ts';

/**
 * The mean waiting time and run time of each step, in ms. A step without a job is null. `from` is
 * in seconds.
 */
export function timesByStep(
  series: readonly PackedReadings[],
  from: number,
  steps: number,
  stepSeconds: number,
) {
  const readings = mergeSeries(series);
  if (readings.length === 0) {
    return undefined;
  }
  const totalsAt = (step: number) => readingAt(readings, 1000 * (from + step * stepSeconds));
  const works = Array.from({ length: steps }, (_, step) =>
    workBetween(totalsAt(step), totalsAt(step + 1)),
  );
  const mean = (sum: number, count: number) => (count > 1e-9 ? Math.round(sum / count) : null);
  return {
    waitMs: works.map(({ waitMs, started }) => mean(waitMs, started)),
    runMs: works.map(({ runMs, finished }) => mean(runMs, finished)),
  };
}
