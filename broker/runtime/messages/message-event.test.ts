import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type IEntry, Outcome, PurgeScope } from '../../../proto/log/protobuf-types.ts';
import { messageEventOf } from './message-event.ts';

const message = { group: 1, offset: 5 };
const typeOf = (entry: IEntry, before: Parameters<typeof messageEventOf>[3]) =>
  messageEventOf(entry, 9, message, before)?.type;
const event = (type: 'returned' | 'dead' | 'acked') => ({ at: 0, type });

test('a settled interval ends waiting messages, but not returned ones inside it', () => {
  const settled = { group: 1, outcome: Outcome.ACKED, intervals: [0, 8], exceptions: [] };
  assert.is(typeOf({ settled }, undefined), 'acked');
  assert.is(typeOf({ settled }, event('returned')), undefined);
  assert.is(typeOf({ settled: { ...settled, exceptions: [5] } }, event('returned')), 'acked');
  assert.is(typeOf({ settled: { ...settled, group: 2 } }, undefined), undefined);
});

test('a purge ends only messages in its scope, and none whose state is unknown', () => {
  const purged = (scope: number) => ({ purged: { group: 1, scope } });
  const { PURGE_ALL, PURGE_DEAD, PURGE_WAITING } = PurgeScope;
  const reported = (scope: number) =>
    ([undefined, event('dead'), event('acked'), 'unknown'] as const).map((before) =>
      typeOf(purged(scope), before),
    );
  assert.equal(reported(PURGE_WAITING), ['dropped', undefined, undefined, undefined]);
  assert.equal(reported(PURGE_DEAD), [undefined, 'dropped', undefined, undefined]);
  assert.equal(reported(PURGE_ALL), ['dropped', 'dropped', undefined, undefined]);
});

test.run();
