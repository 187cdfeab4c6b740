import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import type { NodeRuntime } from '../node-runtime.ts';
import { handlePeerCall } from './handle-peer-call.ts';
import type { PeerCall } from './peer-network-types.ts';

const done = { type: 'done', count: 1 } as const;

/** A leader that accepts every request. */
const leader = (inFlightBytes: number) =>
  ({
    inFlightBytes,
    runner: () => ({ isServing: true, request: async () => done }),
  }) as unknown as NodeRuntime;

const ask = (runtime: NodeRuntime, input: object) =>
  handlePeerCall(
    runtime,
    'n2',
    { type: 'request', partition: 1, input } as PeerCall,
    new AbortController().signal,
  );

const send = { type: 'publish', messages: [], producer: undefined };
const settle = { type: 'settle', group: 1 };

test('forwarded sends are refused while too much waits for the disk, but settlements are accepted', async () => {
  const slow = leader(limits.inFlightBytesMax + 1);
  assert.is(await refusalOf(ask(slow, send)), 'too_many_requests');
  await ask(slow, settle);
  await ask(leader(limits.inFlightBytesMax), send);
});

test('a node whose router has not started refuses to read a feed, and has no MQTT connections', async () => {
  const starting = { hooks: {} } as NodeRuntime;
  const handle = (type: string) =>
    handlePeerCall(starting, 'n2', { type } as PeerCall, new AbortController().signal);
  assert.is(await refusalOf(handle('feed')), 'shutting_down');
  assert.equal([await handle('clients'), await handle('takeOver')], [undefined, undefined]);
});

test.run();
