import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StorageError } from '../../storage-adapter.ts';
import { parseDatabaseAddress } from './server-address.ts';

const parse = (rest: string) => parseDatabaseAddress('postgres:', rest, 5432);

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
    channelBinding: undefined,
    location: 'postgres://127.0.0.1:5432/chasqui',
  });
  assert.is(parse('//ana@[::1]:7/x').host, '::1');
  assert.is(
    parse('//ana@localhost/x?socket=/run/postgresql').location,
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
});

test('the options that providers print are accepted, with the TLS that they ask for', () => {
  for (const [query, tls] of [
    ['sslmode=require&channel_binding=require', 'require'],
    ['sslmode=require&options=endpoint%3Dep-cool-1&connect_timeout=15', 'require'],
    ['sslmode=require&supa=base-pooler.x&pgbouncer=true&connection_limit=1', 'require'],
    ['schema=public&sslmode=no-verify', 'require'],
    ['sslmode=verify-full&sslrootcert=system&sslnegotiation=direct', 'verify-full'],
    ['sslmode=prefer', 'prefer'],
    ['sslmode=allow', 'prefer'],
    ['ssl=true', 'verify-full'],
    ['ssl-mode=DISABLED', 'disable'],
    ['ssl-mode=PREFERRED', 'prefer'],
    ['ssl-mode=REQUIRED', 'require'],
    ['ssl-mode=VERIFY_CA&ssl-ca=ca.pem', 'verify-ca'],
    ['sslMode=VERIFY_IDENTITY', 'verify-full'],
    ['sslaccept=strict', 'verify-full'],
    ['sslaccept=accept_invalid_certs', 'require'],
    ['ssl={"rejectUnauthorized":true}', 'verify-full'],
    ['reconnect=true', 'verify-full'],
  ]) {
    assert.is(parse(`//ana:secret@db.example/x?${query}`).tls, tls, query);
  }
});

test("Cloud SQL's URLs name a socket, with or without a host", () => {
  for (const rest of ['@/x?host=', '@localhost/x?host=', '@/x?unix_socket=']) {
    const { socket, tls, password } = parse(`//ana:secret${rest}/cloudsql/shop:europe:db`);
    assert.equal([socket, tls, password], ['/cloudsql/shop:europe:db', 'disable', 'secret']);
  }
  assert.match(refusal('//ana:secret@/x'), 'is not valid');
});

test('the strictest option counts, and a named CA is checked', () => {
  for (const [rest, tls] of [
    ['db/x?sslmode=require&sslmode=verify-full', 'verify-full'],
    ['db/x?sslmode=disable&sslaccept=strict', 'verify-full'],
    ['db/x?sslmode=require&sslrootcert=ca.pem', 'verify-ca'],
    ['db/x?sslmode=prefer&sslrootcert=ca.pem', 'verify-ca'],
    ['db/x?sslmode=require&sslrootcert=system', 'verify-full'],
    ['db/x?sslmode=verify-ca', 'verify-full'],
    ['db/x?sslmode=prefer&channel_binding=require', 'require'],
    ['db/x?sslmode=disable&sslrootcert=ca.pem', 'disable'],
    ['localhost/x?sslrootcert=ca.pem', 'verify-ca'],
    ['localhost/x?channel_binding=require', 'require'],
    ['localhost/x?sslnegotiation=direct', 'require'],
  ]) {
    assert.is(parse(`//ana@${rest}`).tls, tls, rest);
  }
});

test('an option that a node cannot honour is refused with the way out', () => {
  for (const [query, advice] of [
    ['tls=yes', 'unknown option "tls"; leave it out, or use socket, sslmode'],
    ['require_auth=scram-sha-256', 'unknown option'],
    ['constructor=1', 'unknown option'],
    ['sslmode=always', 'sslmode is one of disable, allow, prefer, require, verify-ca, verify-full'],
    ['ssl={"ca":"x"}', 'ssl is one of true, false'],
    ['sslmode=disable&channel_binding=require', 'leave one of them out'],
    ['gssencmode=require', 'leave it out'],
    ['options=-c%20search_path=jobs', 'leave it out'],
    ['schema=jobs', 'leave it out'],
    ['supa=base-pooler.x?sslmode=verify-full', 'leave it out'],
    ['sslcert=client.pem', 'with a password, not with a certificate'],
    ['sslrootcert=one.pem&ssl-ca=other.pem', 'two CAs'],
    ['host=other.example', 'write a server after "@"'],
  ]) {
    assert.match(refusal(`//ana@db/x?${query}`), advice!, query);
  }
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
    'a@b/x?sslmode=pie',
    'pie@/ce',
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
