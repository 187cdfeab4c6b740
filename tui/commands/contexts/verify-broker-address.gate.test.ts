import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { join, relative } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../../../broker/admin/dev-certificates.ts';
import { signCertificate } from '../../../broker/admin/sign-certificate.ts';
import type { CommandTarget } from '../../text/suggested-commands.ts';
import type { FieldError } from '../command-form.ts';
import { closedUrl, password, runUntilError } from '../test/with-commands.ts';
import { withTlsCommands } from '../test/with-tls-commands.ts';
import { verifyBrokerAddress } from './verify-broker-address.ts';

const dayMs = 86_400_000;
const ca = '~/ca.pem';

const find = (typed: CommandTarget) =>
  verifyBrokerAddress(typed, undefined, new AbortController().signal);

/** The field that the welcome refuses, and its sentence. */
const refusalOf = (typed: CommandTarget): Promise<string> =>
  find(typed).then(
    () => 'accepted',
    ({ field, message }: FieldError) => `${field}: ${message}`,
  );

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A self-signed certificate that is valid for two days, with its key. */
function certificateFor(host: string, from: number) {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const cert = signCertificate({
    subject: 'n1',
    issuer: 'n1',
    uri: 'chasqui://node/n1',
    hosts: [host],
    publicKey,
    issuerKey: privateKey,
    notBefore: new Date(from),
    notAfter: new Date(from + 2 * dayMs),
  });
  return { cert, key: privateKey.export({ type: 'pkcs8', format: 'pem' }) };
}

test('a CA is read as people name and save it, and only its certificates are kept', () =>
  withTlsCommands(async ({ url, directory, run }) => {
    const pem = readFileSync(join(directory, 'ca.pem'), 'utf8');
    const files = {
      'my ca.pem': pem + certificateFor('n1', 0).key,
      'ca.cer': new X509Certificate(pem).raw,
      'windows.txt': Buffer.from(`\ufeff${pem.replaceAll('\n', '\r\n')}`, 'utf16le'),
      'mail.txt': `Here it is:\n${pem.replace(/^/gm, '    ')}`,
    };
    for (const [name, content] of Object.entries(files)) {
      writeFileSync(join(directory, name), content);
    }

    for (const typed of [
      ...Object.keys(files).map((name) => `~/${name}`),
      ` '${directory}/my ca.pem' `,
      '~/my\\ ca.pem',
      relative('.', join(directory, 'ca.pem')),
      pem.replaceAll('\n', ' '),
    ]) {
      assert.is((await find({ url, ca: typed })).target.ca, pem, typed);
    }
    assert.match(await refusalOf({ url, ca: '~/no.pem' }), `there is no file ${directory}/no.pem.`);
    assert.match(await refusalOf({ url, ca: directory }), /^ca: .* is not a file/);

    await run(`login ana --password-stdin --url ${url} --ca=${ca} --context work`, {
      stdin: password,
    });
    assert.is((await find({ url })).target.ca, pem, 'the same address needs the CA only once');
    assert.match(await refusalOf({ url, context: 'work' }), /^context: There is a context work/);
    assert.match(await refusalOf({ url, context: 'my work' }), /^context: .*Try "my-work"/);
  }));

test('each problem of a certificate is reported at the field that fixes it, and by commands', () =>
  withTlsCommands(async ({ url, directory }) => {
    const other = makeDevCertificates({
      directory: join(directory, 'other'),
      nodes: [],
      now: Date.now(),
    });
    assert.match(await refusalOf({ url }), /^ca: An unknown CA signed/);
    assert.match(await refusalOf({ url, ca: other.ca }), /^ca: Another CA signed/);

    for (const [host, days, sentence, advice] of [
      [
        'n1.example',
        -1,
        /^url: .*not for 127.0.0.1: .* names \(n1.example\)/,
        /Use an address that/,
      ],
      ['127.0.0.1', -9, /^url: .* has expired: ask/, /Ask the admin to renew/],
      ['127.0.0.1', 9, /^url: .* not valid yet/, /machine's clock/],
    ] as const) {
      const tls = certificateFor(host, Date.now() + days * dayMs);
      await using server = createTlsServer(tls);
      const address = await listen(server);
      assert.match(await refusalOf({ url: address, ca: tls.cert }), sentence);

      const env = { CHASQUI_CA: tls.cert };
      const { err } = await runUntilError(advice, `whoami --url https://${address}`, { env });
      assert.match(err, advice);
    }
  }));

test('a wrong scheme, a closed port and another server are refused, and TLS never falls back', () =>
  withTlsCommands(async ({ url }) => {
    let requests = 0;
    await using server = createServer((_, response) => {
      requests += 1;
      response.end('{"status":"ok"}');
    });
    const other = await listen(server);
    const closed = await closedUrl();
    const plain = url.replace('https', 'http');

    assert.match(await refusalOf({ url: other }), `unencrypted, write http://${other}`);
    assert.is(requests, 0);
    assert.match(await refusalOf({ url: plain }), `if it uses TLS, write ${url}`);
    assert.match(await refusalOf({ url: closed }), /^url: Nothing listens at/);
    assert.match(await refusalOf({ url: `${url} http://${other}`, ca }), /^url: .* is not Chasqui/);
    assert.match(await refusalOf({ url: `${url}/queues`, ca }), /^url: .* is not Chasqui/);
    assert.match((await find({ url: `${closed} ${url}`, ca })).warning!, 'Nothing listens');

    const advice = /login got no response.*write https:.*outcome_unknown/;
    const login = `login ana --password-stdin --url ${plain}`;
    assert.match((await runUntilError(advice, login, { stdin: password })).err, advice);
  }));

test.run();
