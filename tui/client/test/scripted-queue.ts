import { queuePaths } from '../../../proto/http/paths.ts';
import { problem, type ScriptedRequest, type ScriptedResponse } from './scripted-node.ts';

export interface SettledLease {
  readonly kind: string;
  readonly lease: string;
  readonly delayMs?: number;
  readonly error?: string;
  readonly reason?: string;
  readonly leaseMs?: number;
}

const outcomes = {
  ack: 'acked',
  nack: 'returned',
  reject: 'dead',
  extend: 'extended',
  release: 'released',
} as const;

/**
 * A scripted queue that delivers pushed payloads and records their settlements. The lease of `x` is
 * `lease-x`.
 */
export class ScriptedQueue {
  readonly name: string;
  readonly settled: SettledLease[] = [];
  /** The bodies of the receive calls. */
  readonly received: Record<string, unknown>[] = [];
  /** Leases that have ended. */
  readonly stale = new Set<string>();
  /** Stale leases that were refused for the last time: even the client's late try has failed. */
  readonly refused = new Set<string>();
  readonly attempts = new Map<unknown, number>();
  /** Payloads that are to be handled alone. */
  readonly alone = new Set<unknown>();
  leaseMs = 30_000;
  readonly #ready: unknown[] = [];
  #given = 0;
  readonly #payloads = new Map<string, unknown>();
  #wake: (() => void)[] = [];

  constructor(name: string) {
    this.name = name;
  }

  push(...payloads: unknown[]): void {
    this.#ready.push(...payloads);
    for (const wake of this.#wake.splice(0)) {
      wake();
    }
  }

  get waiting(): number {
    return this.#ready.length;
  }

  /** Messages that are leased. */
  get leased(): number {
    return this.#given - this.settled.filter(({ kind }) => kind !== 'extend').length;
  }

  /** Leases that ended in one of these ways, sorted. */
  leases(...kinds: string[]): string[] {
    return this.settled
      .filter((one) => kinds.includes(one.kind))
      .map((one) => one.lease)
      .sort();
  }

  readonly script = async (asked: ScriptedRequest): Promise<ScriptedResponse> => {
    if (asked.path === queuePaths.one(this.name)) {
      return { body: { name: this.name, options: { leaseMs: this.leaseMs } } };
    }
    if (asked.path === queuePaths.receive(this.name)) {
      return this.receive(asked);
    }
    if (asked.path === queuePaths.settle(this.name)) {
      return this.settle(asked);
    }
    return problem('route_not_found');
  };

  async receive({ body }: ScriptedRequest): Promise<ScriptedResponse> {
    this.received.push(body);
    if (this.#ready.length === 0 && body.waitMs > 0) {
      await new Promise<void>((resolve) => this.#wake.push(resolve));
    }
    const payloads = this.#ready.splice(0, body.max ?? 1);
    this.#given += payloads.length;
    for (const payload of payloads) {
      this.#payloads.set(`lease-${payload}`, payload);
    }
    const messages = payloads.map((payload) => ({
      id: `1-${payload}`,
      lease: `lease-${payload}`,
      attempt: this.attempts.get(payload) ?? 1,
      leaseUntil: new Date(Date.now() + (body.leaseMs ?? this.leaseMs)).toISOString(),
      publishedAt: '2026-01-01T00:00:00.000Z',
      publishedBy: 'someone',
      contentType: 'application/json',
      payload,
      ...(this.alone.has(payload) && { alone: true }),
    }));
    return { body: { messages } };
  }

  settle({ body }: ScriptedRequest): ScriptedResponse {
    const released: unknown[] = [];
    const results = (Object.keys(outcomes) as (keyof typeof outcomes)[]).flatMap((kind) =>
      (body[kind] ?? []).map((one: string | Omit<SettledLease, 'kind'>) => {
        const fields: Omit<SettledLease, 'kind'> = typeof one === 'string' ? { lease: one } : one;
        if (this.stale.has(fields.lease)) {
          return this.#refuse(fields.lease, body.late);
        }
        this.settled.push({ kind, ...fields });
        if (kind === 'release') {
          released.push(this.#payloads.get(fields.lease));
        }
        const leaseUntil =
          kind === 'extend'
            ? { leaseUntil: new Date(Date.now() + fields.leaseMs!).toISOString() }
            : {};
        return { outcome: outcomes[kind], ...leaseUntil };
      }),
    );
    this.#ready.unshift(...released);
    return { body: { results } };
  }

  #refuse(lease: string, late: boolean | undefined) {
    if (late) {
      this.refused.add(lease);
    }
    return { lease, error: { code: 'stale_lease' } };
  }
}
