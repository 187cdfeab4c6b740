import { clusterPaths } from '../../../proto/http/paths.ts';
import { exchange, type HttpAnswer, userAgent } from './http-exchange.ts';
import type { NodePool } from './message-call.ts';
import type { NodeAddress } from './node-address.ts';
import { NodeHealth } from './node-health.ts';
import type { OpenPool } from './pool.ts';

const probeTimeoutMs = 2_000;

/** A node's address, connections and health. */
export class Node {
  readonly address: NodeAddress;
  readonly pool: NodePool;
  readonly health: NodeHealth;
  /** The node's name in its cluster, once a report has listed it with this address. */
  name: string | undefined;
  /** Whether the cluster reports the node as up and not draining. */
  isPreferred = true;

  /** `onChange` is called at each failure, and at the first answer after one. */
  constructor(address: NodeAddress, openPool: OpenPool, onChange: (node: Node) => void) {
    this.address = address;
    this.health = new NodeHealth(
      () => this.#askReady(),
      () => onChange(this),
    );
    this.pool = openPool({
      origin: address.origin,
      prefix: address.prefix,
      probePath: address.prefix + clusterPaths.healthz,
      onHeard: () => this.isDown && this.health.answered(),
      onSilent: () => this.health.failed('does not answer'),
    });
  }

  get url(): string {
    return this.address.url;
  }

  /** The way to the node, for error messages. */
  get route(): string {
    return this.pool.proxy === undefined
      ? this.url
      : `${this.url} through the proxy ${this.pool.proxy}`;
  }

  get isDown(): boolean {
    return this.health.isDown;
  }

  /** Whether nothing speaks against giving the node a call. */
  get isFirstChoice(): boolean {
    return this.isPreferred && !this.isDown && !this.health.isRefusing;
  }

  #askReady(): Promise<HttpAnswer> {
    return exchange(this.pool, {
      method: 'GET',
      path: this.address.prefix + clusterPaths.readyz,
      headers: { 'user-agent': userAgent },
      body: null,
      timeoutMs: probeTimeoutMs,
      signal: undefined,
    });
  }
}
