import { distrustReasons, identityHeader } from '../../../proto/http/broker-identity-header.ts';
import { clusterPaths } from '../../../proto/http/paths.ts';
import type { OpenPool } from '../connections/connection-pool-types.ts';
import {
  ExchangeError,
  exchangeHttp,
  type HttpResponse,
  userAgent,
} from '../transport/http-exchange.ts';
import type { NodePool } from '../transport/message-call-types.ts';
import type { RestCall } from '../transport/rest-call-types.ts';
import { withTimeout } from '../transport/timers.ts';
import type { KnownBroker } from './broker-identity.ts';
import type { NodeAddress } from './node-address.ts';
import { NodeHealth } from './node-health.ts';

const probeTimeoutMs = 2_000;

/** The parts that all nodes of a client share. */
export interface NodeDependencies {
  readonly openPool: OpenPool;
  readonly broker: KnownBroker;
  /** Called at each failure, and at the first response after one. */
  readonly onChange: (node: RemoteNode) => void;
}

/** One address of a node, with its connections, its health and the identity that it shows. */
export class RemoteNode {
  readonly address: NodeAddress;
  /** Whether the address comes from the cluster, and not from the user. */
  readonly isLearned: boolean;
  readonly pool: NodePool;
  readonly health: NodeHealth;
  /** The node's name in its cluster, once a report has listed it with this address. */
  name: string | undefined;
  /** The primary address of this node, if this one is its fallback. Calls try it first. */
  primary: RemoteNode | undefined;
  /** Whether the cluster reports the node as up and not draining. */
  isPreferred = true;
  /** Whether calls avoid the address until it responds to a probe. */
  awaitsProbe: boolean;
  readonly #broker: KnownBroker;
  #identity: string | undefined;
  /** Whether a probe got a response, and since then no connection has closed or failed. */
  #isChecked = false;
  #checking: Promise<boolean> | undefined;

  constructor(address: NodeAddress, source: 'configured' | 'learned', tools: NodeDependencies) {
    this.address = address;
    this.isLearned = source === 'learned';
    this.awaitsProbe = this.isLearned;
    this.#broker = tools.broker;
    this.health = new NodeHealth(
      () => this.#probe(clusterPaths.readyz),
      () => {
        this.#isChecked &&= !this.isDown;
        tools.onChange(this);
      },
    );
    this.pool = tools.openPool({
      origin: address.origin,
      prefix: address.prefix,
      probePath: address.prefix + clusterPaths.healthz,
      onProbeResponse: () => this.isDown && this.health.responded(),
      onSilent: () => this.health.failed('does not answer'),
      onDisconnect: () => {
        this.#isChecked = false;
      },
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

  get isReachable(): boolean {
    return !this.isDown && !this.awaitsProbe;
  }

  /** Whether the address is configured or has responded. Any other may drop all packets. */
  get isWorthTrying(): boolean {
    return !this.isLearned || !this.awaitsProbe;
  }

  /** Whether the address is not needed, because the node's other address works. */
  get isSpare(): boolean {
    return this.primary?.isReachable === true;
  }

  /** Whether nothing speaks against giving the node a call. */
  get isFirstChoice(): boolean {
    const { isRefusing, isOverdue } = this.health;
    return this.isPreferred && this.isReachable && !this.isSpare && !isRefusing && !isOverdue;
  }

  /** Whether the last response named its broker. A proxy may remove that header. */
  get showsIdentity(): boolean {
    return this.#identity !== undefined;
  }

  /** Whether the address may get a token now, without a further probe. */
  get takesToken(): boolean {
    return !this.isLearned || (this.#isChecked && this.#broker.judge(this.#identity) === 'trusted');
  }

  /** Records the identity in a response. */
  recordResponse(response: HttpResponse): void {
    this.#identity = response.header(identityHeader);
    if (this.isLearned) {
      return;
    }

    this.awaitsProbe = false;
    if (this.#identity !== undefined) {
      this.#broker.adopt(this.#identity);
    }
  }

  /**
   * Probes the address, and resolves with whether it may get calls. If not, it counts as down. All
   * callers share one probe.
   */
  check(): Promise<boolean> {
    this.#checking ??= this.#check().finally(() => {
      this.#checking = undefined;
    });
    return this.#checking;
  }

  /**
   * Resolves when the address may get this call's credentials.
   * @throws (rejects with) ExchangeError of a request that was not sent.
   */
  async admit({ signal }: RestCall, timeoutMs: number): Promise<void> {
    const hasPassed = this.takesToken || (await withTimeout(timeoutMs, this.check(), signal));
    if (hasPassed === undefined) {
      throw new ExchangeError(signal?.aborted ? 'aborted' : 'timed out', false);
    }
    if (!hasPassed) {
      throw new ExchangeError('failed', false, new Error(this.health.trouble));
    }
  }

  async #check(): Promise<boolean> {
    try {
      await this.#probe(clusterPaths.healthz);
      return true;
    } catch (error) {
      this.health.failed((error as Error).message);
      return false;
    }
  }

  /** Makes a request without credentials. Rejects if a learned address shows another broker. */
  async #probe(path: string): Promise<HttpResponse> {
    const response = await exchangeHttp(this.pool, {
      method: 'GET',
      path: this.address.prefix + path,
      headers: { 'user-agent': userAgent },
      body: null,
      isProbe: true,
      timeoutMs: probeTimeoutMs,
      signal: undefined,
    });
    this.recordResponse(response);

    const verdict = this.isLearned ? this.#broker.judge(this.#identity) : 'trusted';
    if (verdict !== 'trusted') {
      // A proxy responds for a node that is down.
      const isProxyError = !this.showsIdentity && response.status >= 400;
      throw new Error(isProxyError ? `status ${response.status}` : distrustReasons[verdict]);
    }
    this.#isChecked = true;
    this.awaitsProbe = false;
    return response;
  }
}
