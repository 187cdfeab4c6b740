import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../test/rig/wait-until.ts';
import { WatchedRead } from './watched-read.ts';

/** A `WatchedRead` whose reads finish only when the test lets them. */
function rig() {
  const reads: PromiseWithResolvers<void>[] = [];
  const failures: unknown[] = [];
  let changed: (() => void) | undefined;
  const watched = new WatchedRead(
    (onChange) => {
      changed = onChange;
      const read = Promise.withResolvers<void>();
      reads.push(read);
      return read.promise;
    },
    (error) => failures.push(error),
  );
  return { watched, reads, failures, change: () => changed!() };
}

test('changes during a read cause one more read', async () => {
  const { watched, reads, change } = rig();
  watched.refresh();
  for (let count = 0; count < 5; count++) {
    change();
  }
  watched.refresh();
  assert.is(reads.length, 1);
  reads[0]!.resolve();
  await waitUntil('it is read again', () => reads.length === 2);
  reads[1]!.resolve();
  change();
  await waitUntil('a later change is read', () => reads.length === 3);
});

test('a failed read is reported, and the next read still runs', async () => {
  const { watched, reads, failures } = rig();
  watched.refresh();
  reads[0]!.reject(new Error('lost'));
  await waitUntil('the failure is reported', () => failures.length === 1);
  watched.refresh();
  assert.is(reads.length, 2);
});

test.run();
