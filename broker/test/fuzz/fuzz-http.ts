import * as fc from 'fast-check';
import { type HostileRequest, requestArbitrary } from '../rig/samples/request-arbitrary.ts';
import type { FuzzCounts } from './fuzz-counts.ts';

const atOnce = 16;
/** Existing names. Half of the calls use them. */
const known = { queues: 'orders', topics: 'shop', subscriptions: 'all' };

function aimed({ path, raw, ...rest }: HostileRequest, isAimed: boolean): HostileRequest {
  const target = isAimed
    ? path.replace(
        /^\/v1\/(queues|topics|subscriptions)\/[^/?]*/,
        (_, what: keyof typeof known) => `/v1/${what}/${known[what]}`,
      )
    : path;
  return { ...rest, path: withoutWaiting(target), raw: raw && withoutWaiting(raw) };
}

const withoutWaiting = (text: string): string => text.replaceAll(/(waitMs"?[=:])\d+/g, '$10');

/** A logged-in caller. It logs in as a new user when a fuzzed request ends its session. */
class Caller {
  readonly #address: string;
  readonly #name: string;
  #users = 0;
  #token: Promise<string> | undefined;

  constructor(address: string, name: string) {
    this.#address = address;
    this.#name = name;
  }

  async #logIn(): Promise<string> {
    this.#users += 1;
    const body = JSON.stringify({
      username: `${this.#name}-${this.#users}`,
      password: 'correct horse',
    });
    const headers = { 'content-type': 'application/json' };
    const post = (path: string) =>
      fetch(`${this.#address}${path}`, { method: 'POST', headers, body });
    await post('/v1/users');
    const response = await post('/v1/sessions');
    return ((await response.json()) as { accessToken: string }).accessToken;
  }

  async call({
    method,
    path,
    headers,
    raw,
  }: HostileRequest): Promise<{ readonly status: number; readonly text: string }> {
    this.#token ??= this.#logIn();
    const logIn = this.#token;
    const token = await logIn;
    const request = {
      method,
      headers: { 'content-type': 'application/json', ...headers, authorization: `Bearer ${token}` },
      ...(raw === undefined || method === 'GET' ? {} : { body: raw }),
    };
    const response = await fetch(`${this.#address}${path}`, request);
    const text = await response.text();
    // Wrong passwords and refresh tokens are 401, too.
    const isLoggedOut = response.status === 401 && !/^\/v1\/(sessions|me\/password)/.test(path);
    if (isLoggedOut && this.#token === logIn) {
      this.#token = undefined;
    }
    return { status: response.status, text };
  }

  async makeThings(): Promise<void> {
    const make = (method: string, path: string, body: object) =>
      this.call({ method, path, headers: {}, raw: JSON.stringify(body) });
    await make('POST', '/v1/queues', { name: known.queues });
    await make('POST', '/v1/topics', { name: known.topics });
    await make('PUT', `/v1/subscriptions/${known.subscriptions}`, { filter: '#' });
  }
}

/** Whether a response asks for a retry because two calls changed the same thing at once. */
const isOvertaken = (text: string): boolean =>
  /"code":"partition_unavailable","detail":"The \w+ (?:was|is being) /.test(text);

/**
 * Sends valid and corrupted requests to every operation of a running node. Throws on an internal
 * error or no response.
 */
export async function fuzzHttp(
  address: string,
  runs: number,
  seed: number,
  counts: FuzzCounts,
): Promise<void> {
  const document = (await (await fetch(`${address}/openapi.json`)).json()) as object;
  const caller = new Caller(address, `fuzzer-${seed}`);
  await caller.makeThings();
  const requests = (
    await fc.sample(fc.tuple(requestArbitrary(document), fc.boolean()), { numRuns: runs, seed })
  ).values();
  const worker = async (): Promise<void> => {
    for (const [drawn, isAimed] of requests) {
      // Log-outs are skipped, because a new user would have fewer permissions to the things created
      // so far.
      if (drawn.method === 'DELETE' && drawn.path === '/v1/sessions') {
        continue;
      }
      const request = aimed(drawn, isAimed);
      const { status, text } = await caller.call(request).catch((cause) => {
        throw new Error(
          `No response (${cause.cause ?? cause}), seed ${seed}: ${JSON.stringify(request)}`,
          { cause },
        );
      });
      counts.add(String(status));
      if (status >= 500 && !isOvertaken(text)) {
        throw new Error(`${text}, seed ${seed}: ${JSON.stringify(request)}`);
      }
      if (request.method === 'DELETE' && status === 204) {
        await caller.makeThings();
      }
    }
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
}
