import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { createPingResponder } from './web-socket-ping-responder.ts';

test('a client that does not read gets 16 pongs, and the pong of its latest ping when it reads again', () => {
  const pongs: string[] = [];
  const unsent: (() => void)[] = [];
  const respond = createPingResponder((data, done) => {
    pongs.push(String(data));
    unsent.push(done);
  });
  for (let ping = 1; ping <= 1_000; ping++) {
    respond(Buffer.from(String(ping)));
  }
  assert.is(pongs.length, 16);
  for (const done of unsent) {
    done();
  }
  assert.equal(pongs.slice(15), ['16', '1000']);
});

test.run();
