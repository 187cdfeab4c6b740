import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withScriptedNode } from '../client/test/scripted-node.ts';
import { password, withCommands } from '../commands/test/with-commands.ts';
import type { ContextsPort } from './contexts-port.ts';
import { showError } from './outcome.ts';
import { savedContexts } from './saved-contexts.ts';

const wanted = { name: 'test', ca: undefined };

async function refusalOf(call: Promise<unknown>): Promise<string> {
  try {
    await call;
  } catch (error) {
    const { code, sentence } = showError(error);
    return `${code}: ${sentence}`;
  }
  throw new Error('It was not refused.');
}

const namesIn = async (contexts: ContextsPort): Promise<string[]> => (await contexts.list()).map(({ name }) => name);

test('a context is saved once a node has answered, and each that does not is told with what is wrong', () =>
  withCommands(async ({ url }) => {
    const contexts = savedContexts();
    const silent = 'http://127.0.0.1:1';
    assert.is(
      await refusalOf(contexts.add({ ...wanted, nodes: [silent] }, 'r1')),
      `unreachable: ${silent}: connection refused.`,
    );
    assert.match(
      await refusalOf(contexts.add({ ...wanted, nodes: [url.replace('http', 'https')] }, 'r1')),
      /^unreachable: https:\S+: it does not use TLS, so write http:\/\/\.$/,
    );
    assert.match(
      await refusalOf(contexts.add({ ...wanted, nodes: [url], ca: '/nowhere.pem' }, 'r1')),
      /invalid_request: \/nowhere\.pem is not a CA certificate: ENOENT/,
    );
    assert.match(
      await refusalOf(contexts.add({ ...wanted, name: 'ana', nodes: [url] }, 'r1')),
      /context_exists: There/,
    );
    assert.equal(await namesIn(contexts), ['bob', 'ana']);
    const troubles = await contexts.add({ ...wanted, nodes: [url, silent], color: 'red', protected: true }, 'r1');
    assert.equal(troubles, [`${silent}: connection refused.`]);
    const { color, loggedIn, nodes, protected: isProtected } = (await contexts.list()).at(-1)!;
    assert.equal([color, loggedIn, nodes, isProtected], ['red', false, [url, silent], true]);
  }));

test('what is no node at the address is told so', () =>
  withCommands(() =>
    withScriptedNode(
      () => ({ status: 404, body: { error: 'not here' } }),
      async ({ url }) => {
        const refusal = await refusalOf(savedContexts().add({ ...wanted, nodes: [url] }, 'r1'));
        assert.match(refusal, /answered with status 404\. Is this the address of a node/);
      },
    ),
  ));

test('a context is opened with its session; without one it takes a log-in, which may make the account', () =>
  withCommands(async ({ url, run }) => {
    const contexts = savedContexts();
    const ana = await contexts.open('ana', 'r1');
    assert.equal([ana.contextName, ana.username], ['ana', 'ana']);
    await ana.close();
    assert.match(await refusalOf(contexts.open('nobody', 'r1')), /context_not_found: There is no context nobody/);
    await contexts.add({ ...wanted, nodes: [url], color: 'red' }, 'r1');
    assert.match(await refusalOf(contexts.open('test', 'r1')), /unauthenticated: /);
    const carla = { username: 'carla', password };
    assert.match(await refusalOf(contexts.logIn('test', { ...carla, isNew: false }, 'r1')), /invalid_credentials: /);
    const place = await contexts.logIn('test', { ...carla, isNew: true }, 'r1');
    assert.equal([place.username, place.mark], ['carla', { color: 'red' }]);
    await place.port.createQueue({ name: 'hers', leaseMs: 30_000, maxAttempts: 5 });
    await place.close();
    assert.is((await run('whoami')).rows[0].username, 'ana', 'logging in on the screen does not redirect shells');
    await contexts.makeCurrent('test');
    assert.is((await run('whoami')).rows[0].username, 'carla');
    await contexts.remove('test');
    assert.equal(await namesIn(contexts), ['bob', 'ana']);
  }));

test('where the screen was opened without a context, logging in saves one', () =>
  withCommands(async ({ url }) => {
    const contexts = savedContexts({ name: 'here', context: { nodes: [url] } });
    assert.equal(await namesIn(contexts), ['bob', 'ana']);
    await (await contexts.logIn('here', { username: 'ana', password, isNew: false }, 'r1')).close();
    assert.equal(await namesIn(contexts), ['bob', 'ana', 'here']);
  }));

test.run();
