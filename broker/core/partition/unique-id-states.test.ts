// Compares a leader with the state table in unique-sends.ts.
import fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Grant } from '../dispatch/lease.ts';
import { OneQueueLeader } from './test/one-queue-leader.ts';

type State = 'none' | 'waiting' | 'leased' | 'leased, next';
type Row = Partial<Record<State, State>>;

const ended: Row = { leased: 'none', 'leased, next': 'waiting' };
const failed: Row = { leased: 'waiting', 'leased, next': 'waiting' };
const removed: Row = { waiting: 'none', leased: 'none', 'leased, next': 'none' };

const job = { dedupId: 'a', ttlMs: 1_000_000 };
const nack = { kind: 'nack', delayMs: 0, error: '' } as const;

interface Scene {
  readonly leader: OneQueueLeader;
  /** The lease of the job that holds the id. */
  held: readonly Grant[];
}

/** Receives all ready messages, and keeps the lease of the id's holder. The others are redriven letters. */
function receive(scene: Scene): void {
  const { leader } = scene;
  const grants = leader.receive(100);
  const holders = grants.filter(({ lease }) => leader.group.uniqueIds?.get(lease.offset));
  if (holders.length > 0) scene.held = holders;
  leader.settle(
    grants.filter((grant) => !holders.includes(grant)),
    { kind: 'ack' },
  );
}

/** Each event, and the states that it changes. */
const events: Record<string, readonly [Row, (scene: Scene) => unknown]> = {
  send: [{ none: 'waiting' }, ({ leader }) => leader.send(job)],
  replace: [{ none: 'waiting', leased: 'leased, next' }, ({ leader }) => leader.send({ ...job, replace: 'own' })],
  receive: [{ waiting: 'leased' }, receive],
  nack: [failed, ({ leader, held }) => leader.settle(held, nack)],
  release: [failed, ({ leader, held }) => leader.settle(held, { kind: 'release' })],
  ack: [ended, ({ leader, held }) => leader.settle(held, { kind: 'ack' })],
  death: [ended, ({ leader, held }) => leader.reject(held)],
  expiry: [{ waiting: 'none', 'leased, next': 'leased' }, ({ leader }) => leader.pass(job.ttlMs)],
  cancel: [removed, ({ leader }) => leader.ask({ type: 'cancel', group: 1, dedupId: 'a', by: '', ownFrom: undefined })],
  purge: [removed, ({ leader }) => leader.ask({ type: 'purge', group: 1, scope: 'waiting', by: 'u' })],
  redrive: [{}, ({ leader }) => leader.redrive()],
  restart: [{}, restart],
};

/** Restarts the leader from a checkpoint. The worker then extends its lease, which the new leader adopts. */
function restart({ leader, held }: Scene): void {
  const isLeased = stateOf(leader).startsWith('leased');
  leader.checkpoint();
  leader.restart();
  if (isLeased) leader.settle(held, { kind: 'extend', leaseMs: 0 });
}

function stateOf(leader: OneQueueLeader): string {
  const holders = leader.group.uniqueIds?.holdersOf('a') ?? [];
  const states = holders.map(({ offset }, place) => {
    if (leader.partition.dispatcher(1)?.leases.has(offset)) return 'leased';
    return place === 0 ? 'waiting' : 'next';
  });
  return states.join(', ') || 'none';
}

test('an id follows its state table, and a job that survives is the newest one', () => {
  const names = fc.constantFrom(...Object.keys(events), 'replace', 'replace', 'receive', 'receive');
  const check = fc.property(fc.array(names, { minLength: 20, maxLength: 40 }), (script) => {
    const leader = new OneQueueLeader({ dedupUntil: 'end', leaseMs: 100 * job.ttlMs, maxAttempts: 100 });
    const scene: Scene = { leader, held: [] };
    let state: State = 'none';
    let hasExpired = false;
    for (const name of script) {
      // A leased job that is past its time expires when it returns, which the table does not show.
      if (hasExpired && state === 'leased' && ['nack', 'release'].includes(name)) continue;
      if (!state.startsWith('leased')) scene.held = [];
      const [row, happen] = events[name]!;
      const newest = leader.group.uniqueIds?.holdersOf('a').at(-1)?.offset;
      happen(scene);
      leader.pass(1_100);
      state = row[state] ?? state;
      hasExpired = state.startsWith('leased') && (hasExpired || name === 'expiry');
      assert.is(stateOf(leader), state, `after ${name}`);
      if (row === failed) assert.is(leader.group.uniqueIds?.holdersOf('a').at(-1)?.offset, newest);
    }
  });
  fc.assert(check, { numRuns: 60 });
});

test.run();
