// Webhooks across a restart of the node's process, and what its log shows. Every URL here leads to
// a server of the test.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type ChasquiError, connect } from '../../tui/client/client.ts';
import { withNodeProcess } from '../test/rig/with-node-process.ts';
import { secret, withTarget } from './test/with-target.ts';
import {
  allowing,
  causeAppears,
  clientOf,
  countsReach,
  fillQueue,
} from './test/with-webhook-node.ts';

const token = 'tok3n-of-ana';

test('a restart checks the address again, and the secret appears nowhere', () =>
  withTarget((target) =>
    withNodeProcess({ ...allowing, logLevel: 'debug' }, async (node) => {
      await using client = await clientOf(node.address, node.token);
      await fillQueue({ client, target }, 1);
      await countsReach(client, 'acked', 1);
      await node.kill('SIGTERM');
      await node.restart({ webhookAllow: [] });
      await client.queue('q').send({ payload: 1 });
      const down = await causeAppears(client, 'webhook_down');
      assert.match(down.sentence, '--webhook-allow');
      const info = await client.queues.update('q', { maxAttempts: 9 });
      assert.equal(
        [info.counts.acked, info.options.webhook, target.bodies],
        [1, target.url, ['0']],
      );
      const shown =
        JSON.stringify([down, info, await client.queues.list({ why: true })]) + node.output;
      assert.match(shown, 'a webhook is down');
      assert.not(shown.includes(secret.slice(6, 30)));
      assert.not(node.output.includes('/hook'), 'the path of a URL may be a token');
    }),
  ));

test('wrong headers are refused, the correct ones survive a restart, and none appears in a response or log', () =>
  withTarget((target) =>
    withNodeProcess({ ...allowing, logLevel: 'debug' }, async (node) => {
      await using client = await connect({ nodes: [node.address], token: node.token });
      const hook = { webhook: target.url, webhookSecret: secret };
      const reserved =
        'Host Content-Length content-type Transfer-Encoding TE Expect Webhook-Id Chasqui-Key'.split(
          ' ',
        );
      const wrong = [
        ...reserved.map((name) => ({ [name]: token })),
        ...['', ' ', `${token}\r\nA: 1`, `${token}é`, token.repeat(400), [token]].map((A) => ({
          A,
        })),
        { [`Bearer ${token}`]: '1' },
        { a: token, A: token },
        `Authorization: ${token}`,
      ] as Record<string, string>[];
      const shown: unknown[] = [];
      for (const webhookHeaders of wrong) {
        const error = (await client.queues
          .create({ name: 'q', ...hook, webhookHeaders })
          .catch((e) => e)) as ChasquiError;
        assert.is(error.code, 'invalid_request', JSON.stringify(webhookHeaders));
        shown.push(error.message, error.issues);
      }
      await client.topics.create({ name: 't' });
      const webhookHeaders = { Authorization: `Bearer ${token}`, Tenant: '7' };
      shown.push(await client.subscription('s').put({ filter: 't', ...hook, webhookHeaders }));
      await node.kill('SIGTERM');
      shown.push(node.output);
      await node.restart();
      await client.topic('t').publish('', { payload: 1 });
      assert.is((await target.received(1))[0]!.headers.authorization, `Bearer ${token}`);
      shown.push(
        await client.subscriptions.list({ why: true }),
        await client.definitions.export({ onWarning: (text) => shown.push(text) }),
        node.output,
      );
      assert.not.match(JSON.stringify(shown), token);
    }),
  ));

test.run();
