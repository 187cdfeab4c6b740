// Programs written against older commits run with today's SDK and node.
import { test } from 'uvu';
import { testExamples } from '../../../examples/test/example-scenarios.ts';
import { frozenProgram, testFeatures } from './frozen-programs.ts';
import { newestRelease } from './releases.ts';

testExamples("old programs with today's SDK", frozenProgram);
await testFeatures("today's SDK", { dist: 'dist', entry: 'client', upTo: newestRelease });

test.run();
