import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseOrigin } from '../../../tui/commands/serve/setting-flags.ts';
import { withNode } from '../../test/rig/with-node.ts';

const origin = 'https://app.example.com';

const preflight = (url: string, from: string) =>
  fetch(url, {
    method: 'OPTIONS',
    headers: { origin: from, 'access-control-request-method': 'POST' },
  });
const allowedBy = ({ headers }: Response) => headers.get('access-control-allow-origin');

test('by default no page may call a node', () =>
  withNode({}, async ({ address }) => {
    assert.is(allowedBy(await preflight(`${address}/v1/messages`, origin)), null);
    assert.is(allowedBy(await fetch(`${address}/v1/me`, { headers: { origin } })), null);
  }));

test('a named origin may call the API and read its errors, and no other origin may', () =>
  withNode({ allowedOrigins: [origin] }, async ({ address }) => {
    const asked = await preflight(`${address}/v1/messages`, origin);
    assert.equal([asked.status, allowedBy(asked)], [204, origin]);
    for (const name of ['authorization', 'traceparent', 'tracestate', 'baggage']) {
      assert.ok(
        asked.headers.get('access-control-allow-headers')!.split(', ').includes(name),
        name,
      );
    }
    assert.is(asked.headers.get('access-control-allow-credentials'), null);
    for (const path of ['/v1/me', '/v1/nothing', '/readyz']) {
      const response = await fetch(address + path, { headers: { origin } });
      assert.equal([allowedBy(response), response.headers.get('vary')], [origin, 'origin'], path);
    }
    assert.is(allowedBy(await fetch(`${address}/metrics`, { headers: { origin } })), null);
    for (const other of [
      'null',
      'http://app.example.com',
      `${origin}:8443`,
      `${origin}.example.org`,
    ]) {
      assert.is(allowedBy(await preflight(`${address}/v1/messages`, other)), null, other);
    }
  }));

test('--allow-origin takes web sites as browsers name them, and refuses wildcards and paths', () => {
  assert.is(parseOrigin(' https://App.example.com:443/'), origin);
  assert.is(parseOrigin('http://localhost:5173'), 'http://localhost:5173');
  for (const text of [
    '*',
    'null',
    'https://*.example.com',
    `${origin}/shop`,
    'localhost:5173',
    'file:///a.html',
  ]) {
    assert.throws(() => parseOrigin(text), /is not an origin/, text);
  }
});

test.run();
