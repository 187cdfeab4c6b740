import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { commandsOf } from '../readme/document-commands.ts';
import { installProgram } from '../readme/install-program.ts';
import { runCommands } from '../readme/run-commands.ts';
import { withShell } from '../readme/with-shell.ts';
import { mysqlPackages, withMysql } from '../rig/databases/with-mysql.ts';
import { postgresPackages, withPostgres } from '../rig/databases/with-postgres.ts';
import { type Serving, serveAt } from '../rig/serve-at.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';

const test = testUnless(missingPackage(...postgresPackages, ...mysqlPackages));

const servers = { postgres: withPostgres, mysql: withMysql } as const;

/** Sends messages and kills the node meanwhile. Returns the confirmed messages. */
async function sendUntilKilled({ address, process }: Serving, token: string): Promise<string[]> {
  // Limits how long the client retries the killed node.
  await using chasqui = await connect({ nodes: address, token, timeoutMs: 5_000 });
  await chasqui.queues.create({ name: 'orders' }, { timeoutMs: 3_600_000 });
  const orders = chasqui.queue('orders');
  const confirmed: string[] = [];
  const lane = async (number: number) => {
    for (let count = 0; process.child.signalCode === null; count++) {
      const payload = `${number}-${count}`;
      const receipt = await orders.send({ payload }).catch(() => undefined);
      if (receipt !== undefined) {
        confirmed.push(payload);
      }
      if (confirmed.length === 500) {
        process.child.kill('SIGKILL');
      }
    }
  };
  await Promise.all(Array.from({ length: 20 }, (_, number) => lane(number)));
  await process.ended;
  return confirmed;
}

async function drain(address: string, token: string): Promise<Set<string>> {
  await using chasqui = await connect({ nodes: address, token });
  const got = new Set<string>();
  for (;;) {
    const messages = await chasqui.queue('orders').receiveBatch({ max: 500, waitMs: 1_000 });
    if (messages.length === 0) {
      return got;
    }
    for (const message of messages) {
      got.add(String(message.json()));
    }
    await Promise.all(messages.map((message) => message.ack()));
  }
}

for (const [name, withServer] of Object.entries(servers)) {
  test(`${name}: a node that is killed in a storm of messages has all that it confirmed when it is back`, () =>
    withServer((server) =>
      withTemporaryDirectory(async (data) => {
        const store = server.url(await server.createDatabase());
        const first = await serveAt(data, store);
        const token = await registerUser(first.address);
        const confirmed = await sendUntilKilled(first, token);
        const second = await serveAt(data, store);
        const got = await drain(second.address, token);
        assert.equal(
          confirmed.filter((payload) => !got.has(payload)),
          [],
        );
        second.process.child.kill('SIGTERM');
        assert.is(await second.process.ended, 0);
      }),
    ));
}

test('a node starts on either database as its page says', async () => {
  const commands = commandsOf('docs/databases.md').filter(({ command }) =>
    command.startsWith('chasqui up --store'),
  );
  const readme = readFileSync('README.md', 'utf8');
  const { command: onMysql } = commands.find(({ command }) => command.includes('mysql://'))!;
  assert.ok(readme.includes(onMysql.replace(/ &$/, '')), 'the README has it, too');
  assert.is(commands.length, Object.keys(servers).length);
  for (const [name, withServer] of Object.entries(servers)) {
    const ofServer = commands.filter(({ command }) => command.includes(`${name}://`));
    await withServer(async (server) => {
      const url = server.url(await server.createDatabase());
      const here = (text: string) =>
        text.replace(`${name}://chasqui:secret@localhost/chasqui`, url);
      await withTemporaryDirectory(async (home) => {
        installProgram(join(home, 'bin'), process.cwd());
        const path = [join(home, 'bin'), dirname(process.execPath), process.env.PATH].join(':');
        const env = {
          PATH: path,
          HOME: home,
          LANG: 'C.UTF-8',
          CHASQUI_NODE_LISTEN: 'http://127.0.0.1:0',
        };
        await withShell({ directory: home, env }, (shell) => runCommands(shell, ofServer, here));
      });
    });
  }
});

test.run();
