import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isLocalRequest } from './local-request.ts';

const isLocal = (headers: object, remoteAddress = '127.0.0.1', httpVersion = '1.1') =>
  isLocalRequest({
    socket: { remoteAddress },
    headers: { host: '127.0.0.1:7470', ...headers },
    httpVersion,
  });

test('a direct request from this machine is local, under each name of loopback', () => {
  for (const host of ['127.0.0.1:7470', 'localhost', 'LocalHost:7470', '[::1]:7470']) {
    assert.ok(isLocal({ host }), host);
  }
  assert.ok(isLocal({}, '::1'));
  assert.ok(isLocal({}, '::ffff:127.0.0.1'));
  assert.ok(isLocal({ origin: 'http://localhost:5173' }));
});

test('a request from another machine is not local, whatever its headers say', () => {
  for (const address of ['192.0.2.7', '::ffff:192.0.2.7', '2001:db8::1', '']) {
    assert.not(isLocal({}, address), address);
  }
});

test('a forwarded request is not local', () => {
  for (const name of ['forwarded', 'via', 'x-forwarded-for', 'x-forwarded-proto', 'x-real-ip']) {
    assert.not(isLocal({ [name]: '127.0.0.1' }), name);
  }
  assert.not(isLocal({}, '127.0.0.1', '1.0'));
});

test('a request that names a foreign host, or none, is not local', () => {
  for (const host of ['broker.example.com', 'localhost.example.com', '127.0.0.1.example', '']) {
    assert.not(isLocal({ host }), host);
  }
  assert.not(isLocal({ host: undefined }));
  assert.not(isLocal({ origin: 'https://example.com' }));
  assert.not(isLocal({ origin: 'null' }));
});

test.run();
