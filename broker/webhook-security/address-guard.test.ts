// The guard is a pure function, and nothing here opens a connection.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { AddressGuard } from './address-guard.ts';

const words = (text: string) => text.trim().split(/\s+/);
const strict = new AddressGuard();

test('no address outside the public internet is allowed, in any of its forms', () => {
  const addresses = words(`
    0.0.0.0 0.1.2.3 127.0.0.1 127.255.255.254 10.0.0.1 172.16.0.1 172.31.255.255 192.168.1.1 100.64.0.1 100.127.255.255
    169.254.169.254 168.63.129.16 192.0.0.192 198.18.0.1 203.0.113.9 224.0.0.1 240.0.0.1 255.255.255.255
    :: ::1 0:0:0:0:0:0:0:1 fe80::1 fe80::1%eth0 fc00::1 fd00:ec2::254 fec0::1 ff02::1 2001:db8::1 2001::1 2002:7f00:1::
    ::ffff:127.0.0.1 ::FFFF:7F00:1 0:0:0:0:0:ffff:a00:1 ::ffff:0:1 ::127.0.0.1 ::ffff:0:127.0.0.1
    64:ff9b::10.0.0.1 64:ff9b::a9fe:a9fe 64:ff9b::1 64:ff9b:1::808:808 127.1 localhost`);
  assert.equal(
    addresses.filter((address) => strict.allows(address)),
    [],
  );
});

test('public addresses are allowed, also right beside a private range', () => {
  const addresses = words(`
    1.0.0.1 9.255.255.255 11.0.0.0 100.63.255.255 100.128.0.0 126.255.255.255 128.0.0.1 172.15.255.255 172.32.0.0
    192.169.0.0 223.255.255.255 2001:200::1 2a00::1 ::ffff:11.0.0.1 64:ff9b::11.0.0.1`);
  assert.equal(
    addresses.filter((address) => !strict.allows(address)),
    [],
  );
});

test('a URL is refused however it spells a forbidden address', () => {
  const hosts = words(`
    127.1 2130706433 0x7f000001 0x7f.1 0177.0.0.1 127.0.0.1. 0 %31%32%37.0.0.1 ①②⑦.0.0.1 127。0。0。1 0xa9fea9fe
    [::1] [::] [::ffff:127.0.0.1] [0:0:0:0:0:ffff:7f00:1] localhost LOCALHOST. app.localhost shop.example@10.0.0.1`);
  assert.equal(
    hosts.filter((host) => !strict.refuses(new URL(`http://${host}:8080/`))),
    [],
  );
  for (const host of ['shop.example', 'localhost.example', '11.0.0.1', '[2a00::1]']) {
    assert.not(strict.refuses(new URL(`https://${host}/`)), host);
  }
});

test('the setting allows its addresses and ranges, and no others', () => {
  const guard = new AddressGuard(['10.1.0.0/16', '127.0.0.1', 'fd00::/8']);
  const addresses = words(
    '10.1.2.3 ::ffff:10.1.2.3 127.0.0.1 fd00::1 10.2.0.1 127.0.0.2 ::1 169.254.169.254',
  );
  assert.equal(
    addresses.filter((address) => guard.allows(address)),
    addresses.slice(0, 4),
  );
  assert.not(guard.refuses(new URL('http://localhost/')));
  assert.not(
    new AddressGuard(['::/0']).allows('::ffff:127.0.0.1'),
    'an IPv6 range holds no IPv4 address',
  );
});

test.run();
