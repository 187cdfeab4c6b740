import { deserialize, serialize } from 'node:v8';
import { crc32 } from 'node:zlib';
import { type IEntry, Outcome } from '../../../proto/log/protobuf-types.ts';
import { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { failedAttemptsOf } from '../../core/partition/diagnosis/traffic-stats.ts';
import { liveAmountReplacedBy } from '../../core/partition/overflow/backlog-limits.ts';
import {
  addFailure,
  addMarker,
  addSeries,
  advanceSeries,
  type FailureCause,
  keptSeconds,
  newSeries,
  type TimeSeries,
} from './time-series.ts';

/**
 * The id of the series that sums up everything deleted. Nobody has a permission for it, so only
 * admins see its counts.
 */
export const deletedId = 0;
const gapsMax = 50;
/**
 * A timestamp that lies so many seconds before the previous one means that the clock was set back.
 */
const setBackSeconds = 60;
/**
 * Part of a copy's checksum. Raise it when the shape of the chart data changes: other copies are
 * then ignored.
 */
const formatVersion = 1;

/**
 * The counts of a partition over the last day. Every replica derives them from the committed
 * entries and their timestamps, so a new leader has them too. They are not part of the log or of a
 * checkpoint. Times are ms since 1970.
 */
export interface PartitionCharts {
  /** The offset after the last counted entry. */
  end: number;
  /** The time of the first counted entry. Nothing is known before it. */
  since: number;
  /** The time of a shutdown that no entry has followed yet. */
  stoppedAt: number | undefined;
  /** The periods in which the broker was stopped. */
  gaps: readonly (readonly [from: number, until: number])[];
  readonly total: TimeSeries;
  readonly byId: Map<number, TimeSeries>;
}

function newCharts(end: number, since: number): PartitionCharts {
  return { end, since, stoppedAt: undefined, gaps: [], total: newSeries(0), byId: new Map() };
}

export function encodeCharts(charts: PartitionCharts): Uint8Array {
  const bytes = Buffer.concat([Buffer.alloc(4), serialize(charts)]);
  bytes.writeUInt32LE(crc32(bytes.subarray(4), formatVersion));
  return bytes;
}

/** Reads a copy of chart data. Undefined if it is damaged or has another format. */
export function decodeCharts(bytes: Uint8Array): PartitionCharts | undefined {
  try {
    if (
      Buffer.from(bytes.subarray(0, 4)).readUInt32LE() !== crc32(bytes.subarray(4), formatVersion)
    ) {
      return undefined;
    }
    const charts: PartitionCharts = deserialize(bytes.subarray(4));
    // A view would keep all of `bytes` in memory.
    for (const series of [charts.total, ...charts.byId.values()]) {
      series.packed = new Uint8Array(series.packed);
    }
    return charts;
  } catch {
    return undefined;
  }
}

/** The effect of an entry that is not a message on its queue, subscription or topic. */
interface Change {
  readonly id: number;
  readonly isSubscription: boolean;
  readonly accepted: number;
  readonly growth: number;
  readonly marker: string | undefined;
}
type Applied = [
  offset: number,
  entry: IEntry,
  reached: readonly DeliveryGroup[],
  change: Change | undefined,
];

/** A partition's state that also keeps its chart data. */
export class ChartedPartitionState extends DataPartitionState {
  charts = newCharts(0, Number.POSITIVE_INFINITY);
  /** The entries that were applied while a copy of the chart data is on its way here. */
  #meanwhile: Applied[] | undefined;

  override apply(offset: number, entry: IEntry): void {
    let change: Change | undefined;
    if (entry.message) {
      super.apply(offset, entry);
    } else {
      const id = subjectOf(entry);
      const {
        live = 0,
        accepted = 0,
        isSubscription = false,
        definition,
      } = this.groups.get(id) ?? {};
      super.apply(offset, entry);
      const after = this.groups.get(id);
      const marker = markerOf(entry, definition?.paused, after?.definition.paused);
      const growth = (after?.live ?? 0) - live;
      change = {
        id,
        isSubscription,
        accepted: (after?.accepted ?? accepted) - accepted,
        growth,
        marker,
      };
    }
    this.#meanwhile?.push([offset, entry, this.reached, change]);
    this.#record(offset, entry, this.reached, change);
  }

  /**
   * Takes over the leader's chart data, unless this one reaches further back. `end` is the next
   * offset to apply.
   */
  async adopt(end: number, fetch: () => Promise<Uint8Array | undefined>): Promise<void> {
    this.#meanwhile = [];
    try {
      const copy = decodeCharts((await fetch()) ?? new Uint8Array());
      if (copy === undefined || copy.since > this.charts.since || copy.end < end) {
        return;
      }
      this.charts = copy;
      for (const applied of this.#meanwhile) {
        this.#record(...applied);
      }
    } finally {
      this.#meanwhile = undefined;
    }
  }

  /**
   * Frees the series that have not changed for a day, and forgets the errors that have not occurred
   * for a day.
   */
  trimCharts(now: number): void {
    const { byId } = this.charts;
    const isRecent = ({ lastAt }: FailureCause) => now - lastAt <= keptSeconds * 1000;
    for (const [id, series] of byId) {
      if (now / 1000 - series.second > keptSeconds) {
        byId.delete(id);
      } else if (!series.causes.every(isRecent)) {
        series.causes = series.causes.filter(isRecent);
      }
    }
  }

  #record(offset: number, entry: IEntry, reached: readonly DeliveryGroup[], change?: Change): void {
    if (offset < this.charts.end) {
      return;
    }
    const at = entry.timestamp ?? 0;
    const total = this.#moveTo(offset, at);
    if (change !== undefined) {
      this.#recordChange(entry, change, at);
      return;
    }
    total.in += 1;
    const growth = 1 - liveAmountReplacedBy(entry.message!).count;
    total.growth += growth * reached.length;
    if (entry.message!.address) {
      this.#series(entry.message!.stream ?? 0).in += 1;
    }
    for (const { id } of reached) {
      const series = this.#series(id);
      series.in += 1;
      series.growth += growth;
    }
  }

  /**
   * Moves the chart data to an entry, and returns the partition's total. Missing entries make it
   * begin anew.
   */
  #moveTo(offset: number, at: number): TimeSeries {
    const second = Math.floor(at / 1000);
    if (
      offset > this.charts.end ||
      offset === 0 ||
      second < this.charts.total.second - setBackSeconds
    ) {
      this.charts = newCharts(offset, at);
    }
    const { charts } = this;
    charts.end = offset + 1;
    if (charts.stoppedAt !== undefined) {
      charts.gaps = [...charts.gaps.slice(1 - gapsMax), [charts.stoppedAt, at]];
      charts.stoppedAt = undefined;
    }
    return advanceSeries(charts.total, Math.max(second, charts.total.second));
  }

  #recordChange(
    entry: IEntry,
    { id, isSubscription, accepted, growth, marker }: Change,
    at: number,
  ): void {
    const { total, byId } = this.charts;
    const done = entry.settled?.outcome === Outcome.ACKED ? (entry.settled.count ?? 0) : 0;
    const failures = failedAttemptsOf(entry.returned?.messages ?? entry.settled?.dead);
    if (marker || accepted || growth || done || failures.length > 0) {
      const series = this.#series(id);
      series.in += accepted;
      for (const row of [series, total]) {
        row.growth += growth;
        row.done += done;
        row.failed += failures.length;
      }
      if (marker) {
        addMarker(series, marker, at);
      }
      for (const { error, reason } of failures) {
        addFailure(series, error || reason!, at);
      }
    }
    const removed = (entry.groupRemoved ?? entry.topicRemoved) && byId.get(id);
    if (!removed) {
      return;
    }
    byId.delete(id);
    addSeries(this.#series(deletedId), removed, !isSubscription);
  }

  #series(id: number): TimeSeries {
    const { total, byId } = this.charts;
    const series = byId.get(id) ?? byId.set(id, newSeries(total.second)).get(id)!;
    return advanceSeries(series, total.second);
  }
}

/** The id of the queue, subscription or topic whose counts or markers an entry may change. */
function subjectOf(entry: IEntry): number {
  const { settled, returned, redriven, purged, filled, seekBegun, sought } = entry;
  const ofGroup = settled ?? returned ?? redriven ?? purged ?? filled ?? seekBegun ?? sought;
  return (
    ofGroup?.group ??
    (entry.groupDefined ?? entry.groupRemoved ?? entry.topicRemoved)?.id ??
    entry.topicTrimmed?.topic ??
    0
  );
}

function markerOf(entry: IEntry, wasPaused?: boolean, isPaused?: boolean): string | undefined {
  if (entry.purged || entry.topicTrimmed?.by) {
    return 'purged';
  }
  if (entry.redriven || entry.seekBegun) {
    return entry.redriven ? 'redriven' : 'moved';
  }
  if (wasPaused === undefined || isPaused === undefined || wasPaused === isPaused) {
    return undefined;
  }
  return isPaused ? 'paused' : 'resumed';
}
