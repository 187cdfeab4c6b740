import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withAuth } from '../auth/test/with-auth.ts';
import { withNodeProcess } from '../test/rig/with-node-process.ts';

test('a node is ready only after it has written admin.token', () =>
  withNodeProcess({ commitDelayMs: 200 }, async (node) => {
    await node.kill('SIGTERM');
    await node.restart();
    assert.ok(existsSync(join(node.data, 'admin.token')));
  }));

test('an admin password is reported as ignored only if it differs from the stored one', () =>
  withAuth(async ({ auth, warnings }) => {
    for (const password of ['the first one', 'the first one', undefined]) await auth.ensureAdmin(password);
    assert.equal(warnings, []);
    await auth.ensureAdmin('another one');
    assert.match(String(warnings), /--admin-password-file is ignored.*--local-admin/);
    assert.not.match(String(warnings), 'another one');
  }));

test.run();
