import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startNode } from '../broker/main.ts';
import { withTemporaryFolder } from '../broker/test/rig/temporary-folder.ts';
import { adminToken } from '../broker/test/rig/test-users.ts';
import { longPatienceMs } from '../broker/test/rig/wait-until.ts';
import { connect } from '../tui/client/connect.ts';
import { testExamples } from './test/example-scenarios.ts';

const fileOf = (name: string): string => join(import.meta.dirname, name, `${name}.js`);

testExamples('examples', fileOf);

/** Runs the device until it fails, and returns its complaint. The tutorial's test covers a device that works. */
function complaintOfDevice(url: string, token: string): Promise<string> {
  return promisify(execFile)(process.execPath, [fileOf('device'), url], {
    env: { DEVICE_TOKEN: token },
    timeout: longPatienceMs,
  }).then(
    () => 'it did not fail',
    ({ stderr }: { stderr: string }) => stderr,
  );
}

test('the device says what is wrong with its address or its token', () =>
  withTemporaryFolder(async (data) => {
    const node = await startNode({
      node: 'a',
      data,
      store: 'memory:',
      listen: ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0'],
      partitions: 1,
      localAdmin: true,
      registration: 'open',
      logLevel: 'silent',
      insecure: false,
    });
    const [rest, mqtt] = node.addresses as [string, string];
    try {
      await using client = await connect({ nodes: rest, token: await adminToken(rest, data) });
      const { token } = await client.tokens.create({ name: 'lamp', pattern: 'home', rights: ['publish'] });
      assert.match(await complaintOfDevice(mqtt, ''), 'Set DEVICE_TOKEN');
      assert.match(await complaintOfDevice(rest, token), 'is not an address like mqtt://');
      assert.match(await complaintOfDevice(mqtt, 'mistyped'), 'refused the login');
      assert.match(await complaintOfDevice(mqtt, token), 'May the token publish to shop/freezer?');
    } finally {
      await node.close();
    }
  }));

test.run();
