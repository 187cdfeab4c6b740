import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StorageError } from '../storage-adapter.ts';
import { parseServerAddress } from './server-address.ts';

const parse = (rest: string) => parseServerAddress('postgres:', rest, 5432);

function refusal(rest: string): string {
  try {
    parse(rest);
  } catch (error) {
    assert.instance(error, StorageError);
    assert.is((error as StorageError).code, 'invalid');
    return (error as StorageError).message;
  }
  return 'accepted';
}

test('a URL gives user, host and database, and messages omit the user', () => {
  assert.equal(parse('//ana:p%40ss%2Fword@127.0.0.1/chasqui'), {
    host: '127.0.0.1',
    port: 5432,
    socket: undefined,
    user: 'ana',
    password: 'p@ss/word',
    database: 'chasqui',
    tls: 'disable',
    authority: undefined,
    place: 'postgres://127.0.0.1:5432/chasqui',
  });
  assert.is(parse('//ana@[::1]:7/x').host, '::1');
  assert.is(
    parse('//ana@localhost/x?socket=/run/postgresql').place,
    'postgres:///run/postgresql/x',
  );
});

test('connections to other machines use verified TLS unless the URL says otherwise', () => {
  assert.is(parse('//ana@db.example/x').tls, 'verify-full');
  assert.is(parse('//ana@127.evil.example/x').tls, 'verify-full');
  assert.is(parse('//ana@db.example/x?sslmode=disable').tls, 'disable');
  assert.is(parse('//ana@localhost/x?sslmode=require').tls, 'require');
  assert.is(parse('//ana@db/x?sslrootcert=/etc/ca.pem').authority, '/etc/ca.pem');
});

test('an invalid URL is refused with an example and without its password', () => {
  for (const rest of [
    '',
    'db/x',
    '//',
    '//db/x',
    '//ana:secret@db',
    '//ana:secret@db/',
    '//ana:secret@db:port/x',
  ]) {
    const message = refusal(rest);
    assert.match(message, 'write postgres://USER:PASSWORD@HOST:PORT/DATABASE');
    assert.not.match(message, 'secret');
  }
  assert.match(refusal('//ana:100%@db/x'), 'write %25 for it');
  assert.match(
    refusal('//ana@db/x?tls=yes'),
    'unknown option "tls"; there are socket, sslmode, sslrootcert',
  );
  assert.match(
    refusal('//ana@db/x?sslmode=prefer'),
    'sslmode is one of disable, require, verify-full',
  );
});

test('a password that is not escaped is refused with what to write, and no piece of it is shown or taken for a host', () => {
  for (const password of [
    'pie/ce',
    'pie#ce',
    'pie?ce',
    '12/ce',
    'pie@12/ce',
    'pie@ce#x',
    'pie@ce/x?y',
    'a@b/x?pie=ce',
    'pie@ce/x#y',
    'a@b/ce',
  ]) {
    const message = refusal(`//ana:${password}@db.example/chasqui`);
    assert.match(message, '%40 for @, %2F for /, %23 for #', password);
    assert.not.match(message, /pie|ce[^/]|12/, password);
  }
  const { host, password } = parse('//ana:pie@ce:x@db.example/chasqui');
  assert.equal(
    [host, password],
    ['db.example', 'pie@ce:x'],
    'an "@" alone can only be part of the password',
  );
  assert.is(parse('//ana:x@db/chasqui?sslrootcert=/etc/a@b.pem').authority, '/etc/a@b.pem');
});

test.run();
