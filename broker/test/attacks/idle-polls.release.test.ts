import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import * as assert from 'uvu/assert';
import { queuePaths } from '../../../proto/http/paths.ts';
import { limits } from '../../../proto/limits.ts';
import { testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';
import { noneAccepted } from './none-accepted.ts';

const count = limits.waitingPerUserMax;
const openFiles = Number(
  /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1],
);
const test = testUnless(
  openFiles < count + 1_000 ? `${openFiles} files may be open, which are too few` : undefined,
);

/** The memory that a node may use for each waiting consumer. */
const bytesEach = 48 * 1024;

/** A consumer that long-polls repeatedly. Its last response is empty when the node stops. */
class IdlePoll {
  lastResponse = '';
  #socket!: Socket;
  readonly #request: string;
  readonly #port: number;
  #hasResponse = false;

  constructor({ address, token }: NodeProcess) {
    const body = JSON.stringify({ waitMs: limits.waitMsMax });
    const head = [
      `POST ${queuePaths.receive('orders')} HTTP/1.1`,
      'Host: a',
      `Authorization: Bearer ${token}`,
    ];
    const type = ['Content-Type: application/json', `Content-Length: ${body.length}`];
    this.#request = [...head, ...type, '', body].join('\r\n');
    this.#port = Number(new URL(address).port);
    this.#begin();
  }

  #begin(): void {
    this.#hasResponse = false;
    this.#socket = connect({ host: '127.0.0.1', port: this.#port }).setEncoding('latin1');
    this.#socket.write(this.#request);
    this.#socket.on('data', (text: unknown) => {
      this.lastResponse = text as string;
      this.#hasResponse = true;
      if (!/^connection: close/im.test(this.lastResponse)) {
        this.#socket.write(this.#request);
      }
    });
    // Some systems refuse so many connections at once, so a refused consumer retries.
    this.#socket.on('error', () => {});
    this.#socket.on('close', () => {
      if (!this.#hasResponse) {
        this.#begin();
      }
    });
  }
}

const residentBytes = ({ pid }: NodeProcess): number =>
  Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]) * 1024;

async function call(
  node: NodeProcess,
  token: string,
  path: string,
  body?: object,
): Promise<Response> {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const request =
    body === undefined ? { headers } : { method: 'POST', headers, body: JSON.stringify(body) };
  return fetch(`${node.address}${path}`, request);
}

async function waiting(node: NodeProcess): Promise<number> {
  const response = await call(node, node.token, queuePaths.consumers('orders'));
  const { consumers } = (await response.json()) as { consumers: { waiting: number }[] };
  return consumers.reduce((sum, consumer) => sum + consumer.waiting, 0);
}

test(`${count} receivers that wait keep nobody else from working, one more is refused, and all learn of the end of the node`, () =>
  withNodeProcess({}, async (node) => {
    for (const name of ['orders', 'work']) {
      await call(node, node.token, queuePaths.all, { name });
    }
    const before = residentBytes(node);
    const polls: IdlePoll[] = [];
    while (polls.length < count) {
      polls.push(...Array.from({ length: 500 }, () => new IdlePoll(node)));
      await waitUntil(
        `${polls.length} wait`,
        async () => (await waiting(node)) >= polls.length * 0.9,
      );
    }
    await waitUntil('all wait', async () => (await waiting(node)) === count);
    const each = (residentBytes(node) - before) / count;
    console.log(`${(each / 1024).toFixed()} KiB for each that waits`);
    assert.ok(each < bytesEach, `${each} bytes each`);

    await noneAccepted(
      'receivers beyond the limit',
      [1, 2, 3].map((n) => ({
        name: `receiver ${count + n}`,
        isAccepted: async () => {
          const { status, headers } = await call(node, node.token, queuePaths.receive('work'), {
            waitMs: 1_000,
          });
          return status !== 429 || !headers.has('retry-after');
        },
      })),
    );
    for (let payload = 0; payload < 50; payload++) {
      const sent = await call(node, node.token, queuePaths.messages('work'), {
        messages: [{ payload }],
      });
      assert.is(sent.status, 201);
    }
    const received = await call(node, node.adminToken, queuePaths.receive('work'), {
      max: 50,
      waitMs: 1_000,
    });
    assert.is(
      ((await received.json()) as { messages: unknown[] }).messages.length,
      50,
      'another user has capacity',
    );

    const began = performance.now();
    assert.equal(await node.kill('SIGTERM'), { code: 0, signal: null });
    console.log(`the node stopped within ${(performance.now() - began).toFixed()} ms`);
    const gotEmptyResponse = ({ lastResponse }: IdlePoll) =>
      /^HTTP\/1.1 200 .*\{"messages":\[\]\}$/s.test(lastResponse);
    await waitUntil('all have an empty response', () => polls.every(gotEmptyResponse));
  }));

test.run();
