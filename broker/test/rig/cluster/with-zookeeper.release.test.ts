import * as assert from 'uvu/assert';
import { missingPackage, testUnless } from '../test-unless.ts';
import { waitUntil } from '../wait-until.ts';
import { withZooKeeper, zookeeperPackages } from './with-zookeeper.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test('a standalone server responds, also after a kill and a restart', () =>
  withZooKeeper({}, async ({ servers }) => {
    const server = servers[0]!;
    assert.is(await server.mode(), 'standalone');
    await server.restart();
    assert.is(await server.ask('ruok'), 'imok');
  }));

test('an ensemble elects a new leader when its leader is killed or paused, and stops with the test', async () => {
  const pids: number[] = [];
  await withZooKeeper({ servers: 3 }, async (ensemble) => {
    for (const { pid } of ensemble.servers) {
      pids.push(pid);
    }
    assert.match(
      ensemble.url('/x'),
      /^zookeeper:\/\/127\.0\.0\.1:\d+,127\.0\.0\.1:\d+,127\.0\.0\.1:\d+\/x$/,
    );
    const first = await ensemble.leader();
    await first.kill();
    const second = await ensemble.leader();
    assert.is.not(second.id, first.id);
    await first.restart();
    second.pause();
    const others = ensemble.servers.filter((server) => server !== second);
    await waitUntil('one of the others leads', async () =>
      (await Promise.all(others.map((server) => server.mode()))).includes('leader'),
    );
    second.resume();
    await waitUntil('it follows', async () => (await second.mode()) === 'follower');
  });
  for (const pid of pids) {
    assert.throws(() => process.kill(pid, 0), /ESRCH/);
  }
});

test.run();
