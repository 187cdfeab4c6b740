import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OverviewService } from '../../../broker/router/lists/overview-service.ts';
import type { Chasqui, Incident } from '../../client/client.ts';
import { inTimeZone } from '../test/in-time-zone.ts';
import { withScreen } from '../test/with-screen.ts';

const flood: Incident = {
  kind: 'late',
  since: '2020-01-31T03:02:10Z',
  until: '2020-01-31T03:41:00Z',
  examinedAt: '2020-01-31T03:05:00Z',
  worstWaitMs: 360_000,
  sentence: 'Late by up to 6m: more arrivals.',
  summary: 'a flood with project 88213',
  facts: {},
  findings: [
    {
      kind: 'flood',
      state: 'ready',
      of: 9,
      isSample: false,
      sentence: '96% of the waiting messages have project 88213.',
    },
  ],
};
const outage: Incident = {
  kind: 'failing',
  since: '2020-01-30T23:50:00Z',
  until: '2020-01-31T00:20:00Z',
  examinedAt: '2020-01-30T23:51:00Z',
  sentence: 'Messages failed.',
  summary: 'smtp \u001b[2J421',
  facts: {},
};

async function given(client: Chasqui): Promise<void> {
  await client.queues.create({ name: 'builds' });
  await client.queues.create({ name: 'mail' });
  const incidents = [
    { ...flood, group: { kind: 'queue', name: 'builds' } },
    { ...outage, group: { kind: 'queue', name: 'mail' } },
  ];
  const all = { incidents, total: 2, missingPartitions: 0 };
  mock.method(OverviewService.prototype, 'brokerIncidents', async () => all);
  mock.method(OverviewService.prototype, 'incidents', async (...[, , name]: unknown[]) =>
    name === 'builds' ? [flood] : [outage],
  );
}

test.after.each(() => mock.restoreAll());

test('I lists all incidents, and Enter goes to the queue, whose verdict has the last one', async () => {
  using _ = inTimeZone('UTC');
  await withScreen({ given }, async (ui) => {
    await ui.resize(80, 24);
    assert.not.match(await ui.press('I'), '\u001b');
    assert.match(ui.text, /builds +late +a flood with project 88213.*mail +failing +smtp/s);
    assert.match(ui.text, /As seen at 2020-01-31 03:05:.*96% of the waiting/s);

    assert.match(await ui.press('j<enter>'), /0 leased.*It was failing from 2020-01-30 23:50/s);
    assert.match(await ui.press('I'), 'Incidents of mail');
    assert.not.match(ui.text, 'builds');
    assert.match(await ui.press('I'), 'builds');
    assert.match(await ui.press('<escape>'), '0 ready, 0 leased');
  });
});

test('the list of incidents looks as recorded', () =>
  withScreen({ given, isSteady: true }, async (ui) => {
    await ui.press('I');
    await ui.expectFrames('incidents', ['80x24']);
  }));

test.run();
