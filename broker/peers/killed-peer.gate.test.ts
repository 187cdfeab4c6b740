import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PeerUnreachable } from '../runtime/membership/peer-network-types.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { startPeer, stopPeer, type TestPeer } from './test/with-peers.ts';

const program = fileURLToPath(
  new URL(`./test/peer-program${import.meta.url.slice(-3)}`, import.meta.url),
);

/**
 * Connects node a in this process to node b in a child process. Heartbeats are too rare to reveal a
 * failure.
 */
async function withPeerProcess(
  body: (a: TestPeer, process: ChildProcess) => Promise<void>,
): Promise<void> {
  const a = await startPeer('a', { settings: { heartbeatMs: 60_000 } });
  const child = spawn(process.execPath, [program, a.network.address], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  try {
    const [address] = (await once(createInterface(child.stdout), 'line')) as [string];
    a.network.know(new Map([['b', address]]));
    await waitUntil('they are connected', () => a.received.includes('connected b'));
    await body(a, child);
  } finally {
    child.kill('SIGKILL');
    await stopPeer(a);
  }
}

test('a killed peer is noticed at once, and its open calls may have been received', () =>
  withPeerProcess(async (a, child) => {
    assert.is(await a.network.call('b', { type: 'obey', partition: 1, catalogOffset: 1 }), 1);
    let failure: unknown;
    a.network.call('b', { type: 'catalogEnd' }).catch((error) => {
      failure = error;
    });
    child.kill('SIGKILL');
    await waitUntil('it is missed', () => a.received.includes('disconnected b'), { everyMs: 5 });
    await waitUntil('the caller sees the failure', () => failure !== undefined, { everyMs: 5 });
    assert.ok((failure as PeerUnreachable).mayHaveArrived);
    const later = await a.network.call('b', { type: 'catalogEnd' }).catch((error) => error);
    assert.instance(later, PeerUnreachable);
    assert.not(later.mayHaveArrived);
  }));

test('a process that is stopped and goes on is still there when heartbeats are not missed', () =>
  withPeerProcess(async (a, child) => {
    child.kill('SIGSTOP');
    const response = a.network.call('b', { type: 'obey', partition: 1, catalogOffset: 1 });
    child.kill('SIGCONT');
    assert.is(await response, 1);
    assert.not(a.received.includes('disconnected b'));
  }));

test.run();
