import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type NodeOptions, nodeOptions } from '../../../tui/commands/serve/node-options.ts';
import { withCommands } from '../../../tui/commands/test/with-commands.ts';
import { planNode } from '../../../tui/commands/up/plan-node.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { endpointOf, errorOf, sqsClient, sqsListen } from './sqs-node.ts';

const terminal = { stdout: true, stderr: true };

test('token create prints a working key, and the commands know SQS ids and attributes without an effect', () =>
  withCommands(
    async ({ run, addresses }) => {
      const create = 'token create app --sqs --publish --admin';
      assert.match(
        (await run(create, { terminal })).out,
        /^accessKeyId +CQ\w{32}\nsecretAccessKey +\w{40}\n$/,
      );
      assert.match(
        (await run(`${create} --raw`)).out,
        /^AWS_ACCESS_KEY_ID=CQ\w+\nAWS_SECRET_ACCESS_KEY=\w+\n$/,
      );
      const sqs = sqsClient(endpointOf(addresses), (await run(`${create} --json`)).rows[0]);
      const { QueueUrl } = await sqs.createQueue({
        QueueName: 'jobs',
        Attributes: { Policy: '{}' },
      });
      const { out } = await run('queue info jobs', { terminal });
      assert.match(out, /labels +sqs\.no-effect\.Policy=\{\}\n.*protect nothing/);
      const { MessageId } = await sqs.sendMessage({ QueueUrl, MessageBody: 'x' });
      assert.is((await run(`message status ${MessageId}`)).rows[0].groups[0].state, 'ready');
    },
    { listen: sqsListen },
  ));

test('token ls and token rm take the accessKeyId, the id and the name of a key', () =>
  withCommands(
    async ({ run, addresses }) => {
      const create = async (words: string) =>
        (await run(`token create ${words} --publish --json`)).rows[0];
      const idsOf = async (word = '') =>
        (await run(`token ls ${word}`.trim())).rows.map(({ id }) => id);
      const plain = await create('plain');
      assert.match((await run('token ls', { terminal })).out, plain.id);
      const first = await create('app --sqs');
      const second = await create('app --sqs');
      assert.match((await run('token ls', { terminal })).out, first.accessKeyId);
      assert.equal(await idsOf(second.accessKeyId), [second.id]);
      assert.equal(await idsOf('app'), [first.id, second.id]);
      assert.match((await run('token rm app')).err, '2 tokens are named app');
      assert.is((await run(`token rm ${first.accessKeyId}`)).rows[0].id, first.id);
      assert.is(
        await errorOf(sqsClient(endpointOf(addresses), first).listQueues()),
        'InvalidClientTokenId',
      );
      assert.is((await run('token rm app')).rows[0].id, second.id);
      for (const line of [`rm ${first.accessKeyId}`, 'rm no.such', 'ls app']) {
        assert.is((await run(`token ${line}`)).exitCode, 4, line);
      }
      assert.equal(await idsOf(), [plain.id]);
    },
    { listen: sqsListen },
  ));

test('message status of a MessageId shows how the worker failed, and names the dead-letter queue', () =>
  withCommands(
    async ({ run, addresses }) => {
      const key = (await run('token create app --sqs --publish --consume --admin --json')).rows[0];
      const sqs = sqsClient(endpointOf(addresses), key);
      await sqs.createQueue({ QueueName: 'failed' });
      const RedrivePolicy = JSON.stringify({ deadLetterTargetArn: 'failed', maxReceiveCount: 1 });
      const { QueueUrl } = await sqs.createQueue({
        QueueName: 'jobs',
        Attributes: { RedrivePolicy },
      });
      const { MessageId } = await sqs.sendMessage({ QueueUrl, MessageBody: 'x' });
      await sqs.receiveMessage({ QueueUrl, VisibilityTimeout: 1 });
      const status = async () => (await run(`message status ${MessageId}`, { terminal })).out;
      await waitUntil('it has moved', async () =>
        (await status()).includes('dead letter, moved to failed'),
      );
      assert.match(
        await status(),
        /An SQS worker did not delete it in time.*\n.*moved to the queue failed as \d+-\d+/,
      );
    },
    { listen: sqsListen },
  ));

test('labels change name by name, are shown escaped, and have limits', () =>
  withCommands(async ({ run }) => {
    const update = (...words: string[]) => run(['queue', 'update', 'jobs', ...words]);
    await run('queue create jobs --label team=shop --label old=1');
    await update('--label', 'old=', '--label', 'note=\u001b[2J');
    assert.equal((await update('--ttl', '1h')).rows[0].options.labels, {
      note: '\u001b[2J',
      team: 'shop',
    });
    assert.match(
      (await run('queue info jobs', { terminal })).out,
      /labels +note=␛\[2J, team=shop\n/,
    );
    assert.match((await update('--label', `large=${'x'.repeat(16 * 1024)}`)).err, '16 KiB');
    assert.match((await update('--label', 'a\tb=1')).err, 'printable');
    assert.not('labels' in (await update('--label', 'team=', '--label', 'note=')).rows[0].options);
  }));

test('definitions carry labels: a file replaces them all, and a file without any keeps them', () =>
  withCommands(async ({ run, directory }) => {
    const file = join(directory, 'definitions.yaml');
    const apply = async (text: string) => {
      writeFileSync(file, text);
      const { exitCode, err, rows } = await run(`defs apply ${file}`);
      assert.is(exitCode, 0, err);
      return [rows.length, (await run('queue info jobs')).rows[0].options.labels];
    };
    // biome-ignore lint/suspicious/noTemplateCurlyInString: policies of AWS have such variables
    const labels = { policy: '{"a":"${aws:username}"}', team: 'shop' };
    await run([
      'queue',
      'create',
      'jobs',
      '--label',
      `policy=${labels.policy}`,
      '--label',
      'team=shop',
    ]);
    const exported = (await run('defs export')).out;
    assert.equal(await apply('queues: [{ name: jobs }]'), [0, labels]);
    for (const changes of [1, 0]) {
      assert.equal(await apply('queues: [{ name: jobs, labels: { z: "1", a: "2" } }]'), [
        changes,
        { a: '2', z: '1' },
      ]);
    }
    assert.equal(await apply(exported), [1, labels]);
    for (const changes of [1, 0]) {
      assert.equal(await apply('queues: [{ name: jobs, labels: {} }]'), [changes, undefined]);
    }
  }));

test('up serves SQS only if it is asked to, and always beside REST', () => {
  const none = Object.fromEntries(
    Object.entries(nodeOptions).map(([key, { absent }]) => [key, absent]),
  ) as NodeOptions;
  const schemesOf = (listen: string[], sqs: boolean) =>
    planNode({ ...none, listen }, { HOME: '/nowhere' }, undefined, sqs).settings.listen.map(
      (url) => url.split(':')[0],
    );
  assert.equal(schemesOf([], false), ['http', 'mqtt']);
  assert.equal(schemesOf([], true), ['http', 'mqtt', 'sqs']);
  assert.equal(schemesOf(['sqs://127.0.0.1:0'], false), ['http', 'sqs']);
});

test.run();
