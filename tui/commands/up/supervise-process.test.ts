import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { superviseProcess } from './supervise-process.ts';

/**
 * Fake processes that exit after the given times, on a manual clock. One that lives for 0 ms was
 * stopped on request.
 */
function lives(...livedMs: readonly number[]) {
  let at = 0;
  let started = 0;
  const start = () => {
    const lived = livedMs[started];
    started += 1;
    return {
      get ended(): Promise<void> {
        if (lived === undefined) {
          return new Promise(() => {});
        }
        at += lived;
        return Promise.resolve();
      },
      endReason: () => 'why',
      wasStopped: () => lived === 0,
      stop: async () => {},
    };
  };
  return new Promise<{ readonly started: number; readonly givenUp: string | undefined }>(
    (resolve) => {
      superviseProcess(start(), {
        startAgain: async () => start(),
        hasEnded: () => {},
        servesAgain: () => started > livedMs.length && resolve({ started, givenUp: undefined }),
        isGivenUp: (givenUp) => resolve({ started, givenUp }),
        now: () => at,
      });
    },
  );
}

test('a process that keeps crashing is given up after its sixth exit', async () => {
  assert.equal(await lives(1, 1, 1, 1, 1, 1, 1, 1), {
    started: 6,
    givenUp: 'it ended 6 times: why',
  });
});

test('a process that ran for long is always restarted', async () => {
  assert.equal(await lives(1, 1, 1, 1, 1, 3_600_000, 1), { started: 8, givenUp: undefined });
});

test('a process that was stopped on request is not restarted', async () => {
  assert.equal(await lives(1, 0, 1), { started: 2, givenUp: 'why' });
});

test.run();
