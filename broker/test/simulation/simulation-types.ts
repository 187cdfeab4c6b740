import type { Anomaly } from './checks/anomaly.ts';
import type { Ledger } from './checks/ledger.ts';
import type { Profile } from './profile.ts';

export interface SimulationReport {
  readonly seed: number;
  readonly steps: number;
  readonly calls: number;
  readonly checks: number;
  readonly entries: number;
  readonly virtualMs: number;
  readonly faults: ReadonlyMap<string, number>;
  readonly anomalies: readonly Anomaly[];
  readonly sends: ReturnType<Ledger['sendTotals']>;
  readonly traceHash: string;
  readonly trace: readonly string[];
}

export interface SimulationOptions {
  /** Simulates three to five nodes instead of a standalone node. */
  readonly cluster?: boolean;
  /** Whether a cluster meets a mishap that needs its operator. Default: in every fourth seed. */
  readonly disaster?: boolean;
  /**
   * Whether that mishap is a restore of all stores under living clients. Default: in every twelfth
   * seed.
   */
  readonly restores?: boolean;
  /**
   * Adds a client that sets `deadTo`. It replaces the disasters, and changes the course of a seed.
   */
  readonly deadTo?: boolean | undefined;
  /**
   * Gives all queues unique ids, and lets producers replace messages. It changes the course of a
   * seed.
   */
  readonly unique?: boolean | undefined;
  /**
   * Whether a cluster's disks stay full, or an image of a running node is put back. Default: the
   * first in every tenth seed, and the second in every twentieth.
   */
  readonly diskMishap?: 'full disks' | 'image';
  readonly change?: (drawn: Profile) => Profile;
  /** Number of trace lines that the report keeps. */
  readonly traceLines?: number;
  /** Receives each line of the trace. */
  readonly onTraceLine?: (line: string) => void;
}
