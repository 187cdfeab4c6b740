import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { metricsPage } from '../test/rig/http/metrics-page.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { withNode } from '../test/rig/with-node.ts';
import { type MetricDefinition, nodeMetricTable, queueMetricTable } from './metric-table.ts';

/** Reads the metrics into a map from the name with its labels to the value. */
async function scrape(address: string): Promise<Map<string, number>> {
  const response = await fetch(`${address}/metrics`);
  assert.match(response.headers.get('content-type')!, /^text\/plain/);
  const lines = (await response.text())
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'));
  return new Map(
    lines.map((line) => [
      line.slice(0, line.lastIndexOf(' ')),
      Number(line.slice(line.lastIndexOf(' '))),
    ]),
  );
}

test('a node counts accepted, acked and dead messages, and shows these sums without a token', () =>
  withNode({}, async ({ address, token }) => {
    const call = async (
      method: string,
      path: string,
      body: object,
    ): Promise<Record<string, never[]>> => {
      const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
      return (
        await fetch(`${address}/v1/queues${path}`, { method, headers, body: JSON.stringify(body) })
      ).json() as never;
    };
    await call('POST', '', { name: 'secret-orders' });
    await call('POST', '/secret-orders/messages', {
      messages: [1, 2, 3, 4].map((payload) => ({ payload })),
    });
    const { messages } = await call('POST', '/secret-orders/receive', {
      max: 3,
      waitMs: 0,
      leaseMs: 3_600_000,
    });
    const [acked, rejected] = messages!.map(({ lease }) => lease);
    await call('POST', '/secret-orders/settle', { ack: [acked], reject: [{ lease: rejected }] });
    await call('POST', '/secret-orders/settle', { ack: [acked, 'nonsense'] });
    await call('POST', '/nowhere/receive', { max: 1, waitMs: 0 });
    await call('POST', '/nowhere/messages', { messages: [{ payload: 1 }, { payload: 2 }] });

    const found = await scrape(address);
    const shown = {
      chasqui_ready: 1,
      chasqui_messages_accepted_total: 4,
      chasqui_messages_delivered_total: 3,
      chasqui_messages_redelivered_total: 0,
      chasqui_messages_acked_total: 1,
      'chasqui_messages_failed_total{outcome="dead"}': 1,
      'chasqui_messages_failed_total{outcome="expired"}': 0,
      'chasqui_messages_failed_total{outcome="dropped"}': 0,
      chasqui_schedule_runs_sent_total: 0,
      'chasqui_schedule_runs_skipped_total{reason="missed"}': 0,
      'chasqui_messages{state="ready"}': 1,
      'chasqui_messages{state="leased"}': 1,
      'chasqui_messages{state="dead"}': 1,
      'chasqui_partitions{role="leader"}': 5,
      chasqui_partitions_lacking_copies: 0,
      'chasqui_partitions_refusing_sends{lack="copies"}': 0,
      'chasqui_http_refusals_total{code="queue_not_found"}': 2,
      'chasqui_items_refused_total{code="queue_not_found"}': 2,
      'chasqui_items_refused_total{code="stale_lease"}': 2,
      'chasqui_fold_entries{kind="groups"}': 1,
      'chasqui_fold_entries{kind="exceptions"}': 1,
      'chasqui_http_request_seconds_count{method="POST",route="/v1/queues/:name/messages",status="201"}': 1,
    };
    assert.equal(
      Object.fromEntries(Object.keys(shown).map((name) => [name, found.get(name)])),
      shown,
    );
    for (const name of [
      'chasqui_journal_write_seconds_count',
      'chasqui_journal_write_bytes_sum',
      'chasqui_storage_bytes',
      'chasqui_fold_bytes',
      'process_cpu_seconds_total',
    ]) {
      assert.ok(found.get(name)! > 0, name);
    }
    const delay = 'chasqui_event_loop_delay_seconds{quantile="0.99"}';
    await waitUntil('a delay was measured', async () => (await scrape(address)).has(delay));
    assert.not([...found.keys()].some((name) => name.includes('secret')));
  }));

test('each of several scrapes at once says whether it had a token, and only then names the node', () =>
  withNode({}, async ({ address, token }) => {
    const callers = [{ address }, { address, token }, { address }];
    const pages = await Promise.all(callers.map((caller) => metricsPage(caller)));
    assert.equal(
      pages.map((page) => page.match(/^chasqui_(?:scrape_has_token|node_info).*/gm)),
      [
        ['chasqui_scrape_has_token 0'],
        ['chasqui_scrape_has_token 1', 'chasqui_node_info{node="node1"} 1'],
        ['chasqui_scrape_has_token 0'],
      ],
    );
  }));

test('the labels of a metric that needs no token have only values that the code lists', () => {
  const listed = 'state role lack outcome reason kind method route status code direction quantile';
  const others = Object.entries<MetricDefinition>(nodeMetricTable).filter(
    ([, { needsToken, labels = [] }]) =>
      !needsToken && labels.some((label) => !listed.split(' ').includes(label)),
  );
  // Its causes are those of dropped messages, and not those of `chasqui why`.
  assert.equal(Object.keys(Object.fromEntries(others)), ['chasqui_mqtt_messages_dropped_total']);
});

test('the dashboard and the alerts use only metrics that exist', () => {
  const known = new Set(Object.keys({ ...nodeMetricTable, ...queueMetricTable }));
  for (const file of ['deploy/grafana.json', 'deploy/alerts.yaml']) {
    const asked = readFileSync(file, 'utf8').match(/\b(?:chasqui|process)_\w+/g)!;
    assert.ok(asked.length > 5, file);
    for (const name of asked) {
      assert.ok(known.has(name.replace(/_(?:bucket|sum|count)$/, '')), `${file}: ${name}`);
    }
  }
  assert.is(JSON.parse(readFileSync('deploy/grafana.json', 'utf8')).title, 'Chasqui');
});

test('a store that cannot report its free space has no such series', () =>
  withNode({ store: 'memory:' }, async ({ address }) => {
    const found = await scrape(address);
    assert.is(found.get('chasqui_ready'), 1);
    assert.not(found.has('chasqui_storage_free_bytes'));
  }));

test.run();
