import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';

const ann = { user: 'ann', admin: false };
const more = { contentType: 'text/plain', headers: [], key: '', dueAt: 0, sequence: undefined };

async function sendJobs({ router }: RuntimeRig, from: number, until: number): Promise<void> {
  for (let sent = from; sent < until; sent += 500) {
    const ids = Array.from(
      { length: Math.min(500, until - sent) },
      (_, index) => `job-${sent + index}`,
    );
    const jobs = ids.map((dedupId) => ({
      ...more,
      queue: 'q',
      dedupId,
      payload: Buffer.from(dedupId),
    }));
    assert.ok((await router.send(ann, jobs, {})).every((result) => 'offset' in result));
  }
}

/**
 * Counts the rows that are read from the store from now on. `onRead` is called before each read.
 */
function countRows({ storage }: RuntimeRig, onRead = () => {}) {
  const counted = { rows: 0 };
  const readOffsets = storage.readOffsets.bind(storage);
  storage.readOffsets = async (...asked) => {
    onRead();
    const rows = await readOffsets(...asked);
    counted.rows += rows.length;
    return rows;
  };
  return counted;
}

test('find reads the history once, and later only the newest jobs and the block that has its id', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ann, 'q', {});
    await sendJobs(rig, 0, 21_000);
    const counted = countRows(rig);
    const find = async (id: string) => {
      counted.rows = 0;
      return (await rig.router.findJob(ann, 'q', id))?.state;
    };
    assert.is(await find('unknown'), undefined);
    assert.is(counted.rows, 21_000);
    assert.is(await find('also unknown'), undefined);
    assert.ok(counted.rows < 2_048, `${counted.rows} rows`);
    await sendJobs(rig, 21_000, 23_000);
    for (const number of [22_999, 21_000, 20_999, 0, 2_045, 2_046, 2_047, 2_048, 10_000]) {
      assert.is(await find(`job-${number}`), 'ready', `job-${number}`);
      assert.ok(counted.rows < 3 * 2_048, `${counted.rows} rows for job-${number}`);
    }
  }));

test('each read that walks messages stops when its client leaves', () =>
  withRuntime(async (rig) => {
    const { router } = rig;
    await router.createQueue(ann, 'q', {});
    await sendJobs(rig, 0, 3_000);
    const reads: Record<string, (signal: AbortSignal) => Promise<unknown>> = {
      find: (signal) => router.findJob(ann, 'q', 'unknown', signal),
      browse: (signal) =>
        router.queues.browse(ann, 'q', { state: 'ready', search: 'gold', limit: 10 }, signal),
      causes: (signal) => router.causes(ann, {}, signal),
      why: (signal) => router.overview.why(ann, 'queue', 'q', { compare: true }, signal),
      latest: (signal) => router.latest(ann, { queue: 'q', since: 0, limit: 100 }, signal),
    };
    let leaving = new AbortController();
    const counted = countRows(rig, () => leaving.abort());
    for (const [name, read] of Object.entries(reads)) {
      leaving = new AbortController();
      counted.rows = 0;
      // The others need hardly any rows from the store.
      if (name !== 'find' && name !== 'browse') {
        leaving.abort();
      }
      assert.is(await refusalOf(read(leaving.signal)), 'shutting_down', name);
      assert.ok(counted.rows <= 500, `${name} read ${counted.rows} rows`);
    }
  }));

test.run();
