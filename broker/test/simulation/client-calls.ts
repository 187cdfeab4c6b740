import type { Router } from '../../router/router-interface.ts';
import type { Profile } from './profile.ts';
import type { Random } from './random.ts';
import type { SimulatedNode } from './simulated-node.ts';
import type { VirtualTime } from './virtual-time.ts';
import { codeOf, ResponseLost } from './world.ts';

type Work<T> = (router: Router) => Promise<T>;

interface Observer {
  count(fault: string): void;
  trace(line: string): void;
}

const clientTimeoutMs = 15_000;

/** Carries the calls of clients to a node. Delays them and loses responses as the profile says. */
export class ClientCalls {
  count = 0;
  /** When set, no more responses are lost. */
  isHealed = false;
  readonly #time: VirtualTime;
  readonly #profile: Profile;
  readonly #observer: Observer;

  constructor(time: VirtualTime, profile: Profile, observer: Observer) {
    this.#time = time;
    this.#profile = profile;
    this.#observer = observer;
  }

  async call<T>(what: string, work: Work<T>, random: Random, node: SimulatedNode): Promise<T> {
    this.count += 1;
    this.#observer.trace(`${what} at ${node.name}`);
    try {
      const value = await (this.#profile.isStandalone
        ? this.#direct(work, random, node)
        : work(routerProxy((request) => this.#delayed(request, random, node))));
      this.#observer.trace(`${what}: ${describeResponse(value)}`);
      return value;
    } catch (error) {
      const why = error instanceof ResponseLost ? 'no answer' : (codeOf(error) ?? String(error));
      this.#observer.trace(`${what}: ${why}`);
      throw error;
    }
  }

  /** Calls without a delay or a timeout, so a call that never gets a response shows as `stuck`. */
  #direct<T>(work: Work<T>, random: Random, node: SimulatedNode): Promise<T> {
    const response = node.call(work);
    if (!this.#losesResponse(random)) {
      return response;
    }
    response.catch(() => undefined);
    return this.#breakAfter(random.between(0, 200));
  }

  async #delayed<T>(work: Work<T>, random: Random, node: SimulatedNode): Promise<T> {
    await this.#time.wait(random.next() * this.#profile.clientMs);
    const timeoutMs = this.#losesResponse(random) ? random.between(0, 200) : clientTimeoutMs;
    try {
      return await Promise.race([node.call(work), this.#breakAfter(timeoutMs)]);
    } finally {
      await this.#time.wait(random.next() * this.#profile.clientMs);
    }
  }

  #losesResponse(random: Random): boolean {
    const isLost = !this.isHealed && random.chance(this.#profile.lostResponses);
    if (isLost) {
      this.#observer.count('answer lost');
    }
    return isLost;
  }

  #breakAfter(delayMs: number): Promise<never> {
    return new Promise((_, reject) => {
      this.#time.plan(delayMs, () => reject(new ResponseLost()));
    });
  }
}

const nested: ReadonlySet<string> = new Set([
  'queues',
  'subscriptions',
  'topics',
  'schedules',
  'matches',
]);

type Calls = Readonly<Record<string, (...given: unknown[]) => Promise<unknown>>>;

/** Returns a router that passes each of its method calls through `call`. */
function routerProxy(call: <T>(work: Work<T>) => Promise<T>): Router {
  const part = (find: (router: Router) => unknown): unknown =>
    new Proxy(
      {},
      {
        get: (_target, name: string) => {
          if (nested.has(name)) {
            return part((router) => (find(router) as Record<string, unknown>)[name]);
          }
          return (...given: unknown[]) =>
            call((router) => (find(router) as Calls)[name]!(...given));
        },
      },
    );
  return part((router) => router) as Router;
}

function describeResponse(value: unknown): string {
  if (Array.isArray(value)) {
    return `[${value.map(describeResponse).join(', ')}]`;
  }
  if (typeof value !== 'object' || value === null) {
    return value === undefined ? 'done' : String(value);
  }
  const { id, attempt, outcome, error, name, items, counts } = value as Record<string, unknown>;
  if (Array.isArray(items)) {
    return describeResponse(items);
  }
  if (error) {
    return (error as { code: string }).code;
  }
  const of = [
    outcome,
    id,
    name,
    attempt === undefined ? undefined : `attempt ${attempt}`,
    counts && JSON.stringify(counts),
  ];
  return of.filter((one) => one !== undefined).join(' ');
}
