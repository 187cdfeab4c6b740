import { once } from 'node:events';
import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type TLSSocket } from 'node:tls';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../../broker/admin/dev-certificates.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { registerUser } from '../../broker/test/rig/test-users.ts';
import { slowly, waitUntil } from '../../broker/test/rig/wait-until.ts';
import { withTmuxTerminal } from '../../docs/tools/pictures/tmux-terminal.ts';
import { type Spawned, spawnChasqui } from '../commands/test/spawn-chasqui.ts';
import { main, narrow, processesOf } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux'));

interface Service extends Spawned {
  /** Connects and says whose certificate is shown. */
  comeIn(): Promise<{ readonly name: string; readonly socket: TLSSocket }>;
  /** Replaces the files by those of another node; what is undefined stays. */
  renew(cert: string | undefined, key: string | undefined): void;
  /** Sends SIGHUP and gives back what the log says to it. */
  reload(): Promise<string>;
}

/** `serve` over TLS without a terminal, with the certificate of n1, and that of n2 at hand. */
function withService(
  body: (service: Service, other: { cert: string; key: string }) => Promise<void>,
): Promise<void> {
  return withTemporaryDirectory(async (directory) => {
    const made = makeDevCertificates({
      directory,
      nodes: ['n1', 'n2'],
      hosts: ['127.0.0.1'],
      now: Date.now(),
    });
    const ca = readFileSync(made.ca, 'utf8');
    const { cert, key } = made.nodes.get('n1')!;
    const nodeFlags = [
      '--data',
      join(directory, 'data'),
      '--store',
      'memory:',
      '--listen',
      'https://127.0.0.1:0',
    ];
    const serve = spawnChasqui(['serve', ...nodeFlags, '--tls-cert', cert, '--tls-key', key], {
      detached: true,
    });
    try {
      const { addresses } = await waitUntil('it serves', () => JSON.parse(serve.out()));
      const port = Number(new URL(addresses[0]).port);
      await body(
        {
          ...serve,
          async comeIn() {
            const socket = connect({ host: '127.0.0.1', port, ca });
            await once(socket, 'secureConnect');
            return { name: String(socket.getPeerCertificate().subject.CN), socket };
          },
          renew(newCert, newKey) {
            if (newCert !== undefined) {
              copyFileSync(newCert, cert);
            }
            if (newKey !== undefined) {
              copyFileSync(newKey, key);
            }
          },
          async reload() {
            const before = serve.err().length;
            serve.child.kill('SIGHUP');
            return waitUntil(
              'the log says something',
              () => serve.err().slice(before) || undefined,
            );
          },
        },
        made.nodes.get('n2')!,
      );
      serve.child.kill('SIGTERM');
      assert.is(await serve.ended, 0);
    } finally {
      serve.child.kill('SIGKILL');
    }
  });
}

test('at SIGHUP a service shows a renewed certificate at once, and connections stand', () =>
  withService(async ({ comeIn, renew, reload }, other) => {
    const before = await comeIn();
    assert.is(before.name, 'n1');
    assert.match(await reload(), /no certificate has changed/);
    renew(other.cert, other.key);
    assert.match(await reload(), /The new certificate .* is in use\. It is valid until \w/);
    const after = await comeIn();
    assert.is(after.name, 'n2');
    before.socket.write('GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n');
    const [response] = await once(before.socket, 'data');
    assert.match(String(response), /^HTTP\/1\.1 200/);
    for (const { socket } of [before, after]) {
      socket.destroy();
    }
  }));

test('an unusable certificate is reported, and the previous one stays', () =>
  withService(async ({ comeIn, renew, reload }, other) => {
    renew(other.cert, undefined);
    assert.match(await reload(), /is not that of the certificate.*The old one stays in use/);
    const { name, socket } = await comeIn();
    assert.is(name, 'n1');
    socket.destroy();
    writeFileSync(other.cert, 'rubbish');
    renew(other.cert, other.key);
    assert.match(await reload(), /TLS needs a certificate and its key.*The old one stays in use/);
  }));

test('a node ends cleanly with the terminal that it was started in', () =>
  withTemporaryDirectory(async (directory) => {
    const serve = `"${process.execPath}" "${main}" serve --data "${directory}/data" --listen http://127.0.0.1:0`;
    await withTmuxTerminal({ size: narrow, command: `${serve} > "${directory}/log" 2>&1` }, () =>
      waitUntil('it serves', () => existsSync(`${directory}/data/node.json`)),
    );
    await waitUntil('it has ended', () => processesOf(directory).length === 0);
    assert.not(existsSync(`${directory}/data/node.json`));
    assert.match(readFileSync(`${directory}/log`, 'utf8'), /"msg":"stopped"/);
  }));

test('a node under nohup outlives its terminal', () =>
  withTemporaryDirectory(async (directory) => {
    const nodeFile = `${directory}/data/node.json`;
    const up = `"${process.execPath}" "${main}" up --data "${directory}/data" --listen http://127.0.0.1:0`;
    await withTmuxTerminal({ size: narrow, command: `cd "${directory}"; nohup ${up} & wait` }, () =>
      waitUntil('it serves', () => existsSync(nodeFile), slowly),
    );
    const { pid, address } = JSON.parse(readFileSync(nodeFile, 'utf8'));

    // The terminal's own signal may still be on its way.
    process.kill(pid, 'SIGHUP');
    await registerUser(address);
    assert.is((await fetch(`${address}/readyz`)).status, 200);

    process.kill(pid, 'SIGTERM');
    await waitUntil('it has ended', () => processesOf(directory).length === 0);
  }));

test.run();
