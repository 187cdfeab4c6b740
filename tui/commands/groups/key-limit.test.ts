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

test('why names a key that has used up its rate, until the rate is raised', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --rate-per-key 1/h');
    for (const key of ['acme', 'acme', 'acme', 'zeta']) {
      await run(`queue send q 1 --key ${key}`);
    }
    await using chasqui = await connect({ context: 'ana' });
    const receive = async () =>
      (await chasqui.queue('q').receiveBatch({ max: 9 })).map(({ key }) => key).sort();
    assert.equal(await receive(), ['acme', 'zeta']);
    const { out } = await run('queue why q', onTerminal);
    assert.match(out, 'Key "acme" has used up --rate-per-key 1/h, 2 waiting.');

    await run('queue update q --rate-per-key 2/h');
    assert.equal(await receive(), ['acme']);
    await run('queue update q --rate-per-key 0');
    assert.equal(await receive(), ['acme']);
  }));

test('a rate for each key must be a rate, and needs fair delivery from a single partition', () =>
  withCommands(async ({ run }) => {
    const errorOf = async (command: string) => (await run(command)).err;
    assert.match(await errorOf('queue create q --rate-per-key 5'), 'a rate such as 10/s');
    await run('queue create q --rate-per-key 0');
    assert.match(await errorOf('queue update q --rate-per-key 5/s'), 'only a new queue can get');
    await run('topic create t --partitions 2');
    assert.match(await errorOf('sub create s t/# --rate-per-key 5/s'), 'needs a single partition');
  }));

test('definitions and create accept a rate for each key again, and 0 for none', () =>
  withCommands(async () => {
    await using chasqui = await connect({ context: 'ana' });
    const queues = [
      { name: 'q', ratePerKey: '100/h' },
      { name: 'r', ratePerKey: '0' },
    ];
    await chasqui.definitions.apply({ queues });
    assert.equal(await chasqui.definitions.plan({ queues }), []);
    for (const queue of queues) {
      const { options } = await chasqui.queues.create(queue, { ifNotExists: true });
      assert.is(options.ratePerKey, queue.name === 'q' ? '100/h' : undefined);
    }
  }));

test.run();
