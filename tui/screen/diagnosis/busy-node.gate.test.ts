import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LeaderSurvey } from '../../../broker/router/lists/leader-survey.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { type Chasqui, ChasquiError } from '../../client/client.ts';
import { Groups } from '../../client/resources/groups.ts';
import { type TestScreen, withScreen } from '../test/with-screen.ts';
import { calmQueue, queueCases } from './test/cause-cases.ts';

const timeOut = () => Promise.reject(new ChasquiError('timed_out'));

async function fallBehind(client: Chasqui): Promise<void> {
  await client.queues.create({ name: 'builds' });
  await client.queue('builds').send({ payload: 1 });
  const health = () => ({ ...calmQueue, ...queueCases.falling_behind!.health });
  mock.method(LeaderSurvey.prototype, 'health', health);
}

/** The words of the panes, without their borders and line breaks. */
const wordsOf = ({ frame }: TestScreen): string =>
  frame.picture.panes
    .flatMap(({ lines }) => lines.map((line) => line.map(({ text }) => text).join('')))
    .join(' ')
    .replace(/ +/g, ' ');

/** Waits for words, also while the screen still loads. */
const untilShown = (ui: TestScreen, words: string) =>
  waitUntil(`the screen shows ${words}`, () => wordsOf(ui).includes(words), {
    seen: () => ui.text,
  });

test.after.each(() => mock.restoreAll());

for (const view of ['home', 'queues']) {
  test(`${view} advises no more consumers while a comparison is open or has timed out`, () =>
    withScreen({ view }, async (ui, client) => {
      const comparison = Promise.withResolvers<void>();
      const { why } = Groups.prototype;
      mock.method(
        Groups.prototype,
        'why',
        function (this: Groups<unknown>, ...asked: Parameters<typeof why>) {
          return asked[1]?.compare ? comparison.promise.then(timeOut) : why.apply(this, asked);
        },
      );
      await fallBehind(client);
      await untilShown(ui, 'The messages are still being compared.');
      assert.not.match(wordsOf(ui), /add consumers/i);

      comparison.resolve();
      await untilShown(ui, 'The node was too slow to compare the messages.');
      assert.not.match(wordsOf(ui), /add consumers/i);
    }));
}

test('home asks for the record of an incident, and shows the age of its finding', () => {
  const given = async (client: Chasqui) => {
    await fallBehind(client);
    const findings = [{ kind: 'alike', sentence: 'All jobs are slower.' }];
    const examinedAt = new Date(Date.now() - 7_230_000).toISOString();
    const { why } = Groups.prototype;
    mock.method(
      Groups.prototype,
      'why',
      async function (this: Groups<unknown>, ...asked: Parameters<typeof why>) {
        const reasons = await why.apply(this, asked);
        return asked[1]?.recorded
          ? reasons.map((reason) => ({ ...reason, examinedAt, findings }))
          : reasons;
      },
    );
  };
  return withScreen({ given }, async (ui) => void (await ui.until(/This finding is 2h old/)));
});

test('home shows the troubled queues although the list of causes has never come', () => {
  const given = async (client: Chasqui) => {
    await fallBehind(client);
    mock.method(client, 'why', timeOut);
  };
  return withScreen({ given }, async (ui) => {
    assert.not.match(await ui.until(/! Falling behind +builds.*in 40\/s/s), 'in time');
  });
});

test('a key works on the list of causes that has replaced its stand-in', () => {
  let isSlow = true;
  const given = async (client: Chasqui) => {
    for (const name of ['a.mail', 'b.mail']) {
      await client.queues.create({ name, retryDelayMs: 600_000 });
      await client.queue(name).send({ payload: 1 });
      const [message] = await client.queue(name).receiveBatch();
      await message!.nack({ error: 'smtp 421' });
    }

    const why = client.why.bind(client);
    mock.method(client, 'why', (...asked: Parameters<typeof why>) =>
      isSlow ? timeOut() : why(...asked),
    );
  };
  return withScreen({ given }, async (ui) => {
    await ui.until(/▸ ✖ a\.mail +Failing .*R retry now/s);
    isSlow = false;
    await ui.until(/Failing: smtp 421/);
    assert.not.match(await ui.press('R'), 'The cursor has moved');
  });
});

test('a new screen selects the worst incident, although its stand-in lacked that one', () => {
  let isSlow = true;
  const given = async (client: Chasqui) => {
    await client.queues.create({ name: 'waiting', lateAfterMs: 1 });
    await client.queue('waiting').send({ payload: 1 });

    const why = client.why.bind(client);
    mock.method(client, 'why', (...asked: Parameters<typeof why>) =>
      isSlow ? timeOut() : why(...asked),
    );
  };
  return withScreen({ given }, async (ui, client) => {
    await ui.until(/▸ ! Late: no consumers +waiting/);
    await ui.withPollsPaused(async () => {
      await client.queues.create({ name: 'full', maxLength: 1 });
      await client.queue('full').send({ payload: 1 });
      mock.method(client.queues, 'list', timeOut);
      isSlow = false;
    });
    assert.match(await ui.until(/2 incidents/), /▸ ✖ full .* 1 of 2 /s);
  });
});

test('home keeps its last causes when the list times out, and says that they are old', () =>
  withScreen({ given: fallBehind }, async (ui, client) => {
    await ui.until(/! Falling behind/);
    mock.method(client, 'why', timeOut);
    await ui.until(/! Falling behind.*not current/);
  }));

test.run();
