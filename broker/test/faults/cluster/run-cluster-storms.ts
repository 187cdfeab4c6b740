import { randomInt } from 'node:crypto';
import { zookeeperPackages } from '../../rig/cluster/with-zookeeper.ts';
import { mariadbPackages } from '../../rig/databases/with-mysql.ts';
import { postgresPackages } from '../../rig/databases/with-postgres.ts';
import { missingPackage } from '../../rig/test-unless.ts';
import { type FaultReport, runClusterFaults } from './cluster-faults.ts';
import { describeReport, outageTable } from './cluster-report.ts';
import { missingRoot } from './fault-cluster.ts';

export interface StormOptions {
  readonly minutes: number;
  readonly seed?: number;
  readonly seeds: number;
  readonly nodes?: number;
  readonly apart: boolean;
  readonly databases: boolean;
  readonly mqtt: boolean;
  readonly quiet: boolean;
}

const shown = 20;
/** The most nodes that join in one run. Others leave, so at most five run at a time. */
const newNodesMax = 12;

/**
 * Runs one random fault test on a cluster per seed and prints the reports. Returns whether all
 * passed.
 */
export async function runClusterStorms(options: StormOptions): Promise<boolean> {
  const missing = missingPackage(
    ...zookeeperPackages,
    ...(options.databases ? [...postgresPackages, ...mariadbPackages] : []),
  );
  if (missing !== undefined) {
    console.log(`no storm: ${missing}`);
    return false;
  }
  const lacksRoot = await missingRoot();
  if (lacksRoot !== undefined) {
    console.log(`without faults of links and full disks: ${lacksRoot}`);
  }
  // Exit explicitly, so that the exit handlers kill the child processes.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => process.exit(1));
  }
  const first = options.seed ?? randomInt(1_000_000);
  const reports: FaultReport[] = [];
  for (let seed = first; seed < first + options.seeds; seed++) {
    const nodes = options.nodes ?? 3 + (seed % 2);
    const report = await runClusterFaults({
      seed,
      nodes,
      more: newNodesMax,
      isRoot: lacksRoot === undefined,
      databases: options.databases,
      mqtt: options.mqtt,
      plan: { stormMs: options.minutes * 60_000, apart: options.apart },
      ...(options.quiet ? {} : { log: (text: string) => console.log(text) }),
    }).catch((error: unknown) => {
      console.log(repeatLine(options, seed, nodes));
      throw error;
    });
    reports.push(report);
    show(report, options);
  }
  if (reports.length > 1) {
    showAll(reports);
  }
  return reports.every(({ anomalies }) => anomalies.length === 0);
}

function show(report: FaultReport, options: StormOptions): void {
  const { anomalies, settings, directory } = report;
  for (const line of describeReport(report)) {
    console.log(line);
  }
  for (const { kind, text } of anomalies.slice(0, shown)) {
    console.log(`  ${kind}: ${text}`);
  }
  if (anomalies.length === 0) {
    return;
  }
  console.log(repeatLine(options, settings.seed, settings.nodes));
  console.log(`  logs, data and history are in ${directory}`);
}

function repeatLine(
  { minutes, apart, databases, mqtt }: StormOptions,
  seed: number,
  nodes: number,
): string {
  const all = `--minutes ${minutes} --seed ${seed} --nodes ${nodes}${apart ? ' --apart' : ''}${databases ? ' --databases' : ''}`;
  return `  repeat with: npm run faults -- ${all}${mqtt ? ' --mqtt' : ''}`;
}

function showAll(reports: readonly FaultReport[]): void {
  console.log(`all ${reports.length} storms:`);
  const faults = reports.flatMap((report) => report.faults);
  const outages = reports.flatMap((report) => report.outages);
  for (const line of outageTable({ faults, outages })) {
    console.log(line);
  }
}
