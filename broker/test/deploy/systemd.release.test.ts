import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';

const test = testUnless(missingPackage('systemd'));
const unitText = readFileSync('deploy/chasqui.service', 'utf8');

test('systemd understands all of the unit', () =>
  withTemporaryDirectory((directory) => {
    const file = join(directory, 'chasqui.service');
    const said = (text: string) => {
      writeFileSync(file, text.replaceAll('/opt/chasqui', process.cwd()));
      return spawnSync('systemd-analyze', ['verify', '--man=no', file], {
        encoding: 'utf8',
      }).stderr.split('\n');
    };
    // These keys need systemd 254 or 260. Older versions ignore them.
    const isOld = (line: string) =>
      /Unknown key.*'(?:Restart(?:Steps|MaxDelaySec)|RefreshOnReload)'/.test(line);
    const ours = (lines: string[]) =>
      lines.filter((line) => line.includes('chasqui.service') && !isOld(line));
    assert.equal(ours(said(unitText)), []);
    assert.is(ours(said(unitText.replace('ProtectHome', 'ProtectHouse'))).length, 1);
  }));

test.run();
