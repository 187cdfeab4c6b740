import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../../broker/test/rig/wait-until.ts';
import { type LocalZooKeeper, superviseZooKeeper } from './start-zookeeper.ts';

class Server implements LocalZooKeeper {
  readonly address = '127.0.0.1:2181';
  readonly data = '/data';
  readonly #end = Promise.withResolvers<void>();
  readonly pid = 1;
  hasEnded = false;
  readonly endSignal = undefined;
  readonly ended = this.#end.promise;
  readonly release = async () => {};
  readonly stop = async () => this.end();
  readonly endReason = (): string => 'why';

  end(): void {
    this.hasEnded = true;
    this.#end.resolve();
  }
}

/** Supervises a fake ZooKeeper. Records every started server and every note. */
function keep(startAgain?: () => Promise<LocalZooKeeper>) {
  const servers = [new Server()];
  const reported: string[] = [];
  const next = async (): Promise<LocalZooKeeper> => {
    servers.push(new Server());
    return servers.at(-1)!;
  };
  const kept = superviseZooKeeper(servers[0]!, {
    startAgain: startAgain ?? next,
    report: (text) => void reported.push(text),
  });
  return { kept, servers, reported };
}

test('ZooKeeper is restarted after a crash, but not after a stop', async () => {
  const { kept, servers, reported } = keep();
  servers[0]!.end();
  await waitUntil('it serves again', () => reported.length === 2);
  assert.equal(reported, [
    'ZooKeeper is down and will restart; the nodes continue: why',
    'ZooKeeper serves again at 127.0.0.1:2181',
  ]);
  await kept.stop();
  assert.equal(
    servers.map(({ hasEnded }) => hasEnded),
    [true, true],
  );
  assert.is(reported.length, 2);
});

test('restarts end with a note if ZooKeeper cannot start or keeps crashing', async () => {
  const refused = keep(() => Promise.reject(new Error('no port')));
  refused.servers[0]!.end();
  await waitUntil('it is given up', () => refused.reported.length === 2);
  assert.match(refused.reported[1]!, /^ZooKeeper stays down, .*: no port$/);
  await refused.kept.stop();

  const { kept, servers, reported } = keep();
  await waitUntil('it is given up', () => {
    servers.at(-1)!.end();
    return reported.some((text) => text.startsWith('ZooKeeper stays down'));
  });
  assert.is(servers.length, 6);
  await kept.stop();
});

test('a stop also ends a ZooKeeper that is just restarting', async () => {
  const starting = Promise.withResolvers<LocalZooKeeper>();
  const { kept, servers, reported } = keep(() => starting.promise);
  servers[0]!.end();
  await waitUntil('it is being started', () => reported.length === 1);
  const stopped = kept.stop();
  const late = new Server();
  starting.resolve(late);
  await stopped;
  assert.ok(late.hasEnded);
});

test.run();
