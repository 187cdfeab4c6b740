import { describeSends } from '../../rig/neighbour.ts';
import { type AnomalyKind, anomalyKinds } from './checks/anomaly.ts';
import { leaseOverlaps } from './checks/lease-overlaps.ts';
import type { FaultReport } from './cluster-faults.ts';
import { statsOf } from './outages.ts';
import type { StallWatch } from './stall-watch.ts';

/** Formats the results of a fault test as lines for the console. */
export function describeReport(report: FaultReport): string[] {
  const { history, faults, anomalies, judgedOrder, healedMs, seconds, settings } = report;
  const confirmed = new Set(
    history.sends.filter(({ outcome }) => outcome === 'confirmed').map(({ payload }) => payload),
  );
  const acked = history.settlements.filter(
    ({ kind, outcome }) => kind === 'ack' && outcome === 'done',
  );
  const again =
    history.deliveries.length -
    new Set(history.deliveries.map(({ group, id }) => `${group} ${id}`)).size;
  const results = history.ends.filter(({ result }) => result !== undefined).length;
  const { duplicates, inFlight } = leaseOverlaps(history);
  return [
    `seed ${settings.seed}: ${settings.nodes} nodes, ${Math.round(seconds)} s, ${faults.length} faults, ${history.operations} operations`,
    `  sends ${history.sends.length}, messages confirmed ${confirmed.size}, deliveries ${history.deliveries.length} (${again} of them again), acks ${acked.length}`,
    `  duplicates by changes of leaders ${duplicates}, of ${inFlight} leases in flight`,
    `  receives that failed ${history.failedReceives.length}, messages whose order was judged ${judgedOrder}, healed after ${Math.round(healedMs)} ms`,
    `  runs of the schedule ${history.schedules[0]?.runs.length ?? 0}, results read ${results}, other responses ${history.ends.length - results}`,
    `  replicas moved ${report.replicas.moved}, deleted after a move ${report.replicas.deleted}`,
    ...(report.neighbour === undefined ? [] : [`  ${describeSends(report.neighbour)}`]),
    ...(report.mqtt === undefined ? [] : [`  ${report.mqtt}`]),
    describeStalls(report.stalls),
    ...anomalyLines(anomalies.map(({ kind }) => kind)),
    ...outageTable(report),
  ];
}

function describeStalls({ judged, longestMs }: StallWatch): string {
  return `  periods with a healthy majority ${judged}, longest stall of the SDK, mqtt.js or REST ${Math.round(longestMs)} ms`;
}

function anomalyLines(found: readonly AnomalyKind[]): string[] {
  const counts = Object.keys(anomalyKinds).map(
    (kind) => `${kind} ${found.filter((one) => one === kind).length}`,
  );
  return [`  ${counts.slice(0, 8).join(', ')}`, `  ${counts.slice(8).join(', ')}`];
}

/**
 * Formats a table with a row per kind of fault: its count, and how long affected partitions
 * accepted no sends.
 */
export function outageTable({
  faults,
  outages,
}: Pick<FaultReport, 'faults' | 'outages'>): string[] {
  const header = ['fault', 'times', 'partitions', 'p50 s', 'p99 s', 'max s', 'never'];
  const rows = [...Map.groupBy(faults, ({ kind }) => kind)].sort().map(([kind, done]) => {
    const own = outages.filter((outage) => outage.kind === kind);
    const known = own.flatMap(({ ms }) => (ms === undefined ? [] : [ms]));
    const stats = statsOf(known);
    const seconds = [stats?.p50, stats?.p99, stats?.max].map((ms) =>
      ms === undefined ? '-' : (ms / 1000).toFixed(2),
    );
    return [kind, `${done.length}`, `${own.length}`, ...seconds, `${own.length - known.length}`];
  });
  const widths = header.map((_, column) =>
    Math.max(...[header, ...rows].map((row) => row[column]!.length)),
  );
  return [header, ...rows].map((row) =>
    `  ${row.map((cell, column) => (column === 0 ? cell.padEnd(widths[0]!) : cell.padStart(widths[column]!))).join('  ')}`.trimEnd(),
  );
}
