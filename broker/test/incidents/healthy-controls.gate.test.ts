import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withRuntime } from '../../runtime/test/with-runtime.ts';
import { controls, startControls, troublesOf } from './healthy-controls.ts';

test('with at most one option, no healthy control ever warns, and each does when it breaks', () =>
  withRuntime(async (rig) => {
    const run = await startControls(rig);
    await run('healthy', async (second) =>
      assert.equal(await troublesOf(rig), [], `at ${second} s`),
    );

    await run('broken');
    const troubles = await troublesOf(rig);
    for (const { name, breaksWith } of controls) {
      assert.ok(troubles.includes(`${name} ${breaksWith[0]}`), `${name} is not in ${troubles}`);
    }
  }));

test('each control that has an option warns without it', () =>
  withRuntime(async (rig) => {
    const plain = controls.flatMap(({ allows, ...control }) => (allows ? [control] : []));
    const quiet = new Set(plain.map(({ name }) => name));

    const run = await startControls(rig, plain);
    await run('healthy', async () => {
      for (const trouble of quiet.size > 0 ? await troublesOf(rig) : []) {
        quiet.delete(trouble.split(' ')[0]!);
      }
    });
    assert.equal([...quiet], []);
  }));

test.run();
