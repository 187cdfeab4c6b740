import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sendStats, slownessOf, undisturbed } from './neighbour.ts';

const sent = (at: number, ms: number) => ({ at, ms, isConfirmed: true });

test('sends that an interruption delayed, directly or indirectly, do not count', () => {
  const sends = [
    sent(0, 5),
    sent(100, 5),
    sent(200, 900),
    sent(300, 800),
    sent(1_050, 60),
    sent(1_200, 5),
  ];
  const interruption = { from: 150, to: 1_000 };
  assert.equal(undisturbed(sends, [interruption]), [sent(0, 5), sent(100, 5), sent(1_200, 5)]);
});

test('a neighbour that waits for seconds is called slow', () => {
  const quick = Array.from({ length: 98 }, (_, at) => sent(at, 10));
  assert.is(slownessOf(sendStats(quick)), undefined);
  assert.match(slownessOf(sendStats([...quick, sent(98, 9_000), sent(99, 9_000)]))!, /9000 ms/);
});

test.run();
