import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { InspectionSchedule } from '../../../broker/core/diagnosis/incidents/inspection-schedule.ts';
import { LeaderSurvey } from '../../../broker/router/lists/leader-survey.ts';
import { errorLine } from '../../../proto/shared/diagnosis/error-pattern.ts';
import { type Chasqui, connect } from '../../client/client.ts';
import { withCommands } from '../../commands/test/with-commands.ts';
import { detailsOf, TestScreen, withScreen } from '../test/with-screen.ts';

const onTerminal = { terminal: { stdout: true } };

/** Rejects a third of 96 payments: those in the bad currency. */
async function pay(client: Chasqui, name: string, error: string, bad = 'JPY'): Promise<void> {
  await client.queues.create({ name });
  const queue = client.queue(name);
  await queue.send(
    Array.from({ length: 96 }, (_, n) => ({ payload: { currency: n % 3 ? 'EUR' : bad } })),
  );
  const messages = await queue.receiveBatch({ max: 96 });
  await Promise.all(messages.map((message, n) => (n % 3 ? message.ack() : message.reject(error))));
}

/** Keeps the node from recording findings in a slow run. The responses would use those instead. */
const stopRecording = () => mock.method(InspectionSchedule.prototype, 'isSurveyDue', () => false);

test.after.each(() => mock.restoreAll());

test('home shows a long error, its finding and its advice whole, also on a small screen', () => {
  const error = 'the payment provider has refused this charge and gives no usable reason '
    .repeat(2)
    .trim();
  const given = (client: Chasqui) =>
    pay(client, 'payments.europe.cards.settlement', error, 'Japanese yen');
  stopRecording();
  return withScreen({ given }, async (ui) => {
    for (const [width, height] of [
      [80, 24],
      [100, 30],
      [120, 40],
    ] as const) {
      assert.match(await ui.resize(width, height), /Queues.*Topics/s);
      await ui.until(/All 32/);
      const details = detailsOf(ui);
      assert.ok(details.includes(errorLine(error)), ui.text);
      assert.match(
        details,
        /All 32 have currency .?Japanese yen.?, but none of the \d+ that succeeded did\./,
        ui.text,
      );
      assert.match(
        details,
        'M redrives the 32 dead letters. First make the workers accept such messages.',
        ui.text,
      );
    }
  });
});

test('chasqui why gives each of the ten worst queues its own finding', () =>
  withCommands(async ({ run }) => {
    stopRecording();
    await using client = await connect({ context: 'ana' });
    const currencies = [...'ABCDEFGHIJK'].map((letter) => `XX${letter}`);
    await Promise.all(
      currencies.map((bad) => pay(client, `pay-${bad}`, 'amount is not valid', bad)),
    );
    const { out } = await run('why --by-cause', onTerminal);
    for (const bad of currencies.slice(0, 10)) {
      assert.match(out, `queue pay-${bad}: 32 dead letters.\n    All 32 have currency ${bad},`);
    }
    assert.match(out, 'and 1 more');
  }));

test('a culprit gives up its count if a message failed between two readings', () =>
  withCommands(async ({ run }) => {
    stopRecording();
    await using client = await connect({ context: 'ana' });
    await pay(client, 'pay', 'amount is not valid');
    // The first reading of each response counts one dead letter less than the comparison.
    const { ask } = LeaderSurvey.prototype;
    mock.method(
      LeaderSurvey.prototype,
      'ask',
      async function (this: LeaderSurvey, ...given: Parameters<typeof ask>) {
        const response = await ask.apply(this, given);
        return 'symptoms' in given[1]
          ? JSON.parse(JSON.stringify(response).replaceAll('"dead":32', '"dead":31'))
          : response;
      },
    );
    assert.is((await client.why()).causes[0]!.dead, 31);
    const [reason] = (await run('queue why pay')).rows;
    assert.equal(
      [reason.facts.dead, reason.sentence],
      [32, '32 dead letters: amount is not valid.'],
    );
    await using ui = new TestScreen(client);
    await ui.until(/currency JPY/);
    for (const text of [(await run('why', onTerminal)).out, detailsOf(ui)]) {
      assert.match(text, /31 dead letters\.\s+All sampled failures have currency JPY/);
      assert.not.match(text, /\b32 (dead|have)|redrive 32/);
    }
  }));

test('after HTTP 429, home names the rate and offers no retry', () => {
  const given = async (client: Chasqui) => {
    await client.queues.create({ name: 'sync', retryDelayMs: 600_000 });
    await client.queue('sync').send({ payload: 1 });
    const [message] = await client.queue('sync').receiveBatch({ max: 1 });
    await message!.nack({ error: 'HTTP 429' });
  };

  stopRecording();
  return withScreen({ given }, async (ui) => {
    await ui.until(/O sets a rate/);
    assert.not.match(ui.text, 'R retry');
    assert.match(await ui.press('R'), 'A retry would repeat the burst');
  });
});

test.run();
