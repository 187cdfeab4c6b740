import { setTimeout as sleep } from 'node:timers/promises';
import type { BenchBroker } from '../bench-broker.ts';
import type { Finding, Scale } from '../harness/benchmark.ts';
import { cpuShare, readKilobytes } from '../harness/measure.ts';
import { escapeKey, openScreen } from '../open-screen.ts';
import { jsonDocument, type Size } from './payloads.ts';

/** The messages per second of each feed. A node on two cores cannot store 10,000 of 64 KiB. */
const rates: readonly (readonly [Size, number])[] = [
  ['256 B', 10_000],
  ['1 KiB', 10_000],
  ['64 KiB', 300],
];
const batchesPerSecond = 20;

/** Measures the terminal UI while it shows the live feed of a busy queue. */
export async function feedFindings(broker: BenchBroker, scale: Scale): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const [size, perSecond] of rates) {
    const title = `feed of ${perSecond.toLocaleString('en')}/s, ${size}`;
    if (scale.only?.test(title) !== false) {
      scale.logProgress(title);
      const measured = await measureFeed(broker, size, perSecond, scale.seconds / 2);
      findings.push(...measured.map((one) => ({ ...one, what: `${title}: ${one.what}` })));
    }
  }
  return findings;
}

async function measureFeed(
  broker: BenchBroker,
  size: Size,
  perSecond: number,
  seconds: number,
): Promise<Finding[]> {
  const name = `feed-${size.replace(' ', '-').toLowerCase()}`;
  await broker.client.queues.create({ name });
  const send = (duration: number) => sendAtRate(broker, name, size, perSecond, duration);
  const node = broker.processes[0]!.pid;

  await send(seconds / 4);
  const nodeAlone = await cpuShare(node, () => send(seconds / 2));

  using screen = await openScreen(broker, 'queues');
  await screen.press('', /q quit/);
  await screen.press(`:queue ${name}\r`, new RegExp(`╭ ${name}`));
  await screen.press('f', /following/);
  await send(seconds / 2);
  const since = performance.now();
  const sending = send(seconds);
  const [nodeShare, screenShare] = await Promise.all(
    [node, screen.pid].map((pid) => cpuShare(pid, () => sending)),
  );
  const rateShare = (1_000 * seconds) / (performance.now() - since);

  const keyMs: number[] = [];
  const pressKeys = async () => {
    const end = performance.now() + 1_000 * seconds;
    do {
      keyMs.push(await screen.press(':', /Go to/));
      await screen.press(escapeKey, /^(?![\s\S]*Go to)/);
    } while (performance.now() < end);
  };
  await Promise.all([send(seconds), pressKeys()]);

  return [
    { what: 'share of the rate that was sent', value: 100 * rateShare, unit: '%' },
    { what: 'CPU of the UI', value: screenShare!, unit: '% of a core' },
    { what: 'CPU of the node, without the UI', value: nodeAlone, unit: '% of a core' },
    { what: 'CPU of the node, with the UI', value: nodeShare!, unit: '% of a core' },
    { what: 'slowest key, until its frame', value: Math.max(...keyMs), unit: 'ms' },
    { what: 'memory of the UI', value: readKilobytes(screen.pid) / 1_024, unit: 'MB' },
  ];
}

async function sendAtRate(
  { client }: BenchBroker,
  name: string,
  size: Size,
  perSecond: number,
  seconds: number,
): Promise<void> {
  const message = { payload: Buffer.from(jsonDocument(size)), contentType: 'application/json' };
  const queue = client.queue(name);
  const since = performance.now();
  const sends: Promise<unknown>[] = [];
  for (let batch = 1; batch <= Math.ceil(seconds * batchesPerSecond); batch++) {
    const length = perSecond / batchesPerSecond;
    sends.push(Promise.all(Array.from({ length }, () => queue.send(message))));
    await sleep(Math.max(0, since + (1_000 * batch) / batchesPerSecond - performance.now()));
  }
  await Promise.all(sends);
}
