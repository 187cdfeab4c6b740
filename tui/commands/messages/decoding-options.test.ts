import { gzipSync } from 'node:zlib';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { orderProto, samples } from '../../payloads/test/samples.ts';
import { withCommands } from '../test/with-commands.ts';

test('commands decode for a person, and keep the bytes in JSON and raw output', () =>
  withCommands(async ({ run }) => {
    await run('topic create shop');
    await run('sub create all shop/#');
    const [{ id }] = (await run('topic publish shop/a --retain', { stdin: samples.order })).rows;
    const options = `--proto ${orderProto} --proto-type Order`;

    const commands = [
      'sub browse all',
      'topic read shop',
      'topic latest shop',
      'topic tree',
      `message status ${id}`,
    ];
    for (const command of commands) {
      const { out } = await run(`${command} ${options} --table`);
      assert.match(out, '[Protobuf shop.Order] {"order_id":18446744073709551615,', command);
    }

    const piped = await run(`sub browse all ${options}`);
    assert.is(piped.out, (await run('sub browse all')).out);
    assert.match(piped.err, 'keep the original bytes');

    const refused = await run(`sub receive all --ack --proto ${orderProto} --proto-type Ordr`);
    assert.match(refused.err, '--proto-type: There is no message Ordr.');
    assert.is(
      (await run(`sub receive all --raw ${options}`)).out,
      samples.order.toString('latin1'),
    );
  }));

test('a decoded payload cannot send escape sequences to the terminal', () =>
  withCommands(async ({ run }) => {
    await run('queue create logs');
    await run('queue send logs', { stdin: gzipSync('{"text":"\u009b2J\u202e"}') });

    for (const verb of ['browse', 'receive']) {
      assert.match((await run(`queue ${verb} logs --table`)).out, '[gzip] {"text":"�2J�"}');
    }
  }));

test.run();
