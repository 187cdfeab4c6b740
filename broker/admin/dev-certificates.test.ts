import { X509Certificate } from 'node:crypto';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BrokerError } from '../core/broker-error.ts';
import { withTemporaryDirectory } from '../test/rig/temporary-directory.ts';
import { makeDevCertificates } from './dev-certificates.ts';

const now = Date.parse('2026-05-01T12:00:00Z');
const read = (path: string) => readFileSync(path, 'utf8');
const contents = (directory: string) =>
  readdirSync(directory).map((name) => [name, read(`${directory}/${name}`)]);

test('a certificate names its node, is signed by the authority and good for both sides of a connection', () =>
  withTemporaryDirectory(async (directory) => {
    const { ca, nodes } = makeDevCertificates({ directory, nodes: ['north-1'], now });
    const authority = new X509Certificate(read(ca));
    const certificate = new X509Certificate(read(nodes.get('north-1')!.cert));
    assert.ok(authority.ca);
    assert.ok(authority.verify(authority.publicKey));
    assert.not(certificate.ca);
    assert.ok(certificate.checkIssued(authority));
    assert.ok(certificate.verify(authority.publicKey));
    assert.is(certificate.subjectAltName, 'URI:chasqui://node/north-1');
    assert.equal(certificate.keyUsage, ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2']);
    assert.is(new Date(certificate.validFrom).getTime(), now - 3600_000);
  }));

test('nobody but their owner can read the files', () =>
  withTemporaryDirectory(async (directory) => {
    makeDevCertificates({ directory, nodes: ['a'], now });
    const modes = readdirSync(directory).map(
      (name) => statSync(`${directory}/${name}`).mode & 0o777,
    );
    assert.equal(modes, [0o600, 0o600, 0o600, 0o600]);
  }));

test("valid files are kept, and a new node's certificate has the same CA", () =>
  withTemporaryDirectory(async (directory) => {
    const first = makeDevCertificates({ directory, nodes: ['a', 'b'], now });
    assert.is(first.made.length, 6);
    const before = contents(directory);
    assert.equal(makeDevCertificates({ directory, nodes: ['a', 'b'], now: now + 1_000 }).made, []);
    assert.equal(contents(directory), before);
    const { made, nodes, ca } = makeDevCertificates({ directory, nodes: ['a', 'c'], now });
    assert.equal(made, [nodes.get('c')!.key, nodes.get('c')!.cert]);
    assert.ok(
      new X509Certificate(read(nodes.get('c')!.cert)).verify(
        new X509Certificate(read(ca)).publicKey,
      ),
    );
  }));

test('a certificate that is damaged, from another CA or about to expire is replaced', () =>
  withTemporaryDirectory(async (directory) => {
    const { nodes, ca } = makeDevCertificates({ directory, nodes: ['a', 'b'], now });
    const a = nodes.get('a')!;
    const b = nodes.get('b')!;
    writeFileSync(a.cert, 'not a certificate');
    writeFileSync(b.cert, read(ca));
    const repaired = makeDevCertificates({ directory, nodes: ['a', 'b'], now });
    assert.equal(repaired.made, [a.key, a.cert, b.key, b.cert]);
    const later = makeDevCertificates({ directory, nodes: ['a'], now: now + 340 * 24 * 3600_000 });
    assert.equal(later.made, [a.key, a.cert]);
    const muchLater = makeDevCertificates({
      directory,
      nodes: ['a'],
      now: now + 3_640 * 24 * 3600_000,
    });
    assert.is(muchLater.made.length, 4);
  }));

test('a certificate lists its hosts, and adding a host replaces it', () =>
  withTemporaryDirectory(async (directory) => {
    const make = (...hosts: string[]) =>
      makeDevCertificates({ directory, nodes: ['a'], hosts, now });
    const { nodes } = make('broker.example', '10.0.0.1', 'fd00::1');
    const certificate = new X509Certificate(read(nodes.get('a')!.cert));
    assert.match(
      certificate.subjectAltName!,
      'URI:chasqui://node/a, DNS:broker.example, IP Address:10.0.0.1',
    );
    assert.is(certificate.checkIP('fd00::1'), 'fd00::1');
    assert.equal(make('fd00::1', 'broker.example').made, []);
    assert.equal(make().made, []);
    assert.equal(make('other.example').made, [nodes.get('a')!.key, nodes.get('a')!.cert]);
    for (const host of ['', '*.example', 'a b', '-x', '10.0.0.1:7471']) {
      assert.throws(
        () => make(host),
        (error: unknown) => error instanceof BrokerError && error.code === 'invalid_name',
      );
    }
  }));

test('a certificate keeps its hosts when it gets another one, and when it is renewed', () =>
  withTemporaryDirectory(async (directory) => {
    const namesAfter = (hosts: string[], at = now) => {
      const { nodes } = makeDevCertificates({ directory, nodes: ['a'], hosts, now: at });
      return new X509Certificate(read(nodes.get('a')!.cert)).subjectAltName;
    };
    const first = namesAfter(['10.0.0.1', 'fd00::1']);

    // The host `a` is also the common name, which does not count.
    assert.is(namesAfter(['a', 'FD00:0::1']), `${first}, DNS:a`);
    assert.is(namesAfter([], now + 340 * 24 * 3600_000), `${first}, DNS:a`);
  }));

test('a name that would be another file is refused', () =>
  withTemporaryDirectory(async (directory) => {
    for (const node of ['../a', 'a/b', '', '..']) {
      assert.throws(
        () => makeDevCertificates({ directory, nodes: [node], now }),
        (error: unknown) => error instanceof BrokerError && error.code === 'invalid_name',
      );
    }
    assert.equal(readdirSync(directory), []);
  }));

test.run();
