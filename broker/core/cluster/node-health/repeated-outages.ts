/** A shorter outage is normal on a busy machine, and is ignored. */
export const outageMsMin = 1_000;
/** A series has at least so many outages, within this time. */
const series = { outagesMin: 3, withinMsMax: 600_000 };
/**
 * The outages of a series take more than this share of its time, plus this allowance for a passing
 * overload.
 */
const tolerated = { share: 0.1, ms: 5_000 };
/** A series ends when so many of its outages have failed to come, but not before this time. */
const quiet = { intervals: 3, msMin: 15_000 };
/** The time in which two nodes reconnect after an outage. */
const reconnectMs = 5_000;

/**
 * The latest outages of a series: their number, their total time, and the time from the first to
 * the last.
 */
export type OutageSeries = {
  readonly outages: number;
  readonly lostMs: number;
  readonly withinMs: number;
};

/** The silence that a series explains. A longer one is a new failure. */
export const explainedMs = ({ outages, lostMs }: OutageSeries): number =>
  (2 * lostMs) / outages + reconnectMs;

/**
 * Tells a series of outages from the few that any machine has. The outages are the stalls of a
 * node, of its store, or of a link.
 */
export class RepeatedOutages {
  #outages: { readonly from: number; readonly to: number }[] = [];
  #series: OutageSeries | undefined;
  #endsAt = Number.NEGATIVE_INFINITY;

  /** Records an outage that has just ended. */
  add(from: number, to: number): void {
    if (to - from < outageMsMin) {
      return;
    }
    // One outage must not revive a series that has ended.
    if (this.#series !== undefined && from > this.#endsAt) {
      this.#outages = [];
    }
    this.#outages = [...this.#outages, { from, to }].filter(
      (outage) => to - outage.from <= series.withinMsMax,
    );
    this.#series = this.#latestSeries(to);
    if (this.#series === undefined) {
      return;
    }
    const { outages, lostMs, withinMs } = this.#series;
    const intervalMs = (withinMs - lostMs) / (outages - 1);
    this.#endsAt = to + Math.max(quiet.msMin, quiet.intervals * intervalMs);
  }

  /** The series that goes on at this time, if there is one. */
  seriesAt(now: number): OutageSeries | undefined {
    return now <= this.#endsAt ? this.#series : undefined;
  }

  /** Finds the fewest latest outages that make a series. */
  #latestSeries(end: number): OutageSeries | undefined {
    let outages = 0;
    let lostMs = 0;
    for (const { from, to } of this.#outages.toReversed()) {
      outages += 1;
      lostMs += to - from;
      const withinMs = end - from;
      if (outages >= series.outagesMin && lostMs > tolerated.ms + tolerated.share * withinMs) {
        return { outages, lostMs: Math.round(lostMs), withinMs: Math.round(withinMs) };
      }
    }
    return undefined;
  }
}
