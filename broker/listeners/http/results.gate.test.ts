import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { type Call, callerOf } from '../../test/rig/http/call-app.ts';
import {
  type BrokerEdge,
  type BrokerEdgeOptions,
  withBrokerEdge,
} from '../../test/rig/http/with-broker-edge.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';

const jobs = '/v1/queues/jobs';

/** Ann's private queue `jobs`. */
class Jobs {
  readonly edge: BrokerEdge;
  readonly ann: Call;
  /** The number of calls that have begun to wait at a leader. */
  #waits = 0;

  constructor(edge: BrokerEdge, ann: Call) {
    this.edge = edge;
    this.ann = ann;
    const { runtime } = edge;
    const query = runtime.query.bind(runtime);
    runtime.query = (runner, asked, signal) => {
      if (asked.type === 'ends' && asked.waitMs > 0) {
        this.#waits++;
      }
      return query(runner, asked, signal);
    };
  }

  async send(fields: object = {}, as = this.ann): Promise<string> {
    const { body } = await as('POST', `${jobs}/messages`, {
      json: { messages: [{ payload: 1, ...fields }] },
    });
    return body.results[0].id;
  }

  async lease(): Promise<string> {
    return (await this.ann('POST', `${jobs}/receive`)).body.messages[0].lease;
  }

  settle(json: object) {
    return this.ann('POST', `${jobs}/settle`, { json });
  }

  async ack(fields: object) {
    return this.settle({ ackWithResult: [{ lease: await this.lease(), ...fields }] });
  }

  async end(id: string, as = this.ann) {
    return (await as('GET', `/v1/messages/${id}/end`)).body;
  }

  async find(dedupId: string) {
    return (await this.ann('GET', `${jobs}/job?dedupId=${dedupId}`)).body.job;
  }

  /** Starts a long-poll, and resolves when the leader has it. */
  async waitFor(ids: readonly string[], fields: object = {}, as = this.ann) {
    const before = this.#waits;
    const response = as('POST', '/v1/messages/ends', { json: { ids, waitMs: 60_000, ...fields } });
    await waitUntil('the call waits', () => this.#waits > before);
    return { response: response.then(({ body }) => body) };
  }

  /** Changes the queue's description until the history begins after the present log. */
  async outliveHistory(id: string): Promise<void> {
    const { log } = this.edge.runtime.runner(Number.parseInt(id, 10))!;
    const end = log.highWatermark;
    await waitUntil('the history is trimmed', async () => {
      await this.ann('PATCH', jobs, { json: { description: `${log.highWatermark}`.padEnd(200) } });
      this.edge.clock.tick(50);
      return log.floor > end;
    });
  }

  /** Lets time pass until the partition of a message keeps no results. */
  async outliveResults(id: string): Promise<void> {
    const { log } = this.edge.runtime.runner(Number.parseInt(id, 10))!;
    await waitUntil('the results have expired', () => {
      this.edge.clock.tick(5_000);
      return log.state.results.count === 0;
    });
  }
}

const withJobs = (
  body: (jobs: Jobs) => Promise<void>,
  options?: BrokerEdgeOptions,
  queueOptions: object = {},
) =>
  withBrokerEdge(async (edge) => {
    const ann = await edge.as('ann');
    await ann('POST', '/v1/queues', { json: { name: 'jobs', private: true, ...queueOptions } });
    await body(new Jobs(edge, ann));
  }, options);

const shortHistory = {
  maintenance: { checkpointEntries: 1, checkpointMs: 0, history: { bytes: 2_000, ms: 1e9 } },
  rowCacheBytes: 0,
};

test('a waiting call gets the result when the message is acked, and a later call gets it again', () =>
  withJobs(async (queue) => {
    const first = await queue.send();
    const second = await queue.send();
    assert.is((await queue.ann('GET', `/v1/messages/${first}/end`)).status, 204);
    const { response } = await queue.waitFor([first, second]);
    await queue.ack({ result: { sum: 3 } });
    const end = { id: first, state: 'acked', contentType: 'application/json', result: { sum: 3 } };
    const { digests, ...ended } = await response;
    assert.equal(ended, { ends: [end], refused: [] });
    assert.equal(Object.keys(digests).sort(), [first, second]);
    assert.equal(await queue.end(first), end);
  }));

test('JSON keeps its exact text, text comes as text, and bytes as base64', () =>
  withJobs(async (queue) => {
    const ids = [await queue.send(), await queue.send(), await queue.send(), await queue.send()];
    const raw = `{"ackWithResult":[{"lease":"${await queue.lease()}","result":[12345678901234567890, 1.0]}]}`;
    await queue.ann('POST', `${jobs}/settle`, { raw });
    await queue.ack({ result: 'ñ', contentType: 'text/plain' });
    await queue.ack({ resultBase64: '/wA=' });
    await queue.ack({ result: null });
    assert.match(
      (await queue.ann('GET', `/v1/messages/${ids[0]}/end`)).text,
      '"result":[12345678901234567890, 1.0]',
    );
    assert.is((await queue.end(ids[1]!)).result, 'ñ');
    assert.is((await queue.end(ids[2]!)).resultBase64, '/wA=');
    assert.is((await queue.end(ids[3]!)).result, null);
  }));

const endings: Record<string, [end: object, cause: (queue: Jobs, id: string) => Promise<unknown>]> =
  {
    'acked without a result': [
      { state: 'acked' },
      async (queue) => queue.settle({ ack: [await queue.lease()] }),
    ],
    rejected: [
      { state: 'dead', reason: 'rejected', error: 'no stock' },
      async (queue) =>
        queue.settle({ reject: [{ lease: await queue.lease(), reason: 'no stock' }] }),
    ],
    expired: [{ state: 'expired' }, async ({ edge }) => edge.clock.tick(40_000)],
    purged: [{ state: 'dropped', reason: 'purged' }, ({ ann }) => ann('POST', `${jobs}/purge`)],
    deleted: [
      { state: 'dropped', reason: 'deleted' },
      ({ ann }, id) => ann('DELETE', `${jobs}/messages/${id}`),
    ],
    'deleted with its queue': [
      { state: 'dropped', reason: 'deleted' },
      ({ ann }) => ann('DELETE', jobs),
    ],
  };

for (const [name, [end, cause]] of Object.entries(endings)) {
  for (const isOld of [false, true]) {
    test(`a waiting call learns that ${isOld ? 'a message older than the history' : 'the message'} was ${name}`, () =>
      withJobs(async (queue) => {
        const id = await queue.send({ ttlMs: 30_000 });
        if (isOld) {
          await queue.outliveHistory(id);
        }
        const { response } = await queue.waitFor([id]);
        await cause(queue, id);
        assert.equal((await response).ends, [{ id, ...end }]);
      }, shortHistory));
  }
}

test('a nack does not end the wait, and a deleted queue still returns the result', () =>
  withJobs(async (queue) => {
    const id = await queue.send();
    const { response } = await queue.waitFor([id]);
    await queue.settle({ nack: [{ lease: await queue.lease() }] });
    await queue.ack({ result: 2 });
    assert.is((await response).ends[0].result, 2);
    await queue.ann('DELETE', jobs);
    assert.is((await queue.end(id)).result, 2);
  }));

test('the result of a deleted private queue stays hidden from other users', () =>
  withJobs(async (queue) => {
    const id = await queue.send();
    await queue.ack({ result: 'secret' });
    await queue.ann('DELETE', jobs);
    assert.is((await queue.end(id, await queue.edge.as('eve'))).code, 'message_not_found');
  }));

test('a result outlasts the history, and is gone after the time of its queue', () =>
  withJobs(
    async (queue) => {
      const id = await queue.send();
      await queue.ack({ result: 'late' });
      await queue.outliveHistory(id);
      assert.is((await queue.end(id)).result, 'late');
      assert.is((await queue.end(id, await queue.edge.as('eve'))).code, 'message_not_found');

      await queue.outliveResults(id);
      assert.is((await queue.end(id)).code, 'result_gone');
    },
    shortHistory,
    { keepResultsMs: 120_000 },
  ));

test('a result whose time is over is hidden, although the history still has its ack', () =>
  withJobs(
    async (queue) => {
      const id = await queue.send({ dedupId: 'a' });
      await queue.ack({ result: 'secret' });
      await queue.outliveResults(id);

      assert.is((await queue.end(id)).code, 'result_gone');
      assert.is(await queue.find('a'), undefined);
      const [finished] = (await queue.ann('GET', `${jobs}/finished`)).body.messages;
      assert.equal([finished.state, finished.result], ['acked', undefined]);
    },
    {},
    { keepResultsMs: 1_000 },
  ));

for (const dedupUntil of ['window', 'end']) {
  test(`find and status know a pruned job with a result, if ids last until the ${dedupUntil}`, () =>
    withJobs(
      async (queue) => {
        const id = await queue.send({ dedupId: 'a', payload: 'large' });
        await queue.ack({ result: 'first' });
        const statusOf = async (as = queue.ann) => (await as('GET', `/v1/messages/${id}`)).body;
        const { uuid, publishedAt } = await statusOf();
        await queue.outliveHistory(id);

        assert.is((await queue.find('a')).result, 'first');
        const status = await statusOf();
        assert.equal(
          [status.uuid, status.publishedAt, status.publishedBy, status.groups[0].state],
          [uuid, publishedAt, 'ann', 'acked'],
        );
        assert.is(status.payloadDeleted, true);
        assert.is((await statusOf(await queue.edge.as('eve'))).code, 'message_not_found');

        // The older result must not pass for that of a newer job with the id.
        const newer = await queue.send({ dedupId: 'a' });
        await queue.settle({ ack: [await queue.lease()] });
        await queue.outliveHistory(newer);
        assert.is(await queue.find('a'), undefined);
        assert.is((await queue.end(id)).result, 'first');
      },
      shortHistory,
      { dedupUntil, ...(dedupUntil === 'window' && { dedupWindowMs: 1 }) },
    ));
}

const keepingIds = { dedupUntil: 'end', keepAckedIds: true };

for (const result of ['late', undefined]) {
  test(`a pruned job with the result ${result} keeps its id for a sender who may not read the queue`, () =>
    withJobs(
      async (queue) => {
        const bob = await queue.edge.as('bob');
        await queue.ann('PUT', '/v1/grants/bob/jobs', { json: { rights: ['publish'] } });
        const id = await queue.send({ dedupId: 'a' }, bob);
        await (result ? queue.ack({ result }) : queue.settle({ ack: [await queue.lease()] }));
        await queue.outliveHistory(id);

        assert.is(await queue.send({ dedupId: 'a' }, bob), id);
        const end = await queue.end(id, bob);
        assert.equal([end.state, end.result], ['acked', result]);

        await queue.outliveResults(id);
        assert.is.not(await queue.send({ dedupId: 'a' }, bob), id);
      },
      shortHistory,
      { ...keepingIds, keepResultsMs: 120_000 },
    ));
}

test('the list of finished messages says how far back the history goes', () =>
  withJobs(async (queue) => {
    const finished = async () => (await queue.ann('GET', `${jobs}/finished`)).body;
    const old = await queue.send();
    await queue.ack({ result: 1 });
    const before = await finished();
    assert.equal([before.messages[0].id, before.messages[0].resultBase64], [old, btoa('1')]);
    assert.ok(before.since <= before.messages[0].publishedAt);
    await queue.outliveHistory(old);
    const young = await queue.send();
    await queue.ack({ result: 2 });
    const { messages, since } = await finished();
    assert.equal([messages.length, messages[0].id], [1, young]);
    assert.ok(before.messages[0].publishedAt < since && since <= messages[0].publishedAt, since);
  }, shortHistory));

test('results are found far behind their messages, and large ones come in several responses', () =>
  withJobs(async (queue) => {
    const messages = Array.from({ length: 500 }, () => ({ payload: 1 }));
    const send = async () =>
      (await queue.ann('POST', `${jobs}/messages`, { json: { messages } })).body.results;
    const ids: string[] = (await send()).slice(0, 100).map(({ id }: { id: string }) => id);
    for (let round = 0; round < 5; round++) {
      await send();
    }
    const { body } = await queue.ann('POST', `${jobs}/receive`, { json: { max: 100 } });
    const resultOf = (id: string) => id.padEnd(limits.resultBytesMax - 2);
    const acks = body.messages.map(({ id, lease }: { id: string; lease: string }) => ({
      lease,
      result: resultOf(id),
    }));
    await queue.settle({ ackWithResult: acks });
    for (let round = 0; round < 3; round++) {
      await send();
    }
    const sizes = [];
    for (const left = new Set(ids); left.size > 0;) {
      const { ends } = (await queue.ann('POST', '/v1/messages/ends', { json: { ids: [...left] } }))
        .body;
      for (const { id, result } of ends) {
        assert.ok(left.delete(id) && result === resultOf(id));
      }
      assert.ok(sizes.push(ends.length) <= 2);
    }
    assert.equal(sizes, [64, 36]);
    // These searches use what the earlier ones remembered about the log.
    for (const id of [ids[0]!, ids.at(-1)!]) {
      assert.ok((await queue.end(id)).result === resultOf(id), id);
    }
  }));

test('a later call of the same waiter ends the earlier one', () =>
  withJobs(async (queue) => {
    const first = await queue.send();
    const second = await queue.send();
    const earlier = await queue.waitFor([first], { waiter: 'w' });
    const later = await queue.waitFor([first, second], { waiter: 'w' });
    const { ends, refused } = await earlier.response;
    assert.equal([ends, refused], [[], []]);
    await queue.ack({ result: 1 });
    assert.is((await later.response).ends[0].id, first);
  }));

test('a result is shown to readers of the queue and to its sender, and a token is the sender only of its own messages', () =>
  withJobs(async (queue) => {
    const { edge, ann } = queue;
    const user = async (name: string, permission?: string) => {
      const call = await edge.as(name);
      if (permission) {
        await ann('PUT', `/v1/grants/${name}/jobs`, { json: { rights: [permission] } });
      }
      return call;
    };
    const token = async (name: string) => {
      const { body } = await ann('POST', '/v1/tokens', {
        json: { name, pattern: 'jobs', rights: ['publish'] },
      });
      return callerOf(edge.app, body.token);
    };
    const callers = {
      ann,
      reader: await user('reader', 'consume'),
      eve: await user('eve'),
      bob: await user('bob', 'publish'),
      cy: await user('cy', 'publish'),
      shop: await token('shop'),
      till: await token('till'),
    };
    const readersOf = async (sender: Call) => {
      const id = await queue.send({}, sender);
      assert.is(
        (await callers.eve('GET', `/v1/messages/${id}/end?waitMs=60000`)).body.code,
        'message_not_found',
      );
      await queue.ack({ result: 'secret' });
      const read = () => Promise.all(Object.values(callers).map((call) => queue.end(id, call)));
      const ends = await read();
      for (const { result, code } of ends) {
        assert.ok(result === 'secret' || code === 'message_not_found');
      }

      await queue.outliveHistory(id);
      const shown = (all: typeof ends) => all.map(({ result, code }) => result ?? code);
      assert.equal(shown(await read()), shown(ends), 'after the message was pruned');
      return Object.keys(callers).filter((_, at) => ends[at].result === 'secret');
    };
    assert.equal(await readersOf(ann), ['ann', 'reader']);
    assert.equal(await readersOf(callers.bob), ['ann', 'reader', 'bob']);
    assert.equal(await readersOf(callers.shop), ['ann', 'reader', 'shop']);

    const { response } = await queue.waitFor([await queue.send({}, callers.bob)], {}, callers.bob);
    await ann('DELETE', '/v1/grants/bob/jobs');
    await queue.ack({ result: 'secret' });
    assert.is(
      (await response).refused[0].error.code,
      'message_not_found',
      'the permission ended during the wait',
    );
  }, shortHistory));

test('an invalid result is refused with its field, and the message stays leased', () =>
  withJobs(async (queue) => {
    const id = await queue.send();
    const lease = await queue.lease();
    const refusal = async (fields: object) => {
      const { body } = await queue.settle({ ackWithResult: [{ lease, ...fields }] });
      return body.issues?.[0].path.split('/').at(-1) ?? body.code;
    };
    assert.is(await refusal({}), 'result');
    assert.is(await refusal({ result: 1, resultBase64: 'AA==' }), 'result');
    assert.is(await refusal({ result: 1, contentType: 'text/plain' }), 'result');
    assert.is(await refusal({ result: 1, contentType: 'json' }), 'contentType');
    assert.is(await refusal({ resultBase64: 'A' }), 'resultBase64');
    assert.is(await refusal({ resultBase64: 'ew==', contentType: 'application/json' }), 'result');
    assert.is(await refusal({ result: 'x'.repeat(limits.resultBytesMax - 1) }), 'result_too_large');
    await queue.settle({ ack: [lease] });
    assert.equal(await queue.end(id), { id, state: 'acked' });
  }));

test('topics and subscriptions have no results, and one call takes the ids of one partition', () =>
  withJobs(async (queue) => {
    const { ann } = queue;
    await ann('POST', '/v1/topics', { json: { name: 'news' } });
    await ann('PUT', '/v1/subscriptions/all', { json: { filter: 'news' } });
    const { body } = await ann('POST', '/v1/topics/news/messages', {
      json: { messages: [{ payload: 1 }] },
    });
    for (const id of [body.results[0].id, '1-0', '1-9999', '99-1']) {
      assert.is((await queue.end(id)).code, 'message_not_found', id);
    }
    const json = { ackWithResult: [{ lease: 'x', result: 1 }] };
    assert.match((await ann('POST', '/v1/subscriptions/all/settle', { json })).text, 'queues only');
    const mixed = await ann('POST', '/v1/messages/ends', { json: { ids: ['1-1', '2-1'] } });
    assert.match(mixed.text, 'one partition');
  }));

test.run();
