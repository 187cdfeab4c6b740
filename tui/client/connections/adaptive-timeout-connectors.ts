import type { OnReadOpts, Socket } from 'node:net';
import { buildConnector } from 'undici/index.js';

/** Opens a connection. undici's own type leaves out that it returns the socket. */
export type Connector = (...given: Parameters<buildConnector.connector>) => Socket;

/** The time for a connection with its TLS handshake. */
export const connectTimeoutMs = { usual: 3_000, slowNode: 60_000 };

/**
 * The connectors to one node. The system completes a TCP handshake at once, but the TLS handshake
 * waits until the node accepts the connection. If an overloaded node needs longer than the timeout,
 * it only ever meets abandoned connections. So a slow handshake gives the next one more time.
 */
export class AdaptiveTimeoutConnectors {
  readonly #options: buildConnector.BuildOptions;
  #isNodeSlow = false;

  constructor(options: buildConnector.BuildOptions) {
    this.#options = options;
  }

  build(own: { readonly onread?: OnReadOpts } = {}): Connector {
    const withTimeout = (timeout: number) =>
      buildConnector({ ...this.#options, ...own, timeout }) as Connector;
    const usual = withTimeout(connectTimeoutMs.usual);
    const patient = withTimeout(connectTimeoutMs.slowNode);

    return (target, callback) => {
      let reachedAt = Number.POSITIVE_INFINITY;
      const connect = this.#isNodeSlow ? patient : usual;
      const socket = connect(target, (...outcome) => {
        this.#isNodeSlow = performance.now() - reachedAt > connectTimeoutMs.usual / 2;
        callback(...outcome);
      });
      return socket.once('connect', () => {
        reachedAt = performance.now();
      });
    };
  }
}
