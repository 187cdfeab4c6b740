import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { closeConnections, spawnSsh } from './ssh-connection-sharing.ts';

/** An ssh whose calls last until their input ends. Its control commands get no input. */
const waitingSsh = '#!/bin/sh\nexec cat\n';

test('closing the connections also ends a call that has not connected yet', () =>
  withTemporaryDirectory(async (directory) => {
    writeFileSync(join(directory, 'ssh'), waitingSsh, { mode: 0o755 });
    const path = process.env.PATH;
    process.env.PATH = `${directory}:${path}`;

    try {
      const call = spawnSsh('root@127.0.0.1', 'true');
      closeConnections();
      call.stdin.on('error', () => {}).end();

      const [, signal] = await once(call, 'close');
      assert.is(signal, 'SIGKILL');
    } finally {
      process.env.PATH = path;
    }
  }));

test.run();
