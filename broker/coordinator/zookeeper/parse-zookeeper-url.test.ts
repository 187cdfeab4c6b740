import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseZooKeeperUrl, ZooKeeperUrlError } from './parse-zookeeper-url.ts';
import { znodePaths } from './znode-paths.ts';

test('a URL names servers and a path', () => {
  assert.equal(parseZooKeeperUrl('zookeeper://zk1,zk2:2182,10.0.0.3/a/b'), {
    servers: [
      { host: 'zk1', port: 2181 },
      { host: 'zk2', port: 2182 },
      { host: '10.0.0.3', port: 2181 },
    ],
    path: '/a/b',
  });
});

test('the default path is /chasqui', () => {
  assert.is(parseZooKeeperUrl('zookeeper://zk1').path, '/chasqui');
  assert.is(parseZooKeeperUrl('zookeeper://zk1/').path, '/chasqui');
});

test('an address of IPv6 stands in brackets', () => {
  assert.equal(parseZooKeeperUrl('zookeeper://[::1]:2182,[fe80::1]').servers, [
    { host: '::1', port: 2182 },
    { host: 'fe80::1', port: 2181 },
  ]);
});

test('an invalid URL is refused with the reason', () => {
  for (const [url, reason] of [
    ['http://zk1', /begin with zookeeper:/],
    ['zookeeper://', /a server is missing/],
    ['zookeeper://zk1,', /a server is missing/],
    ['zookeeper://:2181', /":2181" has no host/],
    ['zookeeper://[]:2181', /has no host/],
    ['zookeeper://zk1:', /"" is no port/],
    ['zookeeper://zk1:0', /"0" is no port/],
    ['zookeeper://zk1:65536', /"65536" is no port/],
    ['zookeeper://zk1:2181x', /"2181x" is no port/],
    ['zookeeper://::1', /has no host/],
    ['zookeeper://fe80::1', /":1" is no port/],
    ['zookeeper://zk1/a//b', /empty part/],
    ['zookeeper://zk1/a/', /empty part/],
    ['zookeeper://zk1/a/../b', /"\.\." in the path/],
    ['zookeeper://zk1/ä', /"ä" in the path/],
    ['zookeeper://zk1/zookeeper/x', /reserved for ZooKeeper itself/],
    ['zookeeper://user:secret@zk1', /a secret is a setting of its own/],
    ['zookeeper://zk1/a b', /space/],
  ] as const) {
    assert.throws(
      () => parseZooKeeperUrl(url),
      (error: Error) => error instanceof ZooKeeperUrlError && reason.test(error.message),
      url,
    );
  }
});

test('a name that would escape its parent znode is refused', () => {
  const paths = znodePaths('/a/b');
  assert.equal(paths.directories, [
    '/a',
    '/a/b',
    '/a/b/nodes',
    '/a/b/p',
    ...['stamps', 'recovery', 'waiting', 'reports'].map((name) => `/a/b/${name}`),
  ]);
  assert.is(paths.incarnation('n1', 's-1-1'), '/a/b/nodes/n1/s-1-1');
  for (const name of ['', '.', '..', 'a/b', 'a\0', 'ä', 'x'.repeat(201)]) {
    assert.throws(() => paths.node(name));
  }
  assert.throws(() => paths.partition(-1));
  assert.throws(() => znodePaths('/a/'));
});

test.run();
