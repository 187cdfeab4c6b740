import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { RoundRobinServers } from './round-robin-servers.ts';

const servers = ['a', 'b', 'c'].map((host) => ({ host, port: 2181 }));

test('servers are tried round robin, starting at a random one', () => {
  const roundRobin = new RoundRobinServers(servers, () => 0.5);
  assert.equal(
    Array.from({ length: 5 }, () => roundRobin.next().host),
    ['b', 'c', 'a', 'b', 'c'],
  );
});

test('the delay is longer after all servers have failed, and short again after a success', () => {
  const roundRobin = new RoundRobinServers(servers, () => 0.5);
  const delays = Array.from({ length: 6 }, () => {
    roundRobin.next();
    return roundRobin.delayMs();
  });
  const [next, , round] = delays;
  assert.ok(round! > next!);
  assert.equal(delays, [next, next, round, next, next, round]);
  roundRobin.next();
  roundRobin.next();
  roundRobin.succeeded();
  roundRobin.next();
  assert.is(roundRobin.delayMs(), next);
});

test.run();
