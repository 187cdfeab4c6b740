import { once } from 'node:events';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { withEcho } from './relay.ts';

test('a relay delays each round trip, and counts those in a row', () =>
  withEcho(async (socket, relay) => {
    relay.delay(10);

    for (let trips = 1; trips <= 3; trips++) {
      const since = performance.now();
      socket.write('x');
      await once(socket, 'data');
      assert.ok(performance.now() - since >= 10);
      assert.is(relay.roundTrips(), trips);
    }
  }));

test('a relay keeps the order of the bytes', () =>
  withEcho(async (socket, relay) => {
    const sent = Array.from({ length: 100_000 }, (_, index) => index).join();
    let received = '';
    socket.on('data', (chunk) => (received += chunk));
    relay.delay(1);

    socket.write(sent);

    await waitUntil('all bytes are back', () => received.length === sent.length);
    assert.ok(received === sent);
  }));

test.run();
