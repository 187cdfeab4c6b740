import { cpSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { missingPowerCuts, SyncedDisk, weakCommits } from '../../broker/test/power/synced-disk.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { Random } from '../../broker/test/simulation/random.ts';
import { ChildProgram } from '../test/child-program.ts';
import { verifyKilledStore, withStore } from '../test/verify-killed-store.ts';

const test = testUnless(missingPowerCuts());
const seed = Number(process.env.SEED ?? Date.now() % 1_000_000);

interface Powered {
  /** Not there yet: the store makes the directories above it, too. */
  readonly file: string;
  readonly disk: SyncedDisk;
  writer(environment?: Readonly<Record<string, string>>): ChildProgram;
  /** Inspects a copy, so that the next writer finds what the cut left. */
  verify(confirmed: number): Promise<number>;
}

function withPoweredStore<T>(body: (store: Powered) => Promise<T>): Promise<T> {
  return withTemporaryDirectory(async (root) => {
    const directory = join(root, 'folder');
    const copy = join(root, 'copy');
    for (const each of [directory, join(root, 'disk')]) {
      mkdirSync(each);
    }
    const disk = new SyncedDisk(directory, join(root, 'disk'));
    const inside = join('new', 'deeper', 'store.db');
    const file = join(directory, inside);
    const writer = (environment = {}) =>
      ChildProgram.start(
        'write-until-killed',
        [`sqlite:${file}`],
        exported({ ...disk.environment, ...environment }),
      );
    const verify = (confirmed: number) => {
      rmSync(copy, { recursive: true, force: true });
      cpSync(directory, copy, { recursive: true });
      return withStore(`sqlite:${join(copy, inside)}`, (store) =>
        verifyKilledStore(store, confirmed),
      );
    };
    return body({ file, disk, writer, verify });
  });
}

const exported = (environment: Readonly<Record<string, string>>) =>
  Object.entries(environment)
    .map(([name, value]) => `export ${name}='${value}'`)
    .join('\n');

test(`power cuts at any instant leave all that was confirmed, and nothing by halves (SEED=${seed})`, () =>
  withPoweredStore(async ({ disk, writer, verify }) => {
    const random = new Random(seed);
    let end = 0;
    for (const [cut, lines] of [1, 6, 14, 10].entries()) {
      const child = writer();
      await child.until(lines);
      await child.killHard();
      const confirmed = Number(child.lines.at(-1) ?? end);
      disk.cut(cut % 2 === 1 ? random : undefined);
      end = await verify(confirmed);
    }
    assert.ok(end >= 3_000, 'the child got on');
  }));

test(`a power cut while the store is made leaves one that can be opened (SEED=${seed})`, async () => {
  const random = new Random(seed);
  for (const suffix of ['', '-wal']) {
    await withPoweredStore(async ({ file, disk, writer, verify }) => {
      const child = writer();
      await waitUntil(`the store has its file ${suffix}`, () => existsSync(`${file}${suffix}`), {
        everyMs: 1,
      });
      await child.killHard();
      disk.cut(random);
      await verify(Number(child.lines.at(-1) ?? 0));
    });
  }
});

/**
 * Cuts the power after a checkpoint, a prune and one more write. Returns what is left of the pruned
 * partition.
 */
function cutAfter(write: string) {
  return withPoweredStore(async ({ file, disk }) => {
    const child = ChildProgram.start(
      'prune-then-write',
      [`sqlite:${file}`, write],
      exported(disk.environment),
    );
    assert.equal(await child.until(1), ['written']);
    await child.killHard();
    disk.cut();
    return withStore(`sqlite:${file}`, async (store) => store.state(1));
  });
}

test('checkpoints and pruning leave their sync to the next write, and a power cut takes them back whole', async () => {
  const { floor, end } = await cutAfter('nothing');
  assert.equal({ floor, end }, { floor: 0, end: 10 });
});

for (const write of ['append', 'epoch', 'truncate', 'snapshot', 'removal', 'storageId']) {
  test(`a write of the kind ${write} is synced before its response, with the pruning before it`, async () => {
    assert.is((await cutAfter(write)).floor, 5);
  });
}

test('the power-cut test detects a store that does not sync each commit', () =>
  withPoweredStore(async ({ disk, writer, verify }) => {
    const child = writer(weakCommits);
    await child.until(2);
    await child.killHard();
    disk.cut();
    const verdict = await verify(Number(child.lines.at(-1))).then(
      () => 'nothing was lost',
      (error: Error) => error.message,
    );
    assert.match(verdict, /was confirmed, the log ends at 0/);
  }));

test.run();
