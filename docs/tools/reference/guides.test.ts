// Keeps the pages for users short, and about today's product.
import { globSync, readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

const generated = ['codes.md', 'commands.md', 'keys.md', 'sdk.md'];
/** The pages in which a user looks up one entry. Nobody reads them from top to bottom. */
const forLookUp = ['limits.md', 'troubleshooting.md'];

const handWritten = globSync('*.md', { cwd: 'docs', exclude: generated });
const read = (page: string): string => readFileSync(`docs/${page}`, 'utf8');

/** Counts the words of a page, without its markup. */
function countWords(page: string): number {
  const text = read(page).replace(/\]\(.*?\)|```\w*|<a id=.*|<!--.*?-->/g, '');
  return text.split(/\s+/).filter((word) => /\w/.test(word)).length;
}

test('a guide has fewer than 2,500 words', () => {
  const guides = handWritten.filter((page) => !forLookUp.includes(page));
  const tooLong = guides.filter((page) => countWords(page) >= 2_500);
  assert.equal(tooLong, []);
});

test('only the upgrade guide names a release or a feature level', () => {
  const dated = /feature level(?:\]\(\S+\))? \d|(?<![\d.])0\.\d{1,2}\.\d(?!\.?\d)/gi;
  const pages = handWritten.filter((page) => page !== 'upgrading.md');
  const found = pages.flatMap((page) =>
    (read(page).match(dated) ?? []).map((words) => `${page}: ${words}`),
  );
  assert.equal(found, []);
});

test.run();
