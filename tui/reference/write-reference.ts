/** `npm run reference`: writes the reference pages anew from their tables. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { referenceFolder, referencePages } from './reference-pages.ts';

mkdirSync(referenceFolder, { recursive: true });
for (const [file, make] of Object.entries(referencePages)) {
  writeFileSync(join(referenceFolder, file), await make());
}
