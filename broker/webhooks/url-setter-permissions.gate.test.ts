// A webhook lives on the permissions of the user who set its URL. Every URL here leads to a server
// of the test.
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type CommandRig, withCommands } from '../../tui/commands/test/with-commands.ts';
import { withBrokerEdge } from '../test/rig/http/with-broker-edge.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { secret, type Target, withTarget } from './test/with-target.ts';

const terminal = { terminal: { stdout: true } };

interface Scene {
  readonly run: CommandRig['run'];
  /** Runs a command as the admin, with the output of a terminal. */
  admin(command: string, stdin?: string): Promise<string>;
  readonly target: Target;
  readonly hook: string;
}

/** Runs a test with ana's private queue `q`, whose messages have one attempt. */
const withScene = (body: (scene: Scene) => Promise<void>) =>
  withTarget((target) =>
    withCommands(
      async ({ run, directory }) => {
        await run(['login', '--data', join(directory, 'data'), '--context', 'admin']);
        await run('context use ana');
        await run('queue create q --private yes --max-attempts 1');
        const admin = async (command: string, stdin = '') => {
          const { out, err } = await run(`${command} --context admin`, { ...terminal, stdin });
          return out + err;
        };
        await body({
          run,
          admin,
          target,
          hook: `--webhook ${target.url} --webhook-secret ${secret}`,
        });
      },
      { webhookAllow: ['127.0.0.1'] },
    ),
  );

/**
 * Sends a message, and checks that it stays ready because the webhook is stopped for this reason.
 */
async function assertStopped({ admin, target }: Scene, reason: RegExp): Promise<void> {
  const pushed = target.requests.length;
  await admin('queue send q 1');
  await waitUntil('the verdict names the reason', async () =>
    reason.test(await admin('queue why q')),
  );
  await waitUntil('the webhook has left', async () =>
    /ready +1\n[\s\S]*consumers +0/.test(await admin('queue info q')),
  );
  assert.match(await admin('queue info q'), reason);
  assert.is(target.requests.length, pushed);
}

async function assertPushed({ admin, target }: Scene, count: number): Promise<void> {
  await waitUntil('the message is acked', async () =>
    new RegExp(`acked +${count}\n`).test(await admin('queue info q')),
  );
  assert.equal(
    target.requests.map(({ headers }) => headers['chasqui-attempt']),
    Array(count).fill('1'),
  );
}

/** Adds the target's URL to the queue `q` of an export. */
const withUrl = (exported: string, { url }: Target) =>
  exported.replace('- name: q\n', `$&    webhook: ${url}\n`);

test('a webhook stops when the user who set it loses a permission, and setting the URL again takes it over', () =>
  withScene(async (scene) => {
    const { run, admin, target, hook } = scene;
    await run('grant add bob q --admin --consume');
    await run(`queue update q ${hook} --context bob`);
    await run('queue send q 1');
    await assertPushed(scene, 1);
    await run('grant add bob q --consume');
    await run('queue update q --lease 1m');
    await assertStopped(
      scene,
      /bob set its URL, and is disabled or has lost the permission.* set it again/,
    );
    assert.match(
      await admin('user disable bob'),
      /The webhook of queue q \(to http:\/\/[\d.:]+\) is stopped/,
    );
    assert.is((await run(`queue update q --webhook ${target.url}`)).rows[0].webhookSetBy, 'ana');
    await assertPushed(scene, 2);
  }));

test('a webhook stops with the token that set it', () =>
  withScene(async (scene) => {
    const { run, hook } = scene;
    const [{ id, token }] = (await run('token create deploy --admin --consume --json')).rows;
    await run(`queue update q ${hook} --token ${token}`);
    await run('queue send q 1');
    await assertPushed(scene, 1);
    await run(`token rm ${id}`);
    await assertStopped(scene, /ana set its URL with a token that was deleted or has expired/);
  }));

test("a hand-over lists a leaver's webhook and leaves it stopped, until the successor applies its URL", () =>
  withScene(async (scene) => {
    const { run, admin, target, hook } = scene;
    await run(`queue update q ${hook}`);
    await run('schedule create poll --queue q --cron @yearly 1');
    assert.match(
      await admin('user disable ana'),
      /queue q .* is stopped.*\nSchedule poll \(to q\) is stopped/,
    );
    assert.match(
      await admin('user handover ana bob'),
      /queue q .* is stopped.*\nSchedule poll \(to q\) goes on/,
    );
    await assertStopped(scene, /ana set its URL/);
    const { out } = await run('defs export --context bob');
    assert.is(
      (await run('defs apply - --context bob', { stdin: out })).err,
      'Nothing to change.\n',
    );
    const stdin = withUrl(out, target);
    assert.match(
      (await run('defs apply - --context bob', { ...terminal, stdin })).out,
      'set again, to take it over',
    );
    await assertPushed(scene, 1);
    assert.is((await run('defs apply - --context bob', { stdin })).err, 'Nothing to change.\n');
  }));

test('definitions that change the owner keep the webhook working only if they have its URL', () =>
  withScene(async (scene) => {
    const { run, admin, target, hook } = scene;
    await run(`queue update q ${hook}`);
    const { out } = await run('defs export');
    const file = withUrl(out, target).replace('owner: ana', 'owner: bob');
    assert.match(await admin('defs apply -', file), /^~ queue q\n[\s\S]*1 updated/);
    assert.match(await admin('defs apply -', file), 'Nothing to change');
    await admin('queue send q 1');
    await assertPushed(scene, 1);

    await run(`queue update q ${hook} --context bob`);
    assert.match(await admin('defs apply -', out), /Its webhook to http:\S+ is stopped. If you/);
    await assertStopped(scene, /bob set its URL/);
  }));

test('only a caller who may set the URL sees its path', () =>
  withScene(async ({ run, target, hook }) => {
    await run(`queue update q ${hook}`);
    await run('topic create t');
    await run(`sub create s t/# ${hook}`);
    const short = target.url.replace('/hook', '/…');
    const reads = ['queue info q', 'queue ls', 'queue ls --why', 'sub info s', 'sub ls', 'stats q'];
    for (const permission of ['--watch', '--consume', '--admin']) {
      const [{ token }] = (await run(`token create t ${permission} --json`)).rows;
      const changes =
        permission === '--admin' ? ['queue update q --lease 1m', 'sub update s --lease 1m'] : [];
      for (const command of [...reads, ...changes]) {
        const { out } = await run(`${command} --token ${token}`);
        assert.ok(
          out.includes(short) && !out.includes('/hook'),
          `${command} ${permission}: ${out}`,
        );
      }
    }
    for (const command of reads) {
      assert.match((await run(command)).out, target.url);
    }
    assert.match((await run(`queue update q --webhook ${short}`)).err, 'is a shortened URL');
  }));

// These tests start no pusher, so the URL is never called.
const stored = { url: 'http://127.0.0.1:1/hook', secret };

test('a webhook from an older store counts as set by its owner, also after a hand-over', () =>
  withBrokerEdge(async ({ as, runtime }) => {
    const admin = await as('admin');
    const bob = await as('bob');
    await as('leo');
    await bob('POST', '/v1/queues', { json: { name: 'model' } });
    const options = { ...runtime.catalog.log.state.queues.get('model')!.options, webhook: stored };
    await runtime.catalogClient.append({ groupDefined: { name: 'q', owner: 'leo', options } });
    await admin('PATCH', '/v1/users/leo', { json: { disabled: true } });
    const { affected } = (await admin('POST', '/v1/users/leo/handover', { json: { to: 'bob' } }))
      .body;
    assert.equal(affected, [
      { kind: 'queue', name: 'q', target: 'http://127.0.0.1:1', stopped: true },
    ]);
    assert.equal((await bob('GET', '/v1/queues/q')).body.webhookStopped, {
      owner: 'bob',
      setBy: 'leo',
    });
  }));

test('a webhook stops at the moment when its token expires', () =>
  withBrokerEdge(async ({ as, runtime, clock }) => {
    const bob = await as('bob');
    const json = { name: 'deploy', rights: ['admin', 'consume'], lifetimeMs: 60_000 };
    const { id, expiresAt } = (await bob('POST', '/v1/tokens', { json })).body;
    await bob('POST', '/v1/queues', { json: { name: 'q' } });
    const queue = runtime.catalog.log.state.queues.get('q')!;
    const options = { ...queue.options, webhook: { ...stored, setBy: 'bob', token: id } };
    await runtime.catalogClient.append({ groupDefined: { id: queue.id, name: 'q', options } });
    clock.tick(Date.parse(expiresAt) - clock.now() - 1);
    assert.is((await bob('GET', '/v1/queues/q')).body.webhookStopped, undefined);
    clock.tick(1);
    assert.is((await bob('GET', '/v1/queues/q')).body.webhookStopped.endedToken, id);
  }));

test.run();
