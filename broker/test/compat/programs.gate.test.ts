// The example programs of the previous release run with today's SDK and node.
import { test } from 'uvu';
import { testExamples } from '../../../examples/test/example-scenarios.ts';
import { previousRelease, releasedExample } from './releases.ts';

// In this clone, `chasqui-client` is today's SDK.
testExamples(`programs of ${previousRelease.version} with today's SDK`, releasedExample);

test.run();
