import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { Router } from '../../router/router-interface.ts';
import type { Ledger } from './checks/ledger.ts';
import type { TopicLedger } from './checks/topic-ledger.ts';
import type { Random } from './random.ts';
import type { VirtualTime } from './virtual-time.ts';

/** The node died or its response was lost. The request may have taken effect. */
export class ResponseLost extends Error {
  override readonly name = 'ResponseLost';
  /** False if the node was down, so the request had no effect. */
  readonly wasReceived: boolean;

  constructor({ wasReceived = true } = {}) {
    super();
    this.wasReceived = wasReceived;
  }
}

/** The simulation as its clients see it. */
export interface World {
  readonly time: Pick<VirtualTime, 'now' | 'plan' | 'wait'>;
  readonly ledger: Ledger;
  readonly topicLedger: TopicLedger;
  readonly actor: Actor;
  readonly partitions: number;
  /** Whether the queues hold a dedup id until its message ends. */
  readonly hasUniqueIds: boolean;
  /** Largest difference between a node's clock and `time`. */
  readonly skewMs: number;
  readonly queues: NameRegister;
  readonly topics: NameRegister;
  readonly subscriptions: NameRegister;
  /** Returns the ids of the messages that the node could deliver now. */
  readyNow(group: string): ReadonlySet<string>;
  /** When true, clients start no new work. */
  readonly isEnding: boolean;
  /** Rejects with `ResponseLost` when no response arrives, otherwise as the router does. */
  call<T>(what: string, work: (router: Router) => Promise<T>): Promise<T>;
}

export interface Habits {
  /** Longest delay between two calls of a client. */
  readonly maxDelayMs: number;
  readonly batchMax: number;
}

export interface Participant {
  readonly name: string;
  run(): Promise<void>;
}

/** The queue that has the backlog while replicas move. The random clients leave it alone. */
export const busyQueueName = 'busy';

/** Time for which a node may keep working on a call whose response was lost. */
export const lostCallMs = 10_000;

type Existence = 'absent' | 'present' | 'unsure';

/** Tracks whether clients can be sure that a queue, topic or subscription exists. */
export class NameRegister {
  readonly names: readonly string[];
  readonly #existence = new Map<string, Existence>();
  readonly #removals = new Map<string, number>();
  readonly #beingRemoved = new Map<string, number>();
  /** Name → time until which a deletion without a response may still take effect. */
  readonly #removedBy = new Map<string, number>();
  readonly #time: Pick<VirtualTime, 'now'>;

  constructor(names: readonly string[], time: Pick<VirtualTime, 'now'>) {
    this.names = names;
    this.#time = time;
  }

  /**
   * Runs a deletion. The name is `unsure` afterwards, because a concurrent creation may have come
   * later.
   */
  async remove(name: string, removal: () => Promise<'done' | 'refused' | 'lost'>): Promise<void> {
    this.set(name, 'unsure');
    this.#beingRemoved.set(name, (this.#beingRemoved.get(name) ?? 0) + 1);
    const outcome = await removal();
    this.#beingRemoved.set(name, this.#beingRemoved.get(name)! - 1);
    this.set(name, 'unsure');
    if (outcome === 'lost') {
      this.#removedBy.set(name, this.#time.now + lostCallMs);
    }
  }

  set(name: string, existence: Existence): void {
    this.#existence.set(name, existence);
    if (existence !== 'present') {
      this.#removals.set(name, this.removals(name) + 1);
    }
  }

  existence(name: string): Existence {
    return this.mayGo(name) ? 'unsure' : (this.#existence.get(name) ?? 'absent');
  }

  /** Whether a deletion may be in progress. */
  mayGo(name: string): boolean {
    return (
      (this.#beingRemoved.get(name) ?? 0) > 0 || this.#time.now < (this.#removedBy.get(name) ?? 0)
    );
  }

  /** Returns a counter that rises whenever the name may have been deleted. */
  removals(name: string): number {
    return this.#removals.get(name) ?? 0;
  }
}

export function codeOf(error: unknown): ErrorCode | undefined {
  return error instanceof BrokerError ? error.code : undefined;
}

/** Whether any call may get this error during a fault. */
export function isTransient(code: ErrorCode): boolean {
  const transient: readonly ErrorCode[] = [
    'too_many_requests',
    'limit_reached',
    'partition_unavailable',
    'catalog_unavailable',
    'not_enough_replicas',
    'outcome_unknown',
    'storage_full',
    'storage_failed',
    'shutting_down',
    'timed_out',
  ];
  return transient.includes(code);
}

/** Runs a call that may fail. Reports errors that are neither expected nor transient. */
export async function attempt(
  world: World,
  what: string,
  expected: readonly ErrorCode[],
  work: (router: Router) => Promise<void>,
): Promise<'done' | 'refused' | 'lost'> {
  try {
    await world.call(what, work);
    return 'done';
  } catch (error) {
    if (error instanceof ResponseLost) {
      return 'lost';
    }
    const code = codeOf(error);
    if (code === 'outcome_unknown' || code === 'storage_failed') {
      return 'lost';
    }
    if (code === undefined || !(expected.includes(code) || isTransient(code))) {
      world.ledger.report(
        'unexpected error',
        `${what}: ${error instanceof Error ? (error.stack ?? error) : error}`,
      );
    }
    return 'refused';
  }
}

export function sleepRandomly(world: World, random: Random, atMostMs: number): Promise<void> {
  return world.time.wait(random.between(0, atMostMs));
}
