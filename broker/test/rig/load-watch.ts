// Watches a node's process under load. It reads /proc, so it needs Linux.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';

interface Watched {
  readonly address: string;
  readonly pid: number;
}

export interface Load {
  /** The most resident memory, in MB. */
  readonly peakMb: number;
  /** The slowest response of /healthz, in ms. */
  readonly healthMs: number;
  /**
   * The most CPU time of the node's main thread before such a response, in ms. A busy machine does
   * not prolong it.
   */
  readonly healthCpuMs: number;
}

/** Runs `work`, and meanwhile asks /healthz from a thread of its own. */
export async function watchLoad(
  { address, pid }: Watched,
  work: () => Promise<unknown>,
): Promise<Load> {
  // This resets the peak of the resident memory.
  writeFileSync(`/proc/${pid}/clear_refs`, '5');
  const prober = new Worker(new URL(import.meta.url), {
    workerData: { watched: { address, pid } },
  });
  const failure = once(prober, 'error').then(([cause]) =>
    Promise.reject(new Error('/healthz failed', { cause })),
  );
  try {
    await once(prober, 'message');
    await Promise.race([work(), failure]);
    prober.postMessage('stop');
    const [slowest] = await once(prober, 'message');
    const peakKb = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]);
    return { peakMb: Math.round((peakKb * 1024) / 1e6), ...slowest };
  } finally {
    await prober.terminate();
  }
}

async function probe({ address, pid }: Watched): Promise<void> {
  const cpuMs = () => Number.parseInt(readFileSync(`/proc/${pid}/schedstat`, 'utf8'), 10) / 1e6;
  const ask = async () => (await fetch(`${address}/healthz`)).text();
  let isStopped = false;
  parentPort!.once('message', () => (isStopped = true));
  await ask();
  parentPort!.postMessage('ready');
  const slowest = { healthMs: 0, healthCpuMs: 0 };
  while (!isStopped) {
    const begunAt = performance.now();
    const cpuBefore = cpuMs();
    await ask();
    slowest.healthMs = Math.max(slowest.healthMs, Math.round(performance.now() - begunAt));
    slowest.healthCpuMs = Math.max(slowest.healthCpuMs, Math.round(cpuMs() - cpuBefore));
    await sleep(20);
  }
  parentPort!.postMessage(slowest);
}

if (!isMainThread && workerData?.watched) {
  await probe(workerData.watched);
}
