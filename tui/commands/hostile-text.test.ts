import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { loadCommands } from './registry.ts';
import { runCommandLine, withCommands } from './test/with-commands.ts';

/**
 * Clears the screen, sets a title, reverses the text, and asks the terminal to respond as if
 * somebody typed.
 */
const hostile = 'a\u001b[2J\u001b]0;title\u0007\u202eb\u009b6n\r\u0008\u200bz';
const terminal = { stdout: true, stderr: true };
/** Characters that a terminal would execute. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are looked for
const obeyed = /[\0-\x08\x0b-\x1f\x7f-\x9f\u200b\u202e]/;

test('no command passes control characters of other users to a terminal', () =>
  withCommands(async ({ run }) => {
    await run('queue create orders');
    await run('topic create shop');
    await run(['sub', 'create', 'all', 'shop/#']);
    const more = ['--raw', '--key', hostile, '--header', `h=${hostile}`];
    for (let n = 0; n < 3; n++) {
      await run(['queue', 'send', 'orders', hostile, ...more]);
    }
    await run(['topic', 'publish', 'shop/a', hostile, ...more]);
    const [taken] = (await run(['queue', 'receive', 'orders', '--consumer', hostile])).rows;
    await run(['queue', 'reject', 'orders', taken.lease, '--reason', hostile]);
    await run(['queue', 'receive', 'orders', '--consumer', hostile]);
    const readCommands = [
      'queue browse orders',
      'queue browse orders --state dead',
      'queue browse orders --state leased',
      'queue consumers orders',
      'queue info orders',
      `message status ${taken.id}`,
      'topic read shop',
      'sub browse all',
      'sub receive all --ack',
      'queue receive orders --ack --raw',
      `queue info ${hostile.replaceAll(' ', '')}`,
    ];
    let shown = 0;
    for (const readCommand of readCommands) {
      const { out, err } = await run(readCommand, { terminal });
      assert.not.match(out + err, obeyed, readCommand);
      if (out.includes('␛[2J')) {
        shown += 1;
      }
    }
    assert.ok(shown > 5, `${shown} of them showed the text`);
  }));

test('no command passes control characters of a foreign server to a terminal', async () => {
  const server = createServer((_request, response) => {
    response.writeHead(400, { 'content-type': 'application/problem+json' });
    const issues = [{ path: hostile, message: hostile }];
    response.end(
      JSON.stringify({
        type: hostile,
        title: hostile,
        status: 400,
        code: hostile,
        detail: hostile,
        issues,
      }),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  try {
    let said = 0;
    for (const { name, client, arguments: parameters } of await loadCommands()) {
      if (
        !client ||
        ['ui', 'demo', 'login', 'logout', 'register', 'completion', 'user passwd'].includes(name)
      ) {
        continue;
      }
      const values = Object.values(parameters).map(({ arity }) =>
        arity === 'one' || arity === 'many' ? ['1'] : [],
      );
      const typed = [
        ...name.split(' '),
        ...values.flat(),
        '--url',
        url,
        '--token',
        'x',
        '--timeout',
        '1s',
      ];
      const { out, err } = await runCommandLine([...typed], { terminal, answers: ['yes'] });
      assert.not.match(out + err, obeyed, name);
      if (err.includes('␛[2J')) {
        said += 1;
      }
    }
    assert.ok(said > 20, `${said} commands printed what the node said`);
  } finally {
    server.close();
    server.closeAllConnections();
  }
});

test.run();
