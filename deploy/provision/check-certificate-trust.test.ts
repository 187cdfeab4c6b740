import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { rootOf } from '../../broker/admin/certificate-chains.ts';
import { applyChanges } from './apply-changes.ts';
import { errorOf, signAt, withLaptop, withServerDown } from './test/fake-servers.ts';

const read = (name: string) => readFileSync(name, 'utf8');

/** Creates a second CA in new/, and puts it before or behind the old one in certs/ca.pem. */
function addNewCa(position: 'first' | 'last' = 'last'): void {
  signAt(Date.now(), 'new');
  const both = [read('certs/ca.pem'), read('new/ca.pem')];
  writeFileSync('certs/ca.pem', (position === 'last' ? both : both.toReversed()).join(''));
}

const signWithNewCa = () => copyFileSync('new/ca.key.pem', 'certs/ca.key.pem');
const removeOldCa = () => copyFileSync('new/ca.pem', 'certs/ca.pem');

for (const position of ['first', 'last'] as const) {
  test(`three runs replace the CA, with the new one ${position} in the file`, () =>
    withLaptop(async (laptop) => {
      const filesAfter = async (step: () => void) => {
        const cluster = laptop.cluster();
        step();
        await applyChanges(cluster);
        return laptop.changes.splice(0).filter((change) => change.startsWith('n3 put_file'));
      };

      assert.equal(await filesAfter(() => addNewCa(position)), ['n3 put_file /etc/chasqui/ca.pem']);
      assert.equal(await filesAfter(signWithNewCa), [
        'n3 put_file /etc/chasqui/node.pem',
        'n3 put_file /etc/chasqui/node.key.pem',
      ]);
      assert.equal(await filesAfter(removeOldCa), ['n3 put_file /etc/chasqui/ca.pem']);
      assert.ok(rootOf(readFileSync('certs/node-n3.pem'), readFileSync('new/ca.pem')));
    }));
}

test('a CA file that does not verify an installed certificate is refused, and signs nothing', () =>
  withLaptop(async (laptop) => {
    const cluster = laptop.cluster();
    const before = read('certs/node-n1.pem');
    addNewCa();
    signWithNewCa();
    removeOldCa();

    assert.match(
      await errorOf(applyChanges(cluster)),
      'does not verify the certificate that n1 has',
    );
    assert.is(read('certs/node-n1.pem'), before);

    rmSync('certs', { recursive: true });
    assert.match(await errorOf(applyChanges(cluster)), 'there is no file certs/ca.pem');
  }));

test('a CA file from Windows is accepted, and one that OpenSSL would misread is refused', () =>
  withLaptop(async (laptop) => {
    const cluster = laptop.cluster();
    const old = read('certs/ca.pem');
    signAt(Date.now(), 'new');

    for (const joined of [old.trimEnd(), `${old}\uFEFF`]) {
      writeFileSync('certs/ca.pem', `${joined}${read('new/ca.pem')}`);
      assert.match(
        await errorOf(applyChanges(cluster)),
        'PreflightError: certs/ca.pem must be PEM',
      );
    }

    writeFileSync('certs/ca.pem', `\uFEFF${old}${read('new/ca.pem')}`.replaceAll('\n', '\r\n'));
    await applyChanges(cluster);
    assert.ok(laptop.changes.includes('n1 put_file /etc/chasqui/ca.pem'));
  }));

test('the old CA stays while a node still runs with its old certificate', () =>
  withLaptop(async (laptop) => {
    addNewCa();
    const { loaded } = laptop.cluster().servers[2]!;
    signWithNewCa();
    signAt(Date.now());
    const cluster = laptop.cluster(({ name }) => (name === 'n3' ? { loaded } : {}));
    removeOldCa();

    assert.match(
      await errorOf(applyChanges(cluster)),
      'does not verify the certificate that n3 has',
    );
  }));

test('a certificate is refused while one running node lacks its CA', () =>
  withLaptop(async (laptop) => {
    const { loaded } = laptop.cluster().servers[2]!;
    addNewCa();
    const cluster = laptop.cluster(({ name }) => (name === 'n3' ? { loaded } : {}));
    signWithNewCa();

    assert.match(await errorOf(applyChanges(cluster)), 'n3 does not trust certs/node-n1.pem yet');
    assert.equal(laptop.changes, []);
  }));

test('nodes whose CA has expired get a new CA and new certificates in one run', () =>
  withLaptop(async (laptop) => {
    const cluster = laptop.cluster();
    const expiredCa = read('certs/ca.pem');
    assert.match(await errorOf(applyChanges(cluster)), 'is valid only from');
    assert.match(laptop.printed.join(), 'No certificate is renewed');
    assert.is(read('certs/ca.pem'), expiredCa);

    addNewCa();
    signWithNewCa();
    await applyChanges(cluster);

    assert.is(laptop.changes.filter((change) => change.includes('restart')).length, 3);
  }, 4_000));

test('with a server down, not even an expired node gets a new CA', () =>
  withLaptop(async (laptop) => {
    const cluster = withServerDown(laptop.cluster(), 'n3');
    addNewCa();
    signWithNewCa();

    assert.match(await errorOf(applyChanges(cluster)), 'n1: update /etc/chasqui/ca.pem');
    assert.equal(laptop.changes, []);
  }, 400));

test("a certificate of the operator's own CA is refused with the reason why it cannot work", () =>
  withLaptop(async (laptop) => {
    const cluster = laptop.cluster();
    signAt(Date.now(), 'new');
    rmSync('certs/ca.key.pem');

    for (const [file, text, reason] of [
      ['node-n2.pem', read('certs/node-n2.pem').slice(0, 300), 'must be PEM'],
      ['node-n2.pem', read('new/node-n2.pem'), 'is not signed by a CA in certs/ca.pem'],
      ['node-n2.key.pem', read('certs/node-n1.key.pem'), 'does not belong to'],
      ['node-n2.key.pem', '', 'has an unreadable key'],
    ] as const) {
      const before = read(`certs/${file}`);
      writeFileSync(`certs/${file}`, text);
      assert.match(
        await errorOf(applyChanges(cluster)),
        `PreflightError: certs/node-n2.pem ${reason}`,
      );
      writeFileSync(`certs/${file}`, before);
    }
  }));

test.run();
