import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IndexBlock } from '../../../storage-adapters/storage-adapter.ts';
import { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { offsetsFrom } from '../store/stored-offsets.ts';

const topic = 7;

/**
 * A topic index that is partly stored and partly in memory. A slow read returns the state from its
 * start.
 */
class SlowIndex {
  readonly #state = new DataPartitionState();
  readonly #blocks: IndexBlock[] = [];
  #end = 0;
  #reading: Promise<void> | undefined;

  constructor() {
    const options = { retentionMs: 1_000_000, retentionBytes: 1_000_000 };
    this.#apply({
      topicDefined: { id: topic, name: 't', partitions: 1, catalogOffset: 1, options },
    });
  }

  publish(): number {
    return this.#apply({
      timestamp: 1,
      message: { stream: topic, address: 't/x', payload: new Uint8Array(1) },
    });
  }

  store(): void {
    const blocks = this.#state.beginFlush();
    this.#blocks.push(...blocks.map((block) => ({ ...block, lane: 0 })));
    this.#state.endFlush(blocks);
  }

  /** Deletes the stored blocks that are no longer needed. */
  prune(): void {
    this.#blocks.length = 0;
  }

  holdReads(): () => void {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#reading = promise;
    return resolve;
  }

  find(from: number): ReturnType<typeof offsetsFrom> {
    const readBlocks = async (
      _partition: number,
      _id: number,
      _lane: number,
      start: number,
      limit: number,
    ) => {
      const found = this.#blocks.filter(({ lastOffset }) => lastOffset >= start).slice(0, limit);
      await this.#reading;
      return found;
    };
    const source = { partition: 1, log: { state: this.#state }, storage: { readBlocks } };
    return offsetsFrom(source as unknown as QuerySource, topic, from, 10);
  }

  #apply(entry: Parameters<DataPartitionState['apply']>[1]): number {
    this.#state.apply(this.#end, entry);
    this.#end += 1;
    return this.#end - 1;
  }
}

test('offsets that a checkpoint stores during a read are not skipped', async () => {
  const index = new SlowIndex();
  const passed = index.publish();
  index.store();
  index.prune();
  const letGo = index.holdReads();
  const found = index.find(passed);
  const next = index.publish();
  index.store();
  letGo();
  assert.equal((await found)?.offsets, [next]);
});

test.run();
