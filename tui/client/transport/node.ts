import { clusterPaths } from '../../../proto/http/paths.ts';
import { type Backoff, backoffMs } from './backoff.ts';
import { exchange, type HttpAnswer, userAgent } from './http-exchange.ts';
import type { NodePool } from './message-call.ts';
import type { NodeAddress } from './node-address.ts';
import type { OpenPool } from './pool.ts';
import { SilenceWatch } from './silence-watch.ts';

/** How long a failed node is avoided. */
const cooldown: Backoff = { baseMs: 500, maxMs: 10_000 };
const probeTimeoutMs = 2_000;

/**
 * A node's connection pool and health. A failed node is avoided for a cooldown. Afterwards it is probed in the
 * background, so no call waits for a node that is still down. Calls try it directly only if no other node is left.
 */
export class Node {
  readonly address: NodeAddress;
  readonly pool: NodePool;
  readonly silence = new SilenceWatch((signal) => this.#askReady(signal));
  /** Whether the cluster reports the node as up and not draining. */
  isPreferred = true;
  /** Why the last call to this node failed, for error messages. */
  trouble: string | undefined;
  readonly #onChange: (node: Node) => void;
  #failures = 0;
  #cooldownUntil = 0;
  #probing = false;

  /** `onChange` is called at each failure, and at the first answer after one. */
  constructor(address: NodeAddress, openPool: OpenPool, onChange: (node: Node) => void) {
    this.address = address;
    this.#onChange = onChange;
    this.pool = openPool({
      origin: address.origin,
      prefix: address.prefix,
      probePath: address.prefix + clusterPaths.healthz,
      onHeard: () => this.isDown && this.answered(),
      onSilent: () => this.failed('does not answer'),
    });
  }

  get url(): string {
    return this.address.url;
  }

  get isDown(): boolean {
    return this.#failures > 0;
  }

  /** The time until which the client avoids this node after a failure, in `performance.now()` ms. */
  get cooldownUntil(): number {
    return this.#cooldownUntil;
  }

  /**
   * Marks the node as failed, so that calls avoid it for a cooldown. Failures during the cooldown do not extend it.
   * @param atLeastMs the wait that the node asked for.
   */
  failed(why: string, atLeastMs = 0): void {
    this.trouble = why;
    if (!this.isDown || performance.now() >= this.#cooldownUntil) {
      this.#failures++;
      this.#cooldownUntil = performance.now() + Math.max(atLeastMs, backoffMs(cooldown, this.#failures));
    }
    this.#onChange(this);
  }

  answered(): void {
    this.silence.heard();
    if (!this.isDown) return;
    this.trouble = undefined;
    this.#failures = 0;
    this.#onChange(this);
  }

  /** Checks in the background whether a failed node is ready again, once its cooldown is over. */
  probe(): void {
    if (!this.isDown || this.#probing || performance.now() < this.#cooldownUntil) return;
    this.#probing = true;
    void this.#probe().finally(() => {
      this.#probing = false;
    });
  }

  async #probe(): Promise<void> {
    try {
      const { status } = await this.#askReady();
      if (status === 200) this.answered();
      else this.failed(`not ready (status ${status})`);
    } catch (error) {
      this.failed((error as Error).message);
    }
  }

  #askReady(signal?: AbortSignal): Promise<HttpAnswer> {
    return exchange(this.pool, {
      method: 'GET',
      path: this.address.prefix + clusterPaths.readyz,
      headers: { 'user-agent': userAgent },
      body: null,
      timeoutMs: probeTimeoutMs,
      signal,
    });
  }
}
