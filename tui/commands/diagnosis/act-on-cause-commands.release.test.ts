import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { limits } from '../../../proto/limits.ts';
import { listedCausesMax } from '../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import { causeIdOf } from '../../../proto/shared/diagnosis/error-pattern.ts';
import { type Chasqui, connect } from '../../client/client.ts';
import { commandForms } from '../command-form-registry.ts';
import { type CommandRig, withCommands } from '../test/with-commands.ts';

const smtp = causeIdOf('smtp 421 try later, id 1');
const hour = 3_600_000;

type Body = (run: CommandRig['run'], client: Chasqui, rig: CommandRig) => Promise<void>;

const withBroker = (body: Body) =>
  withCommands(async (rig) => {
    await using client = await connect({ context: 'ana' });
    await body(rig.run, client, rig);
  });

/**
 * Sends one message for each error, and fails it once. It then waits for a retry, or is dead if it
 * has one attempt.
 */
async function fail(
  client: Chasqui,
  queue: string,
  errors: readonly string[],
  maxAttempts = 5,
): Promise<void> {
  for (let start = 0; start < errors.length; start += 100) {
    const batch = errors.slice(start, start + 100);
    await client.messages.send(batch.map((payload) => ({ queue, payload, maxAttempts })));
    const received = await client.queues.messages.receive(queue, { max: batch.length });
    const nack = received.map(({ lease, payload }) => ({
      lease,
      error: String(payload),
      delayMs: hour,
    }));
    await client.queues.messages.settle(queue, { nack });
  }
}

const smtpErrors = (count: number) =>
  Array.from({ length: count }, (_, n) => `smtp 421 try later, id ${n}`);

/**
 * Five queues with 3 retrying messages of one error. The first also has 2 dead letters of it, and
 * another error.
 */
async function stageMail(client: Chasqui): Promise<void> {
  for (const name of ['mail-1', 'mail-2', 'mail-3', 'mail-4', 'mail-5']) {
    await client.queues.create({ name, shared: true });
    await fail(client, name, smtpErrors(2));
    await fail(client, name, smtpErrors(1), 2);
  }
  await fail(client, 'mail-1', [...smtpErrors(2), 'smtp 550 no such user'], 1);
  await fail(client, 'mail-1', ['smtp 550 no such user']);
}

test('why finds no problem in a healthy broker', () =>
  withBroker(async (run, client) => {
    await client.queues.create({ name: 'orders' });
    const { exitCode, out, err } = await run('why --by-cause --table');
    assert.equal([exitCode, out, err], [0, '', 'No problem found.\n']);
  }));

test('why lists the worst cause first, with the totals of all its queues', () =>
  withBroker(async (run, client) => {
    await stageMail(client);
    await client.queues.create({ name: 'invoices', lateAfterMs: 1 });
    await client.messages.send(
      Array.from({ length: 50 }, () => ({ queue: 'invoices', payload: 1 })),
    );
    const { out } = await run('why --by-cause --table');
    const lines = [
      `smtp 421 try later, id #: 5 queues, 17 messages (cause ${smtp})`,
      '  queue mail-1: 3 waiting for a retry, 2 dead letters.',
      `    chasqui queue browse mail-1 --state retrying --search cause:${smtp}`,
      `    chasqui queue retry mail-1 --search cause:${smtp}  (first fix the cause of the error)`,
      `    chasqui queue browse mail-1 --state dead --search cause:${smtp}`,
      `    chasqui queue redrive mail-1 --search cause:${smtp}  (first fix the cause of the error)`,
      '  queue mail-2: 3 waiting for a retry.',
      '  queue mail-3: 3 waiting for a retry.',
      '  queue mail-4: 3 waiting for a retry.',
      '  queue mail-5: 3 waiting for a retry.',
      '  chasqui queue why mail-1',
      `  chasqui cause retry ${smtp}  (first fix the cause of the error)`,
      `  chasqui cause redrive ${smtp}  (first fix the cause of the error)`,
    ];
    assert.equal(out.split('\n').slice(0, lines.length), lines);
    assert.match(
      out,
      /^smtp 550 no such user: 1 queue, 2 messages.*^No consumers: 1 queue, 50 messages/ms,
    );
    assert.match((await run('why --count 1')).err, '2 more causes.');
    assert.is((await run(`why ${smtp}`)).rows[0].affected.length, 5);
  }));

test('an error of a subscription is counted over all its partitions', () =>
  withBroker(async (run, client) => {
    await client.topics.create({ name: 'news', partitions: 4 });
    await client.subscriptions.put('mailer', { filter: 'news/#' });
    for (let n = 0; n < 12; n++) {
      await client.topic('news').publish('daily', { payload: n, key: `key-${n}` });
    }
    for (let left = 12; left > 0; left--) {
      const [message] = await client.subscription('mailer').receiveBatch({ waitMs: 10_000 });
      await message!.reject(`smtp 421 try later, id ${left}`);
    }
    const [cause] = (await run('why')).rows;
    assert.equal([cause.queues, cause.subscriptions, cause.dead], [0, 1, 12]);
    assert.equal((await run(`cause redrive ${smtp} -y`)).rows, [
      { kind: 'subscription', name: 'mailer', redriven: 12 },
    ]);
  }));

test('a few retries in a working queue are no cause, and pausing their cause spares that queue', () =>
  withBroker(async (run, client) => {
    await client.queues.create({ name: 'busy' });
    await fail(client, 'busy', smtpErrors(1));
    await client.messages.send(Array.from({ length: 100 }, () => ({ queue: 'busy', payload: 1 })));
    const received = await client.queues.messages.receive('busy', { max: 100 });
    await client.queues.messages.settle('busy', { ack: received.map(({ lease }) => lease) });
    assert.equal((await run('why')).rows, []);
    await stageMail(client);
    assert.is((await run('why')).rows[0].retrying, 16);
    await run(`cause pause ${smtp} -y`);
    assert.equal(
      [(await client.queues.info('busy')).paused, (await client.queues.info('mail-5')).paused],
      [false, true],
    );
  }));

test('a few retries are a cause if they all come from one worker among many', () =>
  withBroker(async (run, client) => {
    await client.queues.create({ name: 'busy' });
    const queue = client.queue('busy');
    await queue.send(Array.from({ length: 181 }, () => ({ payload: 1 })));
    for (let n = 0; n < 180; n++) {
      const [message] = await queue.receiveBatch({ consumer: `web-${n % 20}`, max: 1 });
      await (n % 20 === 0 ? message!.nack({ error: 'EROFS', delayMs: hour }) : message!.ack());
    }
    await queue.receiveBatch({ consumer: 'web-0' });
    assert.equal(
      (await client.queues.why('busy')).map(({ cause }) => cause),
      ['keeping_up'],
    );
    assert.match((await run('why --by-cause --table')).out, /^EROFS: 1 queue, 9 messages/);
  }));

test('more errors than a partition reads are sampled, and the totals say so', () =>
  withBroker(async (run, client) => {
    await client.queues.create({ name: 'mail' });
    const count = 2 * limits.errorsCountedMax;
    const errors = Array.from({ length: count }, (_, n) =>
      n % 2 === 0 ? 'disk is broken' : 'out of memory',
    );
    await fail(client, 'mail', errors, 1);
    const { rows, err } = await run('why');
    assert.equal([rows.length, rows[0].estimated], [2, true]);
    for (const { dead } of rows) {
      assert.ok(Math.abs(dead - count / 2) < count / 50, `${dead} dead letters`);
    }
    assert.match(err, 'sampled in 1 queue');
    assert.match((await run('why --by-cause --table')).out, /1 queue, about [\d,]+ messages/);
  }));

test('only a user who may read the messages of a queue learns their errors', () =>
  withBroker(async (run, client) => {
    await client.queues.create({ name: 'salaries', private: true });
    await fail(client, 'salaries', smtpErrors(2), 1);
    assert.equal((await run('why --context bob')).rows, []);
    await run('grant add bob salaries --publish');
    const { rows, out } = await run('why --context bob');
    assert.equal([rows.length, rows[0].title, rows[0].messages], [1, 'Dead letters', 2]);
    assert.not.match(out, /smtp/);
    assert.match((await run(`why ${smtp} --context bob`)).err, 'cause_not_found');
    await run('grant add bob salaries --consume');
    assert.is((await run('why --context bob')).rows[0].id, smtp);
  }));

test('the text of an error cannot control the terminal', () =>
  withBroker(async (run, client) => {
    await client.queues.create({ name: 'mail' });
    await fail(client, 'mail', ['bad \x1b[Jthing'], 1);
    assert.match((await run('why --by-cause --table')).out, /^bad ␛\[Jthing: 1 queue/);
  }));

test('retry first shows how many messages are on their last attempt, and touches only its cause', () =>
  withBroker(async (run, client) => {
    await stageMail(client);
    const refused = await run(`cause retry ${smtp}`);
    assert.match(
      refused.err,
      /15 messages in 5 queues\. 5 are on their last attempt.*needs --yes/s,
    );
    assert.is((await client.queues.info('mail-1')).retrying, 4);
    assert.is((await run(`cause retry ${smtp} -y`)).rows.length, 5);
    const { retrying, counts } = await client.queues.info('mail-1');
    assert.equal([retrying, counts.ready, counts.dead], [1, 3, 3]);
  }));

test('redrive first shows how many dead letters it takes, and leaves those of other causes', () =>
  withBroker(async (run, client) => {
    await stageMail(client);
    assert.match(
      (await run(`cause redrive ${smtp}`)).err,
      /2 dead letters in 1 queue\..*needs --yes/s,
    );
    assert.equal((await run(`cause redrive ${smtp} -y`)).rows, [
      { kind: 'queue', name: 'mail-1', redriven: 2 },
    ]);
    const { messages } = await client.queue('mail-1').browse({ state: 'dead' });
    assert.equal([messages.length, messages[0]!.error], [1, 'smtp 550 no such user']);
  }));

test('resume lists the paused queues of a cause and asks, also after their retries became due', () =>
  withBroker(async (run, client) => {
    await stageMail(client);
    await client.queues.create({ name: 'archive' });
    await client.queues.pause('archive');
    assert.match(
      (await run(`cause pause ${smtp}`)).err,
      /5 queues\..*15 messages\. 5 are on their last.*--yes/s,
    );
    await run(`cause pause ${smtp} -y`);
    await client.queue('mail-5').retry();
    assert.match(
      (await run(`cause resume ${smtp}`)).err,
      /^Paused: 5 queues\.\n( {2}queue mail-\d\n){5}.*--yes/,
    );
    assert.is((await run(`cause resume ${smtp} -y`)).rows.length, 5);
    assert.equal((await run('cause resume -y')).rows, [
      { kind: 'queue', name: 'archive', paused: false },
    ]);
  }));

test('on the screen, a cause command acts only on the queues that its question showed', () =>
  withBroker(async (_run, client) => {
    await stageMail(client);
    for (const name of ['mail-1', 'mail-2']) {
      await client.queues.pause(name);
    }
    const call = commandForms['cause resume'].prepare({ cause: smtp });
    assert.match((await call.question(client))!, 'Paused: 2 queues.');
    await client.queues.pause('mail-3');
    assert.match((await call.run(client)).sentence, 'Resumed 2 queues. Still paused: 1 queue.');
    assert.is((await client.queues.info('mail-3')).paused, true);
  }));

test('a queue without capacity for its dead letters is named, and the other queues are redriven', () =>
  withBroker(async (run, client) => {
    for (const name of ['full', 'other']) {
      await client.queues.create({ name });
    }
    await fail(client, 'full', smtpErrors(60), 1);
    await fail(client, 'other', smtpErrors(1), 1);
    await run('queue update full --max-length 55');
    const { out, err, exitCode } = await run(`cause redrive ${smtp} -y --table`);
    assert.is(out, 'queue other: 1 dead letter ready again.\n');
    assert.match(
      err,
      /queue full: only 50 dead letters ready again\.\nchasqui: full: .*limit_reached/,
    );
    assert.is.not(exitCode, 0);
    await client.queues.create({ name: 'third' });
    await fail(client, 'third', smtpErrors(1), 1);
    assert.match(
      (await commandForms['cause redrive'].prepare({ cause: smtp }).run(client)).sentence,
      'failed, first full: ',
    );
  }));

test('pause spares a working queue with a dead letter, and stops a queue whose messages all die', () =>
  withBroker(async (run, client) => {
    for (const name of ['good', 'dying']) {
      await client.queues.create({ name });
    }
    await client.messages.send(Array.from({ length: 60 }, () => ({ queue: 'good', payload: 1 })));
    const received = await client.queues.messages.receive('good', { max: 60 });
    await client.queues.messages.settle('good', { ack: received.map(({ lease }) => lease) });
    await fail(client, 'good', smtpErrors(1), 1);
    await client.queue('dying').send({ payload: 1 });
    for (const message of await client.queue('dying').receiveBatch()) {
      await message.reject(smtpErrors(1)[0]);
    }
    await waitUntil('the chart has the failure', async () =>
      (await client.queues.history('dying')).failed.includes(1),
    );
    const { rows, err } = await run(`cause pause ${smtp} -y`);
    assert.equal(rows, [{ kind: 'queue', name: 'dying', paused: true }]);
    assert.match(err, 'Left running, with few recent failures: 1 queue.');
  }));

test('pause stops a slow queue whose last job died more than two minutes ago', () =>
  withBroker(async (_run, client) => {
    await client.queues.create({ name: 'slow' });
    await fail(client, 'slow', smtpErrors(1), 1);
    const history = client.queues.history.bind(client.queues);
    await waitUntil('the chart has the failure', async () =>
      (await history('slow', { span: '1h' })).failed.includes(1),
    );
    client.queues.history = async (name, query, call) => {
      const chartData = await history(name, query, call);
      return (query?.span ?? '2m') === '2m'
        ? { ...chartData, failed: chartData.failed.map(() => 0) }
        : chartData;
    };
    await commandForms['cause pause'].prepare({ cause: smtp }).run(client);
    assert.is((await client.queues.info('slow')).paused, true);
  }));

test('the undo of a pause counts the queues that have left the cause, and names the command for them', () =>
  withBroker(async (run, client) => {
    await stageMail(client);
    // Newer errors displace the first one from the queue's recent errors.
    const newer = Array.from({ length: listedCausesMax }, (_, n) => `no ${'x'.repeat(n + 1)}`);
    await fail(client, 'mail-5', newer);
    await run(`cause pause ${smtp} -y`);
    await client.queue('mail-5').retry();
    const { err } = await run(`cause resume ${smtp} -y`);
    assert.match(err, /Still paused: 1 queue\. .* chasqui cause resume\n$/);
  }));

test('the repair of a blocked key retries only the message that blocks it', () =>
  withBroker(async (run, client) => {
    await client.queues.create({ name: 'steps', ordered: 'key', lateAfterMs: 1 });
    const { id } = await client.queue('steps').send({ payload: 1, key: 'order-7' });
    await client.queue('steps').send({ payload: 2, key: 'order-7' });
    for (const message of await client.queue('steps').receiveBatch()) {
      await message.nack({ delayMs: hour });
    }
    const { affected } = (await run('why')).rows.find(({ kind }) => kind === 'blocked_key');
    assert.is(affected[0].steps[0].afterRepair, `chasqui queue retry steps ${id}`);
  }));

test('a cause command leaves out the queues that the user may not change', () =>
  withBroker(async (run, client) => {
    await stageMail(client);
    assert.match(
      (await run(`cause retry ${smtp} -y --context bob`)).err,
      /may not change 5 queues.*forbidden/,
    );
    await run('grant add bob mail-2 --admin');
    const { rows, err } = await run(`cause retry ${smtp} -y --context bob`);
    assert.match(err, /may not change 4 queues.*3 messages in 1 queue\./s);
    assert.equal(rows, [{ kind: 'queue', name: 'mail-2', retried: 3, unexamined: 0 }]);
  }));

test('a list of only the nodes names no queue, and says that no partition was counted', () =>
  withBroker(async (_run, client) => {
    await stageMail(client);
    assert.equal(await client.why({ nodesOnly: true }), {
      causes: [],
      total: 0,
      sampled: 0,
      missingPartitions: 4,
    });
  }));

test('a name in place of an id, and a cause that is no error, are refused with a fix', () =>
  withBroker(async (run, client) => {
    assert.match((await run('why orders')).err, 'run chasqui queue why orders');
    await client.queues.create({ name: 'orders', lateAfterMs: 1 });
    await client.queue('orders').send({ payload: 1 });
    const [{ id }] = (await run('why')).rows;
    assert.match(
      (await run(`cause retry ${id} -y`)).err,
      'is not an error of messages. Start the workers.',
    );
  }));

test.run();
