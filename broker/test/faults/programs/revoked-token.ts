import { accessPaths } from '../../../../proto/http/paths.ts';
import { type ClusterClient, now, request } from '../cluster/cluster-client.ts';
import { repeatEvery } from './repeat-every.ts';
import { sendTo } from './rest-calls.ts';

/** No node may accept a token this long after its revocation was confirmed. */
export const revokedWithinMs = 10_000;
const everyMs = 333;

/**
 * A program that keeps sending with its token through every node, also after the token is revoked.
 */
export class RevokedToken implements Disposable {
  /** The time at which a node confirmed the revocation. */
  revokedAt: number | undefined;
  /** The latest call that a node accepted, and the time at which that call began. */
  lastAccepted = { at: 0, node: '' };
  readonly #client: ClusterClient;
  readonly #queues: readonly string[];
  #timer: NodeJS.Timeout | undefined;
  #id = '';
  #roundRobin = 0;
  #isRevoking = false;

  constructor(client: ClusterClient, queues: readonly string[]) {
    this.#client = client;
    this.#queues = queues;
  }

  /**
   * How long the token has worked after its revocation. Undefined until the revocation is
   * confirmed.
   */
  get workedMs(): number | undefined {
    return this.revokedAt === undefined
      ? undefined
      : Math.max(0, this.lastAccepted.at - this.revokedAt);
  }

  /** Creates the token, and uses it once at each node. */
  async start(): Promise<void> {
    const { id, token } = await this.#client.createToken();
    this.#id = id;
    await this.#send(token);
    this.#timer = repeatEvery(everyMs, () => Promise.all([this.#send(token), this.#tryToRevoke()]));
  }

  /** Begins to ask all nodes for the revocation, until one confirms it. */
  revoke(): void {
    this.#isRevoking = true;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  async #send(token: string): Promise<void> {
    const at = now();
    const queue = this.#queues[this.#roundRobin++ % this.#queues.length]!;
    const sendThrough = async (node: string, url: string) => {
      const response = await request(url, sendTo(queue), token).catch(() => undefined);
      if (response?.status === 201 && at > this.lastAccepted.at) {
        this.lastAccepted = { at, node };
      }
    };
    await Promise.all(this.#client.nodes.map(({ name, url }) => sendThrough(name, url)));
  }

  async #tryToRevoke(): Promise<void> {
    if (!this.#isRevoking || this.revokedAt !== undefined) {
      return;
    }
    const removal = {
      method: 'DELETE',
      path: accessPaths.token(this.#id),
      timeoutMs: 5_000,
    } as const;
    const tries = this.#client.nodes.map(async (node) => {
      const response = await this.#client.ask(node, removal).catch(() => undefined);
      // An earlier try may have removed the token without a response.
      if (response?.status === 204 || response?.body.code === 'token_not_found') {
        this.revokedAt ??= now();
      }
    });
    await Promise.all(tries);
  }
}
