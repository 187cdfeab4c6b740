import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ChasquiError } from '../chasqui-error.ts';
import { explainOlderNode } from './older-node-errors.ts';

function codeAfter(path: string, message: string, state?: string): string {
  try {
    return explainOlderNode(
      new ChasquiError('invalid_request', { issues: [{ path, message }] }),
      state,
    );
  } catch (error) {
    return (error as ChasquiError).code;
  }
}

test('a node that does not know an option of postpone needs an upgrade, and a wrong value does not', () => {
  for (const path of ['/body/or', '/body/whenIdle', '/body/maxLeased']) {
    assert.is(codeAfter(path, 'is not a known field'), 'upgrade_needed');
  }
  assert.is(codeAfter('/body/maxLeased', 'must be >= 1'), 'invalid_request');
});

test('a node that refuses the state postponed needs an upgrade, and a mistyped state does not', () => {
  assert.is(codeAfter('/query/state', 'must be one of ready', 'postponed'), 'upgrade_needed');
  assert.is(codeAfter('/query/state', 'must be one of ready', 'postpone'), 'invalid_request');
});

test.run();
