import type { CommittedRow, SimulatedDisk } from '../simulated-disk.ts';
import type { AnomalyClass } from './anomaly.ts';

export interface HistoryWatch {
  report(kind: AnomalyClass, detail: string): void;
  /** Receives newly committed rows, in order. */
  committed(partition: number, rows: readonly CommittedRow[]): void;
}

/**
 * All entries ever committed, by partition. The first replica to commit an offset defines its
 * content.
 */
export class CommittedHistory {
  readonly #logs = new Map<number, CommittedRow[]>();
  readonly #watch: HistoryWatch;
  checks = 0;

  constructor(watch: HistoryWatch) {
    this.#watch = watch;
  }

  get partitions(): readonly number[] {
    return [...this.#logs.keys()].sort((a, b) => a - b);
  }

  log(partition: number): readonly CommittedRow[] {
    return this.#logs.get(partition) ?? [];
  }

  /**
   * Records that a replica has committed [from, until). The rows must be on its disk, unless a
   * snapshot omitted them.
   */
  reached(node: string, partition: number, from: number, until: number, disk: SimulatedDisk): void {
    const log = this.#logs.getOrInsert(partition, []);
    const found = disk.log(partition);
    const added: CommittedRow[] = [];
    for (let offset = from; offset < until; offset++) {
      const row = found[offset];
      const known = log[offset];
      this.checks += 1;
      if (known !== undefined && row === undefined && disk.emptied.has(partition)) {
        continue;
      }
      if (row === undefined) {
        this.#watch.report(
          'diverged',
          `${node} commits ${offset} of partition ${partition}, which is not on its disk`,
        );
        return;
      }
      if (known === undefined) {
        log.push(row);
        added.push(row);
      } else if (!isSameRow(known, row)) {
        this.#watch.report(
          'diverged',
          `${offset} of partition ${partition} is ${describeRow(row)} at ${node}, not ${describeRow(known)}`,
        );
      }
    }
    if (added.length > 0) {
      this.#watch.committed(partition, added);
    }
  }

  /**
   * Returns the first committed entry that this disk lacks. Ignores rows that a snapshot may omit.
   */
  missing(partition: number, disk: SimulatedDisk): CommittedRow | undefined {
    const found = disk.log(partition);
    const complete = disk.installedAt.get(partition) ?? 0;
    return this.log(partition).find((known) => {
      const row = found[known.offset];
      return row === undefined ? known.offset >= complete : !isSameRow(known, row);
    });
  }
}

export function isSameRow(a: CommittedRow, b: CommittedRow): boolean {
  if (a.leaderEpoch !== b.leaderEpoch || a.stream !== b.stream) {
    return false;
  }
  return a.bytes === b.bytes || Buffer.compare(a.bytes, b.bytes) === 0;
}

export function describeRow({ offset, leaderEpoch, bytes }: CommittedRow): string {
  return `${bytes.length} bytes of ${leaderEpoch} at ${offset}`;
}
