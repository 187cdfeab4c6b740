import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { prometheusDirectory } from '../../install-system-packages.ts';
import { freePorts } from '../network/free-ports.ts';
import { withTemporaryDirectory } from '../temporary-directory.ts';
import { slowly, waitUntil } from '../wait-until.ts';

export const prometheusPackages = ['prometheus=2.34'] as const;

export const scrapeMs = 250;
/** Each rule fires after this many scrapes, instead of after its minutes. */
export const scrapesUntilFiring = 8;

/** Runs a query, and returns the labels and the value of each series. */
export type AskPrometheus = (
  query: string,
) => Promise<{ metric: Record<string, string>; value: [number, string] }[]>;

function configFor(nodes: readonly string[], token: string | undefined) {
  return {
    global: { scrape_interval: `${scrapeMs}ms`, evaluation_interval: `${scrapeMs}ms` },
    rule_files: ['alerts.yaml'],
    scrape_configs: [
      {
        job_name: 'chasqui',
        authorization: token && { credentials: token },
        static_configs: [{ targets: nodes.map((url) => new URL(url).host) }],
      },
    ],
  };
}

/** The rules of `deploy/alerts.yaml`, which fire after seconds instead of minutes. */
export const hurriedRules = (forMs = scrapesUntilFiring * scrapeMs, bridgeMs = 4 * scrapeMs) =>
  readFileSync('deploy/alerts.yaml', 'utf8')
    .replace(/^( +for:) \w+$/gm, `$1 ${forMs}ms`)
    .replaceAll('[1m]', `[${bridgeMs}ms]`);

/**
 * Runs `body` with a Prometheus that reads these nodes, and evaluates the rules of
 * `deploy/alerts.yaml`. `dropTargets` makes it forget the nodes.
 */
export function withPrometheus(
  { nodes, token }: { readonly nodes: readonly string[]; readonly token?: string },
  body: (ask: AskPrometheus, dropTargets: () => void) => Promise<void>,
  rules = hurriedRules(),
): Promise<void> {
  return withTemporaryDirectory((directory) => {
    writeFileSync(join(directory, 'alerts.yaml'), rules);
    const writeTargets = (targets: readonly string[]) =>
      writeFileSync(join(directory, 'prometheus.yml'), JSON.stringify(configFor(targets, token)));
    writeTargets(nodes);

    return withPrometheusIn(directory, [], (ask, reload) =>
      body(ask, () => {
        writeTargets([]);
        reload();
      }),
    );
  });
}

/**
 * Runs `body` with a Prometheus that is started in `directory`. `reload` makes it read its settings
 * again.
 */
export async function withPrometheusIn(
  directory: string,
  options: readonly string[],
  body: (ask: AskPrometheus, reload: () => void) => Promise<void>,
): Promise<void> {
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const args = [...options, `--web.listen-address=${address}`, '--log.level=error'];
  const child = spawn(join(prometheusDirectory, 'bin/prometheus'), args, {
    cwd: directory,
    stdio: 'inherit',
  });
  const ended = once(child, 'exit');
  const ask: AskPrometheus = async (query) => {
    const response = await fetch(
      `http://${address}/api/v1/query?${new URLSearchParams({ query })}`,
    );
    return ((await response.json()) as { data: { result: Awaited<ReturnType<AskPrometheus>> } })
      .data.result;
  };

  try {
    await waitUntil('Prometheus responds', () => ask('up'), slowly);
    await body(ask, () => child.kill('SIGHUP'));
  } finally {
    child.kill('SIGKILL');
    await ended;
  }
}
