// The headers of a webhook, and the secrets of a definitions file. Every URL here leads to a server
// of the test.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Webhook } from 'standardwebhooks';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { commandForms } from '../../tui/commands/command-form-registry.ts';
import { type CommandRig, withCommands } from '../../tui/commands/test/with-commands.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { secret, type Target, withTarget } from './test/with-target.ts';

const token = 'tok3n-of-ana';
const allowing = { webhookAllow: ['127.0.0.1'] };
const terminal = { terminal: { stdout: true } };

interface Scene extends CommandRig {
  readonly target: Target;
  /** The command that creates the queue `q` with a webhook. */
  readonly create: string;
  /** Sends a message, and returns the headers of its request. */
  pushed(): Promise<Record<string, string>>;
}

const withScene = (body: (scene: Scene) => Promise<void>) =>
  withTarget((target) =>
    withCommands(async (rig) => {
      const pushed = async () => {
        const count = target.requests.length;
        await rig.run('queue send q 1');
        return (await target.received(count + 1))[count]!.headers;
      };
      const create = `queue create q --max-attempts 1 --webhook ${target.url} --webhook-secret ${secret}`;
      await body({ ...rig, target, pushed, create });
    }, allowing),
  );

test('headers come from options or a file, stay through other changes, and are replaced as a whole', () =>
  withScene(async ({ run, create, pushed, directory }) => {
    const file = join(directory, 'headers');
    writeFileSync(file, `\ufeffAuthorization: Basic a:b==\r\n\r\nX-Shop=7\r\n`);
    await run(`${create} --webhook-header @${file} --webhook-header X-More:1`);
    await run('queue update q --lease 1m');
    const first = await pushed();
    assert.equal(
      [first.authorization, first['x-shop'], first['x-more']],
      ['Basic a:b==', '7', '1'],
    );
    assert.equal(
      (await run('queue update q --webhook-header X-Shop=8')).rows[0].webhookHeaderNames,
      ['X-Shop'],
    );
    const second = await pushed();
    assert.equal([second.authorization, second['x-shop']], [undefined, '8']);
    await run('queue update q --webhook-header none');
    assert.is((await pushed())['x-shop'], undefined);
    const { err, exitCode } = await run(`queue update q --webhook-header ${token}`);
    assert.equal([exitCode, err.includes("'Name: value'"), err.includes(token)], [2, true, false]);
  }));

test('a new URL never gets the old headers, and new headers need the permissions of the URL', () =>
  withScene(async ({ run, create, pushed, target }) => {
    await run(`${create} --private yes --webhook-header Authorization=${token}`);
    const asBob = (command: string) => run(`${command} --context bob`);
    await run('grant add bob q --admin');
    assert.is((await asBob('queue info q')).rows[0].webhookHeaderNames, undefined);
    assert.match(
      (await asBob('queue update q --webhook-header Authorization=bob')).err,
      'forbidden',
    );
    await run('grant add bob q --admin --consume');
    assert.match(
      (await asBob(`queue update q --webhook ${target.url}/bob`)).err,
      'must be given again for a new URL',
    );
    assert.is((await pushed()).authorization, token);
    assert.is(
      (await asBob('queue update q --webhook-header Authorization=bob')).rows[0].webhookSetBy,
      'bob',
    );
    await run('grant add bob q --consume');
    assert.is(
      (await run(`queue update q --webhook-header Authorization=${token}`)).rows[0].webhookStopped
        .setBy,
      'bob',
    );
    await run(`queue update q --webhook ${target.url}/new --webhook-header none`);
    assert.is((await pushed()).authorization, undefined);
  }));

test("a refusal's body is shown to the readers of the message, without the headers that it repeats", () =>
  withScene(async ({ run, create, pushed, target }) => {
    target.respond = ({ headers, response }) =>
      void response.writeHead(401).end(`bad\n${headers.authorization}\u001b`);
    await run(`${create} --private yes --webhook-header Authorization=${token}`);
    await run('grant add bob q --publish');
    await pushed();
    const lastError = async (user: string) =>
      (await run(`queue why q --context ${user}`)).out.match(/"error":("[^"]*")/)?.[1];
    assert.is(
      JSON.parse(await waitUntil('the message is dead', () => lastError('ana'))),
      'HTTP 401: bad ***\\u001b',
    );
    assert.is(await lastError('bob'), undefined);
  }));

test('a form hides the headers, also in its command line', () => {
  const verb = commandForms['queue update'];
  assert.is(verb.fields.find(({ name }) => name === 'webhookHeader')?.kind, 'secret');
  const { shellText } = verb.prepare({
    name: 'q',
    webhookHeader: `Authorization: Bearer ${token}`,
  });
  assert.match(shellText, /^chasqui queue update q --webhook-header '?…'?$/);
});

const fileWith = (webhook: string, headers: string) => `queues:
  - name: first
    description: costs $5 or \${PRICE}
  - name: q
    webhook: ${webhook}
    webhookSecret: \${SECRET}
    ${headers}
`;
const bearer = `webhookHeaders:\n      Authorization: Bearer \${TOKEN}\n      X-Price: $5 $\${X}`;
const env = { SECRET: `${secret}\n`, TOKEN: token, PRICE: '6' };

test('a definitions file takes secrets from variables, and only secrets', () =>
  withScene(async ({ run, pushed, target }) => {
    const apply = (stdin: string, variables: object = env) =>
      run('defs apply -', { stdin, env: { ...variables }, ...terminal });
    const file = fileWith(target.url, bearer);
    for (const TOKEN of [undefined, '']) {
      assert.match(
        (await apply(file, { ...env, TOKEN })).err,
        /stdin:8: webhookHeaders needs the variable TOKEN/,
      );
    }
    assert.match(
      (await apply(file.replace('TOKEN', 'TOKEN:-x'))).err,
      /stdin:8: .*NAME. for a variable/,
    );
    assert.match(
      (await apply(file.replace('X-Price', 'Host'))).err,
      /stdin:7: webhookHeaders cannot have host/,
    );
    assert.equal((await run('queue ls')).rows, []);
    const { out } = await apply(file);
    assert.match(out, 'webhookHeaders: "(secret)"');
    assert.not.match(out + (await run('defs export')).out, /tok3n|whsec/);
    const headers = await pushed();
    assert.equal([headers.authorization, headers['x-price']], [`Bearer ${token}`, `$5 \${X}`]);
    assert.is(new Webhook(secret).verify('1', headers), 1);
    assert.is((await run('queue info first')).rows[0].options.description, `costs $5 or \${PRICE}`);
    for (const same of [file, fileWith(target.url, ''), (await run('defs export')).out]) {
      assert.is((await apply(same)).err, 'Nothing to change.\n');
    }
  }));

test('a definitions file adds and removes headers, and must repeat them for a new URL', () =>
  withScene(async ({ run, pushed, target }) => {
    const apply = (path: string, headers: string) =>
      run('defs apply -', { stdin: fileWith(target.url + path, headers), env });
    await apply('', '');
    await apply('', bearer);
    assert.is((await pushed()).authorization, `Bearer ${token}`);
    assert.match(
      (await apply('/new', '')).err,
      /Nothing was changed.*A new URL does not get the old webhookHeaders/,
    );
    assert.is((await apply('/new', bearer)).err, '1 updated.\n');
    assert.is((await pushed()).authorization, `Bearer ${token}`);
    await apply('/new', 'webhookHeaders: {}');
    assert.is((await pushed()).authorization, undefined);
    assert.is((await apply('/new', 'webhookHeaders: {}')).err, 'Nothing to change.\n');
  }));

test.run();
