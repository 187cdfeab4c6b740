import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { connectAsync, type IClientOptions } from 'mqtt';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type CertificateFiles, makeDevCertificates } from '../../admin/dev-certificates.ts';
import { signCertificate } from '../../admin/sign-certificate.ts';
import type { NodeSettings } from '../../main.ts';
import { NodeClock } from '../../runtime/time/node-clock.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { patienceMs } from '../rig/wait-until.ts';
import { ana, type MqttNode, withMqttNode } from './mqtt-node.ts';

const schemes = ['mqtts', 'wss'];
const yearMs = 365 * 86_400_000;

/** Makes the certificates of a node that is called like the user `ana`, and of devices. */
function makeCertificates(directory: string) {
  const make = (subdirectory: string, devices: string[], now = Date.now()) =>
    makeDevCertificates({
      directory: join(directory, subdirectory),
      nodes: ['ana'],
      devices,
      hosts: ['127.0.0.1'],
      now,
    });
  const expired = make('own', ['old'], Date.now() - 2 * yearMs).devices.get('old')!;
  return { expired, own: make('own', ['ana', 'nobody']), other: make('other', ['ana']) };
}

interface Rig extends ReturnType<typeof makeCertificates> {
  readonly node: MqttNode;
  /** The file of `--mqtt-client-ca`. */
  readonly caFile: string;
  /**
   * Connects with mqtt.js. Returns the user that the client acts as, or `refused` with the reason
   * code.
   */
  userOf(scheme: string, files?: CertificateFiles, options?: IClientOptions): Promise<string>;
}

function withCertificates(
  changes: Partial<NodeSettings>,
  body: (rig: Rig) => Promise<void>,
): Promise<void> {
  return withTemporaryDirectory((directory) => {
    const made = makeCertificates(directory);
    const { ca, nodes, deviceCa } = made.own;
    const caFile = join(directory, 'trusted.pem');
    copyFileSync(deviceCa!, caFile);
    const listen = ['http', ...schemes].map((scheme) => `${scheme}://127.0.0.1:0`);
    return withMqttNode(
      { listen, tls: { ...nodes.get('ana')!, ca }, mqttClientCa: caFile, ...changes },
      (node) => {
        const userOf: Rig['userOf'] = async (scheme, files, options) => {
          const tls = {
            ca: readFileSync(ca),
            ...(files && { cert: readFileSync(files.cert), key: readFileSync(files.key) }),
          };
          const all = {
            protocolVersion: 5,
            reconnectPeriod: 0,
            connectTimeout: patienceMs,
            ...tls,
            ...options,
          } as const;
          try {
            const client = await connectAsync(node.url(scheme), all, false);
            const facts = [...node.router.clients.local!.list()].find(
              (one) => one.client === client.options.clientId,
            );
            await client.endAsync();
            return facts!.user;
          } catch (error) {
            return `refused ${(error as { code?: number }).code ?? error}`;
          }
        };
        return body({ ...made, node, caFile, userOf });
      },
    );
  });
}

const refused = `refused ${0x87}`;

test('a certificate logs its user in, a client without one uses its password, and a bad one is refused', () =>
  withCertificates(
    { mqttAnonymousUser: 'admin' },
    async ({ node, own, other, expired, userOf }) => {
      await node.call('POST', '/users', { username: 'old', password: 'correct horse' });
      const device = own.devices.get('ana');
      for (const scheme of schemes) {
        assert.is(await userOf(scheme, device), 'ana');
        assert.is(
          await userOf(scheme, device, { username: 'admin', password: 'from the factory' }),
          'ana',
        );
        assert.equal(
          [await userOf(scheme, undefined, ana), await userOf(scheme)],
          ['ana', 'admin'],
        );
        for (const files of [
          expired,
          other.devices.get('ana'),
          own.devices.get('nobody'),
          own.nodes.get('ana'),
        ]) {
          assert.is(await userOf(scheme, files), refused, `${scheme} ${files!.cert}`);
        }
      }
      await node.call('PATCH', '/users/ana', { disabled: true });
      assert.is(await userOf('mqtts', device), refused);
    },
  ));

test('a certificate that has ended since its TLS session began is refused when the session is resumed', () =>
  withCertificates({}, async ({ node, own, userOf }) => {
    const files = own.devices.get('ana')!;
    const tls = {
      ca: readFileSync(own.ca),
      cert: readFileSync(files.cert),
      key: readFileSync(files.key),
    };
    const { now } = NodeClock.prototype;
    for (const scheme of schemes) {
      const socket = connect({
        ...tls,
        host: '127.0.0.1',
        port: Number(new URL(node.url(scheme)).port),
      });
      const [session] = await once(socket.resume(), 'session');
      socket.destroy();
      // Without its files, only the session can log the client in.
      const resume = () =>
        userOf(scheme, undefined, {
          session,
          wsOptions: { ca: tls.ca, session },
        } as IClientOptions);
      assert.is(await resume(), 'ana');
      NodeClock.prototype.now = () => Date.now() + 2 * yearMs;
      try {
        assert.is(await resume(), refused);
      } finally {
        NodeClock.prototype.now = now;
      }
    }
  }));

test("a changed CA file applies to new connections, a broken one is ignored, and a node's certificate is no log-in", () =>
  withCertificates({}, async ({ node, own, other, caFile, userOf }) => {
    const trusted = [other.deviceCa!, own.ca].map((file) => readFileSync(file, 'utf8')).join('');
    for (const content of [trusted, '']) {
      writeFileSync(caFile, content);
      node.running.renewCertificates();
      for (const scheme of schemes) {
        assert.is(await userOf(scheme, other.devices.get('ana')), 'ana');
        for (const files of [own.devices, own.nodes]) {
          assert.is(await userOf(scheme, files.get('ana')), refused);
        }
      }
    }
  }));

test('a certificate counts neither without the setting, nor from a foreign page, nor from a proxy', async () => {
  await withCertificates({ mqttClientCa: undefined }, async ({ own, userOf }) => {
    for (const files of [own.devices, own.nodes]) {
      assert.is(await userOf('mqtts', files.get('ana')), refused);
    }
  });
  await withCertificates(
    { mqttAnonymousOrigins: ['https://friend.test'] },
    async ({ own, userOf }) => {
      const fromPage = (origin: string) =>
        userOf('wss', own.devices.get('ana'), { wsOptions: { origin } });
      assert.equal(
        [await fromPage('https://other.test'), await fromPage('https://friend.test')],
        [refused, 'ana'],
      );
    },
  );
  await withCertificates({ trustedProxies: ['127.0.0.1'] }, async ({ own, userOf }) =>
    assert.is(await userOf('wss', own.devices.get('ana')), refused),
  );
});

test('a node does not start with a CA file that holds no certificate', async () => {
  const error = await withCertificates({ mqttClientCa: 'package.json' }, async () => {}).catch(
    (error) => error,
  );
  assert.match(error.message, '--mqtt-client-ca package.json: it must be PEM text');
});

test('an intermediate CA alone admits its own devices, and none of a sibling CA', () =>
  withTemporaryDirectory((directory) => {
    const period = {
      notBefore: new Date(Date.now() - yearMs),
      notAfter: new Date(Date.now() + yearMs),
    };
    const root = {
      subject: 'root',
      privateKey: generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey,
    };
    const issue = (subject: string, by: typeof root, uri?: string) => {
      const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
      const names = { subject, issuer: by.subject, uri, hosts: [] };
      return {
        subject,
        privateKey,
        pem: signCertificate({ ...names, ...period, publicKey, issuerKey: by.privateKey }),
      };
    };
    const [own, sibling] = ['own', 'sibling'].map((name) => {
      const authority = issue(name, root);
      const device = issue('ana', authority, 'chasqui://user/ana');
      const files = {
        ca: join(directory, name),
        cert: join(directory, `${name}.pem`),
        key: join(directory, `${name}.key`),
      };
      writeFileSync(files.ca, authority.pem);
      writeFileSync(files.cert, device.pem + authority.pem);
      writeFileSync(files.key, device.privateKey.export({ type: 'pkcs8', format: 'pem' }));
      return files;
    });
    return withCertificates({ mqttClientCa: own!.ca }, async ({ userOf }) => {
      for (const scheme of schemes) {
        assert.equal([await userOf(scheme, own), await userOf(scheme, sibling)], ['ana', refused]);
      }
    });
  }));

test.run();
