// The labels of alerts, in a real Prometheus. Operators route and silence alerts by them.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import * as assert from 'uvu/assert';
import {
  type AskPrometheus,
  prometheusPackages,
  withPrometheus,
} from '../rig/http/with-prometheus.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';

const test = testUnless(missingPackage(...prometheusPackages));

/** The labels that each alert has had in a release, apart from its name and its severity. */
const releasedLabels = {
  ChasquiNodeDoesNotServe: 'instance job',
  ChasquiNodeHasVanished: 'instance job',
  ChasquiIsNotWatched: 'job',
  ChasquiQueuesAreHidden: '',
  ChasquiLinkIsBroken: 'instance job',
  ChasquiStoreHangs: 'node',
  ChasquiStoreIsSlow: 'node',
  ChasquiNodeKeepsPausing: 'node',
  ChasquiLinkComesAndGoes: 'node peer',
  ChasquiClockIsWrong: 'node',
  ChasquiClocksDiffer: 'node peer',
  ChasquiRefusesSends: 'lack',
  ChasquiQueueNotConsumed: 'kind name',
  ChasquiQueueIsLate: 'kind name',
  ChasquiQueueFailing: 'kind name',
  ChasquiQueueLosesMessages: 'kind name',
  ChasquiQueueNeedsAttention: 'cause kind name',
  ChasquiBrokerNeedsAttention: 'cause node',
  ChasquiDevicesAreInTrouble: 'cause',
  ChasquiHealthIsUnknown: 'instance job',
  ChasquiLacksCopies: '',
  ChasquiHasNoCoordinator: '',
  ChasquiCoordinatorLacksServer: '',
  ChasquiDiskFillsUp: 'instance job node',
  ChasquiQuotaIsFull: '',
  ChasquiDeadLetters: 'kind name',
  ChasquiDiskIsSlow: 'instance',
  ChasquiCertificateExpires: 'instance job use',
  ChasquiTokenExpires: 'use',
  ChasquiDropsLogLines: 'instance job',
};

const nodeInfo = (node: string) => `chasqui_node_info{node="${node}"} 1`;
const trouble = (cause: string, node: string) =>
  `chasqui_broker_trouble{cause="${cause}",node="${node}"} 1`;
const unhealthyNode = (problem: string) =>
  `chasqui_sick_nodes{node="n1",problem="${problem}",peer="n2"} 1`;
const queueTrouble = (cause: string) =>
  `chasqui_queue_trouble{kind="queue",name="orders",cause="${cause}"} 1`;

/** The metrics of a node with every trouble. Its counters grow with each scrape. */
const everyTrouble = (scrapes: number) => [
  nodeInfo('n1'),
  'chasqui_ready 1',
  'chasqui_broken_links 1',
  'chasqui_examiner_survey_age_seconds 200',
  'chasqui_partitions_refusing_sends{lack="room"} 1',
  'chasqui_partitions_lacking_copies 1',
  'chasqui_coordinator_reachable 0',
  'chasqui_coordinator_servers{state="down"} 1',
  'chasqui_quotas_full{stored="messages"} 1',
  'chasqui_certificate_expiry_time_seconds{use="tls-cert"} 1',
  'chasqui_tokens_expiring{use="client"} 1',
  'chasqui_queue_consumers{kind="private",name="private"} 1',
  'chasqui_queue_late{kind="queue",name="orders"} 1',
  `chasqui_log_lines_dropped_total ${scrapes}`,
  'chasqui_journal_write_seconds_bucket{le="1"} 0',
  `chasqui_journal_write_seconds_bucket{le="+Inf"} ${scrapes}`,
  trouble('disk_low', 'n1'),
  trouble('node_overloaded', 'n1'),
  trouble('client_id_shared', ''),
  ...['no_consumers', 'failing', 'full', 'dedup_full', 'dead_letters'].map(queueTrouble),
  ...['link_flaps', 'clock_wrong', 'clocks_differ'].map(unhealthyNode),
];

/** Runs `body` with a Prometheus that scrapes one target for each page of metrics. */
async function withPages(
  pages: readonly (() => readonly string[])[],
  body: (ask: AskPrometheus, instances: string[], dropTargets: () => void) => Promise<void>,
): Promise<void> {
  await using servers = new AsyncDisposableStack();
  const instances: string[] = [];
  for (const page of pages) {
    const server = createServer((_, response) => response.end(`${page().join('\n')}\n`));
    await once(servers.use(server).listen(0, '127.0.0.1'), 'listening');
    instances.push(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  }

  const urls = instances.map((instance) => `http://${instance}`);
  await withPrometheus({ nodes: urls }, (ask, dropTargets) => body(ask, instances, dropTargets));
}

test('every alert of a release still has its labels', async () => {
  let scrapes = 0;
  let laterTrouble: string[] = [];
  const pages = [() => everyTrouble(++scrapes), () => ['chasqui_ready 0', ...laterTrouble]];

  await withPages(pages, async (ask, _, dropTargets) => {
    const seen = new Map<string, string[]>();
    const untilSeen = (...names: string[]) => {
      const unseen = () => names.filter((name) => !seen.has(name));
      const areSeen = async () => {
        for (const { metric } of await ask('last_over_time(ALERTS[1h])')) {
          seen.set(metric.alertname!, Object.keys(metric));
        }
        return unseen().length === 0;
      };
      return waitUntil('the alerts begin', areSeen, { ...slowly, seen: unseen });
    };

    // The alert about a slow disk is silent while a store hangs.
    await untilSeen('ChasquiDiskIsSlow', 'ChasquiDropsLogLines');
    laterTrouble = ['store_hung', 'store_slow', 'node_pauses'].map(unhealthyNode);
    await untilSeen('ChasquiStoreHangs', 'ChasquiStoreIsSlow', 'ChasquiNodeKeepsPausing');
    dropTargets();
    await untilSeen(...Object.keys(releasedLabels));

    const lost = Object.entries(releasedLabels).flatMap(([alert, labels]) =>
      labels
        .split(' ')
        .filter((label) => label !== '' && !seen.get(alert)!.includes(label))
        .map((label) => `${alert} ${label}`),
    );
    assert.equal(lost, []);
  });
});

test("each low disk has one alert, with its node and that node's own instance", () => {
  // Each node reports the whole cluster. Prometheus does not scrape n4.
  const disks = [trouble('disk_low', 'n1'), trouble('disk_full', 'n2'), trouble('disk_low', 'n4')];
  const cluster = ['n1', 'n2', 'n3'].map((node) => () => [nodeInfo(node), ...disks]);
  const otherBroker = () => [nodeInfo('n1')];

  return withPages([...cluster, otherBroker], async (ask, instances) => {
    const expected = [`n1 ${instances[0]}`, `n2 ${instances[1]}`, 'n4'];
    let firing: string[] = [];
    const isReached = async () => {
      const alerts = await ask('ALERTS{alertname="ChasquiDiskFillsUp", alertstate="firing"}');
      firing = alerts.map(({ metric }) => `${metric.node} ${metric.instance ?? ''}`.trim()).sort();
      return firing.join() === expected.join();
    };
    await waitUntil(`these alerts fire: ${expected}`, isReached, { seen: () => firing });
  });
});

test.run();
