import { globSync } from 'node:fs';
import { afterReadme, commandsOf, runPages } from '../readme/document-commands.ts';
import type { ShellCommand } from '../readme/read-shell-blocks.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';

const test = testUnless(missingPackage('bsdutils'));

/** These pages are generated, or need more than one plain node. They have tests of their own. */
const testedElsewhere =
  /^(?:cluster|commands|databases|install|mqtt|sdk|sqs|troubleshooting|tutorial)\.md$/;

/** `PAGES=queues,rules/topics` runs only these. */
const named = process.env.PAGES?.split(',').map((name) => `${name}.md`);
const chosen = named ?? globSync('**/*.md', { cwd: 'docs' }).sort();
const guides = chosen
  .filter((file) => !testedElsewhere.test(file))
  .map((file) => `docs/${file}`)
  .filter((page) => commandsOf(page).length > 0);

/** The other sections about backups need a cluster, servers or a database, and have their tests. */
const needsOnlyNode = ({ section }: ShellCommand) =>
  !section.startsWith('docs/backups.md') || section.endsWith(': Back up a node');

test('every command and program of the guides in docs/ works, and prints what is shown', () =>
  runPages(guides, afterReadme, needsOnlyNode));

test.run();
