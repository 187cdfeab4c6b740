/** `npm run reference`: writes the reference pages anew from their tables. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { referenceDirectory, referencePages } from './reference-pages.ts';

mkdirSync(referenceDirectory, { recursive: true });
for (const [file, make] of Object.entries(referencePages)) {
  writeFileSync(join(referenceDirectory, file), await make());
}
