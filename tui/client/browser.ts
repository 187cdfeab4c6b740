// The entry of the package for browsers, edge runtimes and Bun. It needs `fetch`, and nothing of
// Node.js.

import { Chasqui } from './chasqui.ts';
import { ChasquiError } from './chasqui-error.ts';
import { type Fetch, FetchPool } from './connections/fetch-pool.ts';
import {
  type ClientOptions,
  connectUsage,
  createClient,
  endpointFromOptions,
} from './create-client.ts';
import { knownOptions } from './unknown-option-checks.ts';
import { Reject } from './worker/worker.ts';

export type * from './client.ts';
export { Chasqui, ChasquiError, Reject };

export interface ConnectOptions extends ClientOptions {
  /**
   * The address of a node or of its proxy, as `https://HOST:PORT`. With several, the client fails
   * over.
   */
  readonly nodes: string | readonly string[];
  /**
   * Whether to use nodes learned from the cluster. Default false, because a page can rarely reach
   * them.
   */
  readonly learnNodes?: boolean | undefined;
  /** The function that sends the requests. Default: the global `fetch`. */
  readonly fetch?: Fetch | undefined;
}

/**
 * The longest long-poll of a page. Over HTTP/1.1 a browser opens six connections to a host for all
 * tabs together. Further requests wait until a poll ends.
 */
const pagePollMs = 2_000;

/**
 * Creates a client. Makes no request. Without a token, calls are anonymous.
 * @throws (rejects with) ChasquiError `invalid_request` when an option is wrong.
 */
export async function connect(options: ConnectOptions): Promise<Chasqui> {
  knownOptions(options, { ...connectUsage, takes: { ...connectUsage.takes, fetch: true } });
  if (options?.nodes === undefined) {
    throw new ChasquiError('invalid_request', {
      detail: 'Give `nodes`: the address of a node or of its proxy.',
    });
  }
  const { nodes, learnNodes = false, fetch = globalThis.fetch } = options;
  const isPage = 'document' in globalThis || 'importScripts' in globalThis;
  const endpoint = {
    ...endpointFromOptions(nodes, options),
    longestPollMs: isPage ? pagePollMs : undefined,
  };
  return createClient(endpoint, ({ origin }) => new FetchPool(origin, fetch), {
    ...options,
    learnNodes,
  });
}
