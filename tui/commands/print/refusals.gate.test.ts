import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from '../test/with-commands.ts';

test('a second user learns the true reason of a refusal, and no owner of a private thing', () =>
  withCommands(async ({ run }) => {
    await run('queue create open --shared yes');
    await run('queue create hidden --private yes');
    await run('schedule create hourly --queue open --every 1h x');
    const reasons = {
      'queue rm open --yes': 'open belongs to ana, so you may not do this. Ask ana or an admin.',
      'queue rm hidden --yes': 'hidden belongs to another user, so',
      'queue send hidden x':
        'hidden is private, and you lack the publish permission on it. Ask its owner',
      'queue receive hidden': 'hidden is private, and you lack the consume permission on it.',
      'schedule rm hourly --yes': 'The schedule hourly belongs to ana',
      'user ls': 'Only an admin may do this.',
    };

    for (const [command, reason] of Object.entries(reasons)) {
      assert.match((await run(`${command} --context bob`)).err, reason);
    }
  }));

test('a token learns which of its limits refuses it', () =>
  withCommands(async ({ run }) => {
    await run('queue create open');
    const token = (await run('token create shop --for shop.* --publish --raw')).out.trim();
    const reasons = {
      'queue send open x': 'This token is only for shop.*.',
      'queue receive open': 'This token lacks the consume permission.',
      'user ls': 'No token may do this. It needs the login of an admin.',
    };

    for (const [command, reason] of Object.entries(reasons)) {
      assert.match((await run(`${command} --token ${token}`)).err, reason);
    }
  }));

test('why offers a repair only to a user who may run it', () =>
  withCommands(async ({ run }) => {
    await run('queue create orders --late-after 1ms');
    await run('queue send orders x');
    await run('queue pause orders');

    for (const why of ['why', 'queue why orders']) {
      assert.match((await run(`${why} --table`)).out, 'chasqui queue resume orders');
      const { out } = await run(`${why} --table --context bob`);
      assert.match(out, 'Ask the owner or an admin');
      assert.not.match(out, /chasqui queue (resume|update)/);
    }
  }));

test('no error repeats a secret from a wrong option, address or header', () =>
  withCommands(async ({ run, url, directory }) => {
    const host = new URL(url).host;
    const serve = `serve --data ${join(directory, 'other')} --log-level silent`;
    const commands = [
      `queue ls --url http://ana:s3cret@${host}`,
      `queue ls --url http://ana:s3cret,more@${host}`,
      `queue ls --url ana:s3cret@${host}`,
      `queue ls --url ${url}/?token=a@s3cret`,
      'queue ls --url --token=s3cret',
      'queue ls --timeout --token=s3cret',
      `context add other http://ana:s3cret@${host}`,
      'login ana --pasword=s3cret',
      'login ana -ps3cret',
      'queue send orders x --header authorization:s3cret',
      `token rm cq_s3cret${'a'.repeat(38)}`,
      `storage verify mysql://ana:s3cret@${host}/chasqui`,
      `${serve} --listen http://ana:s3cret@127.0.0.1:0`,
      `${serve} --node n1 --coordinator zk://ana:s3cret@${host}/chasqui`,
    ];

    for (const command of commands) {
      const { exitCode, err } = await run(command);
      assert.is.not(exitCode, 0, command);
      assert.not.match(err, 's3cret', err);
    }
  }));

test('a node does not quote a broken body that has a password', () =>
  withCommands(async ({ url }) => {
    const response = await fetch(`${url}/v1/sessions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: '{"username":"ana","password":s3cret}',
    });

    assert.is(response.status, 400);
    assert.not.match(await response.text(), 's3cret');
  }));

test.run();
