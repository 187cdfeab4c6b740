// Keeps the manual searchable by the terms that engineers use.
import { globSync, readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

/** The terms that each page explains. */
const termsByPage = {
  access: ['authentication', 'permission', 'TLS'],
  cluster: ['replication factor', 'high availability', 'fault tolerance', 'failover', 'gRPC'],
  concepts: ['replica', 'partitioning', 'persistence', 'fsynced before it is acknowledged'],
  production: ['data directory', 'metrics'],
  programs: ['push and pull', 'long polling', 'backpressure', 'response'],
  queues: ['dead-letter queue', 'DLQ', 'retry delay', 'exponential backoff', 'visibility timeout'],
  screen: ['terminal UI'],
  speed: ['latency', 'throughput', 'per second'],
  topics: ['pub/sub', 'fan-out', 'wildcard'],
  why: ['unhealthy'],
};

/** The words that the field does not use, by the term to write instead. */
const oddWordsByTerm = {
  directory: /\bfolders?\b/i,
  permissions: /(?<!-)\brights\b/i,
  'replication factor': /\bnumber of copies\b/i,
  unhealthy: /\bsick\b/i,
  fix: /\bmend(?:s|ed)?\b/i,
};

/** Reads a page without its code, anchors and link targets, which keep their released names. */
function proseOf(page: string): string {
  const text = readFileSync(page, 'utf8');
  return text.replace(/```.*?```|`[^`\n]*`|<a id=.*?>|\]\(.*?\)/gs, '');
}

test("a search for each of the field's terms finds the page that explains it", () => {
  const missing = Object.entries(termsByPage).flatMap(([name, terms]) => {
    const prose = proseOf(`docs/${name}.md`).toLowerCase();
    return terms.filter((term) => !prose.includes(term.toLowerCase())).map((term) => [name, term]);
  });
  assert.equal(missing, []);
});

test('no page uses an odd word for which the field has a term', () => {
  const found = globSync(['*.md', '{docs,deploy}/**/*.md']).flatMap((page) => {
    const prose = proseOf(page);
    return Object.entries(oddWordsByTerm)
      .filter(([, oddWord]) => oddWord.test(prose))
      .map(([term, oddWord]) => `${page}: write "${term}" for ${oddWord}`);
  });
  assert.equal(found, []);
});

test.run();
