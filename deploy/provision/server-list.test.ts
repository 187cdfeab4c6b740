import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { readServerList } from './server-list.ts';

/** Reads a list in which URL stands for a file with this URL. */
const read = (list: string, url = 'mysql://db/one') =>
  withTemporaryDirectory((directory) => {
    writeFileSync(join(directory, 'url'), url);
    writeFileSync(join(directory, 'servers.txt'), list.replaceAll('URL', join(directory, 'url')));
    return readServerList(join(directory, 'servers.txt'));
  });

const threeOn = (store: string) => `n1 a ${store}\nn2 b ${store}\nn3 c ${store}`;

test('a wrong list is refused with its line and the reason', async () => {
  for (const [list, reason] of [
    ['', 'has 0 servers'],
    ['n1 a sqlite\nn2 b sqlite', 'has 2 servers'],
    ['\nn1 a', 'servers.txt, line 2: write a name, a login and a store'],
    ['n1 a sqlite\u0000\u0001', 'as UTF-8'],
    ['n1 -v@a sqlite', 'USER may contain only'],
    ['n1 a:22 sqlite', 'ADDRESS must be'],
    ['n1 a sqlite zone1', 'only zone=ZONE'],
    ["n1 a sqlite private='", 'takes an IPv4 address'],
    ['n1 a sqlite store-ca=none.pem', 'there is no file none.pem'],
    ['n1 a mysql', 'must be mariadb, sqlite or a file'],
    ['n1 a mysql://db/chasqui', 'URL into a file'],
    ['n1 a sqlite\nn1 b sqlite', 'two servers have the name n1'],
    ['n1 x@a sqlite\nn2 y@a sqlite', 'two servers have the address a'],
    [threeOn('URL'), 'line 2: each node needs its own database'],
  ] as const) {
    const message = await read(list).then(String, (error: Error) => error.message);
    assert.match(message, reason);
  }
});

test("servers may share a URL that names each server's own database", async () => {
  for (const url of ['postgres://u:p@localhost/c', 'mysql://127.0.0.1:3306/c', 'postgres:///c']) {
    assert.is((await read(threeOn('URL'), url)).length, 3);
  }
});

test.run();
