import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LeaderSurvey } from '../../../broker/router/lists/leader-survey.ts';
import type { WaitFinding } from '../../../proto/shared/diagnosis/comparison/wait-findings.ts';
import type { Chasqui } from '../../client/client.ts';
import { Groups } from '../../client/resources/groups.ts';
import { detailsOf, withScreen } from '../test/with-screen.ts';
import { calmQueue, queueCases } from './test/cause-cases.ts';

const search = 'json.project:88213';
const flood: WaitFinding = {
  kind: 'flood',
  state: 'ready',
  search,
  of: 5,
  isSample: false,
  sentence: 'A flood.',
};
const slow: WaitFinding = {
  ...flood,
  kind: 'slow',
  search: 'name:"Big one"',
  slots: 8,
  sentence: 'Slow.',
};

test.after.each(() => mock.restoreAll());

/** Creates a queue that is falling behind, with these findings. */
const lateWith = (findings: WaitFinding[]) => async (client: Chasqui) => {
  await client.queues.create({ name: 'builds' });
  await client
    .queue('builds')
    .send([88213, 88213, 88213, 7].map((project) => ({ payload: { project } })));
  mock.method(LeaderSurvey.prototype, 'health', () => ({
    ...calmQueue,
    ...queueCases.falling_behind!.health,
  }));
  const { why } = Groups.prototype;
  mock.method(
    Groups.prototype,
    'why',
    async function (this: Groups<unknown>, ...asked: Parameters<typeof why>) {
      return (await why.apply(this, asked)).map((reason) => ({
        ...reason,
        findings,
      }));
    },
  );
};

test('on home, P postpones all culprits, and shows the counts and the undo', () => {
  const given = lateWith([flood, slow]);
  return withScreen({ given }, async (ui, client) => {
    await ui.resize(80, 24);
    await ui.until(/A flood.*P postpone/s);
    await ui.press('P');
    await ui.until(/3 of 4 waiting messages match/);
    await ui.press('<enter>');
    await ui.until(/3 postponed.*--postponed/s);
    const { rule } = await client.queue('builds').postponement();
    assert.equal(rule, { ...rule, search, or: [slow.search], whenIdle: true, maxLeased: 4 });
    mock.restoreAll();
    await ui.press('1');
    await ui.until(/A undo postpone/);
    await ui.press('A');
    await ui.until(/ready now/);
    assert.equal(await client.queue('builds').postponement(), { postponed: 0, ready: 4 });
  });
});

/** The keys that reach the queue: home's incidents and queues, its view, its messages, the map. */
const keysToViews = ['0', '0<tab>', '1', '1<enter>', '0F'];

test('P takes the same offer in every view, and : still opens the form', () =>
  withScreen({ given: lateWith([flood]) }, async (ui) => {
    await ui.resize(100, 24);
    await ui.until(/P postpones these messages/);
    for (const keys of keysToViews) {
      await ui.press(keys);
      assert.match(await ui.press('P'), /3 of 4 waiting.*json.project:88213 --when-idle/s, keys);
      await ui.press('<escape>');
    }
    assert.match(await ui.press('1:queue postpone<enter>'), 'Postpone messages of builds');
  }));

/** Fails one message of each of five keys. Further messages wait behind the first key's. */
const failWith = (error: string, allowFailuresPercent: number) => async (client: Chasqui) => {
  const options = { retryDelayMs: 600_000, lateAfterMs: 1, maxAttempts: 9, allowFailuresPercent };
  await client.queues.create({ name: 'steps', ordered: 'key', ...options });
  await client.queue('steps').send(Array.from('aabcde', (key) => ({ key, payload: 1 })));
  for (const message of await client.queue('steps').receiveBatch({ max: 5 })) {
    await message.nack({ error });
  }
};

test('R retries only the message that blocks a key in every view', () =>
  withScreen({ given: failWith('no', 100) }, async (ui, client) => {
    await ui.resize(100, 24);
    for (const keys of keysToViews) {
      await ui.press(`<ctrl-r>${keys}`);
      assert.match(await ui.press('R'), '1 message ready now', keys);
      assert.is((await client.queues.info('steps')).retrying, 4);

      const [blocker] = await client.queue('steps').receiveBatch({ max: 1 });
      await blocker!.nack({ error: 'no' });
    }
  }));

test('after HTTP 429, R is refused and O opens at the rate in every view', () =>
  withScreen({ given: failWith('HTTP 429', 0) }, async (ui) => {
    await ui.resize(100, 24);
    for (const keys of keysToViews) {
      await ui.press(keys);
      assert.match(await ui.press('R'), 'A retry would repeat the burst', keys);
      assert.match(await ui.press('O5/s'), 'queue update steps --rate 5/s', keys);
      await ui.press('<escape>');
    }
  }));

test('on home, a starving priority is named, and P offers nothing', () => {
  const starvation: WaitFinding = {
    ...flood,
    kind: 'priority',
    search: 'priority:0',
    sentence: 'Urgent jobs.',
  };
  return withScreen({ given: lateWith([starvation, flood]) }, async (ui) => {
    await ui.resize(200, 40);
    await ui.until(/Urgent jobs.*own\s+queue/s);
    assert.not.match(detailsOf(ui), /P postpone/);
  });
});

test.run();
