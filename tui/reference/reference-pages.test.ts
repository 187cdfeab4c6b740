import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from 'yaml';
import { referenceFolder, referencePages } from './reference-pages.ts';

for (const [file, make] of Object.entries(referencePages)) {
  const place = join(referenceFolder, file);
  test(`${place} is up to date (npm run reference writes it)`, async () => {
    assert.is(readFileSync(place, 'utf8'), await make());
  });
}

const documents = [
  'README.md',
  'deploy/README.md',
  ...readdirSync(referenceFolder)
    .filter((file) => file.endsWith('.md'))
    .map((file) => join(referenceFolder, file)),
];

for (const document of documents) {
  test(`every file and heading that ${document} links to exists`, () => {
    for (const link of linksOf(document)) assertExists(link);
  });
}

test('the README links to every page', () => {
  const links = linksOf('README.md');
  for (const document of documents.slice(1)) assert.ok(links.includes(document), document);
});

test('every alert rule links to a section of the manual', () => {
  for (const { annotations } of parse(readFileSync('deploy/alerts.yaml', 'utf8')).groups[0].rules) {
    assertExists(annotations.runbook);
  }
});

function linksOf(document: string): string[] {
  const links = readFileSync(document, 'utf8').matchAll(/\]\((?!https?:)([^)#]*)([^)]*)/g);
  return [...links].map(([, file, anchor]) => (file ? join(dirname(document), file) : document) + anchor);
}

function assertExists(link: string): void {
  const [file = '', anchor] = link.split('#');
  assert.ok(existsSync(file), link);
  if (anchor === undefined) return;
  const headings = readFileSync(file, 'utf8').match(/(?<=^#+ ).*/gm) ?? [];
  const anchors = headings.map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
  assert.ok(anchors.includes(anchor), link);
}

test.run();
