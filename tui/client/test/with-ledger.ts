import * as assert from 'uvu/assert';
import { slowly, waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { type ConnectOptions, connect, type Outage } from '../client.ts';
import { type Gateway, withGateway } from './with-gateway.ts';

export interface Ledger {
  readonly gateway: Gateway;
  readonly outages: readonly Outage[];
  /** Sends jobs of about `bytes` one by one, and waits until each has run and is acked. */
  pass(count: number, bytes?: number): Promise<void>;
  /** Sends a job past the gateway. The next `pass` waits for it too. */
  sendDirectly(): Promise<unknown>;
  /** Passes jobs until the client uses a socket. */
  untilOnSocket(): Promise<void>;
}

interface LedgerOptions extends Pick<ConnectOptions, 'transport'> {
  readonly queue: {
    readonly name: string;
    readonly maxAttempts: number;
    readonly leaseMs?: number;
  };
  readonly prepare?: (gateway: Gateway) => void;
}

/**
 * Runs a producer and a worker behind a gateway. Every confirmed job must be stored once and run,
 * and none may die.
 */
export function withLedger(
  node: { readonly address: string; readonly token: string },
  { queue, transport, prepare }: LedgerOptions,
  body: (ledger: Ledger) => Promise<void>,
): Promise<void> {
  return withGateway(node.address, async (gateway) => {
    prepare?.(gateway);
    const outages: Outage[] = [];
    const shared = {
      token: node.token,
      learnNodes: false,
      timeoutMs: 120_000,
      backoff: { baseMs: 20, maxMs: 200 },
    };
    await using direct = await connect({ ...shared, nodes: node.address });
    await using client = await connect({
      ...shared,
      nodes: gateway.url,
      transport,
      onOutage: (one) => outages.push(one),
    });
    await direct.queues.create(queue);
    const jobs = client.queue<{ id: number; text: string }>(queue.name);
    const ran = new Set<number>();
    const stop = new AbortController();
    const work = jobs.work((job) => ran.add(job.json().id), {
      signal: stop.signal,
      concurrency: 4,
      onError() {},
    });
    let sent = 0;
    const pass = async (count: number, bytes = 0) => {
      for (let left = count; left > 0; left--) {
        await jobs.send({ payload: { id: sent++, text: 'x'.repeat(bytes) } });
      }
      const isEmpty = async () => {
        const { acked, dead } = (await direct.queues.info(queue.name)).counts;
        return acked + dead >= sent;
      };
      await Promise.race([work, waitUntil('all jobs have ended', isEmpty, slowly)]);
      const { acked, dead, ready, leased } = (await direct.queues.info(queue.name)).counts;
      assert.equal(
        { ran: ran.size, acked, dead, left: ready + leased },
        { ran: sent, acked: sent, dead: 0, left: 0 },
      );
    };
    const sendDirectly = () => direct.queue(queue.name).send({ payload: { id: sent++ } });
    // The first message is the response to the greeting.
    const untilOnSocket = async () => {
      const { messages } = gateway.seen;
      await waitUntil('the socket is used', () =>
        pass(3).then(() => gateway.seen.messages > messages + 6),
      );
    };
    try {
      await body({ gateway, outages, pass, sendDirectly, untilOnSocket });
    } finally {
      stop.abort();
      await work;
    }
  });
}
