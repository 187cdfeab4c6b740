import { Duplex } from 'node:stream';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { nextTick } from '../../tui/client/transport/timers.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { CalleeStream } from './callee-stream.ts';
import { CallFrame } from './peer-messages.ts';
import { peerSettings } from './peer-settings.ts';

test('a callee starts no calls while too many responses wait for a frozen caller', async () => {
  const thawed = Promise.withResolvers<void>();
  const stream = new Duplex({
    objectMode: true,
    read: () => {},
    write: (_frame, _encoding, taken) => void thawed.promise.then(() => taken()),
  });
  let started = 0;
  const handle = async () => {
    started += 1;
    return new Uint8Array(100_000);
  };
  new CalleeStream(
    stream,
    { isAdmitted: () => true, handle },
    { ...peerSettings, bufferedBytesMax: 1_000_000 },
  );

  for (let id = 1; id <= 50; id++) {
    stream.push(CallFrame.encode({ ids: [id], parts: [new Uint8Array(1)] }).finish());
    await nextTick();
  }
  assert.is(started, 11);

  // The caller confirms no part, like one whose confirmations wait behind its requests.
  thawed.resolve();
  await waitUntil('all calls have started', () => started === 50, { everyMs: 5 });
});

test.run();
