import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../../../../broker/admin/dev-certificates.ts';
import { withTemporaryDirectory } from '../../../../broker/test/rig/temporary-directory.ts';
import { advertiseWarning } from '../../serve/certificate-host-check.ts';
import type { ServeSettings } from '../../serve/node-options.ts';
import { anyLocalAddress, failoverWarning, planAddresses } from './node-addresses.ts';

/** The addresses of the third of three nodes. */
const third = (listen: string[], more: Partial<ServeSettings> = {}) =>
  planAddresses(3, { listen, mqttPort: undefined, sqs: false, ...more })[2] as ServeSettings;

test('each node takes the next port of each address, and REST comes first', () => {
  const listen = ['mqtt://[::1]:1883', 'http://0.0.0.0:80/', 'ws://127.0.0.1:0'];
  assert.equal(third(listen, { advertise: 'https://a.example:443' }), {
    listen: ['http://0.0.0.0:82/', 'mqtt://[::1]:1885', 'ws://127.0.0.1:0'],
    advertise: 'https://a.example:445',
  });
  assert.equal(third(['mqtt://[::1]:1883']).listen, [anyLocalAddress, 'mqtt://[::1]:1885']);
});

test('ports that overlap, are missing or are too high are refused', () => {
  assert.throws(() => third(['http://a:7470', 'mqtt://a:7472']), /a:7472.*at least 3 apart/);
  assert.throws(() => third(['https://[::1]']), /write the first node's port/);
  assert.throws(() => third(['http://a:65534']), /Choose a lower port/);
  assert.throws(() => third([], { advertise: 'http://a:7470' }), /needs fixed ports/);
});

test('a wildcard address gets the advice to advertise', () => {
  const listen = ['http://0.0.0.0:7470'];
  assert.match(failoverWarning(third(listen))!, '--advertise http://HOST:7472');
  assert.is(failoverWarning(third([])), undefined);
  assert.is(failoverWarning(third(listen, { advertise: 'http://a:7470' })), undefined);
});

function withTls(body: (tls: ServeSettings['tls']) => void): Promise<void> {
  return withTemporaryDirectory(async (directory) => {
    const hosts = ['a.example', '10.0.0.1'];
    const { ca, nodes } = makeDevCertificates({ directory, nodes: ['n1'], hosts, now: Date.now() });
    body({ ca, ...nodes.get('n1')! });
  });
}

test('a node also listens on loopback if local commands could not verify its certificate', () =>
  withTls((tls) => {
    assert.equal(third(['https://10.0.0.1:1'], { tls }).listen, ['https://10.0.0.1:3']);
    assert.equal(third(['https://0.0.0.0:1'], { tls }), {
      listen: [anyLocalAddress, 'https://0.0.0.0:3'],
      advertise: undefined,
    });
    assert.equal(third(['https://a.example:1'], { tls }), {
      listen: [anyLocalAddress, 'https://a.example:3'],
      advertise: 'https://a.example:3',
    });
  }));

test('a certificate that lacks the advertised host gets a warning', () =>
  withTls((tls) => {
    const warning = (advertise: string) => advertiseWarning({ tls, advertise } as ServeSettings);
    assert.is(warning('https://a.example:1'), undefined);
    assert.match(warning('https://[fd00::1]:1')!, 'run that again with --host fd00::1.');
  }));

test.run();
