import { X509Certificate } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { runCommandLine } from '../test/with-commands.ts';

test('cert dev makes what is missing, says what is where, and changes nothing the second time', () =>
  withTemporaryDirectory(async (directory) => {
    const out = join(directory, 'certs');
    const command = [
      'cert',
      'dev',
      '--nodes',
      'n1, n2',
      '--out',
      out,
      '--host',
      '10.0.0.1',
      '--host',
      'a.example',
    ];
    const { exitCode, rows } = await runCommandLine(command);
    assert.is(exitCode, 0);
    const [{ ca, nodes, made }] = rows;
    assert.is(made.length, 6);
    assert.equal(readdirSync(out).sort(), [
      'ca.key.pem',
      'ca.pem',
      'node-n1.key.pem',
      'node-n1.pem',
      'node-n2.key.pem',
      'node-n2.pem',
    ]);
    assert.is(
      nodes[1].options,
      `--node n2 --peer-ca ${ca} --peer-cert ${join(out, 'node-n2.pem')} --peer-key ${join(out, 'node-n2.key.pem')}`,
    );
    const names = new X509Certificate(readFileSync(nodes[0].cert)).subjectAltName;
    assert.is(names, 'URI:chasqui://node/n1, IP Address:10.0.0.1, DNS:a.example');
    assert.equal((await runCommandLine(command)).rows[0].made, []);
  }));

test('devices get certificates from a CA of their own, with the user as the common name', () =>
  withTemporaryDirectory(async (directory) => {
    const command = ['cert', 'dev', '--devices', 'lamp1,ca', '--out', directory];
    const [{ ca, deviceCa, devices }] = (await runCommandLine(command)).rows;
    const read = (file: string) => new X509Certificate(readFileSync(file));
    const lamp = read(devices[0].cert);
    assert.equal(
      [lamp.subject, lamp.verify(read(deviceCa).publicKey), lamp.verify(read(ca).publicKey)],
      ['CN=lamp1', true, false],
    );
    assert.equal((await runCommandLine(command)).rows[0].made, []);
  }));

test('for a person it is one line a file and a node', () =>
  withTemporaryDirectory(async (directory) => {
    const { out } = await runCommandLine(['cert', 'dev', '--nodes', 'n1', '--out', directory], {
      terminal: { stdout: true },
    });
    assert.equal(out.replaceAll(directory, '.').trimEnd().split('\n'), [
      'authority   ./ca.pem',
      'node n1     ./node-n1.pem, ./node-n1.key.pem',
      'new         4 files',
      'options n1  --node n1 --peer-ca ./ca.pem --peer-cert ./node-n1.pem --peer-key ./node-n1.key.pem',
      'add a host  chasqui cert dev --nodes n1 --host 127.0.0.1 --out .',
    ]);
  }));

test('the command that adds a host leads to a command that admits the devices', () =>
  withTemporaryDirectory(async (directory) => {
    const first = await runCommandLine(['cert', 'dev', '--devices', 'lamp', '--out', directory]);
    const second = await runCommandLine(first.rows[0].commands.addHost.split(' ').slice(1));
    assert.match(second.rows[0].commands.start, 'mqtts://127.0.0.1:8883 --mqtt-client-ca');
  }));

test('--host takes the URL of --advertise, and the printed command advertises that host', () =>
  withTemporaryDirectory(async (directory) => {
    const options = ['--nodes', 'n1', '--host', 'https://[fd00::1]:7470', '--out', directory];
    const [{ nodes, commands }] = (await runCommandLine(['cert', 'dev', ...options])).rows;
    assert.ok(new X509Certificate(readFileSync(nodes[0].cert)).checkIP('fd00::1'));
    assert.match(commands.start, "--advertise 'https://[fd00::1]:7443'");
    assert.match(commands.start, "--listen 'https://[::]:7443'");
  }));

test('without names, or with one that no node or host can have, it says so and makes nothing', () =>
  withTemporaryDirectory(async (directory) => {
    for (const [wrong, sentence] of [
      [[], /Name the nodes: --nodes n1,n2,n3/],
      [['--nodes', 'n1,'], /A node cannot be called ""/],
      [['--devices', '../lamp'], /A device cannot be called "\.\.\/lamp"/],
      [['--nodes', '../n1'], /A node cannot be called "\.\.\/n1"/],
      [
        ['--nodes', 'n1', '--host', '*.example'],
        /"\*\.example" is neither the name of a host nor an address/,
      ],
    ] as const) {
      const { exitCode, err } = await runCommandLine([
        'cert',
        'dev',
        '--out',
        join(directory, 'certs'),
        ...wrong,
      ]);
      assert.is(exitCode, 2, err);
      assert.match(err, sentence);
      assert.equal(readdirSync(directory), []);
    }
  }));

test.run();
