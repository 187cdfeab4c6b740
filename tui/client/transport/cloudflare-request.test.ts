import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../browser.ts';
import { gate } from '../test/gate.ts';
import { withNode } from '../test/with-node.ts';

test('in Cloudflare Workers a kept client sends, although the fetch of another request does not end', () =>
  withNode(async ({ url, tokenOf }) => {
    const reached = gate();
    const ended = gate();
    let request = 0;
    const fetchOfRequest = async (address: string, init: RequestInit) => {
      if (request === 1) {
        reached.open();
      }
      if (request === 1) {
        await ended.opened;
      }
      return fetch(address, init);
    };
    await using kept = await connect({
      nodes: url,
      token: await tokenOf('ann'),
      fetch: fetchOfRequest,
    });
    await kept.queues.create({ name: 'q' });
    const { Response } = globalThis;
    class ResponseOfRequest extends Response {
      readonly #request = request;
      override readonly clone = () => {
        if (this.#request !== request) {
          throw new Error('This stream belongs to another request.');
        }
        return this;
      };
    }
    mock.getter(globalThis, 'navigator', () => ({ userAgent: 'Cloudflare-Workers' }));
    Object.assign(globalThis, { Response: ResponseOfRequest });
    try {
      request = 1;
      const stuck = kept.queue('q').send({ payload: 1 });
      await reached.opened;
      request = 2;
      const { offset } = await kept.queue('q').send({ payload: 2 });
      ended.open();
      assert.ok(offset < (await stuck).offset);
    } finally {
      Object.assign(globalThis, { Response });
      mock.restoreAll();
    }
  }));

test.run();
