// The program that owns a test broker and its directory. It outlives a killed test process, and
// then removes both. It prints a line of JSON after each start. A line on its input restarts the
// broker, and the input's end stops it.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { oldNodeProblem } from '../commands/shell/nodejs-version.ts';
import type { ChildNode } from '../commands/up/start-child-node.ts';

async function keepBroker(): Promise<void> {
  if (oldNodeProblem !== undefined) {
    throw new Error(oldNodeProblem);
  }
  // Unlike a service, this broker starts often.
  const { compileCache = '' } = await import('../compile-cache.ts');
  process.env.NODE_COMPILE_CACHE ??= compileCache;
  const { startChildNode } = await import('../commands/up/start-child-node.ts');
  const stop = new AbortController();
  const input = createInterface(process.stdin).on('close', () => stop.abort());
  const restarts = input[Symbol.asyncIterator]();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(name, () => input.close());
  }
  const data = mkdtempSync(join(tmpdir(), 'chasqui-broker-'));
  process.once('exit', () => rmSync(data, { recursive: true, force: true }));
  const location = {
    node: 'test',
    data,
    store: `sqlite:${join(data, 'chasqui.db')}`,
    partitions: undefined,
  };
  const rules = {
    localAdmin: true,
    registration: 'open',
    insecure: false,
    webhookAllow: ['127.0.0.1', '::1'],
  } as const;
  let node: ChildNode | undefined;
  do {
    const listen: string[] = [node?.address ?? 'http://127.0.0.1:0'];
    node = await startChildNode({ ...location, ...rules, listen, logLevel: 'warn' }, stop);
    console.log(
      JSON.stringify({
        url: node.address,
        refreshToken: readFileSync(join(data, 'admin.token'), 'utf8'),
      }),
    );
    await restarts.next();
    await node.stop();
  } while (!stop.signal.aborted);
}

await keepBroker().catch((error: Error) => console.log(JSON.stringify({ error: error.message })));
process.exit();
