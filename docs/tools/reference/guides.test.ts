// Keeps the guides short and about today's product. Exact rules belong on the reference pages.
import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

const guides =
  'access browser databases definitions install mqtt plugins production programs queues quotas results schedules screen secrets sqs topics webhooks why workers';
const pages = guides
  .split(' ')
  .map((name) => ({ name, text: readFileSync(`docs/${name}.md`, 'utf8') }));

test('a guide has fewer than 2,500 words', () => {
  const tooLong = pages.filter(({ text }) => text.split(/\s+/).length >= 2_500);
  assert.equal(
    tooLong.map(({ name }) => name),
    [],
  );
});

test('a guide names no feature level and no release', () => {
  const dated = /feature level(?:\]\(\S+\))? \d|(?<![\d.])0\.\d\.\d(?!\.?\d)/gi;
  const found = pages.flatMap(({ name, text }) =>
    (text.match(dated) ?? []).map((words) => `${name}: ${words}`),
  );
  assert.equal(found, []);
});

test.run();
