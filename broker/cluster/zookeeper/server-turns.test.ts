import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ServerTurns } from './server-turns.ts';

const servers = ['a', 'b', 'c'].map((host) => ({ host, port: 2181 }));

test('servers are tried in turn, starting at a random one', () => {
  const turns = new ServerTurns(servers, () => 0.5);
  assert.equal(
    Array.from({ length: 5 }, () => turns.next().host),
    ['b', 'c', 'a', 'b', 'c'],
  );
});

test('the pause is longer after all servers have failed, and short again after a success', () => {
  const turns = new ServerTurns(servers, () => 0.5);
  const pauses = Array.from({ length: 6 }, () => {
    turns.next();
    return turns.pauseMs();
  });
  const [next, , round] = pauses;
  assert.ok(round! > next!);
  assert.equal(pauses, [next, next, round, next, next, round]);
  turns.next();
  turns.next();
  turns.succeeded();
  turns.next();
  assert.is(turns.pauseMs(), next);
});

test.run();
