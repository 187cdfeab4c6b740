import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ana, withMqttNode } from '../../../broker/test/mqtt/mqtt-node.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { type Chasqui, connect } from '../../client/client.ts';
import { createDemoResources } from '../../operations/demo/demo-resources.ts';
import { runDemoTraffic } from '../../operations/demo/demo-traffic.ts';
import { type CommandRig, startCommandLine, withCommands } from '../test/with-commands.ts';

const namesOf = (items: readonly { readonly name: string }[]) => items.map(({ name }) => name);

async function everything({
  queues,
  topics,
  subscriptions,
  schedules,
}: Chasqui): Promise<string[]> {
  const q = await queues.list();
  const t = await topics.list();
  const s = await subscriptions.list();
  return [
    ...namesOf(q.queues),
    ...namesOf(t.topics),
    ...namesOf(s.subscriptions),
    ...namesOf((await schedules.list()).schedules),
  ];
}

/** Runs the demo until each of its resources has messages. `body` must stop it. */
async function withDemo(
  command: string,
  body: (rig: CommandRig & Demo) => Promise<void>,
): Promise<void> {
  await withCommands(async (rig) => {
    await using chasqui = await connect({ context: 'ana' });
    const demo = startCommandLine(command);
    await waitUntil('messages flow everywhere', async () => {
      const groups = [
        ...(await chasqui.queues.list()).queues,
        ...(await chasqui.subscriptions.list()).subscriptions,
      ];
      return (
        groups.length === 8 &&
        groups.every(({ counts }) => counts.accepted > 0 && counts.accepted >= counts.acked)
      );
    });
    await body({ ...rig, chasqui, demo });
  });
}

interface Demo {
  readonly chasqui: Chasqui;
  readonly demo: ReturnType<typeof startCommandLine>;
}

test('the demo makes traffic until Ctrl-C and leaves nothing behind', () =>
  withDemo('demo', async ({ chasqui, demo }) => {
    await waitUntil(
      'something is received',
      async () => (await chasqui.queues.info('demo.orders')).counts.acked > 0,
    );
    demo.shell.interrupt();
    const { exitCode, err, out } = await demo.ended;
    assert.equal([exitCode, out], [130, '']);
    assert.match(err, /chasqui ui shows it.*A healthy shop.*Demo data removed/s);
    assert.equal(await everything(chasqui), []);
  }));

test('the demo devices leave their latest reports as JSON', () =>
  withDemo('demo', async ({ chasqui, demo }) => {
    const { messages } = await chasqui.topics.latest({ filter: 'demo.sensors/+/climate' });
    assert.equal(Object.keys(messages[0]!.payload as object), ['temperature', 'humidity']);
    demo.shell.interrupt();
    await demo.ended;
  }));

test('with --keep the demo data stays, and the next demo says how to delete it', () =>
  withDemo('demo --keep', async ({ chasqui, demo, run }) => {
    demo.shell.interrupt();
    const { exitCode, err } = await demo.ended;
    assert.is(exitCode, 130);
    assert.match(err, /Demo data kept/);
    const kept = await everything(chasqui);
    assert.is(kept.length, 11);
    assert.ok(kept.every((name) => name.startsWith('demo.')));

    const { error } = JSON.parse((await run('demo --json')).err);
    for (const command of error.message.match(/(?<=chasqui )\w+ rm [\w.]*\w/g)) {
      assert.is((await run(`${command} --yes`)).exitCode, 0, command);
    }
    assert.is((await run('demo --for 50ms')).exitCode, 0);
    assert.equal(await everything(chasqui), []);
  }));

test('the demo leaves a queue alone that has one of its names', () =>
  withCommands(async ({ run }) => {
    await run('queue create demo.orders');
    await run('queue send demo.orders --lines -', { stdin: '1\n2\n3\n' });

    const { exitCode, err } = await run('demo --for 1s');
    assert.is.not(exitCode, 0);
    assert.match(err, 'chasqui queue rm demo.orders');
    const { rows } = await run('queue ls');
    assert.equal(
      rows.map(({ counts }) => [counts.accepted, counts.ready]),
      [[3, 3]],
    );
  }));

test('the demo continues when one of its resources is deleted, and deletes no successor', () =>
  withDemo('demo', async ({ chasqui, demo }) => {
    await chasqui.queues.remove('demo.orders');
    await chasqui.subscriptions.remove('demo.alarms');
    const { accepted } = (await chasqui.queues.info('demo.thumbnails')).counts;
    await waitUntil('more is sent', async () => {
      const { counts } = await chasqui.queues.info('demo.thumbnails');
      return counts.accepted > accepted + 3;
    });
    await chasqui.topics.create({ name: 'other' });
    await chasqui.subscriptions.put('demo.alarms', { filter: 'other/#' });
    demo.shell.interrupt();
    assert.is((await demo.ended).exitCode, 130);
    assert.equal(await everything(chasqui), ['other', 'demo.alarms']);
  }));

test('with an MQTT address the devices are MQTT clients, and their token is revoked at the end', () =>
  withMqttNode({ store: 'memory:' }, async (node) => {
    const { accessToken } = await node.call('POST', '/sessions', {
      ...ana,
      password: String(ana.password),
    });
    await using chasqui = await connect({ nodes: node.url('http'), token: accessToken });
    await createDemoResources(chasqui, {});
    const stop = new AbortController();
    const traffic = runDemoTraffic(chasqui, stop.signal, {
      mqttAddress: node.url(),
      onScenarioLine: () => {},
    });
    await waitUntil('the dashboard gets the report of a device', async () => {
      const { clients } = await chasqui.clients.list();
      return (
        clients.length === 8 &&
        clients.some(({ received }) => received) &&
        clients.some(({ sent }) => sent)
      );
    }).finally(() => stop.abort());
    await traffic;
    assert.equal(await chasqui.tokens.list(), []);
  }));

test.run();
