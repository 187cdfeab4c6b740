import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BenchBroker } from '../bench-broker.ts';
import type { Finding, Scale } from '../harness/benchmark.ts';
import { createQueues } from '../harness/create-queues.ts';
import { median } from '../harness/measure.ts';
import { program } from '../open-screen.ts';
import { jsonDocument } from './payloads.ts';

/** Times whole commands, from the start of their process to its end. It creates many queues. */
export async function commandFindings(broker: BenchBroker, scale: Scale): Promise<Finding[]> {
  const findings: Finding[] = [];
  const isAsked = (title: string) => scale.only?.test(`command: ${title}`) !== false;
  const time = async (title: string, args: readonly string[]) => {
    if (!isAsked(title)) {
      return;
    }
    scale.logProgress(title);
    const times: number[] = [];
    for (let round = 0; round < scale.rounds; round++) {
      times.push(await timeProcess(broker, args));
    }
    findings.push({ what: `command: ${title}`, value: median(times), unit: 'ms' });
  };

  await time('node -e 0', ['-e', '0']);
  for (const size of ['256 B', '1 MiB'] as const) {
    const name = `commands-${size.replace(' ', '-').toLowerCase()}`;
    const file = join(broker.folder, `${name}.json`);
    const payload = Buffer.from(jsonDocument(size));
    writeFileSync(file, payload);
    await broker.client.queues.create({ name });
    // `--only` may choose the receive without the send.
    for (let round = 0; round < scale.rounds; round++) {
      await broker.client.queue(name).send({ payload, contentType: 'application/json' });
    }
    await time(`queue send, ${size}`, [program, 'queue', 'send', name, '-f', file]);
    await time(`queue receive, ${size}`, [program, 'queue', 'receive', name, '--ack', '--table']);
  }

  const list = [program, 'queue', 'ls', '--table'];
  await time('queue ls, few queues', list);
  const many = `queue ls, ${scale.queues.toLocaleString('en')} queues`;
  if (isAsked(many)) {
    const names = Array.from({ length: scale.queues }, (_, index) => `many-${index}`);
    await createQueues(broker.client, names);
    await time(many, list);
  }
  return findings;
}

async function timeProcess(
  { url, token, folder }: BenchBroker,
  args: readonly string[],
): Promise<number> {
  const since = performance.now();
  const child = spawn(process.execPath, args, {
    // The home directory gets the compile cache.
    env: { CHASQUI_URL: url, CHASQUI_TOKEN: token, HOME: folder },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  child.stdout.resume();
  const [code] = await once(child, 'close');
  if (code !== 0) {
    throw new Error(`${args.join(' ')} ended with code ${code}`);
  }
  return performance.now() - since;
}
