import { buildApp } from '../../../listeners/http/app.ts';
import type { ListenerContext } from '../../../listeners/listener.ts';
import { noopMetrics } from '../noop-metrics.ts';

export type App = ReturnType<typeof buildApp>;

/** What a test puts behind the HTTP app. */
export interface AppParts extends Pick<ListenerContext, 'router' | 'auth' | 'log'> {
  readonly now: () => number;
  readonly idleMs?: number | undefined;
}

/**
 * Returns an object whose members are those of the object that `current` returns at that moment.
 */
function forwardTo<T extends object>(current: () => T, own: object = {}): T {
  return new Proxy(own, {
    get(_, name) {
      if (Object.hasOwn(own, name)) {
        return Reflect.get(own, name);
      }
      const member = Reflect.get(current(), name);
      return typeof member === 'function' ? member.bind(current()) : member;
    },
  }) as T;
}

/** An app whose parts can be exchanged between tests. */
class ReusableApp {
  readonly app: App;
  parts: AppParts;
  #openRequests = 0;
  #isClosed = false;

  constructor(parts: AppParts) {
    this.parts = parts;
    // The app keeps these budgets from its start.
    const budget = (name: 'connections' | 'uploads' | 'answers') =>
      forwardTo(() => this.parts.router.memory[name]);
    const budgets = {
      connections: budget('connections'),
      uploads: budget('uploads'),
      answers: budget('answers'),
    };
    this.app = buildApp({
      router: forwardTo(() => this.parts.router, {
        memory: forwardTo(() => this.parts.router.memory, budgets),
      }),
      auth: forwardTo(() => this.parts.auth),
      log: forwardTo(() => this.parts.log),
      now: () => this.parts.now(),
      version: '0.0.0-test',
      metrics: noopMetrics,
      ...(parts.idleMs === undefined ? {} : { idleMs: parts.idleMs }),
    });
    this.app.addHook('onRequest', (_request, reply, done) => {
      this.#openRequests += 1;
      reply.raw.once('finish', () => (this.#openRequests -= 1));
      done();
    });
    this.app.addHook('preClose', async () => {
      this.#isClosed = true;
    });
  }

  /** Whether the app has the default settings, and nothing of a test is left in it. */
  get isAsNew(): boolean {
    return (
      this.parts.idleMs === undefined &&
      this.#openRequests === 0 &&
      !this.#isClosed &&
      !this.app.server.listening
    );
  }
}

/**
 * Building an app takes longer than most tests, so a test that leaves its app as new passes it on.
 */
const spare: ReusableApp[] = [];

/** Runs `body` with the HTTP app over `parts`, without a socket. */
export async function withApp(parts: AppParts, body: (app: App) => Promise<void>): Promise<void> {
  const reusable = (parts.idleMs === undefined ? spare.pop() : undefined) ?? new ReusableApp(parts);
  reusable.parts = parts;
  try {
    await reusable.app.ready();
    await body(reusable.app);
  } finally {
    if (reusable.isAsNew) {
      spare.push(reusable);
    } else {
      await reusable.app.close();
    }
  }
}
