// `node broker/test/lint/count-lines.ts [CHECKOUT]` prints the lines of code in each directory
// outside tui/. Tests, comments, blank lines and generated code do not count.
import { isTest } from './house-rules.ts';
import { withoutComments } from './read-imports.ts';
import { readSources } from './read-sources.ts';

const directories = new Map<string, { files: number; lines: number }>();
const total = { files: 0, lines: 0 };
for (const { path, text } of readSources(process.argv[2] ?? '.')) {
  if (isTest(path) || /^tui\/|\/(test|conformance)\//.test(path)) {
    continue;
  }
  const directory = /^(?:broker\/)?[^/]+(?=\/)/.exec(path)![0];
  if (!directories.has(directory)) {
    directories.set(directory, { files: 0, lines: 0 });
  }
  const lines = withoutComments(text).match(/^.*\S/gm)?.length ?? 0;
  for (const sum of [directories.get(directory)!, total]) {
    sum.files += 1;
    sum.lines += lines;
  }
}
console.table({ ...Object.fromEntries(directories), total });
