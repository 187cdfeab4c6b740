import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { deletingGroupOptions, deletingTopicOptions } from '../../../proto/options.ts';
import { type Change, ChasquiError, type DefinitionSet } from '../client.ts';
import { warningsOf } from '../test/warnings-of.ts';
import { withNodeAndClient } from '../test/with-node.ts';
import { deletingOptionSets } from './deleting-changes.ts';

const lines = (changes: readonly Change[]) =>
  changes.map(({ action, name, fields }) => `${action} ${name} ${fields.map((one) => one.field)}`);

test('neither an unchanged file nor an older export removes a protection', () =>
  withNodeAndClient(async ({ definitions, queues, subscriptions, topics, users }) => {
    const file: DefinitionSet = {
      users: [{ name: 'leo' }],
      topics: [{ name: 'pay' }, { name: 'news' }],
      queues: [{ name: 'wages' }, { name: 'open' }],
      subscriptions: [{ name: 'all', filter: 'news/#' }],
    };
    await topics.create({ name: 'pay', private: true });
    await definitions.apply(file);
    const exported = await definitions.export();

    await queues.update('wages', { private: true });
    await queues.update('open', { shared: true });
    await subscriptions.update('all', { private: true });
    await users.update('leo', { disabled: true, maxQueues: 3 });
    assert.equal(await definitions.apply(file), []);
    assert.equal(await definitions.apply(exported), []);
  }));

test('without consent, apply keeps the options that would delete messages, and makes the other changes', () =>
  withNodeAndClient(async (client) => {
    const { definitions, queues } = client;
    const file: DefinitionSet = {
      topics: [{ name: 't', retentionMs: 60_000, retentionBytes: 2 ** 31 }],
      queues: [
        { name: 'aged', ttlMs: 2_000, leaseMs: 5_000, maxLength: 9 },
        { name: 'full', maxLength: 1, overflow: 'drop-oldest' },
        // The omitted `expiredTo` returns to `drop`.
        { name: 'late', ttlMs: 50_000 },
      ],
    };
    await client.topics.create({ name: 't' });
    await client.topic('t').publish('a', { payload: 1 });
    await queues.create({ name: 'aged' });
    await queues.create({ name: 'full' });
    await queues.create({ name: 'late', ttlMs: 50_000, expiredTo: 'dead' });
    for (const { name } of file.queues!) {
      await client.queue(name).send([{ payload: 1 }, { payload: 2 }]);
    }
    const kept = ['keep aged ttlMs', 'keep full maxLength,overflow', 'keep late expiredTo'];

    const warnings = await warningsOf(async () => {
      assert.equal(lines(await definitions.apply(file)), [
        'update t retentionBytes',
        'keep t retentionMs',
        'update aged leaseMs,maxLength',
        ...kept,
      ]);
    });
    assert.is(warnings.length, 4);
    assert.match(warnings[1]!, /ttlMs.*2 messages of the queue aged.*deleteMessages: true/);
    assert.is((await queues.info('aged')).options.ttlMs, 0);
    assert.is((await queues.info('full')).counts.ready, 2);

    const plan = await definitions.plan({ queues: file.queues! });
    assert.equal(
      lines(await Array.fromAsync(definitions.carryOut(plan, { onWarning() {} }))),
      kept,
    );

    await definitions.apply(file, { deleteMessages: true, onWarning() {} });
    assert.equal(await definitions.plan(file), []);
  }));

test('a file that omits keepResultsMs keeps it while the queue has results, and an export has it', () =>
  withNodeAndClient(async (client) => {
    const { definitions, queues } = client;
    const wanted = ['done', 'idle'].map((name) => ({ name, keepResultsMs: 172_800_000 }));
    await definitions.apply({ queues: wanted });
    await client.queue('done').send({ payload: 1 });
    await (await client.queue('done').receiveBatch())[0]!.ack({ result: 2 });
    assert.is((await definitions.export()).queues![0]!.keepResultsMs, 172_800_000);

    const file = { queues: [{ name: 'done' }, { name: 'idle' }] };
    assert.equal(lines(await definitions.apply(file, { onWarning() {} })), [
      'keep done keepResultsMs',
      'update idle keepResultsMs',
    ]);
    await definitions.apply(file, { deleteMessages: true, onWarning() {} });
    assert.is((await queues.info('done')).options.keepResultsMs, undefined);
    assert.equal(await definitions.plan(file), []);
  }));

test('apply changes nothing if it cannot find out whether messages would be deleted', () =>
  withNodeAndClient(async ({ definitions, queues }) => {
    await queues.create({ name: 'q' });
    queues.previewUpdate = () => Promise.reject(new ChasquiError('catalog_unavailable'));
    const applied = definitions.apply({ queues: [{ name: 'q', ttlMs: 2_000 }] });
    assert.is(await applied.catch(({ code }) => code), 'catalog_unavailable');
    assert.is((await queues.info('q')).options.ttlMs, 0);
  }));

test('each option that can delete messages is in one set', () => {
  const options = Object.keys({ ...deletingGroupOptions, ...deletingTopicOptions });
  assert.equal(deletingOptionSets.flat().sort(), options.sort());
});

test('an ordered queue or subscription keeps an omitted maxAttempts, and an export always has it', () =>
  withNodeAndClient(async ({ definitions, queues, subscriptions }) => {
    const file: DefinitionSet = {
      topics: [{ name: 't' }],
      queues: [
        { name: 'five', ordered: 'key', maxAttempts: 5 },
        { name: 'plain' },
        { name: 'unset', ordered: 'key' },
      ],
      subscriptions: [{ name: 's', filter: 't/#', ordered: 'key' }],
    };
    assert.equal(lines(await definitions.apply(file)).slice(1, 4), [
      'create five maxAttempts,ordered',
      'create plain ',
      'create unset ordered',
    ]);
    assert.equal(await definitions.plan(file), []);

    await queues.update('plain', { maxAttempts: 9 });
    await queues.update('unset', { maxAttempts: 9 });
    await subscriptions.update('s', { maxAttempts: 9 });
    assert.equal(lines(await definitions.apply(file)), ['update plain maxAttempts']);
    assert.equal(
      (await definitions.export()).queues!.map(({ maxAttempts }) => maxAttempts),
      [5, undefined, 9],
    );
  }));

test.run();
