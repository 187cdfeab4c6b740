import type { Traffic } from '../../../proto/http/common-schemas.ts';
import {
  type GroupHealth,
  healthOf,
  type Symptoms,
} from '../../../proto/shared/diagnosis/groups/health-facts.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { GroupRecord } from '../../core/catalog/catalog-record.ts';
import type {
  GroupPart,
  PartitionQuery,
  QueryResultOf,
  TrafficPart,
  TrafficSpan,
} from '../../runtime/queries/partition-query-types.ts';
import { TimeSlicer } from '../../runtime/queries/time-sliced-reader.ts';
import { withinTime } from '../../runtime/time/clock.ts';
import type { CatalogService } from '../catalog-service.ts';
import type { PartitionPort } from '../partition-ports.ts';

/** A leader that does not respond within this time counts as missing. */
const timeoutMs = 3_000;
/**
 * For `forMs` after a partition failed to respond, its timeout is only `timeoutMs`, so lists stay
 * quick in an outage.
 */
const afterFailure = { forMs: 3_000, timeoutMs: 25 };
const failedAt = new WeakMap<PartitionPort, number>();
const unavailableCodes = [
  'partition_unavailable',
  'outcome_unknown',
  'shutting_down',
  'storage_failed',
];

/**
 * Collects statistics from partition leaders for one request, and tolerates partitions that do not
 * respond.
 */
export class LeaderSurvey {
  /** The partitions that did not respond. They are not asked again. */
  readonly missing = new Set<PartitionPort>();
  /** The time range for which the request wants per-second message counts, if any. */
  readonly span: TrafficSpan | undefined;
  readonly catalog: CatalogService;
  /** Aborts when the client has left. The leaders then stop their reads, and `ask` rejects. */
  readonly signal: AbortSignal | undefined;
  /**
   * Splits the work with the responses into time slices. It ends that work too when the client has
   * left.
   */
  readonly timeSlicer: TimeSlicer;
  #isPatient = false;

  constructor(catalog: CatalogService, seconds?: number, signal?: AbortSignal) {
    const until = Math.floor(catalog.runtime.now / 1000);
    this.catalog = catalog;
    this.signal = signal;
    this.timeSlicer = new TimeSlicer(signal);
    this.span = seconds ? { from: until - seconds, until } : undefined;
  }

  /**
   * Lifts the time limit for the next questions, because a busy leader needs long for a sample.
   * They still end when the client leaves, or when a leader is lost.
   */
  waitForSlowLeaders(): void {
    this.#isPatient = true;
  }

  async ask<Q extends PartitionQuery>(
    port: PartitionPort,
    query: Q,
  ): Promise<QueryResultOf<Q> | undefined> {
    const { runtime } = this.catalog;
    if (runtime.membership.isAlone) {
      return port.query(query, this.signal);
    }
    if (this.missing.has(port)) {
      return undefined;
    }
    const hasJustFailed =
      runtime.steadyNow - (failedAt.get(port) ?? Number.NEGATIVE_INFINITY) < afterFailure.forMs;
    // The query goes on after a timeout, so a late response still shows that the leader is back.
    const asked = port.query(query, this.signal).then(
      (response) => {
        failedAt.delete(port);
        return response;
      },
      (error: unknown) => {
        // A read that was stopped says nothing about its leader.
        if (this.signal?.aborted) {
          throw error;
        }
        if (!(error instanceof BrokerError && unavailableCodes.includes(error.code))) {
          throw error;
        }
        failedAt.set(port, runtime.steadyNow);
        return undefined;
      },
    );
    const limitMs = hasJustFailed ? afterFailure.timeoutMs : timeoutMs;
    const response = await (this.#isPatient ? asked : withinTime(runtime.after, limitMs, asked));
    if (response === undefined) {
      this.missing.add(port);
    }
    return response;
  }

  /** The first partition of a queue or subscription that did not respond. */
  missingOf(record: GroupRecord): PartitionPort | undefined {
    if (this.missing.size === 0) {
      return undefined;
    }
    return this.catalog.ports.ofRecord(record).find((port) => this.missing.has(port));
  }

  /**
   * Merges the partitions' reports on a queue or subscription into the facts needed to diagnose why
   * it is stuck.
   */
  health(record: GroupRecord, parts: readonly GroupPart[]): GroupHealth {
    const judged = { options: record.options, isSubscription: record.kind === 'subscription' };
    const health = healthOf(judged, parts, this.catalog.runtime.now);
    const missing = this.missingOf(record);
    if (missing) {
      health.symptoms.noLeader = this.#leaderless(missing);
    }
    return health;
  }

  #leaderless({ partition }: PartitionPort): NonNullable<Symptoms['noLeader']> {
    const { name, membership } = this.catalog.runtime;
    const {
      leader = '',
      replicas = [],
      minInSync = 0,
    } = membership.leaders.record(partition)?.record ?? {};
    const up = replicas.filter(
      (node) => node === name || membership.clusterState?.connected.has(node),
    );
    return up.includes(leader) && up.length < minInSync
      ? { partition, elected: leader }
      : { partition };
  }

  /**
   * Adds up the traffic of partitions. A second is null unless all `partitionCount` leaders have
   * observed it.
   */
  traffic(
    responses: readonly { readonly traffic?: TrafficPart | undefined }[],
    partitionCount: number,
  ): Traffic | undefined {
    if (this.span === undefined) {
      return undefined;
    }
    const { from, until } = this.span;
    const parts = responses.flatMap(({ traffic }) => traffic ?? []);
    const first =
      parts.length < partitionCount ? until : Math.max(...parts.map(({ known }) => known.from));
    const end = Math.min(...parts.map(({ known }) => known.until));
    const sum = (side: 'in' | 'out') => {
      const counts: (number | null)[] = [];
      for (let at = from; at < until; at++) {
        counts.push(at >= first && at < end ? 0 : null);
      }
      for (const part of parts) {
        for (const [i, count] of part[side].entries()) {
          if (counts[i] !== null) {
            counts[i]! += count;
          }
        }
      }
      return counts;
    };
    return { until: new Date(until * 1000).toISOString(), in: sum('in'), out: sum('out') };
  }
}
