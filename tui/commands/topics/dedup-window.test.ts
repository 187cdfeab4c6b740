import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PackedDedupIds } from '../../../broker/core/dedup/packed-dedup-ids.ts';
import { limits } from '../../../proto/limits.ts';
import { withCommands } from '../test/with-commands.ts';

const hourMs = 3_600_000;
const onTerminal = { terminal: { stdout: true } };

test("commands and definitions set a topic's dedup window, and an export omits the default", () =>
  withCommands(async ({ run, directory }) => {
    const windowOf = async (name: string) =>
      (await run(`topic info ${name} --json`)).rows[0].options.dedupWindowMs;
    await run('topic create usual');
    await run('topic create events --dedup-window 24h');
    assert.equal([await windowOf('usual'), await windowOf('events')], [300_000, 24 * hourMs]);
    const { err } = await run('topic update events --dedup-window 0');
    assert.match(err, /5m.*1d/, err);

    const { out } = await run('defs export');
    assert.is(out.match(/dedupWindow/g)?.length, 1, out);
    const file = join(directory, 'definitions.yaml');
    writeFileSync(file, out);
    await run('topic update events --dedup-window 5m');
    await run('topic update usual --dedup-window 1h');
    await run(['defs', 'apply', file, '--yes']);
    assert.equal([await windowOf('usual'), await windowOf('events')], [300_000, 24 * hourMs]);
  }));

test('why prints the command that shortens the window, but only for a user who may run it', async () => {
  const before = { ...limits.packedDedupIds };
  Object.assign(limits.packedDedupIds, { from: 1, max: 2 });
  // The real state would take hours.
  const { openCut } = PackedDedupIds.prototype;
  const later = mock.method(
    PackedDedupIds.prototype,
    'openCut',
    function (this: PackedDedupIds, ...args: [number, number]) {
      const cut = openCut.apply(this, args);
      return cut && { at: cut.at + 3 * hourMs, until: cut.until };
    },
  );
  using _restore = {
    [Symbol.dispose]() {
      Object.assign(limits.packedDedupIds, before);
      later.mock.restore();
    },
  };

  await withCommands(async ({ run }) => {
    await run('topic create events --dedup-window 24h');
    for (const id of [1, 2, 3, 4]) {
      await run(`topic publish events hello --dedup-id ${id}`);
    }
    const { out } = await run('why', onTerminal);
    assert.match(out, 'Too many dedup ids in the topic events (cause');
    assert.match(out, /^ {2}chasqui topic update events --dedup-window 2h {2}\(first check that/m);
    assert.match((await run('why --context bob', onTerminal)).out, 'Ask the owner or an admin');
  });
});

test.run();
