import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { ConnectionWatchdog, type WatchedConnections } from './connection-watchdog.ts';

const never = () => new Promise<number>(() => {});
const responds = async () => 200;
const fails = (code: string) => () => Promise.reject(Object.assign(new Error(code), { code }));

/** A watch with short steps, and the counts of its calls. */
function watchOf(
  probeOld: WatchedConnections['probeOld'],
  probeNew: WatchedConnections['probeNew'],
) {
  const seen = { probes: 0, givenUp: 0, silent: 0 };
  const path: WatchedConnections = {
    probeOld(signal) {
      seen.probes += 1;
      return probeOld(signal);
    },
    probeNew,
    giveUp: () => seen.givenUp++,
    onSilent: () => seen.silent++,
    onProbeResponse() {},
  };
  return { seen, watch: new ConnectionWatchdog(path, 1) };
}

test('a long-poll is given up when an old connection is silent or reset, and new ones work', async () => {
  for (const probeOld of [never, fails('ECONNRESET')]) {
    const { seen, watch } = watchOf(probeOld, responds);
    const end = watch.addPoll();
    await waitUntil('it is given up', () => seen.givenUp > 0);
    end();
  }
});

test('a long-poll stays while its node responds, or is only closing connections', async () => {
  for (const probeOld of [responds, fails('ECONNREFUSED')]) {
    const { seen, watch } = watchOf(probeOld, responds);
    const end = watch.addPoll();
    await waitUntil('it was probed often', () => seen.probes > 5);
    end();
    assert.equal([seen.givenUp, seen.silent], [0, 0]);
  }
});

test('a frozen node is reported, but its calls are kept, and go on when it wakes', async () => {
  const woken = Promise.withResolvers<number>();
  let isFrozen = true;
  const { seen, watch } = watchOf(
    () => woken.promise,
    () => (isFrozen ? fails('ETIMEDOUT')() : responds()),
  );
  const socket = { isOpen: true, isWaiting: true, receivedCount: 0 };
  let isDead: boolean | undefined;
  void watch.findsDead(socket).then((found) => (isDead = found));
  const end = watch.addPoll();
  await waitUntil('the silence is reported often', () => seen.silent > 20);
  isFrozen = false;
  woken.resolve(200);
  socket.receivedCount += 1;
  socket.isWaiting = false;
  await waitUntil('it was probed again', () => seen.probes > 3);
  end();
  socket.isOpen = false;
  await waitUntil('the watch has ended', () => isDead !== undefined);
  assert.equal([isDead, seen.givenUp], [false, 0]);
});

test('a socket with open calls and no heartbeat is dead if new connections work', async () => {
  let isDead = false;
  const { watch } = watchOf(responds, responds);
  void watch
    .findsDead({ isOpen: true, isWaiting: true, receivedCount: 0 })
    .then((found) => (isDead = found));
  await waitUntil('it is found dead', () => isDead);
});

test.run();
