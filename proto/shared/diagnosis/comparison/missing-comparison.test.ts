import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Reason } from '../cause-definition.ts';
import { webhookTimeoutText } from '../format-text.ts';
import { isWaitReason, withWaitFindings } from './missing-comparison.ts';
import type { WaitFinding } from './wait-findings.ts';

const reasonOf = (cause: string, facts = {}): Reason => ({
  cause,
  facts,
  severity: 'warning',
  since: null,
  sentence: '',
});

const alike: WaitFinding = { kind: 'alike', state: 'leased', of: 4, isSample: false, sentence: '' };
const flood: WaitFinding = { ...alike, kind: 'flood', search: 'key:acme' };

test('the messages of a webhook that is down are compared only if its requests hang', () => {
  const isCompared = (error: string) => isWaitReason(reasonOf('webhook_down', { error }));
  for (const error of ['HTTP 307', 'HTTP 401', 'HTTP 503', 'connection refused']) {
    assert.not.ok(isCompared(error), error);
  }
  for (const error of [webhookTimeoutText, 'HTTP 504']) {
    assert.ok(isCompared(error), error);
  }
});

test('a wait with a known cause gets its culprits, but no second cause', () => {
  for (const cause of ['rate_limited', 'key_at_limit', 'held_too_long', 'webhook_down']) {
    assert.equal(withWaitFindings(reasonOf(cause), [flood, alike]).findings, [flood]);
    assert.is(withWaitFindings(reasonOf(cause), [alike]).findings, undefined);
  }
  assert.equal(withWaitFindings(reasonOf('falling_behind'), [alike]).findings, [alike]);
});

test.run();
