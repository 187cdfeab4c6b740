import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { refusalOf, withAuth } from '../../auth/test/with-auth.ts';
import { admin, withMqttNode } from './mqtt-node.ts';

/** Passwords, with the hashes that `mosquitto_passwd` wrote for them. */
const hashes = {
  mqtt: '$7$101$gON/QXdTHkSJUbGg$85WwVKQyBp7u3Gzon3wyb5MygDk82jZkdl5tNrtZNGKMwPOoPNBcoSBlAbEigym23v60GARzuhivO3/8D3rCcg==',
  'old password':
    '$6$NRHiQU6Vz1PxL0ld$UM/bvc5TpRCBakkrN9Bcb/rqtPBA9MARXcaU8vtdSGd33vBsQ4a0azYnQONCste6uC1JUAbvHZX8IvXl3tNaRg==',
  '': '$7$101$j21+iZnvUWScmevC$R1lJ2bXyfGoWP+WRI5beVpH971pubvPMxByEbWvQX7O0nbUtRulCes5EJnnWiVAHBq1XXyQN+2X6sZJbE+A7dw==',
  'cafe\u0301 con leche':
    '$7$101$RqUDHcDhGSMTD3gv$5/32cKA+UFiE+cDK046MJs35GZd1RTr09iLJ0vEdFUbw35LQuRK82xBk/AdF64wNmP4ukLRqI06gu4kxfztdlw==',
};
const mac = 'AA:BB:CC:00:11:22';

test('an imported password works everywhere, a short one only over MQTT, and an empty one never', () =>
  withAuth(async ({ auth }) => {
    const works = (attempt: Promise<unknown>) => attempt.then(Boolean, () => false);
    const outcomes = [];
    for (const [index, [correct, hash]] of Object.entries(hashes).entries()) {
      const { username: name } = await auth.importUser(admin, `u${index}`, hash);
      const overMqtt = (password: string) =>
        works(auth.connectDevice({ name, password, from: '' }, () => false));
      outcomes.push([await overMqtt(correct), await works(auth.logIn(name, correct))]);
      for (const wrong of [`${correct}x`, correct + '\0'.repeat(8)]) {
        assert.equal([await overMqtt(wrong), await works(auth.logIn(name, wrong))], [false, false]);
      }
    }
    assert.equal(outcomes.map(String), ['true,false', 'true,true', 'false,false', 'true,true']);
  }));

test('wrong passwords for an imported user are throttled', () =>
  withAuth(async ({ auth }) => {
    await auth.importUser(admin, 'door', hashes.mqtt);
    const attempt = (password: string) =>
      auth.connectDevice({ name: 'door', password, from: '' }, () => false);
    for (let guess = 0; guess < 10; guess++) {
      await refusalOf(() => attempt(String(guess)));
    }
    assert.is(await refusalOf(() => attempt('mqtt')), 'too_many_requests');
  }));

test("an import stores no digest of Mosquitto, needs an admin, and never changes a user or takes a user's name", () =>
  withAuth(async ({ auth, catalog }) => {
    assert.is((await auth.importUser(admin, 'door', hashes.mqtt)).admin, false);
    const { passwordHash } = catalog.state.user('door')!;
    assert.ok(passwordHash.startsWith('$mosquitto$7$101$gON/QXdTHkSJUbGg$argon2id$'));
    assert.not.match(passwordHash, hashes.mqtt.slice(-30, -2));
    for (const name of ['door', 'Door', 'Admin']) {
      assert.is(await refusalOf(() => auth.importUser(admin, name, hashes[''])), 'user_exists');
    }
    assert.is(
      await refusalOf(() => auth.importUser({ user: 'door', admin: false }, 'x', hashes.mqtt)),
      'forbidden',
    );
    assert.is(catalog.state.user('door')!.passwordHash, passwordHash);
  }));

test('a MAC address is a user name in log-ins, paths and patterns, and a hash has bounded iterations', () =>
  withMqttNode({}, async (node) => {
    const add = (passwordHash: string) =>
      node.call('POST', '/imported-users', { username: mac, passwordHash });
    for (const iterations of ['0', '100001', '1e9']) {
      const { message } = await add(hashes.mqtt.replace('101', iterations)).catch((error) => error);
      assert.match(message, 'invalid_request');
      assert.not.match(message, hashes.mqtt.slice(-30));
    }
    await add(hashes.mqtt);
    await node.call('POST', '/topics', { name: 'fleet', private: true });
    await node.call('PUT', `/grants/${mac}/${encodeURIComponent('fleet/%u/#')}`, {
      rights: ['publish'],
    });
    const device = await node.connect({
      username: mac,
      password: Buffer.from('mqtt'),
      clientId: 'c',
    });
    assert.ok((await device.publish(`fleet/${mac}/state`, 'on')) < 0x80);
    assert.is(await device.publish('fleet/AA:BB:CC:00:11:23/state', 'on'), 0x87);
    assert.is((await node.call('GET', `/users/${encodeURIComponent(mac)}`)).username, mac);
    assert.is((await node.call('GET', '/clients')).clients[0].name, `${mac}/c`);
  }));

test.run();
