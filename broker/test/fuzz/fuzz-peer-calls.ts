import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { BrokerError } from '../../core/broker-error.ts';
import { decodeCall, encodeCall } from '../../peers/call-codec.ts';
import { Malformed } from '../../peers/decode-checks.ts';
import { partitionRequest, peerCall } from '../../peers/test/peer-arbitraries.ts';
import { handlePeerCall } from '../../runtime/membership/handle-peer-call.ts';
import type { PeerCall } from '../../runtime/membership/peer-network-types.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import type { FuzzCounts } from './fuzz-counts.ts';

const partitions = 3;
/** The number of existing queues. Calls use ids up to slightly beyond it. */
const queues = 9;
const ids = queues + 2;

interface Aim {
  partition?: number;
  input?: { group?: number; waitMs?: number; messages?: { message?: { stream?: number } }[] };
}

/** Points a random call at ids that probably exist, so that it reaches more code. */
function aimed(call: PeerCall): PeerCall {
  const aim = structuredClone(call) as Aim;
  if (aim.partition !== undefined) {
    aim.partition = 1 + (aim.partition % partitions);
  }
  if (aim.input?.group !== undefined) {
    aim.input.group %= ids;
  }
  if (aim.input?.waitMs !== undefined) {
    aim.input.waitMs = 0;
  }
  for (const { message } of aim.input?.messages ?? []) {
    if (message) {
      message.stream = (message.stream ?? 0) % ids;
    }
  }
  return aim as PeerCall;
}

type Damage = readonly [place: number, byte: number] | undefined;
const damage: fc.Arbitrary<Damage> = fc.oneof(
  { weight: 4, arbitrary: fc.constant(undefined) },
  { weight: 1, arbitrary: fc.tuple(fc.nat(), fc.nat(255)) },
);

/** The call after encoding, damage and decoding. Undefined if it cannot be decoded. */
function received(call: PeerCall, damaged: Damage): PeerCall | undefined {
  const bytes = Buffer.from(encodeCall(call));
  if (damaged !== undefined && bytes.length > 0) {
    bytes[damaged[0] % bytes.length] = damaged[1];
  }
  try {
    return decodeCall(bytes);
  } catch (error) {
    if (error instanceof Malformed || error instanceof BrokerError) {
      return undefined;
    }
    throw error;
  }
}

/**
 * Gives up on a response after some ticks of the event loop. Some calls wait for an event, and the
 * clock stands still here.
 */
async function someTicks(): Promise<{ readonly type: 'nothing yet' }> {
  for (let tick = 0; tick < 20; tick++) {
    await new Promise((resolve) => setImmediate(resolve));
  }
  return { type: 'nothing yet' };
}

async function outcomeOf(
  { runtime }: RuntimeRig,
  call: PeerCall,
  isDamaged: boolean,
): Promise<string> {
  const caller = new AbortController();
  try {
    const response = handlePeerCall(runtime, 'n2', call, caller.signal);
    response.catch(() => {});
    const outcome = await Promise.race([response, someTicks()]);
    return (outcome as { readonly type?: string } | undefined)?.type ?? 'answered';
  } catch (error) {
    if (error instanceof BrokerError && error.code !== 'internal') {
      return error.code;
    }
    // A damaged call may fail, as long as the node keeps running.
    if (isDamaged) {
      return 'failed';
    }
    throw error;
  } finally {
    caller.abort();
  }
}

/**
 * Sends a node random peer calls, some with a changed byte. Throws if an undamaged call fails or
 * the node stops.
 */
export async function fuzzPeerCalls(runs: number, seed: number, counts: FuzzCounts): Promise<void> {
  await withRuntime(async (rig) => {
    const actor = { user: 'ann', admin: false };
    for (let n = 0; n < queues; n++) {
      await rig.router.createQueue(actor, `queue-${n}`, {});
    }
    const calls = fc.oneof(
      { weight: 4, arbitrary: partitionRequest },
      { weight: 1, arbitrary: peerCall },
    );
    for (const [drawn, damaged] of await fc.sample(fc.tuple(calls, damage), {
      numRuns: runs,
      seed,
    })) {
      const call = received(aimed(drawn), damaged);
      if (call === undefined) {
        counts.add('means nothing');
        continue;
      }
      const said = () => `seed ${seed}: ${inspect(call, { depth: 9 })}`;
      const outcome = await outcomeOf(rig, call, damaged !== undefined).catch((cause) => {
        throw new Error(`A node failed at ${said()}`, { cause });
      });
      if (rig.failures.length > 0) {
        throw new Error(`A node gave up after ${said()}`, { cause: rig.failures[0] });
      }
      counts.add(`${call.type === 'request' ? call.input.type : call.type}: ${outcome}`);
    }
  });
}
