// Follows the manual's steps for alerts with a real Prometheus. The files of deploy/ get only other
// targets and shorter times.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { parse } from 'yaml';
import { commandsOf } from '../readme/document-commands.ts';
import {
  type AskPrometheus,
  hurriedRules,
  prometheusPackages,
  scrapeMs,
  withPrometheusIn,
} from '../rig/http/with-prometheus.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { type Loose, Pod, readManifest, readmeCommands, runInShell } from './kubernetes-pod.ts';

const test = testUnless(missingPackage(...prometheusPackages));

const page = 'docs/production.md';
const checklist = commandsOf(page)
  .filter(({ section }) => section.endsWith('Alerts'))
  .map(({ command }) => command);
const options = /^ {4}prometheus (.+)$/m.exec(readFileSync(page, 'utf8'))![1]!.split(' ');

/** Commands that make the queue `late` late, and let the queue `failing` fail. */
const incidents = [
  'chasqui queue create late --private yes --late-after 1s',
  'chasqui queue send late 1',
  'chasqui queue create failing --retry-delay 1h',
  'chasqui queue send failing 1',
  'chasqui queue receive failing | chasqui queue nack failing - --error broken',
];

interface Scene {
  readonly directory: string;
  readonly port: number;
  readonly node: Pod;
}

/** Runs `body` with a node that uses TLS. Commands in the directory run as its admin. */
const withScene = (body: (scene: Scene) => Promise<void>) =>
  withTemporaryDirectory(async (directory) => {
    const [port] = (await freePorts(1)) as [number];
    const { install, logIn } = readmeCommands(port);
    await runInShell(directory, install);
    await using node = new Pod(readManifest('single.yaml'), 0, {
      directory,
      ip: '127.0.0.1',
      ports: [port],
    });
    await node.ready();
    await runInShell(directory, logIn);

    mkdirSync(join(directory, 'deploy'));
    writeFileSync(join(directory, 'deploy/alerts.yaml'), hurriedRules());
    await body({ directory, port, node });
  });

const readSettings = (text: string): Loose => parse(text.replaceAll('15s', `${scrapeMs}ms`));
const shippedSettings = () => readSettings(readFileSync('deploy/prometheus.yaml', 'utf8'));

/** Writes the shipped settings into the directory, with these changes to the scrape job. */
function writeSettings(directory: string, job: object, settings = shippedSettings()): void {
  Object.assign(settings.scrape_configs[0], job);
  writeFileSync(join(directory, 'deploy/prometheus.yaml'), JSON.stringify(settings));
}

const targetsAt = (...ports: number[]) => ({
  static_configs: [{ targets: ports.map((port) => `127.0.0.1:${port}`) }],
});

/**
 * Waits until exactly these alerts fire. Each has its name, and that of its queue if it has one.
 */
async function untilFiring(ask: AskPrometheus, expected: readonly string[]): Promise<void> {
  let firing: string[] = [];
  const isReached = async () => {
    const alerts = await ask('ALERTS{alertstate="firing", alertname!~"ChasquiDisk.*"}');
    firing = alerts.map(({ metric }) => `${metric.alertname} ${metric.name ?? ''}`.trim()).sort();
    return firing.join() === expected.join();
  };
  await waitUntil(`these alerts fire: ${expected}`, isReached, { ...slowly, seen: () => firing });
}

const hiddenAlerts = [
  'ChasquiQueueIsLate private',
  'ChasquiQueueNotConsumed private',
  'ChasquiQueuesAreHidden',
];
const queueAlerts = [
  'ChasquiQueueFailing failing',
  'ChasquiQueueIsLate late',
  'ChasquiQueueNotConsumed late',
];

test('after the checklist, alerts fire for a late queue, a failing one and a node that is gone', () =>
  withScene(async ({ directory, port, node }) => {
    await runInShell(directory, [...checklist, ...incidents]);
    for (const verb of ['send late 1', 'receive late', 'browse late']) {
      const command = `chasqui queue ${verb} --token $(cat prometheus.token) 2>&1 || true`;
      assert.match(await runInShell(directory, [command]), '(forbidden)');
    }

    writeSettings(directory, targetsAt(port));
    await withPrometheusIn(directory, options, async (ask, reload) => {
      await untilFiring(ask, queueAlerts);

      await node.terminate();
      await untilFiring(ask, ['ChasquiNodeDoesNotServe']);

      writeSettings(directory, targetsAt());
      reload();
      await untilFiring(ask, ['ChasquiIsNotWatched', 'ChasquiNodeHasVanished']);
    });
  }));

test('an alert fires if the token is missing, empty, too narrow or revoked, or expires soon', () =>
  withScene(async ({ directory, port }) => {
    await runInShell(directory, [...checklist, ...incidents]);
    const create = (words: string) =>
      runInShell(directory, [`chasqui token create ${words} --see --raw > prometheus.token`]);

    writeSettings(directory, targetsAt(port));
    await withPrometheusIn(directory, options, async (ask) => {
      await runInShell(directory, ['chasqui token rm prometheus']);
      await untilFiring(ask, ['ChasquiNodeDoesNotServe']);

      writeFileSync(join(directory, 'prometheus.token'), '');
      await untilFiring(ask, [
        'ChasquiQueueFailing private',
        ...hiddenAlerts,
        'ChasquiScrapeHasNoToken',
      ]);

      rmSync(join(directory, 'prometheus.token'));
      await untilFiring(ask, ['ChasquiNodeDoesNotServe']);

      await create('narrow --for failing');
      await untilFiring(ask, ['ChasquiQueueFailing failing', ...hiddenAlerts]);

      await create('brief --expires 86405s');
      await untilFiring(ask, [...queueAlerts, 'ChasquiTokenExpires']);
    });
  }));

test("the scrape job for Kubernetes reads each node's pod once, under the pod's name", () =>
  withScene(async ({ directory, port }) => {
    await runInShell(directory, [...readmeCommands(port).alerts, ...incidents]);
    const { metadata, spec } = readManifest('cluster.yaml')[1].spec.template;
    // Service discovery reports each port of a pod with these labels.
    const discovered = spec.containers[0].ports.map(({ name }: Loose) => ({
      targets: [`127.0.0.1:${port}`],
      labels: {
        __meta_kubernetes_pod_name: name === 'https' ? 'chasqui-0' : 'another-port',
        __meta_kubernetes_pod_label_app_kubernetes_io_name:
          metadata.labels['app.kubernetes.io/name'],
        __meta_kubernetes_pod_container_port_name: name,
      },
    }));
    const text = readFileSync('deploy/kubernetes/prometheus.yaml', 'utf8');
    const own = readSettings(text.replaceAll('/etc/', `${directory}/secret-`));
    const job = { kubernetes_sd_configs: undefined, static_configs: discovered };
    writeSettings(directory, job, { ...shippedSettings(), ...own });

    await withPrometheusIn(directory, options, async (ask) => {
      await untilFiring(ask, queueAlerts);
      const targets = await ask('up');
      assert.equal(
        targets.map(({ metric }) => metric.instance),
        ['chasqui-0'],
      );
    });
  }));

test.run();
