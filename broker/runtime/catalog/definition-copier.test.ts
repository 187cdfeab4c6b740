import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CatalogState } from '../../core/catalog/catalog-state.ts';
import { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import { defaultGroupOptions } from '../../core/groups/group-options.ts';
import type { InputOf, ReplyValue } from '../../core/partition/input-and-effect-types.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';
import type { QueueRunner } from '../partition/partition-runner.ts';
import { TestClock } from '../test/with-runtime.ts';
import { DefinitionCopier } from './definition-copier.ts';

/**
 * A led partition and a local catalog. The test decides when the partition responds and the catalog
 * advances.
 */
class Rig {
  readonly clock = new TestClock();
  readonly definitions: DefinitionCopier;
  readonly asked: Omit<InputOf<'applyDefinitions'>, 'id'>[] = [];
  readonly #catalog = { state: new CatalogState(), highWatermark: 0 };
  readonly #runner = {
    partition: 1,
    machine: {} as object | undefined,
    log: { state: new DataPartitionState() },
  };
  readonly #callbacks: ((value: ReplyValue) => void)[] = [];
  #offset = 0;

  constructor() {
    const request = (input: Omit<InputOf<'applyDefinitions'>, 'id'>) => {
      this.asked.push(input);
      return new Promise<ReplyValue>((resolve) => this.#callbacks.push(resolve));
    };
    Object.assign(this.#runner, { request, isServing: true });
    const hosted = { catalog: { log: this.#catalog }, data: [this.runner] };
    this.definitions = new DefinitionCopier(
      hosted as unknown as HostedPartitions,
      () => 1,
      this.clock,
    );
    this.create();
  }

  get runner(): QueueRunner {
    return this.#runner as unknown as QueueRunner;
  }

  /** How far an earlier leader has followed the catalog. */
  set catalogApplied(upTo: number) {
    this.#runner.log.state.catalogApplied = upTo;
  }

  /** Appends a new queue to the catalog. */
  create(): void {
    const groupDefined = { name: `q${this.#catalog.highWatermark}`, options: defaultGroupOptions };
    this.#catalog.state.apply(
      this.#catalog.highWatermark++,
      this.#catalog.highWatermark === 1 ? { epochStart: {} } : { groupDefined },
    );
    this.definitions.catalogMoved();
  }

  /** Responds to the oldest call, and applies what it wrote. */
  async respond(refused?: 'storage_full'): Promise<void> {
    const input = this.asked.shift()!;
    const { state } = this.#runner.log;
    for (const [index, change] of refused ? [] : input.changes.entries()) {
      const catalogApplied = index === input.changes.length - 1 ? input.upTo : 0;
      assert.is(change.type, 'define');
      if (change.type !== 'define') {
        continue;
      }
      state.apply(this.#offset++, {
        groupDefined: {
          ...change.definition,
          fill: null,
          options: change.definition,
          catalogApplied,
        },
      });
    }
    this.#callbacks.shift()!(refused ? { type: 'refused', refused } : { type: 'done', count: 1 });
    await settled();
  }

  stepDown(): void {
    this.#runner.machine = undefined;
  }
}

/** Resolves after all pending promise callbacks have run. */
const settled = () => new Promise((resolve) => setImmediate(resolve));
const outcomeOf = (work: Promise<unknown>) => {
  const outcome = { said: 'nothing' };
  work.then(
    () => Object.assign(outcome, { said: 'done' }),
    (error) => Object.assign(outcome, { said: error.code }),
  );
  return outcome;
};

test('callers during a running copy share the next one, which includes all changes', async () => {
  const rig = new Rig();
  rig.create();
  const first = outcomeOf(rig.definitions.applyCatalog(rig.runner, 1));
  rig.create();
  rig.create();
  const others = [2, 3].map((upTo) => outcomeOf(rig.definitions.applyCatalog(rig.runner, upTo)));
  assert.equal(
    rig.asked.map(({ changes, upTo }) => [changes.length, upTo]),
    [[1, 1]],
  );
  await rig.respond();
  assert.is(first.said, 'done');
  assert.equal(
    rig.asked.map(({ changes, upTo }) => [changes.length, upTo]),
    [[2, 3]],
  );
  await rig.respond();
  assert.equal(others, [{ said: 'done' }, { said: 'done' }]);
  await rig.definitions.applyCatalog(rig.runner, 3);
});

test('a call waits for a lagging local catalog, up to a timeout', async () => {
  const rig = new Rig();
  const early = outcomeOf(rig.definitions.applyCatalog(rig.runner, 1));
  rig.create();
  await settled();
  assert.is(rig.asked.length, 1);
  await rig.respond();
  assert.is(early.said, 'done');
  const never = refusalOf(rig.definitions.applyCatalog(rig.runner, 9));
  rig.clock.tick(5_001);
  rig.definitions.tick(rig.clock.now());
  assert.is(await never, 'catalog_unavailable');
});

test('a local catalog that is behind the partition changes nothing in it', async () => {
  const rig = new Rig();
  rig.create();
  rig.catalogApplied = 5;
  const caughtUp = outcomeOf(rig.definitions.catchUp());
  const applied = outcomeOf(rig.definitions.applyCatalog(rig.runner, 5));
  await settled();
  assert.equal(rig.asked, []);
  assert.equal([caughtUp.said, applied.said], ['done', 'done']);
});

test('a refused copy is retried automatically', async () => {
  const rig = new Rig();
  rig.create();
  const refused = refusalOf(rig.definitions.applyCatalog(rig.runner, 1));
  await rig.respond('storage_full');
  assert.is(await refused, 'storage_full');
  rig.definitions.tick(rig.clock.now());
  assert.is(rig.asked.length, 1);
  await rig.respond();
  await rig.definitions.applyCatalog(rig.runner, 1);
});

test('definitions are not copied to a partition that another node leads', async () => {
  const rig = new Rig();
  rig.create();
  rig.stepDown();
  assert.is(await refusalOf(rig.definitions.applyCatalog(rig.runner, 1)), 'partition_unavailable');
  assert.equal(rig.asked, []);
});

test.run();
