import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withMqttNode } from '../../../broker/test/mqtt/mqtt-node.ts';
import { refusalOf } from '../../../broker/test/rig/refusal-of.ts';
import { withNodeAndClient } from '../../client/test/with-node.ts';
import { password, withCommands } from '../test/with-commands.ts';

test('an admin closes the broker, sees what stays public, and grants a prefix', () =>
  withCommands(async ({ run, directory }) => {
    await run('queue create old');
    const history = { historyMs: 3_600_000, historyBytes: 2 ** 26 };
    const defaults = { closed: false, dropsAbsentQos0: false, ...history, copies: 1, minInSync: 1 };
    assert.equal((await run('cluster settings')).rows, [defaults]);
    assert.match((await run('cluster settings --closed yes')).err, 'Only an admin may do this.');
    assert.match(
      (await run('cluster settings --copies 3 --yes')).err,
      /^[^\n]*Only an admin may do this/,
    );
    await run(`login --data ${directory}/data`);
    assert.is((await run('cluster settings --closed ja')).exitCode, 2);
    assert.match((await run('cluster settings --history 5s')).err, 'From 1m to 30d, not 5s.');
    assert.match(
      (await run('cluster settings --copies 3 --yes')).err,
      'copies needs 3 nodes, but only 1 node runs',
    );
    await run('cluster settings --keep-absent-qos0 no --history 2d --history-bytes 1GiB');
    const { out } = await run('cluster settings --closed yes', { terminal: { stdout: true } });
    assert.match(
      out,
      /closed +yes\nkeep absent QoS 0 +no\nhistory +2d\nhistory bytes +1 ?GiB\nreplication factor +1\nmin in sync +1\npublic queues +1: old\npublic topics +none/,
    );
    assert.match((await run('queue create team.a --context bob')).err, 'This broker is closed.');
    await run(['grant', 'add', 'bob', 'team.*', '--admin']);
    for (const created of [true, false]) {
      const [queue] = (await run('queue create team.a --if-not-exists --context bob')).rows;
      assert.equal([queue.created, queue.options.private], [created, true]);
    }
    await run('grant add bob other --admin');
    await run('queue create other --context bob');
    const revoked = await run(['grant', 'rm', 'bob', 'team.*'], { terminal: { stdout: true } });
    assert.match(revoked.out, 'bob still owns, and may use and share: queue team.a. An admin');
    assert.match((await run('topic create team.b --context bob')).err, 'This broker is closed.');
    assert.is((await run('topic create @mqtt')).rows[0].options.private, true);
    assert.is((await run('topic publish @mqtt//a/b 1')).exitCode, 0);
    assert.match((await run('topic publish @mqtt//a/b 1 --context bob')).err, 'forbidden');
    assert.match(
      (await run('user rm bob --yes')).err,
      'bob owns the queue team.a, the queue other.',
    );
    await run('user handover bob admin');
    assert.match((await run('user rm bob')).err, 'this needs --yes');
    assert.is((await run('user rm bob --yes')).rows[0].endedGrants, 1);
    assert.is((await run('user ls --deleted')).rows[0].username, 'bob');
    assert.match((await run('user free bob')).err, 'this needs --yes');
    assert.is((await run('user free bob --yes')).exitCode, 0);
  }));

test('definitions keep the privacy that they omit on a closed broker, also in an export', () =>
  withNodeAndClient(async (client) => {
    await client.queues.create({ name: 'old' });
    await client.updateClusterSettings({ closed: true });
    const wanted = {
      topics: [{ name: 't' }],
      queues: [{ name: 'new' }, { name: 'old' }, { name: 'open', private: false }],
      subscriptions: [{ name: 's', filter: 't/#', private: false }],
    };
    await client.definitions.apply(wanted);
    assert.equal(await client.definitions.plan(wanted), []);
    const exported = await client.definitions.export();
    assert.is(exported.queues!.map((queue) => queue.private).join(), 'true,,');
    assert.equal(await client.definitions.plan(exported), []);
  }));

test('the permission to adopt an automatic topic moves with a handover', () =>
  withMqttNode({}, async (node) => {
    await (await node.connect()).publish('home/a', '1');
    await node.call('POST', '/users', { username: 'bob', password });
    assert.is((await node.call('POST', '/users/ana/handover', { to: 'bob' })).topics, 1);
    const { automatic, owner } = await node.call('GET', '/topics/home');
    assert.equal([automatic, owner], [true, '']);
    const adopt = (user: string) =>
      refusalOf(node.router.topics.create({ user, admin: false }, 'home', {}));
    assert.equal([await adopt('ana'), await adopt('bob')], ['forbidden', 'none']);
  }));

test.run();
