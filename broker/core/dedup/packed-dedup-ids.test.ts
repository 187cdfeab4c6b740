import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { GroupFoldState, type IEntry } from '../../../proto/log/protobuf-types.ts';
import { Random } from '../../test/simulation/random.ts';
import { DataPartitionState } from '../groups/data-partition-state.ts';

/** A partition's state with the queues 1 to 3, and its checkpoint. */
class Partition {
  state = new DataPartitionState();
  now = 1_700_000_000_000;
  readonly #parts = new Map<number, { group: number; state: Uint8Array }>();
  #end = 0;

  constructor(idsMax?: number, key = 1) {
    for (const id of [1, 2, 3]) {
      this.define(id, 60_000);
    }
    if (idsMax) {
      this.apply({ dedupRule: { key: new Uint8Array(32).fill(key), idsMax } });
    }
  }

  get ids() {
    return this.state.packedIds!;
  }

  apply(entry: IEntry): number {
    this.state.apply(this.#end, { ...entry, timestamp: this.now });
    return this.#end++;
  }

  define(id: number, dedupWindowMs: number): void {
    this.apply({ groupDefined: { id, options: { dedupWindowMs } } });
  }

  /** Sends the ids from `from` to `to` - 1. */
  send(stream: number, from: number, to: number): void {
    for (let id = from; id < to; id++) {
      this.apply({ message: { stream, dedupId: `id-${id}` } });
    }
  }

  known(stream: number, from: number, to: number): number {
    const all = Array.from({ length: to - from }, (_, n) =>
      this.ids.find(stream, `id-${from + n}`, this.now),
    );
    return all.filter((offset) => offset !== undefined).length;
  }

  /** Returns the number of bytes written. */
  checkpoint(): number {
    let bytes = this.state.header().length;
    for (const { group, state } of this.state.takeDirtyParts()) {
      if (state === undefined) {
        this.#parts.delete(group);
      } else {
        this.#parts.set(group, { group, state });
      }
      bytes += state?.length ?? 0;
    }
    return bytes;
  }

  restart(): void {
    this.checkpoint();
    const header = this.state.header();
    this.state = new DataPartitionState();
    this.state.restore(header, [...this.#parts.values()].reverse());
  }
}

test('without the switch, a partition keeps the last 50,000 ids in the header of its checkpoint', () => {
  const partition = new Partition();
  partition.send(1, 0, 50_001);
  const { dedup, dedupRule } = GroupFoldState.decode(partition.state.header());
  assert.equal([dedup.length, dedup[0]!.id, dedupRule], [50_000, 'id-1', null]);
});

test('a busy neighbour pushes out no id, and a checkpoint writes only the changed blocks', () => {
  const partition = new Partition(limits.packedDedupIds.max);
  partition.send(1, 0, 1);
  partition.send(2, 0, 60_000);
  assert.equal(
    [partition.known(1, 0, 1_000), partition.known(2, 0, 2_000), partition.known(3, 0, 9)],
    [1, 2_000, 0],
  );
  assert.ok(partition.ids.memoryBytes < 60_000 * 32);
  partition.checkpoint();
  partition.send(1, 1, 2);
  assert.ok(partition.checkpoint() < 20_000);
});

test('two ids whose hashes begin alike are told apart', () => {
  const partition = new Partition(limits.packedDedupIds.max);
  partition.send(1, 0, 100);
  const blocks = [...partition.ids.parts.values()];
  const row = blocks[0]!.row(0);
  for (const column of [4, 5]) {
    blocks[0]!.columns[column]!.set(0, (row[column]! ^ 1) >>> 0, blocks[0]!.count);
    assert.is(partition.known(1, 0, 1), 0);
    blocks[0]!.columns[column]!.set(0, row[column]!, blocks[0]!.count);
    assert.is(partition.known(1, 0, 1), 1);
  }
});

test('the hash of an id depends on the secret key', () => {
  const [first, second] = [1, 2].map((key) => {
    const partition = new Partition(10, key);
    partition.send(1, 0, 1);
    return [...partition.ids.parts.values()][0]!.row(0).slice(3);
  });
  assert.ok(first!.every((word, index) => word !== second![index]));
});

test('a full partition forgets the oldest ids of its largest queue, whoever sends', () => {
  const partition = new Partition(1_000);
  partition.send(1, 0, 100);
  partition.send(2, 0, 900);
  partition.restart();
  partition.send(3, 0, 1);
  assert.equal(
    [partition.known(1, 0, 100), partition.known(2, 0, 113), partition.known(2, 113, 900)],
    [100, 0, 787],
  );
  assert.equal(
    [...partition.ids.cuts],
    [[2, { at: partition.now, until: partition.now + 60_000 }]],
  );
});

test('a full partition keeps the newest ids after their window was shortened', () => {
  const partition = new Partition(1_000);
  partition.send(1, 0, 1_000);
  partition.define(1, 1_000);
  partition.send(1, 1_000, 1_500);
  assert.is(partition.known(1, 1_000, 1_500), 500);
});

test('a full partition reports no loss when it drops expired ids', () => {
  const partition = new Partition(1_000);
  partition.send(1, 0, 1_000);
  partition.now += 60_000;
  partition.send(1, 1_000, 1_001);
  assert.equal([partition.ids.size, partition.ids.displaced, partition.ids.cuts.size], [875, 0, 0]);
});

test('of two equally large queues, a replica that restarted cuts the same one', () => {
  const hashes = [false, true].map((restarts) => {
    const partition = new Partition(100);
    partition.send(2, 0, 1);
    partition.now += 30_000;
    for (const stream of [1, 2]) {
      partition.send(stream, 1, 49);
    }
    partition.now += 30_000;
    partition.apply({ dedupRule: {} });
    if (restarts) {
      partition.restart();
    }
    partition.send(3, 0, 5);
    return partition.state.hash();
  });
  assert.is(hashes[0], hashes[1]);
});

test('a few lasting ids among many expired ones take little memory', () => {
  const partition = new Partition(limits.packedDedupIds.max);
  partition.define(2, 10);
  for (let id = 0; id < 9_000; id += 3) {
    partition.send(1, id, id + 1);
    partition.send(2, id, id + 2);
  }
  partition.now += 10;
  while (partition.ids.expired(partition.now).next().value) {
    partition.apply({ dedupRule: {} });
  }
  assert.is(partition.ids.size, 3_000);
  assert.ok(partition.ids.memoryBytes < 3_000 * 40);
});

for (const idsMax of [1_500, 100_000]) {
  test(`with capacity for ${idsMax} ids, a replica that restarts applies entries like one that runs, and no duplicate is false`, () => {
    const random = new Random(idsMax);
    const replicas = [new Partition(idsMax), new Partition(idsMax)] as const;
    const windows = [0, 60_000, 60_000, 60_000];
    const model = new Map<string, { offset: number; until: number }>();
    for (let step = 1; step <= 12_000; step++) {
      const stream = random.between(1, 3);
      const dedupId = `${random.between(0, 3_000)}`;
      const passedMs = random.between(-5, 25);
      for (const replica of replicas) {
        replica.now += passedMs;
      }
      const { now } = replicas[0];
      const known = model.get(`${stream} ${dedupId}`);
      const [found, alsoFound] = replicas.map(({ ids }) => ids.find(stream, dedupId, now));
      assert.is(found, alsoFound);
      if (found !== undefined) {
        assert.ok(known?.offset === found && known.until > now);
      } else {
        // The clock also goes back a little, and a dropped id does not return.
        assert.ok(idsMax === 1_500 || (known?.until ?? 0) <= now + 100);
        const [offset] = replicas.map((replica) => replica.apply({ message: { stream, dedupId } }));
        model.set(`${stream} ${dedupId}`, { offset: offset!, until: now + windows[stream]! });
      }
      if (step % 700 === 0) {
        for (const replica of replicas) {
          replica.apply({ dedupRule: {} });
        }
      }
      if (step % 1_000 > 0) {
        continue;
      }
      windows[stream] = random.pick([500, 20_000, 60_000]);
      for (const replica of replicas) {
        replica.define(stream, windows[stream]!);
      }
      replicas[1].restart();
      assert.is(replicas[1].state.hash(), replicas[0].state.hash());
      assert.ok(replicas[0].ids.size <= idsMax);
    }
  });
}

test.run();
