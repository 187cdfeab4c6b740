import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { runCommandLine } from '../test/with-commands.ts';

test('down spares a program that got the process id of a crashed node', () =>
  withTemporaryDirectory(async (data) => {
    const other = spawn('cat');
    try {
      await writeFile(
        join(data, 'node.json'),
        JSON.stringify({ address: 'http://127.0.0.1:0', pid: other.pid }),
      );
      assert.match((await runCommandLine(['down', '--data', data])).err, /No node runs on/);
      assert.is(other.signalCode, null);
    } finally {
      other.kill();
    }
  }));

test.run();
