// Checks the links to the manual: in Markdown files, in the program's messages and comments, and in
// the alert rules.
import { existsSync, globSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from 'yaml';
import { linksOf, withoutSamples } from '../../../deploy/release/list-markdown-links.ts';
import { eventHelp, eventTable } from '../../../proto/event-table.ts';

function filesIn(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    return entry.isDirectory() ? (entry.name === 'node_modules' ? [] : filesIn(path)) : [path];
  });
}

const directories = [
  '.github',
  'broker',
  'deploy',
  'docs',
  'examples',
  'migrations',
  'proto',
  'storage-adapters',
  'tui',
];
const files = [
  ...readdirSync('.').filter((file) => file.endsWith('.md')),
  ...directories.filter(existsSync).flatMap(filesIn),
];
const documents = files.filter((file) => file.endsWith('.md'));
const sources = files.filter((file) =>
  /\.(tsx?|[cm]?js|json|ya?ml|proto|env|service|sh)$/.test(file),
);
const read = (file: string): string => readFileSync(file, 'utf8');

/** The anchors of a document's headings, and the `<a id>` that a renamed heading leaves behind. */
function anchorsOf(document: string): string[] {
  const headings = withoutSamples(document).match(/(?<=^#+ ).*|(?<=^<a id=")[^"]+/gm) ?? [];
  return headings.map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

const anchors = new Map(documents.map((document) => [document, anchorsOf(document)]));

function exists(link: string): boolean {
  const [file = '', anchor] = link.split('#');
  return anchor === undefined ? existsSync(file) : (anchors.get(file)?.includes(anchor) ?? false);
}

const isSection = (link: string): boolean => link.includes('#') && exists(link);

/**
 * The pages and sections of the manual that a text names. A section may be named without its
 * directory.
 */
function mentionsIn(text: string): string[] {
  const mentions =
    text.match(/\bdocs\/[a-z/-]+\.md(?:#[\w-]+)?|(?<![\w/(.-])[a-z-]+\.md#[\w-]+/g) ?? [];
  return mentions.map((mention) => (mention.startsWith('docs/') ? mention : `docs/${mention}`));
}

/** Fails with a list of the targets that `find` returns, each with its file. */
function assertNone(among: readonly string[], find: (file: string) => string[]): void {
  const found = among.flatMap((file) => find(file).map((target) => `${file}: ${target}`));
  assert.ok(found.length === 0, found.join('\n'));
}

test('every file and heading that a Markdown file links to exists', () => {
  assertNone(documents, (document) => linksOf(document).filter((link) => !exists(link)));
});

test('every page and section that a message, a comment or a document names exists', () => {
  assertNone([...sources, ...documents], (file) =>
    mentionsIn(read(file)).filter((link) => !exists(link)),
  );
});

test('no two headings of a page have the same anchor', () => {
  const pages = documents.filter((document) => document !== 'CHANGELOG.md');
  assertNone(pages, (page) =>
    anchors.get(page)!.filter((anchor, at, all) => all.indexOf(anchor) < at),
  );
});

const program = sources.filter(
  (file) => /\.(tsx?|cjs)$/.test(file) && !/\btest\b|^docs\/tools\/reference\//.test(file),
);
const withoutComments = (file: string): string => read(file).replace(/^\s*(\/\/|\/\*|\*).*/gm, '');

test("the program's messages link to a section, not to a whole page", () => {
  assertNone(program, (file) =>
    mentionsIn(withoutComments(file)).filter((link) => !link.includes('#')),
  );
});

/** The pages and sections that the messages, events, alerts and types name, today or in 0.9.0. */
const releasedLinks: string[] = JSON.parse(read('broker/test/compat/released-links.json'));

test('every page and section that a released program names keeps its location', () => {
  const moved = releasedLinks.filter((link) => !exists(link));
  assert.equal(moved, []);
});

test('every section that the program or an alert names is listed with the released links', () => {
  const isListed = (link: string): boolean => releasedLinks.includes(link);
  assertNone([...program, 'deploy/alerts.yaml'], (file) =>
    mentionsIn(withoutComments(file)).filter((link) => !isListed(link)),
  );

  const eventLinks = Object.keys(eventTable).map((code) => `docs/${eventHelp(code)}`);
  assert.equal(
    eventLinks.filter((link) => !isListed(link)),
    [],
  );
});

test('every event links to a section of the manual', () => {
  const withoutHelp = Object.keys(eventTable).filter(
    (code) => !isSection(`docs/${eventHelp(code)}`),
  );
  assert.equal(withoutHelp, []);
});

test('every alert rule links to a section of the manual', () => {
  for (const { annotations } of parse(read('deploy/alerts.yaml')).groups[0].rules) {
    assert.ok(isSection(annotations.runbook), annotations.runbook);
  }
});

test('the index has one row with a question for each page, and the README links to the index', () => {
  const rows = read('docs/README.md').matchAll(/^\| \[.*\]\((.*)\) \| .*\? \|$/gm);
  const listed = [...rows].map(([, page]) => page);
  const pages = globSync('**/*.md', { cwd: 'docs' }).filter((file) => file !== 'README.md');
  assert.equal(listed.sort(), pages.sort());
  assert.ok(linksOf('README.md').includes('docs/README.md'));
});

test.run();
