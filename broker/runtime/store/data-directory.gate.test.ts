import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { missingSmallDisk, protectDisk, withSmallDisk } from '../../test/rig/disks/small-disk.ts';
import { testUnless } from '../../test/rig/test-unless.ts';
import { prepareDataDirectory } from './data-directory.ts';

const test = testUnless(await missingSmallDisk());

const refusal = (directory: string) =>
  prepareDataDirectory(directory).then(
    () => '',
    (error: Error) => error.message,
  );

test('a disk that can only be read is named, whether the directory is there or not, and so is a file in the way', () =>
  withSmallDisk('1m', async (disk) => {
    writeFileSync(join(disk, 'file'), '');
    assert.match(await refusal(join(disk, 'file', 'n1')), /a file is in its place$/);
    protectDisk(disk);
    for (const data of [disk, join(disk, 'n1')]) {
      assert.match(
        await refusal(data),
        `The data directory ${data} cannot be used: its disk can only be read; mount it`,
      );
    }
    assert.not(existsSync(join(disk, 'n1')));
  }));

test.run();
