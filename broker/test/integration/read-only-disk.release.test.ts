import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { clusterPaths } from '../../../proto/http/paths.ts';
import { limits } from '../../../proto/limits.ts';
import { maintenanceDefaults } from '../../runtime/store/maintenance.ts';
import { missingGuardedDisk, withGuardedDisk } from '../rig/disks/guarded-disk.ts';
import { QueueRestClient } from '../rig/http/queue-rest-client.ts';
import { testUnless } from '../rig/test-unless.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { withNodeProcess } from '../rig/with-node-process.ts';

const test = testUnless(await missingGuardedDisk());

/**
 * Disables background writes. Otherwise a checkpoint would hit the read-only disk before the test
 * does.
 */
const maintenance = { ...maintenanceDefaults, checkpointMs: 3_600_000 };
const refusals = ['outcome_unknown', 'storage_failed', 'shutting_down'];
const advice =
  /chasqui\.db cannot be written: its disk can only be read; mount it for writing, then start the node again/;

test('a node whose disk turns read-only confirms nothing, logs why and stops without losing data', () =>
  withGuardedDisk(({ directory, meetError, repair }) =>
    withNodeProcess(
      {
        data: directory,
        store: `sqlite:${join(directory, 'chasqui.db')}`,
        logLevel: 'info',
        maintenance,
      },
      async (node) => {
        const queue = new QueueRestClient(node, 'orders');
        await queue.create(limits.leaseMsMax);
        const confirmed: string[] = [];
        for (let i = 0; i < 30; i++) {
          confirmed.push((await queue.send()).body.results[0].id);
        }
        const settled = await queue.receive(5);
        const held = await queue.receive(5);
        assert.is((await queue.settle(settled)).status, 200);

        meetError();
        assert.is((await queue.browse()).body.messages.length, 20, 'who reads is not hindered');
        assert.is((await queue.receive(5)).length, 5);
        assert.is((await queue.ask('GET', clusterPaths.readyz)).status, 200);
        // The second call may find the node closing or gone.
        const responses = await Promise.allSettled([queue.send(), queue.settle(held)]);
        const codes = responses.flatMap((one) =>
          one.status === 'fulfilled' ? [one.value.body.code] : [],
        );
        assert.ok(codes.length > 0 && codes.every((code) => refusals.includes(code)), `${codes}`);
        await waitUntil('the node has ended', () => !node.runs);
        assert.match(node.output, advice);
        assert.match(node.output, /"msg":"stopped"/);
        const before = node.output.length;
        await node.restart().then(
          () => assert.unreachable('it serves'),
          () => assert.match(node.output.slice(before), advice),
        );

        repair();
        await node.restart();
        const left = new Set(await queue.drain());
        for (const { id } of settled) {
          assert.not(left.has(id), `${id} was settled`);
        }
        const unsettled = confirmed.filter((id) => !settled.some((one) => one.id === id));
        for (const id of unsettled) {
          assert.ok(left.has(id), `${id} was confirmed`);
        }
        assert.is((await queue.send()).status, 201);
      },
    ),
  ));

test.run();
