import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type BrokerEdge, password, withBrokerEdge } from '../rig/http/with-broker-edge.ts';
import { forgedTokens } from './forged-tokens.ts';
import { noneAccepted } from './none-accepted.ts';

interface Operation {
  readonly security?: readonly object[];
}
interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
}

async function logIn({ call }: BrokerEdge, username: string): Promise<string> {
  const json = { username, password };
  await call('POST', '/v1/users', { json });
  return (await call('POST', '/v1/sessions', { json })).body.accessToken;
}

test('no token that the cluster has not signed makes somebody an admin', () =>
  withBrokerEdge(async (edge) => {
    await edge.as('admin');
    const good = await logIn(edge, 'mallory');
    assert.is((await edge.call('GET', '/v1/me', { token: good })).body.username, 'mallory');
    const [key] = edge.runtime.catalog.log.state.signingKeys();
    const forged = [...forgedTokens(good, key!.publicKey, 'admin')];
    await noneAccepted(
      'forged tokens',
      forged.map(([name, token]) => ({
        name,
        isAccepted: async () => (await edge.call('GET', '/v1/users', { token })).status !== 401,
      })),
    );
  }));

test('every protected route refuses a missing, logged-out or expired token and a disabled user', () =>
  withBrokerEdge(async (edge) => {
    const admin = await edge.as('admin');
    const loggedOut = await logIn(edge, 'ann');
    const disabled = await logIn(edge, 'bob');
    const expired = await logIn(edge, 'cid');
    await edge.call('DELETE', '/v1/sessions', { token: loggedOut });
    await admin('PATCH', '/v1/users/bob', { json: { disabled: true } });
    const tokens = { nobody: null, nonsense: 'x', 'logged out': loggedOut, disabled, expired };
    edge.clock.tick(15 * 60_000);
    const calls = Object.entries((edge.app.swagger() as unknown as Document).paths).flatMap(
      ([path, methods]) =>
        Object.entries(methods)
          .filter(([, { security }]) => security === undefined)
          .map(
            ([method]) =>
              [
                method.toUpperCase(),
                path.replace('{partition}', '1').replaceAll(/\{\w+\}/g, '1-1'),
              ] as const,
          ),
    );
    assert.ok(calls.length > 40);
    await noneAccepted(
      'calls without permission for them',
      calls.flatMap(([method, path]) =>
        Object.entries(tokens).map(([who, token]) => ({
          name: `${method} ${path} by ${who}`,
          isAccepted: async () => (await edge.call(method, path, { token })).status !== 401,
        })),
      ),
    );
  }));

test('a failed log-in has the same status, headers and text for known and unknown names', () =>
  withBrokerEdge(async (edge) => {
    const admin = await edge.as('admin');
    for (const user of ['ann', 'bob']) {
      await logIn(edge, user);
    }
    await admin('PATCH', '/v1/users/bob', { json: { disabled: true } });
    const responseTo = async (username: string) => {
      const json = { username, password: 'guessed wrong' };
      const { status, headers, text } = await edge.call('POST', '/v1/sessions', {
        json,
        headers: { 'x-request-id': 'r' },
      });
      return JSON.stringify([status, { ...headers, date: '' }, text]);
    };
    const unknown = await responseTo('nobody');
    assert.match(unknown, /invalid_credentials/);
    await noneAccepted(
      'names that a log-in gives away',
      ['ann', 'bob', 'admin'].flatMap((name) =>
        Array.from({ length: 5 }, () => ({
          name,
          isAccepted: async () => (await responseTo(name)) !== unknown,
        })),
      ),
    );
  }));

test.run();
