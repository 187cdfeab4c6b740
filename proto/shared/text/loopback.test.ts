import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isLoopbackHost } from './loopback.ts';

test('localhost, ::1 and all of 127.0.0.0/8 are loopback', () => {
  for (const host of ['127.0.0.1', '127.255.9.9', '127.000.000.001', '::1', '[::1]', 'localhost']) {
    assert.ok(isLoopbackHost(host), host);
  }
});

test('wildcards, other addresses and names that only look like loopback are not', () => {
  const lookalikes = ['127.0.0.256', '127.0.0.1.example', 'localhost.example'];
  for (const host of ['10.0.0.1', '::', '0.0.0.0', ...lookalikes]) {
    assert.not(isLoopbackHost(host), host);
  }
});

test.run();
