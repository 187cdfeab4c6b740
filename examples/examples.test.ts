// Keeps the manual and the list of examples in step with the files.
import { globSync, readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

const read = (path: string) => readFileSync(path, 'utf8');
const withoutIndentation = (text: string) => text.replace(/^ +/gm, '');

test('a page that shows a part of a file shows it as the file has it', () => {
  for (const page of ['README.md', ...globSync('docs/**/*.md')]) {
    const parts = read(page).matchAll(/^<!-- from (\S+) -->\n+```\w*\n(.*?)```/gms);
    for (const [, file, shown] of parts) {
      const isInFile = withoutIndentation(read(file!)).includes(withoutIndentation(shown!));
      assert.ok(isInFile, `${page} differs from ${file}`);
    }
  }
});

test('the README of the examples lists each example', () => {
  const directories = globSync('*/', { cwd: 'examples' }).filter(
    (directory) => directory !== 'test',
  );
  const unlisted = directories.filter(
    (directory) => !read('examples/README.md').includes(`](${directory}/`),
  );
  assert.ok(directories.includes('outbox'));
  assert.equal(unlisted, []);
});

test.run();
