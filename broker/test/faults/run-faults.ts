import { Command, InvalidArgumentError } from 'commander';
import { runClusterStorms, type StormOptions } from './cluster/run-cluster-storms.ts';
import { complaintsOf, describeNeighbour } from './crash-storm.ts';
import { killAgainAndAgain, killSettings, slowCommitMs } from './kill-nine.ts';
import { runPowerCuts } from './run-power-cuts.ts';

// `npm run faults`: injects random faults into real clusters, one run per seed. The test suite has
// a short version. `npm run faults -- --standalone`: kill -9 of a single node. KILLS and SEED
// configure the run.
// `npm run faults -- --power`: simulated power cuts, which also lose unsynced writes.
const program = new Command('npm run faults --')
  .option(
    '--standalone',
    'kill -9 of a node alone, in place of faults of all kinds in a cluster',
    false,
  )
  .option(
    '--power',
    'cuts of the power, of one node and of a whole cluster, for so many minutes',
    false,
  )
  .option('--minutes <number>', 'how long each storm lasts', positive, 5)
  .option('--seed <number>', 'the first seed; default: by chance', positive)
  .option('--seeds <number>', 'how many storms follow each other', positive, 1)
  .option('--nodes <number>', 'of the cluster: 3 to 5; default: by the seed', positive)
  .option('--apart', 'each fault when the one before is healed', false)
  .option(
    '--databases',
    'the first two nodes keep their stores in PostgreSQL and MariaDB, whose servers are killed, too',
    false,
  )
  .option('--mqtt', 'add MQTT clients of all QoS levels, with sessions and wills', false)
  .option('--quiet', 'do not print what happens', false)
  .allowExcessArguments(false)
  .showHelpAfterError()
  .parse();
const options = program.opts<
  StormOptions & { readonly standalone: boolean; readonly power: boolean }
>();
process.exit((await run()) ? 0 : 1);

function run(): Promise<boolean> {
  if (options.standalone) {
    return killStandalone();
  }
  return options.power ? runPowerCuts(options) : runClusterStorms(options);
}

async function killStandalone(): Promise<boolean> {
  const { kills, seed } = killSettings(50);
  let violated = 0;
  for (const commitDelayMs of [0, slowCommitMs]) {
    const report = await killAgainAndAgain(kills, seed, commitDelayMs);
    const { confirmed, acked } = report;
    const violations = complaintsOf(report);
    const store =
      commitDelayMs > 0 ? `commits delayed by ${commitDelayMs} ms` : 'commits as fast as the disk';
    console.log(
      `kill -9: ${kills} kills, ${store}, ${confirmed} confirmed, ${acked} acked, seed ${seed}`,
    );
    console.log(describeNeighbour(report));
    console.log(`violations: ${violations.length}`);
    for (const violation of violations.slice(0, 20)) {
      console.log(`  ${violation}`);
    }
    violated += violations.length;
  }
  if (violated > 0) {
    console.log(`repeat with: KILLS=${kills} SEED=${seed} npm run faults -- --standalone`);
  }
  return violated === 0;
}

function positive(text: string): number {
  const number = Number(text);
  if (!(number > 0)) {
    throw new InvalidArgumentError('It must be a number above 0.');
  }
  return number;
}
