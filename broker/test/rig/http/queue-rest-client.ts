import { queuePaths } from '../../../../proto/http/paths.ts';
import type { NodeProcess } from '../with-node-process.ts';

export interface RestResponse {
  readonly status: number;
  // biome-ignore lint/suspicious/noExplicitAny: what comes depends on the call
  readonly body: any;
}

export interface Delivery {
  readonly id: string;
  readonly lease: string;
}

/** Makes REST calls about one queue without the SDK's retries, so a refusal shows at once. */
export class QueueRestClient {
  readonly #node: NodeProcess;
  readonly #queue: string;

  constructor(node: NodeProcess, queue: string) {
    this.#node = node;
    this.#queue = queue;
  }

  async ask(method: string, path: string, body?: unknown): Promise<RestResponse> {
    const response = await fetch(`${this.#node.address}${path}`, {
      method,
      headers: { authorization: `Bearer ${this.#node.token}`, 'content-type': 'application/json' },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    return { status: response.status, body: await response.json() };
  }

  create(leaseMs: number): Promise<RestResponse> {
    return this.ask('POST', queuePaths.all, { name: this.#queue, leaseMs });
  }

  send(text = 'x'): Promise<RestResponse> {
    return this.ask('POST', queuePaths.messages(this.#queue), { messages: [{ payload: text }] });
  }

  /** Lists the ready messages in queue order. */
  browse(): Promise<RestResponse> {
    return this.ask('GET', `${queuePaths.messages(this.#queue)}?state=ready&limit=100`);
  }

  async receive(max: number): Promise<Delivery[]> {
    return (await this.ask('POST', queuePaths.receive(this.#queue), { max, waitMs: 0 })).body
      .messages;
  }

  settle(deliveries: readonly Delivery[]): Promise<RestResponse> {
    return this.ask('POST', queuePaths.settle(this.#queue), {
      ack: deliveries.map(({ lease }) => lease),
    });
  }

  /** Receives all messages and returns their sorted ids. */
  async drain(): Promise<string[]> {
    const ids: string[] = [];
    for (let some = await this.receive(100); some.length > 0; some = await this.receive(100)) {
      ids.push(...some.map(({ id }) => id));
    }
    return ids.sort();
  }
}
