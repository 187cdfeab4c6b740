import { test } from 'uvu';
import { runPages } from '../readme/document-commands.ts';

/** In the README's order. They build on the node and the queue of the README. */
const guides = [
  'screen',
  'history',
  'queues',
  'delivery',
  'schedules',
  'topics',
  'programs',
  'workers',
  'results',
  'browser',
  'access',
  'quotas',
  'definitions',
  'node',
  'dead-letters',
  'webhooks',
  'secrets',
];

test('every command and program of the guides in docs/ works, and prints what is shown', () =>
  runPages(['README.md', ...guides.map((name) => `docs/${name}.md`)]));

test.run();
