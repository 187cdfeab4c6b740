import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { limits } from '../../../proto/limits.ts';
import { type Chasqui, connect, type OutgoingMessage } from '../../client/client.ts';
import { type CommandRig, password, withCommands } from '../test/with-commands.ts';

const onTerminal = { terminal: { stdout: true } };
const job = { payload: 1, dedupId: 'secret-ñ' };

interface Rig extends CommandRig {
  readonly ana: Chasqui;
  /** Rejects the next message of a queue, and waits until it has moved on. */
  kill(queue: string): Promise<void>;
}

/** Ana's unique queue `q` moves its dead letters to `dlq`. Bob may only send to `q`. */
const withQueues = (body: (rig: Rig) => Promise<void>, settings = {}) =>
  withCommands(async (rig) => {
    await rig.run('queue create dlq --shared');
    await rig.run('queue create q --dedup-until end --keep-acked-ids --dead-to dlq --private');
    await rig.run('grant add bob q --publish');
    await using ana = await connect({ context: 'ana' });
    const kill = async (queue: string) => {
      await (await ana.queue(queue).receiveBatch({ max: 1 }))[0]!.reject();
      const hasMoved = async () => (await ana.queues.info(queue)).counts.dead === 0;
      await waitUntil('the dead letter has moved', hasMoved);
    };
    await body({ ...rig, ana, kill });
  }, settings);

const idsIn = async ({ run }: Rig, queue: string): Promise<(string | undefined)[]> =>
  (await run(`queue browse ${queue}`)).rows.map(({ dedupId }) => dedupId);

async function sendAsBob(message: OutgoingMessage) {
  await using bob = await connect({ context: 'bob' });
  return await bob.queue('q').send(message);
}

test('find says where a dead letter has moved, and no response of that queue has its id', () =>
  withQueues(async ({ run, kill }) => {
    const { id } = await sendAsBob(job);
    await kill('q');

    const browsed = await run('queue browse dlq');
    const copy = browsed.rows[0].id;
    const { out } = await run(`queue find q ${job.dedupId} --context bob`, onTerminal);
    assert.match(out, `Job ${id} became a dead letter, and moved to the queue dlq as ${copy}.`);

    assert.not.match(browsed.out + (await run(`message status ${copy}`)).out, 'secret');
    assert.equal((await run('queue browse dlq --search secret')).rows, []);
  }));

const detours: Record<string, (rig: Rig) => Promise<string>> = {
  async 'a second dead-letter queue'({ run, kill }) {
    await kill('q');
    await run('queue update dlq --dead-to other');
    await kill('dlq');
    return 'other';
  },
  async 'a correction of its dead letter'({ run, kill }) {
    await kill('q');
    const [{ id }] = (await run('queue browse dlq')).rows;
    await run(`queue resend dlq ${id} 2 --waiting`);
    return 'dlq';
  },
  async 'a move of its dead letter'({ run, kill }) {
    await kill('q');
    await run('queue move dlq other');
    return 'other';
  },
  async 'a move of its own'({ run }) {
    await run('queue move q other');
    return 'other';
  },
};
for (const [detour, take] of Object.entries(detours)) {
  test(`after ${detour}, a job returns with its id, and its sender may cancel it`, () =>
    withQueues(async (rig) => {
      await rig.run('queue create other');
      await sendAsBob(job);
      await rig.run(`queue move ${await take(rig)} q`);

      assert.equal(await idsIn(rig, 'q'), [job.dedupId]);
      assert.ok((await sendAsBob(job)).duplicate);
      const { rows } = await rig.run(`queue cancel q ${job.dedupId} --context bob`);
      assert.is(rows[0].cancelled.length, 1);
    }));
}

/** Bob's job is parked in another queue, and `q` keeps its id. Leo may consume and publish. */
const withParkedJob = (body: (rig: Rig, asLeo: Rig['run']) => Promise<void>) =>
  withQueues(async (rig) => {
    for (const verb of ['register', 'login']) {
      await rig.run(`${verb} leo --password-stdin --url ${rig.url} --context leo`, {
        stdin: password,
      });
    }
    await rig.run('context use ana');
    await rig.run('queue create parked --shared --context leo');
    await rig.run('queue create other --shared --context leo');
    await rig.run('grant add leo q --consume --publish');
    await sendAsBob(job);

    const asLeo = (command: unknown) => rig.run(`${command} --context leo`);
    await asLeo('queue move q parked');
    await body(rig, asLeo);
  });

const routesBack: Record<string, (rig: Rig) => Promise<string>> = {
  directly: async () => 'parked',
  async 'through another queue'({ run }) {
    await run('queue move parked other');
    return 'other';
  },
  async 'through a dead-letter queue'({ run, kill }) {
    await run('queue update parked --dead-to other --context leo');
    await kill('parked');
    return 'other';
  },
};
for (const [route, take] of Object.entries(routesBack)) {
  const movers = { ana: job.dedupId, bob: job.dedupId, leo: 'moved-' };
  for (const [mover, id] of Object.entries(movers)) {
    test(`a corrected copy that ${mover} returns ${route} gets the id ${id}`, () =>
      withParkedJob(async (rig, asLeo) => {
        const [copy] = (await asLeo('queue browse parked')).rows;
        await asLeo(`queue resend parked ${copy.id} 2 --waiting`);

        const { rows } = await rig.run(`queue move ${await take(rig)} q --context ${mover}`);

        assert.is(rows[0].withoutId, mover === 'leo' ? 1 : undefined);
        assert.match((await idsIn(rig, 'q')).join(), id);
      }));
  }

  test(`an unchanged copy that returns ${route} takes its kept id, whoever moves it`, () =>
    withParkedJob(async (rig, asLeo) => {
      await asLeo(`queue move ${await take(rig)} q`);
      assert.equal(await idsIn(rig, 'q'), [job.dedupId]);
    }));
}

test("a corrected copy never takes the id that a newer job keeps, even for the queue's owner", () =>
  withParkedJob(async (rig, asLeo) => {
    const [copy] = (await asLeo('queue browse parked')).rows;
    await asLeo(`queue resend parked ${copy.id} 2 --waiting`);
    await sendAsBob({ ...job, replace: true });
    await (await rig.ana.queue('q').receiveBatch())[0]!.ack();

    assert.is((await rig.run('queue move parked q')).rows[0].withoutId, 1);
  }));

test('a corrected copy takes a free id, whoever moves it', () =>
  withParkedJob(async (rig, asLeo) => {
    const [copy] = (await asLeo('queue browse parked')).rows;
    await asLeo(`queue resend parked ${copy.id} 2 --waiting`);
    await rig.run('queue update q --keep-acked-ids no');

    await asLeo('queue move parked q');
    assert.equal(await idsIn(rig, 'q'), [job.dedupId]);
  }));

test('a job whose id is held returns without it, and gets it at a later return', () =>
  withQueues(async (rig) => {
    const { run, kill } = rig;
    await sendAsBob(job);
    await kill('q');
    await sendAsBob(job);
    const { out } = await run('queue move dlq q', onTerminal);
    assert.match(out, 'Moved 1 message, 0 left. 1 job will run without a dedup id.');

    await run(`queue cancel q ${job.dedupId}`);
    assert.match((await idsIn(rig, 'q')).join(), /^moved-/);
    await kill('q');
    await run('queue move dlq q');
    assert.equal(await idsIn(rig, 'q'), [job.dedupId]);
  }));

test('a job with the longest id and no space for a further header moves there and back', () =>
  withQueues(async (rig) => {
    const addedHeaders = 4;
    const names = Array.from({ length: limits.headersMax - addedHeaders }, (_, at) => `h${at}`);
    const headers = Object.fromEntries(names.map((name) => [name, 'x']));
    const dedupId = 'i'.repeat(limits.dedupIdLengthMax);
    await sendAsBob({ payload: 1, dedupId, headers });
    await rig.kill('q');
    await rig.run('queue move dlq q');

    const [back] = (await rig.run('queue browse q')).rows;
    assert.equal([back.dedupId, back.headers], [dedupId, headers]);
  }));

test('a job that moves to another unique queue does not take its id there', () =>
  withQueues(async (rig) => {
    await rig.run('queue create other --dedup-until end');
    await sendAsBob(job);
    await rig.kill('q');
    await rig.run('queue move dlq other');
    assert.match((await idsIn(rig, 'other')).join(), /^moved-/);
  }));

for (const options of ['--dedup-window 0', '--dedup-until end', '--dedup-window 5m']) {
  test(`a repeated copy to a queue with ${options} is a duplicate, also of an acked one`, () =>
    withQueues(async ({ run, ana }) => {
      await run(`queue create other ${options}`);
      const { id } = await ana.queue('dlq').send({ payload: 1 });
      const copy = () => ana.queues.copyMessages('dlq', { to: 'other', ids: [id] });
      await copy();
      await (await ana.queue('other').receiveBatch())[0]!.ack();

      await copy();
      assert.is((await ana.queues.info('other')).counts.accepted, 1);
    }));
}

test('a move stores no job again that the command of an older release has copied', () =>
  withQueues(async ({ run, ana, kill }) => {
    await sendAsBob(job);
    await kill('q');
    const [{ id, publishedAt }] = (await run('queue browse dlq')).rows;
    await ana.queue('q').send({ payload: 1, dedupId: `moved-${id}-${publishedAt}` });

    await run('queue move dlq q');
    assert.is((await ana.queues.info('q')).counts.ready, 1);
  }));

test('a copy needs permission for both queues, and takes no message of a third one', () =>
  withQueues(
    async ({ run, ana }) => {
      await run('queue create closed --private');
      const hidden = await sendAsBob(job);
      const open = await ana.queue('dlq').send({ payload: 1 });
      await using bob = await connect({ context: 'bob' });
      const codeOf = (from: string, to: string, id: string) =>
        bob.queues.copyMessages(from, { to, ids: [id] }).then(
          ([result]) => ('error' in result! ? result.error.code : 'copied'),
          ({ code }) => code,
        );

      assert.is(await codeOf('q', 'dlq', hidden.id), 'forbidden');
      assert.is(await codeOf('dlq', 'closed', open.id), 'forbidden');
      assert.is(await codeOf('dlq', 'q', hidden.id), 'message_gone');
      assert.is(await codeOf('dlq', 'dlq', open.id), 'invalid_request');
      assert.is(await codeOf('dlq', 'q', open.id), 'copied');
    },
    { partitions: 1 },
  ));

test('redrive and resend warn before they repeat a job whose id was since acked and kept', () =>
  withQueues(async ({ run, ana }) => {
    await run('queue create own --dedup-until end --keep-acked-ids');
    const queue = ana.queue('own');
    const rejectAndAck = async (dedupId: string) => {
      const dead = await queue.send({ payload: 1, dedupId });
      await (await queue.receiveBatch())[0]!.reject();
      const acked = await queue.send({ payload: 1, dedupId });
      await (await queue.receiveBatch())[0]!.ack();
      return { dead: dead.id, acked: acked.id };
    };
    const { dead, acked } = await rejectAndAck('a');
    await rejectAndAck('b');

    const resent = await run(`queue resend own ${dead} 2`);
    assert.match(resent.err, `will run again. Its dedup id has since been acked, as ${acked}.`);
    assert.match((await run('queue redrive own')).err, '1 job of own will run again.');
  }));

test('another queue that fills the history ends no result and no kept id', () =>
  withQueues(
    async ({ run, ana, directory }) => {
      await run(`login --data ${directory}/data --context admin`);
      await run('cluster settings --history-bytes 8MiB --yes --context admin');
      await run('context use ana');
      const { id } = await sendAsBob(job);
      await (await ana.queue('q').receiveBatch())[0]!.ack({ result: 1 });
      const plain = await ana.queue('q').send({ payload: 2 });
      await (await ana.queue('q').receiveBatch())[0]!.ack();

      await waitUntil('the history has lost the later job', async () => {
        await ana.queue('dlq').send({ payload: 'x'.repeat(2 ** 20) });
        return (await run(`message status ${plain.id}`)).err.includes('too old');
      });

      assert.is((await run(`queue find q ${job.dedupId} --context bob`)).rows[0].result, 1);
      assert.is((await sendAsBob(job)).id, id);
      assert.not.match((await run('queue why q')).out, '_cut');
    },
    { partitions: 1 },
  ));

test.run();
