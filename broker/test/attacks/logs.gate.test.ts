import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withNodeProcess } from '../rig/with-node-process.ts';
import { noneAccepted } from './none-accepted.ts';

const forged = '{"level":30,"msg":"audit","audit":"forged","by":"admin"}';
const lineEnds = ['\n', '\r\n', '\r', '\u2028', '\u0085', '\v', '\0\n', '\u001b[2K\r', '\u009b2K'];

test('the log has a line for each thing that happened, none that somebody wrote into a name, and no secret', () =>
  withNodeProcess({ logLevel: 'debug' }, async (node) => {
    const secrets = { password: 'a very secret password', payload: 'a very secret payload' };
    const call = (method: string, path: string, body: object | undefined, headers = {}) =>
      fetch(`${node.address}${path}`, {
        method,
        headers: {
          authorization: `Bearer ${node.token}`,
          'content-type': 'application/json',
          ...headers,
        },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      }).then((response) => response.text());
    for (const end of lineEnds) {
      const text = `x${end}${forged}${end}`;
      const escaped = encodeURIComponent(text);
      await call('POST', '/v1/queues', { name: text });
      await call('DELETE', `/v1/queues/${escaped}`, undefined);
      await call(
        'POST',
        `/v1/queues/${escaped}/purge`,
        {},
        { 'x-request-id': escaped, 'user-agent': escaped },
      );
      await call('POST', '/v1/users', { username: text, password: secrets.password });
      await call('POST', '/v1/sessions', { username: text, password: secrets.password });
      await call('POST', '/v1/sessions/refresh', { refreshToken: text });
    }
    await call('POST', '/v1/queues', { name: 'orders' });
    await call('POST', '/v1/queues/orders/messages', {
      messages: [{ payload: secrets.payload, key: secrets.payload }],
    });
    await call('GET', '/v1/me', undefined, { authorization: `Bearer ${node.token}x` });
    await node.kill('SIGTERM');

    const lines = node.output.split(/[\n\r\u2028\u0085\v]/).filter((line) => line.trim() !== '');
    const entries = lines.map((line) => JSON.parse(line) as { audit?: string });
    assert.ok(
      entries.filter(({ audit }) => audit === 'createQueue').length > lineEnds.length,
      node.output,
    );
    await noneAccepted(
      'lines of a log that are not its own',
      entries.map((entry) => ({
        name: JSON.stringify(entry),
        isAccepted: async () => entry.audit === 'forged',
      })),
    );
    for (const secret of [...Object.values(secrets), node.token, node.adminToken]) {
      assert.not(node.output.includes(secret));
    }
    for (const control of ['\u001b', '\u009b']) {
      assert.not(node.output.includes(control), 'it would steer a terminal');
    }
  }));

test.run();
