import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { request as httpRequest } from 'undici';
import type { NewServiceToken } from '../../../../proto/http/grants-and-tokens.ts';
import {
  accessPaths,
  clusterPaths,
  queuePaths,
  subscriptionPaths,
  userPaths,
} from '../../../../proto/http/paths.ts';
import { waitUntil } from '../../rig/wait-until.ts';
import type { ServedNode } from './served-node.ts';

export interface RestRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly body?: unknown;
  readonly timeoutMs: number;
}

export interface RestResponse {
  readonly status: number;
  // biome-ignore lint/suspicious/noExplicitAny: the response body depends on the call
  readonly body: any;
}

interface AdminSession {
  readonly token: string;
  readonly refreshToken: string | undefined;
  readonly until: number;
}

/** How long the client avoids a node that did not respond. */
const avoidMs = 1_000;
const credentials = { username: 'storm', password: 'correct horse battery' };
export const mqttLogin = { ...credentials, password: Buffer.from(credentials.password) };
/** An access token is renewed after this time, well before it expires. */
const tokenMs = 5 * 60_000;
const patienceMs = 5_000;

/** A monotonic clock, in milliseconds since 1970. */
export function now(): number {
  return performance.timeOrigin + performance.now();
}

/**
 * A plain HTTP client for fault tests. It never retries by itself, so the checks of the data see
 * every response.
 */
export class ClusterClient {
  readonly #nodes: () => readonly ServedNode[];
  readonly #avoidUntil = new Map<string, number>();
  #token = '';
  #tokenUntil = 0;
  #login: Promise<void> | undefined;
  #admin: AdminSession | undefined;
  #adminRoundRobin = 0;

  constructor(nodes: () => readonly ServedNode[]) {
    this.#nodes = nodes;
  }

  get nodes(): readonly ServedNode[] {
    return this.#nodes();
  }

  /** Registers and logs in the test user, then waits for an admin session. */
  async register(): Promise<void> {
    await waitUntil(
      'the test user is logged in',
      async () => {
        // An earlier try may have registered the user without a response.
        await this.#post(userPaths.users, credentials).catch(() => {});
        return this.#logIn().then(() => true);
      },
      { everyMs: 1_000 },
    );
    await waitUntil('a node keeps a session of its admin', () => this.#adminToken());
  }

  /**
   * Picks a listening node round-robin. Avoids nodes that recently failed to respond, unless all
   * did.
   */
  nodeFor(index: number): ServedNode | undefined {
    const serving = this.#nodes().filter(({ address }) => address !== undefined);
    const good = serving.filter(({ name }) => (this.#avoidUntil.get(name) ?? 0) < now());
    const from = good.length > 0 ? good : serving;
    return from[index % from.length];
  }

  /**
   * Sends one request to one node as the test user, without retry. Rejects on a timeout or
   * connection error.
   */
  async ask(node: ServedNode, ask: RestRequest, signal?: AbortSignal): Promise<RestResponse> {
    const { address } = node;
    if (address === undefined) {
      throw new Error(`${node.name} does not serve`);
    }
    if (this.#tokenUntil < now()) {
      await this.#logInOnce();
    }
    try {
      const response = await request(address, ask, this.#token, signal);
      if (response.status === 401) {
        this.#tokenUntil = 0;
      }
      return response;
    } catch (error) {
      if (!signal?.aborted) {
        this.#avoidUntil.set(node.name, now() + avoidMs);
      }
      throw error;
    }
  }

  /**
   * Tries the request on one node after another until it succeeds. Rejects with the last failure.
   */
  insist(ask: RestRequest): Promise<RestResponse> {
    let tries = 0;
    return waitUntil(`${ask.method} ${ask.path} succeeds`, async () => {
      const node = this.#nodes()[tries++ % this.#nodes().length]!;
      const response = await this.ask(node, ask);
      // An earlier try may have created the resource without a response.
      if (response.status < 300 || (response.status === 409 && tries > 1)) {
        return response;
      }
      throw new Error(`${node.name}: ${response.status} ${JSON.stringify(response.body)}`);
    });
  }

  /** Creates a service token with which a program may send and receive. */
  async createToken(): Promise<NewServiceToken> {
    const body = { name: 'program', rights: ['publish', 'consume'] };
    return (
      await this.insist({ method: 'POST', path: accessPaths.tokens, body, timeoutMs: patienceMs })
    ).body;
  }

  /** Fetches one node's view of the cluster: nodes, partitions and leaders. */
  cluster(node: ServedNode): Promise<RestResponse> {
    return this.ask(node, { method: 'GET', path: clusterPaths.cluster, timeoutMs: patienceMs });
  }

  groupInfo(node: ServedNode, kind: 'queue' | 'subscription', name: string): Promise<RestResponse> {
    const paths = kind === 'queue' ? queuePaths : subscriptionPaths;
    return this.ask(node, { method: 'GET', path: paths.one(name), timeoutMs: patienceMs });
  }

  /** Starts or cancels the drain of a node. */
  setDraining(name: string, isDraining: boolean): Promise<boolean> {
    const method = isDraining ? 'POST' : 'DELETE';
    return this.#asAdmin({ method, path: clusterPaths.drain(name), timeoutMs: patienceMs });
  }

  moveLeader(partition: number, node: string): Promise<boolean> {
    return this.#asAdmin({
      method: 'PUT',
      path: clusterPaths.leader(partition),
      body: { node },
      timeoutMs: patienceMs,
    });
  }

  /** Tries the request as admin on each node until one succeeds. Returns false if all fail. */
  async #asAdmin(ask: RestRequest): Promise<boolean> {
    for (const { address } of this.#nodes()) {
      if (address === undefined) {
        continue;
      }
      const response = await this.#adminToken()
        .then((token) => request(address, ask, token))
        .catch(() => undefined);
      if (response?.status === 204) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns an admin access token. The first comes from the single-use refresh token in a node's
   * data directory.
   */
  async #adminToken(): Promise<string> {
    const known = this.#admin;
    if (known !== undefined && known.until > now()) {
      return known.token;
    }
    this.#admin = undefined;
    const { data } = this.#nodes()[this.#adminRoundRobin++ % this.#nodes().length]!;
    const refreshToken =
      known?.refreshToken ?? readFileSync(join(data, 'admin.token'), 'utf8').trim();
    const { body } = await this.#post(userPaths.refresh, { refreshToken });
    this.#admin = {
      token: body.accessToken,
      refreshToken: body.refreshToken,
      until: now() + tokenMs,
    };
    return body.accessToken;
  }

  async #logInOnce(): Promise<void> {
    this.#login ??= this.#logIn().finally(() => {
      this.#login = undefined;
    });
    await this.#login;
  }

  async #logIn(): Promise<void> {
    const { body } = await this.#post(userPaths.sessions, credentials);
    this.#token = body.accessToken;
    this.#tokenUntil = now() + tokenMs;
  }

  async #post(path: string, body: unknown): Promise<RestResponse> {
    let failure = 'nobody serves';
    for (const { address } of this.#nodes()) {
      if (address === undefined) {
        continue;
      }
      const response = await request(address, {
        method: 'POST',
        path,
        body,
        timeoutMs: patienceMs,
      }).catch(String);
      if (typeof response !== 'string' && response.status < 300) {
        return response;
      }
      failure = typeof response === 'string' ? response : JSON.stringify(response.body);
    }
    throw new Error(`POST ${path}: ${failure}`);
  }
}

/** Sends one request without retry. Rejects on a timeout or connection error. */
export async function request(
  address: string,
  { method, path, body, timeoutMs }: RestRequest,
  token?: string,
  signal?: AbortSignal,
): Promise<RestResponse> {
  const timeout = AbortSignal.timeout(timeoutMs);
  // `fetch` would take several times the CPU.
  const response = await httpRequest(`${address}${path}`, {
    method,
    headers: {
      ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
      ...(body === undefined ? {} : { 'content-type': 'application/json' }),
    },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    signal: signal === undefined ? timeout : AbortSignal.any([signal, timeout]),
  });
  const text = await response.body.text();
  const result: RestResponse = {
    status: response.statusCode,
    body: response.statusCode === 204 ? undefined : JSON.parse(text),
  };
  // The first release sends this error on an idle connection, but still executes a request that is
  // in flight.
  if (result.body?.detail === 'The request did not come in whole in time.') {
    throw new Error('the connection timed out');
  }
  return result;
}
