import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { referenceDirectory, referencePages } from './reference-pages.ts';

for (const [file, make] of Object.entries(referencePages)) {
  const path = join(referenceDirectory, file);
  test(`${path} is up to date (npm run reference writes it)`, async () => {
    assert.is(readFileSync(path, 'utf8'), await make());
  });
}

test.run();
