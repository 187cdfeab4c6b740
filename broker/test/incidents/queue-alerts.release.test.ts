// The alerts about queues, in a real Prometheus.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import * as assert from 'uvu/assert';
import { NodeMetrics } from '../../metrics/node-metrics.ts';
import { queueStats } from '../../runtime/stats/queue-stats.ts';
import { withRuntime } from '../../runtime/test/with-runtime.ts';
import {
  type AskPrometheus,
  hurriedRules,
  prometheusPackages,
  withPrometheus,
} from '../rig/http/with-prometheus.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { controls, startControls } from './healthy-controls.ts';
import { onOneNode } from './table.ts';
import { repeat } from './unhealthy-nodes.ts';

const test = testUnless(missingPackage(...prometheusPackages));

/** Waits until these alerts fire. Each has the name of its queue, and then its own name. */
async function untilFiring(ask: AskPrometheus, wanted: readonly string[]): Promise<void> {
  let missing = wanted;
  const haveAllFired = async () => {
    const alerts = await ask('ALERTS{alertstate="firing"}');
    const firing = alerts.map(({ metric }) => `${metric.name} ${metric.alertname}`);
    missing = wanted.filter((alert) => !firing.includes(alert));
    return missing.length === 0;
  };
  await waitUntil('the alerts fire', haveAllFired, { ...slowly, seen: () => missing });
}

test('no healthy control makes an alert even pending, and each fires its alert when it breaks', () =>
  withRuntime(async (rig) => {
    const { runtime, router } = rig;
    const metrics = new NodeMetrics(
      'node1',
      () => runtime.stats,
      (query) => queueStats(runtime, 100, query),
    );
    metrics.examiner = router.examiner;
    await using server = createServer(async (_, response) =>
      response.end((await metrics.page({ caller: { user: 'root', admin: true } })).text),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

    const run = await startControls(rig);
    await withPrometheus({ nodes: [url] }, async (ask) => {
      await run('healthy', async (second) => {
        if (second % 30 === 0) {
          await once(server, 'request');
        }
      });
      const scraped = () => ask('last_over_time(chasqui_queue_late[1m])');
      await waitUntil('all are scraped', async () => (await scraped()).length === controls.length);
      assert.equal(await ask('count_over_time(ALERTS{name!=""}[1h])'), []);

      await run('broken');
      await untilFiring(
        ask,
        controls.map(({ name, breaksWith }) => `${name} ${breaksWith[1]}`),
      );
    }).finally(() => metrics.close());
  }));

test('every late queue fires its alert on a node that is stopped for 2 s in every 10', () =>
  onOneNode({}, async (scene, node) => {
    const stop = () => {
      process.kill(node.pid, 'SIGSTOP');
      return () => void process.kill(node.pid, 'SIGCONT');
    };
    const names = Array.from({ length: 11 }, (_, n) => `late-${n}`);
    const check = async (ask: AskPrometheus) => {
      for (const [n, name] of names.entries()) {
        await scene.client.queues.create({ name, lateAfterMs: 1_000 });
        await scene.client.queue(name).send(Array(50).fill({ payload: n }));
        if (n % 2 === 0) {
          scene.work(name, () => once(scene.signal, 'abort'));
        }
      }
      await untilFiring(
        ask,
        names.map((name) => `${name} ChasquiQueueIsLate`),
      );
    };

    // The times are a tenth of the real ones, so an alert must outlast three stops.
    const rules = hurriedRules(30_000, 6_000);
    const endStops = repeat(2_000, stop, 10_000);
    await withPrometheus(scene.access, check, rules).finally(endStops);
  }));

test.run();
