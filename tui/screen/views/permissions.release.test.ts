import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Permission, permissions } from '../../../proto/access-table.ts';
import { type Chasqui, connect } from '../../client/client.ts';
import { withNodeAndClient } from '../../client/test/with-node.ts';
import { lineText } from '../terminal/styled-line.ts';
import { TestScreen } from '../test/with-screen.ts';

/**
 * The private queue, topic and subscription. Their payloads and errors begin with their names in
 * capitals.
 */
const things = ['vault', 'diary', 'spy'] as const;
type Granted = Readonly<Record<(typeof things)[number], readonly Permission[]>>;

/** Gives a queue or subscription a dead letter and messages that wait for a retry. */
async function fail(group: ReturnType<Chasqui['queue' | 'subscription']>): Promise<void> {
  const error = `${group.name.toUpperCase()}err`;
  const [first, ...others] = await group.receiveBatch({ max: 3, waitMs: 5_000 });
  await first!.reject(error);
  for (const message of others) {
    await message.nack({ error });
  }
}

async function createSecrets(admin: Chasqui): Promise<void> {
  const options = { private: true, retryDelayMs: 3_600_000 };
  await admin.queues.create({ name: 'open' });
  await admin.queues.create({ name: 'vault', ...options });
  await admin.schedules.create('vault-cron', {
    queue: 'vault',
    cron: '0 0 29 2 *',
    message: { payload: 'VAULTpay' },
  });
  await admin.topics.create({ name: 'diary', private: true, partitions: 1 });
  await admin.subscriptions.put('spy', { filter: 'diary/#', ...options });
  await admin.subscriptions.put('all', { filter: '#' });
  await sendSecrets(admin);
  await fail(admin.queue('vault'));
  await fail(admin.subscription('spy'));
}

async function sendSecrets(admin: Chasqui): Promise<void> {
  await admin.queue('vault').send(Array(3).fill({ payload: 'VAULTpay' }));
  for (const path of ['a', 'b', 'c']) {
    await admin.topic('diary').publish(path, { payload: 'DIARYpay' });
  }
}

/**
 * The texts that a user with these permissions must not see. A subscription's filter names its
 * topic.
 */
function secretsFrom({ vault, diary, spy }: Granted): string[] {
  const mayRead = (given: readonly Permission[]) =>
    given.includes('consume') || given.includes('watch');
  const texts = {
    vault: vault.length === 0,
    diary: diary.length + spy.length === 0,
    spy: spy.length === 0,
    VAULTpay: !mayRead(vault),
    DIARYpay: !mayRead(diary) && !mayRead(spy),
    VAULTerr: !vault.includes('consume'),
    SPYerr: !spy.includes('consume'),
  };
  return Object.entries(texts).flatMap(([text, isSecret]) => (isSecret ? text : []));
}

/**
 * Visits home and the map with the cursor in each pane, and returns all that was drawn or spoken.
 */
async function visitAllViews(client: Chasqui, meanwhile: () => Promise<void>): Promise<string> {
  await using ui = new TestScreen(client, { view: 'home' });
  const seen = new Set<string>();
  const update = ui.session.update.bind(ui.session);
  ui.session.update = () => {
    update();
    seen.add(ui.frame.rows.map(lineText).join('\n')).add(ui.frame.spoken());
  };
  await ui.resize(200, 60);
  await meanwhile();
  await ui.press('<ctrl-r>');
  for (const _ of ui.screen.focusable()) {
    for (const key of ['j', 'j', '<tab>']) {
      await ui.press(key);
    }
  }
  for (const key of 'Fgjjj') {
    await ui.press(key);
  }
  await ui.resize(80, 24);
  await ui.press('0');
  return [...seen].join('\n');
}

test('whatever permissions a user has, home and the map show no name, payload or error that the user may not see', () =>
  withNodeAndClient(async (admin, node) => {
    await createSecrets(admin);
    const visit = (client: Chasqui) => visitAllViews(client, () => sendSecrets(admin));
    const none = { vault: [], diary: [], spy: [] };
    const byAdmin = await visit(admin);
    // The admin sees the secrets, so the same keys would find them for another user.
    for (const text of secretsFrom(none)) {
      assert.match(byAdmin, text);
    }
    await using eve = await connect({ nodes: node.url, token: await node.tokenOf('eve') });
    const some = fc.subarray([...permissions], { maxLength: 2 });
    const property = fc.property(
      fc.record({ vault: some, diary: some, spy: some }),
      async (granted: Granted) => {
        const given = things.filter((name) => granted[name].length > 0);
        for (const name of given) {
          await admin.grants.put('eve', name, [...granted[name]]);
        }
        const seen = await visit(eve);
        for (const name of given) {
          await admin.grants.remove('eve', name);
        }
        for (const name of ['open', ...given]) {
          assert.ok(seen.includes(name), `${name} is missing`);
        }
        for (const text of secretsFrom(granted)) {
          assert.not.ok(seen.includes(text), `${text} is shown`);
        }
      },
    );
    const blind = {
      vault: ['publish', 'admin'],
      diary: ['publish'],
      spy: ['admin'],
    } satisfies Granted;
    await fc.assert(property, { numRuns: 6, examples: [[none], [blind]], endOnFailure: true });
  }));

test.run();
