// Reads the key from the sentence on the screen, presses it, and checks that the named thing has
// happened. It does so wherever an advice is shown.

import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LeaderSurvey } from '../../../broker/router/lists/leader-survey.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { GroupOptions } from '../../../proto/options.ts';
import type { AdviceKeyName } from '../../../proto/shared/diagnosis/cause-definition.ts';
import type { GroupHealth } from '../../../proto/shared/diagnosis/groups/health-facts.ts';
import type { Chasqui } from '../../client/client.ts';
import { Groups } from '../../client/resources/groups.ts';
import { lineText } from '../terminal/styled-line.ts';
import { type TestScreen, withScreen } from '../test/with-screen.ts';
import { calmQueue, queueCases } from './test/cause-cases.ts';

interface Case {
  /** The words after the key. */
  readonly effect: string;
  stage(client: Chasqui): Promise<unknown>;
  /** The keys that answer the question or fill in the form. */
  readonly answer?: string;
  isDone(client: Chasqui, ui: TestScreen): Promise<boolean> | boolean;
  /** Whether the finding is harmless, so that only the view of the queue has it. */
  readonly isHarmless?: true;
}

const hourMs = 3_600_000;
const infoOf = (client: Chasqui) => client.queues.info('q');

/** Creates the queue with three messages, and receives `leased` of them. */
async function fill(client: Chasqui, options: Partial<GroupOptions> = {}, leased = 0) {
  await client.queues.create({ name: 'q', retryDelayMs: hourMs, leaseMs: hourMs, ...options });
  await client.queue('q').send([1, 2, 3].map((n) => ({ key: 'acme', payload: { n } })));
  return leased > 0 ? client.queue('q').receiveBatch({ max: leased }) : [];
}

/** Lets the rules judge these facts, where the real state would take minutes. */
const pretend = (health: Partial<GroupHealth>) =>
  mock.method(LeaderSurvey.prototype, 'health', () => ({ ...calmQueue, ...health }));

/** The case of an advice whose key opens the options at the field of `flag`. */
const option = (
  effect: string,
  flag: string,
  value: string,
  health: Partial<GroupHealth>,
): Case => ({
  effect,
  stage: async (client) => [await fill(client), pretend(health)],
  answer: `<ctrl-u>${value}`,
  isDone: (_, ui) => ui.text.includes(`queue update q ${flag} ${value}`),
});

const healthOf = (cause: string) => queueCases[cause]!.health;

const webhookDown = (error: string): Partial<GroupHealth> => ({
  symptoms: { webhookDown: { host: 'shop.example', error, since: calmQueue.now } },
});

const cases: Record<AdviceKeyName, readonly Case[]> = {
  redriveAll: [
    {
      effect: 'redrives the 3 dead letters',
      stage: async (client) =>
        Promise.all((await fill(client, {}, 3)).map((message) => message.reject('bad'))),
      answer: '<enter>',
      isDone: async (client) => (await infoOf(client)).counts.ready === 3,
    },
  ],
  retry: [
    {
      effect: 'retries the 3 failed messages',
      stage: async (client) =>
        Promise.all((await fill(client, {}, 3)).map((message) => message.nack({ error: 'bad' }))),
      isDone: async (client) => (await infoOf(client)).counts.ready === 3,
    },
    {
      effect: 'retries \\d+-\\d+ now',
      async stage(client) {
        const options = { ordered: 'key', lateAfterMs: 1, allowFailuresPercent: 100 } as const;
        const [blocker] = await fill(client, options, 1);
        await blocker!.nack({ error: 'bad' });
      },
      isDone: async (client) => (await infoOf(client)).counts.ready === 3,
    },
  ],
  resume: [
    {
      effect: 'resumes delivery',
      stage: async (client) => [
        await fill(client, { lateAfterMs: 1 }),
        await client.queues.pause('q'),
      ],
      isDone: async (client) => !(await infoOf(client)).paused,
    },
    {
      effect: 'ends the hold',
      async stage(client) {
        const [message] = await fill(client, { lateAfterMs: 1, maxHoldMs: hourMs }, 1);
        await message!.nack({ error: 'busy', temporary: true, hold: 'queue', delayMs: hourMs });
      },
      isDone: async (client) => (await client.queue('q').receiveBatch({ max: 1 })).length === 1,
    },
  ],
  release: [
    {
      effect: 'takes \\d+-\\d+ back from its worker',
      async stage(client) {
        const [message] = await fill(client, {}, 1);
        const { held } = healthOf('held_too_long').symptoms!;
        pretend({ symptoms: { held: { ...held!, message: message!.id } } });
      },
      answer: '<down><enter>',
      isDone: async (client) => (await infoOf(client)).counts.leased === 0,
    },
  ],
  postpone: [
    {
      effect: 'postpones these messages, to let the others through',
      async stage(client) {
        await fill(client);
        pretend(healthOf('falling_behind'));

        const flood = {
          kind: 'flood',
          state: 'ready',
          search: 'json.n:2',
          of: 3,
          sentence: 'Two.',
        };
        const { why } = Groups.prototype;
        mock.method(
          Groups.prototype,
          'why',
          async function (this: unknown, ...asked: Parameters<typeof why>) {
            return (await why.apply(this, asked)).map((one) => ({ ...one, findings: [flood] }));
          },
        );
      },
      answer: '<enter>',
      isDone: async (client) => (await infoOf(client)).postponed === 1,
    },
  ],
  undoPostpone: [
    {
      effect: 'makes them ready again',
      stage: async (client) => [await fill(client), await client.queue('q').postpone('json.n:2')],
      isDone: async (client) => (await infoOf(client)).counts.ready === 3,
      isHarmless: true,
    },
  ],
  options: [
    option('raises the limit', '--max-length', '99', healthOf('full')),
    option('raises the lease', '--lease', '99s', healthOf('lease_too_short')),
    option('raises the rate', '--rate', '9/s', healthOf('rate_limited')),
    option('raises the limit per key', '--max-leased-per-key', '9', healthOf('key_at_limit')),
    option('raises the time to live', '--ttl', '9h', healthOf('expiring')),
    option('raises the rate per key', '--rate-per-key', '9/s', healthOf('key_rate_limited')),
    option(
      'shortens the period of the rate per key',
      '--rate-per-key',
      '9/m',
      healthOf('key_rates_cut'),
    ),
    option('shortens the dedup window', '--dedup-window', '9s', healthOf('dedup_full')),
    option('shortens the time of results', '--keep-results', '9s', healthOf('results_cut')),
    option('sets the URL again', '--webhook', 'https://a.example', healthOf('webhook_stopped')),
    option('sets the new URL', '--webhook', 'https://a.example', webhookDown('HTTP 308')),
    option('sets a rate', '--rate', '9/s', webhookDown('HTTP 429')),
    option('raises --max-leased', '--max-leased', '9', {
      ...healthOf('falling_behind'),
      symptoms: { limit: 'maxLeased', maxLeased: 4 },
    }),
    option('chooses another queue for them', '--dead-to', 'other', {
      symptoms: { notMoved: { target: 'gone', reason: 'queue_not_found' } },
    }),
  ],
  4: [
    {
      effect: 'shows the nodes',
      stage: async (client) => [await fill(client), pretend(healthOf('no_leader'))],
      isDone: (_, ui) => ui.text.includes('[4 cluster]'),
      isHarmless: true,
    },
  ],
};

const views = { home: '0', 'the view of queues': '1', 'the map': '0F' };

/** The words of all panes, without their line breaks. */
const wordsOf = ({ frame }: TestScreen): string =>
  frame.picture.panes
    .flatMap(({ lines }) => lines.map(lineText))
    .join(' ')
    .replace(/ +/g, ' ');

test.after.each(() => mock.restoreAll());

for (const { effect, stage, answer, isDone, isHarmless } of Object.values(cases).flat()) {
  const shown = isHarmless ? { 'the view of queues': '1' } : views;

  for (const [view, keys] of Object.entries(shown)) {
    test(`in ${view}, the key that "${effect}" does so`, () =>
      withScreen({ given: stage }, async (ui, client) => {
        await ui.resize(100, 30);
        await ui.press(keys);
        const sentence = new RegExp(`(?<= )(\\S) ${effect}\\.`);
        const seen = () => ui.text;
        const key = await waitUntil(`${sentence}`, () => sentence.exec(wordsOf(ui))?.[1] ?? false, {
          seen,
        });
        assert.not.ok(await isDone(client, ui));

        await ui.press(key);
        await ui.press(answer ?? '');
        await waitUntil(`the key ${effect}`, () => isDone(client, ui), { seen });
      }));
  }
}

test('the form of O repeats the address of a redirect, and does not call the outage normal', () => {
  const { webhookDown: outage } = webhookDown('HTTP 308').symptoms!;
  const { retrying, symptoms } = healthOf('failing');
  const redirect = { ...outage!, location: 'https://new.example/in' };
  const given = async (client: Chasqui) => {
    await fill(client);
    pretend({ retrying: retrying!, symptoms: { ...symptoms, webhookDown: redirect } });
  };

  return withScreen({ given }, async (ui) => {
    await ui.resize(80, 24);
    await ui.until(/O sets the new URL/);
    assert.match(await ui.press('O'), /Options of q.*https:\/\/new\.example\/in.*Webhook +┃/s);
    assert.not.match(ui.text, /normal/);
  });
});

test.run();
