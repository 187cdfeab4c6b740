import { readdirSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startNode } from '../../main.ts';
import { withTemporaryDirectory } from '../../test/rig/temporary-directory.ts';
import { testNodeSettings } from '../../test/rig/with-node.ts';
import { refuseOldPeers } from './refuse-old-releases.ts';

const peerOf = (version: string) => new Map([['n2', { address: '', version, startedAt: 0 }]]);

test('a peer of a release before 0.9.0 is refused, with its name and the step', () => {
  for (const version of ['0.1.0', '0.8.0', '0.8.12']) {
    assert.throws(
      () => refuseOldPeers(peerOf(version)),
      /n2 runs .* Upgrade every node to 0\.9\.0/,
    );
  }
});

test('a peer of 0.9.0 or a later release is accepted', () => {
  for (const version of ['0.9.0', '0.10.0', '0.20.1', '1.0.0', '10.0.0']) {
    assert.not.throws(() => refuseOldPeers(peerOf(version)));
  }
});

test('a pin below level 11 is refused before the node writes a file', () =>
  withTemporaryDirectory(async (data) => {
    const refusal = await startNode(testNodeSettings(data, { maxFeatureLevel: 10 })).then(
      (node) => node.close(),
      (error) => error.message,
    );
    assert.match(refusal, 'set the pin to 11 or remove it');
    assert.equal(readdirSync(data), []);
  }));

test.run();
