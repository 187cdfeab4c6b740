// The broker on which an incident is staged, with a healthy queue that nothing may accuse.
import {
  type Chasqui,
  connect,
  type ReceivedMessage,
  type WorkerHandle,
  type WorkOptions,
} from '../../../tui/client/client.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { longPatienceMs, slowly, waitUntil } from '../rig/wait-until.ts';

/**
 * The addresses of a broker's nodes, and the tokens of the queues' owner and of the person on call.
 */
export interface BrokerAccess {
  readonly nodes: readonly string[];
  readonly token: string;
  readonly onCallToken: string;
}

/** The name of the healthy queue. */
export const bystander = 'newsletter';

export class Scene {
  readonly access: BrokerAccess;
  readonly client: Chasqui;
  /** Whether a node was killed during the incident. */
  hasCrashed = false;
  readonly #ending = new AbortController();
  readonly #workers: Promise<unknown>[] = [];

  constructor(access: BrokerAccess, client: Chasqui) {
    this.access = access;
    this.client = client;
  }

  /** Fires at the end of the incident. */
  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  /** Starts a worker that runs until the end of the incident. */
  work(
    queue: string,
    handler: (message: ReceivedMessage) => unknown = () => {},
    options: WorkOptions = {},
  ): WorkerHandle {
    const worker = this.client
      .queue(queue)
      .work(handler, { onError: () => {}, ...options, signal: this.signal });
    this.#workers.push(Promise.resolve(worker));
    return worker;
  }

  /** Waits until every message of the queue is acked. */
  async allDone(queue: string): Promise<void> {
    const counts = async () => (await this.client.queues.info(queue)).counts;
    const isDone = async () => {
      const { counts, options } = await this.client.queues.info(queue);
      // A dead letter that has moved counts as dropped. It must be acked in another queue, or as a
      // new message.
      return counts.accepted === counts.acked + (options.deadTo ? counts.dropped : 0);
    };
    await waitUntil(`all messages of ${queue} are acked`, isDone, { ...slowly, seen: counts });
  }

  /** Sends a message through the healthy queue. */
  async sendThroughBystander(): Promise<void> {
    await this.client.queue(bystander).send({ payload: 'news' });
    await this.allDone(bystander);
  }

  async end(): Promise<void> {
    this.#ending.abort();
    await Promise.all(this.#workers);
  }
}

/** Makes the commands of this process ask one node. */
export function askAt(url: string): void {
  process.env.CHASQUI_URL = url;
}

export function withScene(
  access: BrokerAccess,
  body: (scene: Scene) => Promise<void>,
): Promise<void> {
  return withTemporaryDirectory(async (directory) => {
    const { CHASQUI_CONFIG_DIR, CHASQUI_TOKEN, CHASQUI_URL } = process.env;
    Object.assign(process.env, {
      CHASQUI_CONFIG_DIR: directory,
      CHASQUI_TOKEN: access.onCallToken,
    });
    askAt(access.nodes[0]!);
    await using client = await connect({
      nodes: [...access.nodes],
      token: access.token,
      timeoutMs: longPatienceMs,
    });
    const scene = new Scene(access, client);
    try {
      await client.queues.create({ name: bystander });
      scene.work(bystander);
      await scene.sendThroughBystander();
      await body(scene);
    } finally {
      await scene.end();
      // After a twin, the commands ask the first broker again.
      if (CHASQUI_URL) {
        Object.assign(process.env, { CHASQUI_CONFIG_DIR, CHASQUI_TOKEN, CHASQUI_URL });
      }
    }
  });
}
