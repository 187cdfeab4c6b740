// `RELEASE_MATRIX=yes AGING_TABLE=1 npm test -- aging` prints what the node holds on each day.
import * as assert from 'uvu/assert';
import { clusterPaths } from '../../../proto/http/paths.ts';
import { limits } from '../../../proto/limits.ts';
import { isFullMatrix } from '../rig/full-matrix.ts';
import { lacksLinux, testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { withNodeProcess } from '../rig/with-node-process.ts';
import { AgingNode, dayMs, type Holdings } from './aging-node.ts';
import { DailyUse } from './daily-use.ts';

const test = testUnless(lacksLinux('the open files of a process'));

const days = 90;
/** The first month fills the keys of several partitions to their limit. Then the node restarts. */
const busyDays = 30;
const quietRequests = 60;
const keyedRequestsOn = (day: number) =>
  day <= busyDays ? Math.ceil(limits.oneShotKeysMax / busyDays) : quietRequests;

const mebibyte = 1024 * 1024;
/** The growth in four weeks that counts as level. The heap still gains compiled code. */
const tolerance: Holdings = {
  heap: 4 * mebibyte,
  buffers: 3 * mebibyte,
  store: 2 * mebibyte,
  descriptors: 3,
};

/**
 * Fails unless the node, once it has tidied up, holds no more than on the best of some earlier
 * days.
 */
async function expectLevel(node: AgingNode, earlier: readonly Holdings[]): Promise<void> {
  const isLevel = async () => {
    await node.step(10 * 60_000);
    const now = await node.weigh();
    for (const resource of ['heap', 'buffers', 'store', 'descriptors'] as const) {
      const before = Math.min(...earlier.map((holdings) => holdings[resource]));
      assert.ok(
        now[resource] <= before + tolerance[resource],
        `${resource} grew from ${before} to ${now[resource]}`,
      );
    }
    return true;
  };
  await waitUntil('the node holds no more than four weeks before', isLevel, { everyMs: 500 });
}

/**
 * Fails if the node has refused a request for lack of capacity. The SDK would have hidden that by a
 * retry.
 */
async function expectNoRefusal({ process }: AgingNode): Promise<void> {
  const metrics = await (await fetch(process.address + clusterPaths.metrics)).text();
  assert.match(metrics, /^chasqui_messages_accepted_total.* [1-9]/m);
  const refusals = metrics.match(
    /^chasqui_(?:http_refusals|items_refused|mqtt_messages_dropped)_total.* [1-9].*/gm,
  );
  // The test asks for old results. A worker with results first acks a lease that does not exist.
  const expectedCodes = ['result_gone', 'stale_lease'];
  // On a busy machine, the node may lack CPU time. It then sheds sends, and logs that.
  if (process.output.includes('"event":"node_overloaded"')) {
    expectedCodes.push('too_many_requests');
  }

  const unexpected = (refusals ?? []).filter(
    (line) => !expectedCodes.some((code) => line.includes(code)),
  );
  assert.equal(unexpected, []);
}

/** Runs `body` with a node of 256 MB and its users. */
function withDailyUse(body: (node: AgingNode, use: DailyUse) => Promise<void>): Promise<void> {
  return withNodeProcess(
    { partitions: limits.partitionsDefault, logLevel: 'warn' },
    async (nodeProcess) => {
      const node = new AgingNode(nodeProcess);
      await node.restart();
      const use = new DailyUse(node);
      await use.setUp();
      await body(node, use);
    },
  );
}

test('in a week of mixed use, a node of 256 MB refuses nothing', () =>
  withDailyUse(async (node, use) => {
    for (let day = 1; day <= 7; day++) {
      await use.live(day, quietRequests);
      await node.step(dayMs);
    }
    await expectNoRefusal(node);
  }));

if (isFullMatrix) {
  test('in 90 days of mixed use, a node of 256 MB refuses nothing, and its memory, store and open files level off', () =>
    withDailyUse(async (node, use) => {
      const diary: Holdings[] = [];
      for (let day = 1; day <= days; day++) {
        await use.live(day, keyedRequestsOn(day));
        diary.push(await node.weigh());
        if (process.env.AGING_TABLE) {
          console.log(day, Math.round(process.uptime()), JSON.stringify(diary.at(-1)));
        }
        if (day === busyDays || day === days) {
          await expectNoRefusal(node);
        }
        if (day === busyDays) {
          await node.restart();
        }
        await node.step(dayMs);
      }
      assert.ok(use.keys > limits.oneShotKeysMax);
      const mostHeap = Math.max(...diary.map(({ heap }) => heap));
      assert.ok(mostHeap < 96 * mebibyte, `the heap reached ${mostHeap} bytes`);
      await expectLevel(node, diary.slice(days - 42, days - 28));
    }));
}

test.run();
