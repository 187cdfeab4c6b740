import { execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { cpSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startNode } from '../broker/main.ts';
import { afterReadme, runPages } from '../broker/test/readme/document-commands.ts';
import { freePorts } from '../broker/test/rig/network/free-ports.ts';
import { withTemporaryDirectory } from '../broker/test/rig/temporary-directory.ts';
import { registerUser } from '../broker/test/rig/test-users.ts';
import { waitUntil } from '../broker/test/rig/wait-until.ts';
import { testNodeSettings } from '../broker/test/rig/with-node.ts';
import { connect } from '../tui/client/client.ts';
import { LogStore } from './custom-store/custom-store.ts';
import { testPlugins } from './test/plugin-scenarios.ts';

testPlugins('examples', { fileOf: (name) => join('examples', name, `${name}.ts`), LogStore });

test('the example listener needs --insecure for another address than 127.0.0.1', () =>
  withTemporaryDirectory(async (directory) => {
    const settings = testNodeSettings(directory, {
      plugins: ['examples/custom-listener/custom-listener.ts'],
      listen: ['http://127.0.0.1:0', 'lines://127.0.0.2:0'],
    });
    const refusal = await startNode(settings).then((node) => node.close(), String);
    assert.match(String(refusal), 'has no TLS');

    await (await startNode({ ...settings, insecure: true })).close();
  }));

test('the example store hides its file, and tells a damaged length from a torn write', () =>
  withTemporaryDirectory(async (directory) => {
    const openAndClose = async () => {
      const store = new LogStore(directory);
      return (await store.open().finally(() => store.close())).bootSequence;
    };
    await openAndClose();
    await openAndClose();
    const file = join(directory, 'changes.log');
    const log = readFileSync(file);
    assert.is(statSync(file).mode & 0o777, 0o600);

    writeFileSync(file, log.subarray(0, -1));
    assert.is(await openAndClose(), 2);

    log[3] = 1; // The highest byte of the first length.
    writeFileSync(file, log);
    assert.is(await openAndClose().catch(({ code }) => code), 'corrupt');
    assert.equal(readFileSync(file), log);
  }));

const guide = readFileSync('docs/plugins.md', 'utf8');
const [udpListener, storeTest] = guide.match(/(?<=```js\n).*?(?=```)/gs)!;

test('the ten-line listener of the guide sends datagrams to a queue', () =>
  withTemporaryDirectory(async (directory) => {
    const first = await startNode(testNodeSettings(directory));
    const token = await registerUser(first.addresses[0]!).finally(first.close);
    process.env.UDP_TOKEN = token;
    const plugin = join(directory, 'udp.mjs');
    writeFileSync(plugin, udpListener);
    const listen = ['http://127.0.0.1:0', 'udp://127.0.0.1:0'];
    const node = await startNode(testNodeSettings(directory, { plugins: [plugin], listen }));
    try {
      await using client = await connect({ nodes: node.addresses[0]!, token });
      await client.queues.create({ name: 'logs' });
      await using socket = createSocket('udp4');
      socket.send('hello', Number(new URL(node.addresses[1]!).port), '127.0.0.1');
      await waitUntil(
        'the message arrives',
        async () => (await client.queues.info('logs')).counts.ready === 1,
      );
    } finally {
      await node.close();
    }
  }));

test('the commands of the guide start a node with that listener, and receive a datagram', () =>
  withTemporaryDirectory(async (directory) => {
    const [port] = await freePorts(1);
    const commands = /```text\n(.*?)```/s
      .exec(guide)![1]!
      .replace('http://127.0.0.1:7470', () => '$ADDRESS')
      .replaceAll('7480', String(port))
      // Waits for the node, as a reader does.
      .replace(' &\n', ' &\n…\n…udp://…\n…\n');
    const page = join(directory, 'plugins.md');
    writeFileSync(page, `\`\`\`sh\n$ ADDRESS=http://127.0.0.1:7470\n${commands}\`\`\``);
    const save = {
      command: `cat > udp.mjs <<'END'\n${udpListener}END`,
      expected: [],
      section: 'the listener',
      line: 0,
    };
    await runPages([page], [...afterReadme, save]);
  }));

test('the store test of the guide runs with the packed package and no other dependency', () =>
  withTemporaryDirectory(async (directory) => {
    const run = (command: string, ...args: string[]) =>
      execFileSync(command, args, { cwd: directory, encoding: 'utf8' });
    // Packs a copy without scripts, because they would rebuild dist/ while other tests use it.
    const manifest = { ...JSON.parse(readFileSync('package.json', 'utf8')), scripts: {} };
    cpSync('dist', join(directory, 'copy/dist'), {
      recursive: true,
      filter: (path) => !/\.(map|ts)$/.test(path),
    });
    writeFileSync(join(directory, 'copy/package.json'), JSON.stringify(manifest));
    const archive = run(
      'npm',
      'pack',
      './copy',
      '--silent',
      '--offline',
      '--cache',
      'cache',
    ).trim();
    mkdirSync(join(directory, 'node_modules/chasqui'), { recursive: true });
    run('tar', '-xzf', archive, '-C', 'node_modules/chasqui', '--strip-components=1');
    cpSync('examples/custom-store', directory, { recursive: true });
    writeFileSync(join(directory, 'store.test.mjs'), storeTest!);
    const report = run(process.execPath, '--test', '--test-reporter=tap', 'store.test.mjs');
    assert.ok(Number(/^# pass (\d+)/m.exec(report)?.[1]) > 90, report);
  }));

test.run();
