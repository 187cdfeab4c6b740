// The program behind `npm run bench`.

import { statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { parseArgs } from 'node:util';
import { copies, forward } from './cluster/copies.bench.ts';
import { failover } from './cluster/failover.bench.ts';
import { partitions } from './cluster/partitions.bench.ts';
import { guards } from './guards.bench.ts';
import { neighbour } from './neighbour.bench.ts';
import { receive, send, stores } from './node.bench.ts';
import type { Answer, Question, Scale } from './question.ts';
import { reportAnswer, reportConditions } from './report.ts';

const questions: readonly Question[] = [send, receive];
/** These benches run only when they are named. */
const longQuestions: readonly Question[] = [neighbour, stores, guards];
/** The benches for `--cluster`. */
const clusterQuestions: readonly Question[] = [copies, forward, failover, partitions];

const usage = [
  'usage: npm run bench -- [--cluster] [question …] [--store KIND …] [--seconds N] [--json FILE] [--profile FOLDER]',
  ...[...questions, ...longQuestions].map(lineOf),
  'Without a question it runs send and receive.',
  'With --cluster, which needs ZooKeeper and Java from Debian:',
  ...clusterQuestions.map(lineOf),
  '  --store KIND      runs "stores" on sqlite, postgres, mysql (Debian\'s packages) or the URL of an empty database',
  '  --seconds N       duration of each measurement (default 4)',

  '  --json FILE       writes the figures as JSON',
  '  --profile FOLDER  CPU profiles of nodes and client',
].join('\n');

const fullScale = {
  rounds: 3,
  queues: 10_000,
  partitions: 256,
  backlog: 1_000_000,
  stores: ['sqlite', 'postgres', 'mysql'],
  warmUp: 50_000,
} as const;

interface Run {
  readonly asked: readonly Question[];
  readonly scale: Scale;
  readonly jsonFile: string | undefined;
}

const fileSystems: Readonly<Record<number, string>> = {
  61267: 'ext4',
  1481003842: 'xfs',
  2435016766: 'btrfs',
  16914836: 'tmpfs (in memory)',
  2035054128: 'overlayfs',
};

function readArguments(args: readonly string[]): Run | undefined {
  const option = { type: 'string' } as const;
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      cluster: { type: 'boolean' },
      store: { type: 'string', multiple: true },
      seconds: option,
      json: option,
      profile: option,
    },
  });
  const usual = values.cluster === true ? clusterQuestions : values.store === undefined ? questions : [stores];
  const known = values.cluster === true ? clusterQuestions : [...questions, ...longQuestions];
  const asked = positionals.length === 0 ? usual : known.filter(({ name }) => positionals.includes(name));
  const seconds = Number(values.seconds ?? 4);

  if (asked.length < positionals.length || !(seconds > 0)) return undefined;
  const note = (text: string) => process.stderr.write(`  … ${text}\n`);
  return {
    asked,
    scale: {
      ...fullScale,
      ...(values.store && { stores: values.store }),
      ...{ seconds, profileFolder: values.profile, note },
    },
    jsonFile: values.json,
  };
}

function lineOf({ name, asks }: Question): string {
  return `  ${name.padEnd(10)} ${asks}`;
}

async function main(): Promise<void> {
  let run: Run | undefined;
  try {
    run = readArguments(process.argv.slice(2));
  } catch (error) {
    console.error((error as Error).message);
  }
  if (run === undefined) {
    console.error(usage);
    process.exitCode = 2;
    return;
  }
  const { asked, scale, jsonFile } = run;
  const answers: Record<string, Answer> = {};
  for (const question of asked) {
    const answer = await question.answer(scale);
    console.log(reportAnswer(`${question.name}: ${question.asks}`, answer));
    answers[question.name] = answer;
  }
  const fileSystem = fileSystems[statfsSync(tmpdir()).type] ?? 'unknown';
  console.log(reportConditions(Object.values(answers)[0]!.durability, fileSystem));
  if (jsonFile !== undefined) writeFileSync(jsonFile, `${JSON.stringify({ fileSystem, answers }, undefined, 2)}\n`);
}

/** Exit normally on a signal, so that the exit handlers clean up. */
process.once('SIGINT', () => process.exit(130));
process.once('SIGTERM', () => process.exit(143));
await main();
