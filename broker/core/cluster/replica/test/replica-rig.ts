import type { RowBatch } from '../../../log/columnar-entry-batch.ts';
import { emptyLog, PartitionLog, type StoredLog } from '../../../log/partition-log.ts';
import type { StateMachine } from '../../../log/state-machine.ts';
import type { PartitionRecord } from '../partition-record.ts';
import type { Hello, PeerMessage } from '../peer-message.ts';
import type { EffectOf, ReplicaEffect, ReplicaInput } from '../replica-inputs-and-effects.ts';
import { ReplicaMachine } from '../replica-machine.ts';
import { type ReplicaSettings, replicaSettings } from '../replica-settings.ts';

export const member = (node: string) => ({ node, storageId: `${node}-store` });

export const record = (changes: Partial<PartitionRecord> = {}): PartitionRecord => ({
  leader: 'a',
  leaderIncarnation: 'a-1',
  leaderEpoch: 1,
  inSync: [member('a'), member('b')],
  replicas: ['a', 'b', 'c'],
  target: undefined,
  minInSync: 2,
  minInSyncWanted: 2,
  nonce: 'test',
  ...changes,
});

/** A log without a state machine. The replica never looks into entries. */
export const logOf = (stored: StoredLog) => new PartitionLog({} as StateMachine, stored);

export const batch = (baseOffset: number, leaderEpoch = 1, count = 1): RowBatch => ({
  baseOffset,
  leaderEpoch,
  streams: new Array(count).fill(0),
  entries: new Array(count).fill(new Uint8Array()),
  crcs: Array.from({ length: count }, (_, index) => baseOffset + index),
});

/** A replica whose pending writes complete when the test calls `disk`. */
export class ReplicaRig {
  readonly machine: ReplicaMachine;
  now = 0;
  #writes = 0;
  #version = 1;

  constructor(
    node: string,
    stored: StoredLog = emptyLog,
    settings: ReplicaSettings = replicaSettings,
  ) {
    this.machine = new ReplicaMachine(
      { ...member(node), incarnation: `${node}-1` },
      logOf(stored),
      settings,
    );
  }

  input(input: ReplicaInput): ReplicaEffect[] {
    const effects = this.machine.step(input, this.now);
    if (input.type === 'notWritten') {
      this.#writes = 0;
      this.machine.log.forgetSuffix();
    }
    this.#writes += effects.filter(({ type }) => type === 'write').length;
    return effects;
  }

  disk(): ReplicaEffect[] {
    const effects: ReplicaEffect[] = [];
    for (; this.#writes > 0; this.#writes--) {
      effects.push(...this.input({ type: 'written' }));
    }
    return effects;
  }

  read(
    changes: Partial<PartitionRecord> = {},
    version = ++this.#version,
    isCurrent = true,
  ): ReplicaEffect[] {
    this.#version = version;
    return this.input({
      type: 'record',
      versioned: { version, record: record(changes) },
      isCurrent,
    });
  }

  receive(from: string, message: PeerMessage): ReplicaEffect[] {
    return this.input({ type: 'peer', from, message });
  }

  pass(ms: number): ReplicaEffect[] {
    this.now += ms;
    return this.input({ type: 'tick' });
  }
}

export const of = <T extends ReplicaEffect['type']>(
  effects: readonly ReplicaEffect[],
  type: T,
): EffectOf<T>[] => effects.filter((effect): effect is EffectOf<T> => effect.type === type);

export const sent = (effects: readonly ReplicaEffect[]) =>
  of(effects, 'send').map(({ to, message }) => [to, message.type]);

export const helloFrom = (node: string, changes: Partial<Hello> = {}): Hello => ({
  type: 'hello',
  committed: 0,
  attempt: `${node}-1:1`,
  leaderEpoch: 1,
  storageId: `${node}-store`,
  incarnation: `${node}-1`,
  end: 0,
  starts: [],
  ...changes,
});

export const ackFrom = (node: string, end: number, leaderEpoch = 1) => ({
  type: 'acked' as const,
  leaderEpoch,
  storageId: `${node}-store`,
  incarnation: `${node}-1`,
  end,
});

/** A leader of epoch 1 with follower `b`. Both have the first entry. */
export function leadingRig(): ReplicaRig {
  const rig = new ReplicaRig('a');
  rig.read();
  rig.receive('b', helloFrom('b'));
  rig.input({ type: 'append', batch: batch(0) });
  rig.disk();
  rig.receive('b', ackFrom('b', 1));
  return rig;
}

/** A follower of `a` in epoch 1, with this many committed entries. */
export function followingRig(entries: number): ReplicaRig {
  const rig = new ReplicaRig('b');
  const attempt = helloIn(rig.read()).attempt;
  rig.receive('a', { type: 'matched', attempt, leaderEpoch: 1, end: 0 });
  const batches = [batch(0, 1, entries)];
  rig.receive('a', {
    type: 'append',
    append: { leaderEpoch: 1, base: 0, previousEpoch: 0, batches, highWatermark: entries },
  });
  rig.disk();
  return rig;
}

export function helloIn(effects: readonly ReplicaEffect[]): Hello {
  const hello = of(effects, 'send').find(({ message }) => message.type === 'hello');
  return hello!.message as Hello;
}
