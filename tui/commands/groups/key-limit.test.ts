import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../client/client.ts';
import { withCommands } from '../test/with-commands.ts';

const onTerminal = { terminal: { stdout: true } };

test('why names a key at its limit, and its advice lets the next message of that key run', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --max-leased-per-key 1');
    for (const key of ['acme', 'acme', 'zeta']) {
      await run(`queue send q 1 --key ${key}`);
    }
    await using chasqui = await connect({ context: 'ana' });
    const receive = async () =>
      (await chasqui.queue('q').receiveBatch({ max: 9 })).map(({ key }) => key).sort();
    assert.equal(await receive(), ['acme', 'zeta']);
    const { out } = await run('queue why q', onTerminal);
    assert.match(out, 'Key "acme" is at its limit of 1 leased,');
    await run(/chasqui (queue update q .*) {2}\(first/.exec(out)![1]!);
    assert.equal(await receive(), ['acme']);
    assert.not.match((await run('queue why q', onTerminal)).out, 'limit');
  }));

test('a queue that is not fair by key cannot get a limit for each key', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    assert.match(
      (await run('queue update q --max-leased-per-key 1')).err,
      'only a new queue can get',
    );
    assert.match(
      (await run('queue create r --fair-by none --max-leased-per-key 1')).err,
      'needs fairBy: key',
    );
  }));

test('definitions with a limit for each key can be applied again', () =>
  withCommands(async () => {
    await using chasqui = await connect({ context: 'ana' });
    const definitions = { queues: [{ name: 'q', maxLeasedPerKey: 2 }] } as const;
    await chasqui.definitions.apply(definitions);
    assert.equal(await chasqui.definitions.plan(definitions), []);
  }));

test.run();
