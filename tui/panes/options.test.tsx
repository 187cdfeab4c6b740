import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { holdBackMs } from '../state/job.ts';
import { atBothSizes } from './test/at-both-sizes.ts';
import { enter, escapeKey } from './test/keystrokes.ts';
import { withScreen } from './test/with-screen.tsx';

const size = { columns: 120, rows: 40 } as const;
const clearLine = '\u0015';

test('options begin with what is set, and only what was changed is sent', () =>
  withScreen(
    { ...size, given: (broker) => broker.addQueue('orders', { leaseMs: 90_000 }) },
    async ({ broker, frame, type }) => {
      await type('O');
      assert.match(frame(), /Options of orders[\s\S]*1m30s[\s\S]* 5 [\s\S]* 0 /);
      await type(enter);
      assert.match(frame(), /Nothing is different/);
      await type(`\t${clearLine}many${enter}`);
      assert.match(frame(), /"many" is not a whole number from 1 to 1000/);
      await type(`${clearLine}9${enter}`);
      assert.match(
        frame(),
        /✔ Changed the options of the queue orders\. .*chasqui queue update orders --max-attempts 9/,
      );
      assert.match(frame(), /lease 1m30s · 9 attempts/);
      assert.is(broker.queues.get('orders')!.maxAttempts, 9);
    },
  ));

test(
  'a form with many options fits, and says what each is',
  atBothSizes(
    'options',
    (broker) => broker.addQueue('orders', { maxBytes: 1024 ** 3 }),
    async ({ broker, frame: shown, type }, frame) => {
      await type(`O${'\t'.repeat(7)}`);
      frame();
      await type(' \tyes');
      frame('-chosen');
      await type(enter);
      assert.match(shown(), /✔ Changed the options of the queue orders/);
      const { maxBytes, overflow, private: isPrivate } = broker.queues.get('orders')!;
      assert.equal([maxBytes, overflow, isPrivate], [1024 ** 3, 'drop-oldest', true]);
    },
  ),
);

test('a message is sent with headers, a time to live and a dedup id, and not twice', () =>
  withScreen(
    { columns: 80, rows: 24, given: (broker) => broker.addQueue('orders') },
    async ({ broker, frame, type }) => {
      const written = 'p{"n":1}\t\t\t1h\ttrace=a\u001b\rtenant=eu\t\torder-7';
      await type(written);
      assert.match(
        frame(),
        /Headers +│ trace=a +│[\s\S]*│ tenant=eu[\s\S]*chasqui queue send orders --ttl 1h --header/,
      );
      await type(enter);
      assert.match(frame(), /✔ Sent 7-1 to orders/);
      assert.equal(broker.lastSent?.headers, { trace: 'a', tenant: 'eu' });
      assert.equal([broker.lastSent?.ttlMs, broker.lastSent?.dedupId], [3_600_000, 'order-7']);
      await type(`${written}${enter}`);
      assert.match(frame(), /• Nothing was added: 7-1 has the dedup id order-7 already/);
      assert.is(broker.queues.get('orders')!.messages.length, 1);
    },
  ));

test('a topic keeps its messages for another time', () =>
  withScreen({ ...size, given: (broker) => broker.addTopic('shop') }, async ({ broker, frame, type }) => {
    await type('2O');
    assert.match(frame(), /Options of shop[\s\S]* 7d /);
    await type(`${clearLine}1d${enter}`);
    assert.match(frame(), /✔ Changed the options of the topic shop\. .*chasqui topic update shop --retention 1d/);
    assert.is(broker.topicsByName.get('shop')!.retentionMs, 86_400_000);
  }));

test('a subscription is moved after a question, and for a while that can be taken back', () =>
  withScreen(
    { ...size, given: (broker) => broker.addSubscription('audit', '#') },
    async ({ broker, frame, pass, type }) => {
      const sought = (): number => broker.calls.filter((call) => call === 'seek audit earliest').length;
      await type(`3Ssomewhere${enter}`);
      assert.match(frame(), /"somewhere" is no start/);
      await type(`${clearLine}earliest${enter}`);
      assert.match(frame(), /Move the subscription audit\?[\s\S]*chasqui sub seek audit --to earliest/);
      await type(escapeKey);
      await type(`Searliest${enter}yu`);
      await pass(holdBackMs);
      assert.is(sought(), 0);
      await type(`Searliest${enter}y`);
      await pass(holdBackMs);
      assert.is(sought(), 1);
      assert.match(frame(), /✔ Moved audit: 2 messages passed over, 3 delivered again/);
    },
  ));

test('a description is shown escaped in the list and the details, and can be changed in the form', () =>
  withScreen(
    { ...size, given: (broker) => broker.addQueue('orders', { description: 'Paid\u001b[2J' }) },
    async ({ broker, frame, type }) => {
      assert.is(frame().match(/Paid␛\[2J/g)?.length, 2);
      await type(`O${'\t'.repeat(9)}${clearLine}New orders${enter}`);
      assert.match(frame(), /chasqui queue update orders --description 'New orders'/);
      assert.is(broker.queues.get('orders')!.description, 'New orders');
    },
  ));

test.run();
