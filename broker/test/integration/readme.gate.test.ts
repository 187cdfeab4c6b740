import { test } from 'uvu';
import { runPages } from '../readme/document-commands.ts';

test('every command and program of the README works in an empty home, and prints what is shown', () =>
  runPages(['README.md']));

test.run();
