// Programs of 87ad01de that 2de6c24a broke. They must compile and pass unchanged.
import { once } from 'node:events';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Chasqui } from 'chasqui/client';
import * as assert from 'uvu/assert';

type Sdk = Pick<typeof import('chasqui/browser'), 'connect'>;

/** A program gets an admin's client for a new node, and the module that made the client. */
type Program = (chasqui: Chasqui, sdk: Sdk) => Promise<void>;

/** The paths that a worker and a publisher of 87ad01de use. */
const knownPaths = /^\/(healthz|v1\/(cluster|messages|polls\/.*|(queues|topics)\/\w+(\/receive|\/settle)?))$/;

/** Starts a proxy that responds to all other paths with its own page. */
async function startProxy(node: string) {
  const proxy = createServer((request, response) => {
    const { url = '', method, headers } = request;
    if (!knownPaths.test(url)) {
      response.end('<title>Welcome</title>');
      return;
    }

    const upstream = forward(node + url, { method, headers }, (answer) => {
      answer.pipe(response.writeHead(answer.statusCode!, answer.headers));
    });
    request.pipe(upstream.on('error', () => response.destroy()));
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return proxy;
}

export const programs: Readonly<Record<string, Program>> = {
  async 'a list keeps its order while its first id is cancelled'(chasqui) {
    await chasqui.queues.create({ name: 'jobs', dedupUntil: 'end' });
    const queue = chasqui.queue('jobs');

    const [, [a, b, c]] = await Promise.all([
      queue.cancel('a'),
      queue.send(['a', 'b', 'c'].map((id) => ({ payload: id, dedupId: id }))),
    ]);

    assert.ok(a!.offset < b!.offset && b!.offset < c!.offset);
  },

  async 'a worker and a publisher run behind a proxy that shows its own page for unknown paths'(chasqui, sdk) {
    await chasqui.queues.create({ name: 'jobs' });
    await chasqui.topics.create({ name: 'news' });
    await chasqui.queue('jobs').send({ payload: 1 });
    const { token } = await chasqui.tokens.create({ name: 'app', rights: ['publish', 'consume'] });

    const proxy = await startProxy(chasqui.nodes[0]!);
    try {
      const nodes = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
      await using client = await sdk.connect({ nodes, token, learnNodes: false });
      await client.topic('news').publish('today', { payload: 1 });
      const worker = client.queue('jobs').work(() => void worker.stop());
      await worker;
    } finally {
      proxy.close().closeAllConnections();
    }

    assert.is((await chasqui.queue('jobs').info()).counts.acked, 1);
  },
};
