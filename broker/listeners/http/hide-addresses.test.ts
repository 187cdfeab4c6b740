import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BrokerError } from '../../core/broker-error.ts';
import { catalogText, waitReasonText } from '../../runtime/recovery/wait-reason-text.ts';
import { withHttpEdge } from '../../test/rig/http/with-http-edge.ts';
import { freePorts } from '../../test/rig/network/free-ports.ts';
import { hideAddresses } from './hide-addresses.ts';
import { openStartupPage } from './startup-page.ts';

const hint = " (The node's log has the full text.)";

test('each form of an address is hidden, and the rest of the reason stays', () => {
  const cases = {
    'postgres://db:5432/mq cannot be reached: connect ECONNREFUSED 10.0.0.5:5432':
      '[hidden] cannot be reached: connect ECONNREFUSED [hidden]',
    'connect EHOSTUNREACH fd00::5 - Local (::1:4000)':
      'connect EHOSTUNREACH [hidden] - Local ([hidden])',
    'getaddrinfo ENOTFOUND db': 'getaddrinfo ENOTFOUND [hidden]',
    'getaddrinfo EAI_AGAIN db; retry': 'getaddrinfo EAI_AGAIN [hidden]; retry',
    "Host: db. is not in the cert's altnames: DNS:primary, IP Address:10.0.0.5":
      "Host: [hidden]. is not in the cert's altnames: [hidden], IP [hidden]",
    "Host: db. is not cert's CN: primary": "Host: [hidden]. is not cert's CN: [hidden]",
    'no entry for host "app", user "mq"': 'no entry for host [hidden], user [hidden]',
    "Access denied for user 'mq'@'app'": 'Access denied for user [hidden]',
    'db.example.org is read-only (read_only is on)': '[hidden] is read-only (read_only is on)',
    '/srv/mq/chasqui.db is in use by another process': '[hidden] is in use by another process',
  };
  for (const [reason, shown] of Object.entries(cases)) {
    assert.is(hideAddresses(reason), shown + hint);
  }
});

test('a reason keeps its advice and its link to the manual', () => {
  assert.is(hideAddresses(catalogText), catalogText);

  const at = 'zookeeper://zk1:2181,zk2:2181/new';
  const joined = 'zookeeper://[fd00::1]:2181/old';
  const reason = waitReasonText('missing', at, joined);
  assert.is(
    hideAddresses(reason),
    reason.replace(at, '[hidden]').replace(joined, '[hidden]') + hint,
  );
});

const outage = 'The node waits for its database: mysql://db:3306/mq is read-only';
const shownOutage = `The node waits for its database: [hidden] is read-only${hint}`;

test('a running node that is not ready names no address', () =>
  withHttpEdge({ router: { notReadyReason: () => outage } }, async ({ call }) => {
    assert.is((await call('GET', '/readyz', { token: null })).body.reason, shownOutage);
  }));

test('a call that fails in an outage names the address only to a caller with a token', () => {
  const register = () =>
    Promise.reject(new BrokerError('partition_unavailable', { detail: outage }));
  return withHttpEdge({ auth: { register } }, async ({ call }) => {
    const json = { username: 'eve', password: 'correct horse battery' };
    assert.is((await call('POST', '/v1/users', { json, token: null })).body.detail, shownOutage);
    assert.is((await call('POST', '/v1/users', { json })).body.detail, outage);
  });
});

test('a starting node names no address, at any path', async () => {
  const url = new URL(`http://127.0.0.1:${(await freePorts(1))[0]}`);
  const context = { insecure: false, tls: undefined, now: Date.now };
  using stack = new DisposableStack();
  stack.defer(await openStartupPage(url, context, () => outage));

  for (const path of ['/readyz', '/metrics', '/v1/me']) {
    const body = (await (await fetch(new URL(path, url))).json()) as Record<string, string>;
    assert.is(body.reason ?? body.detail, shownOutage);
  }
});

test.run();
