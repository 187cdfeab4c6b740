import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { ChasquiError, connect } from '../client.ts';
import { withNodeAndClient } from '../test/with-node.ts';

const keeping = { name: 'jobs', dedupUntil: 'end', keepAckedIds: true } as const;
const job = { payload: 1, dedupId: 'report-7' };

test('a parent that runs again gets the stored results, also after a restart of the node', () =>
  withNodeAndClient(
    async (client, node) => {
      await client.queues.create(keeping);
      const jobs = client.queue('jobs');
      const children = [0, 1, 2].map((index) => ({ payload: index, dedupId: `parent/${index}` }));
      const worker = jobs.work((message) => message.json(), { results: true });
      const ends = await jobs.send(children, { wait: true });
      await worker.stop();

      await node.restart();
      assert.equal(
        await jobs.send(children, { wait: true, timeoutMs: 30_000 }),
        ends.map((end) => ({ ...end, duplicate: true })),
      );
      assert.is(await jobs.request(children[2]!), 2);
      assert.is((await jobs.find('parent/1'))?.result, 1);
    },
    (directory) => `sqlite:${directory}/chasqui.db`,
  ));

test('the result of a kept id goes to its own token, and to a new token only with consume', () =>
  withNodeAndClient(async (client, node) => {
    const tokenWith = async (name: string, ...rights: ('publish' | 'consume')[]) =>
      (await client.tokens.create({ name, pattern: 'jobs', rights })).token;
    const requestWith = async (token: string) => {
      await using sender = await connect({ nodes: node.url, token });
      const reply = sender.queue('jobs').request(job);
      return await reply.catch(({ code }) => code);
    };
    await client.queues.create(keeping);
    let runs = 0;
    const worker = client.queue('jobs').work(() => ++runs, { results: true });

    const first = await tokenWith('first', 'publish');
    assert.is(await requestWith(first), 1);
    assert.is(await requestWith(first), 1);
    assert.is(await requestWith(await tokenWith('second', 'publish')), 'forbidden');
    assert.is(await requestWith(await tokenWith('third', 'publish', 'consume')), 1);
    await worker.stop();
  }));

for (const [keepAckedIds, expected] of [
  [true, 'new'],
  [false, 'result_gone'],
] as const) {
  test(`a duplicate whose result goes before its wait gets ${expected} if keepAckedIds is ${keepAckedIds}`, () =>
    withNodeAndClient(async (client) => {
      await client.queues.create({ ...keeping, keepAckedIds });
      const jobs = client.queue('jobs');
      const { id } = await jobs.send(job);

      const { endOfSent } = client.messages;
      client.messages.endOfSent = async () => {
        client.messages.endOfSent = endOfSent;
        await jobs.removeMessage(id);
        void jobs.work(() => 'new', { results: true });
        throw new ChasquiError('result_gone');
      };

      assert.is(await jobs.request(job).catch(({ code }) => code), expected);
    }));
}

test('the jobs of a list whose results have gone wait for space in the send buffer', () =>
  withNodeAndClient(async (client, node) => {
    await client.queues.create(keeping);
    const children = [0, 1, 2].map((index) => ({ payload: index, dedupId: `parent/${index}` }));
    const oldIds = (await client.queue('jobs').send(children)).map(({ id }) => id);
    const { token } = await client.tokens.create({
      name: 'parent',
      rights: ['publish', 'consume'],
    });
    await using parent = await connect({ nodes: node.url, token, unsentBytesMax: 1 });
    const jobs = parent.queue('jobs');

    // All results go at the same moment, so the buffer has space for only the first job.
    const info = await jobs.info();
    jobs.info = async () => info;
    const gone = Promise.withResolvers<never>();
    const endOfSent = parent.messages.endOfSent.bind(parent.messages);
    let waits = 0;
    parent.messages.endOfSent = (id, options) => {
      waits += 1;
      return oldIds.includes(id) ? gone.promise : endOfSent(id, options);
    };

    const sent = jobs.send(children, { wait: true });
    await waitUntil('all jobs are joined', () => waits === children.length);
    await client.queue('jobs').purge();
    void client.queue('jobs').work((message) => message.json(), { results: true });
    gone.reject(new ChasquiError('result_gone'));

    assert.equal(
      (await sent).map(({ result }) => result),
      [0, 1, 2],
    );
  }));

test('onEnd reports each job of a list as it finishes, also one that had finished before', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create(keeping);
    const jobs = client.queue('jobs');
    const ackNext = async (result: string) =>
      (await jobs.receiveBatch({ max: 1 }))[0]!.ack({ result });
    await jobs.send(job);
    await ackNext('old');

    const seen: unknown[] = [];
    const sent = jobs.send([{ payload: 2 }, job], {
      wait: true,
      onEnd: (end) => seen.push(end.result),
    });
    await waitUntil('the finished job is reported', () => seen.length === 1);
    await ackNext('new');
    await sent;

    assert.equal(seen, ['old', 'new']);
  }));

test.run();
