import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeSettings } from '../../../broker/main.ts';
import { PacketClient } from '../../../broker/test/mqtt/packet-client.ts';
import {
  type CommandResult,
  type CommandRig,
  password,
  withCommands,
} from '../test/with-commands.ts';

/** The hash that `mosquitto_passwd` wrote for the password `mqtt`. */
const hash =
  '$7$101$gON/QXdTHkSJUbGg$85WwVKQyBp7u3Gzon3wyb5MygDk82jZkdl5tNrtZNGKMwPOoPNBcoSBlAbEigym23v60GARzuhivO3/8D3rCcg==';
const passwords = (...names: string[]) => names.map((name) => `${name}:${hash}\n`).join('');
const conf = 'listener 1883\npassword_file passwd\nacl_file acl';

interface Rig extends CommandRig {
  /** Writes the files, and applies the first one. */
  apply(files: Record<string, string | Buffer>, ...options: string[]): Promise<CommandResult>;
  /** Connects over MQTT, and returns the reason code. */
  logIn(username: string, secret: string): Promise<number | undefined>;
}

const withAdmin = (body: (rig: Rig) => Promise<void>, settings: Partial<NodeSettings> = {}) =>
  withCommands(
    async (rig) => {
      await rig.run(`login --data ${join(rig.directory, 'data')}`);
      const apply: Rig['apply'] = (files, ...options) => {
        for (const [name, content] of Object.entries(files)) {
          mkdirSync(dirname(join(rig.directory, name)), { recursive: true });
          writeFileSync(join(rig.directory, name), content);
        }
        return rig.run(['defs', 'apply', join(rig.directory, Object.keys(files)[0]!), ...options]);
      };
      const logIn: Rig['logIn'] = async (username, secret) => {
        const client = await new PacketClient(rig.addresses[1]!).connect({
          username,
          password: Buffer.from(secret),
        });
        client.socket.destroy();
        return client.connack.reasonCode;
      };
      await body({ ...rig, apply, logIn });
    },
    { localAdmin: true, listen: ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0'], ...settings },
  );

const namesOf = ({ rows }: CommandResult, kind: string) =>
  rows.filter((row) => row.kind === kind && row.action === 'create').map(({ name }) => name);

test('mosquitto.conf brings new users with their passwords, changes no other password, and shows no secret', () =>
  withAdmin(async ({ apply, logIn, run }) => {
    const files = {
      'mosquitto.conf': 'user mosquitto\npersistence true\ninclude_dir /mosquitto/config/conf.d',
      'conf.d/a.conf': `${conf}\nlistener 9001 ::1\nprotocol websockets\ncertfile c.pem\nkeyfile k.pem`,
      'conf.d/b.conf': 'connection up\nremote_password bridge-secret\ntopic # out',
      'conf.d/c.conf.old': 'allow_anonymous true',
      passwd: Buffer.from(
        `\ufeff${passwords('door', 'AA:BB:CC:00:11:22', 'ana', 'admin', 'hall light')}plain:plain-secret\rnew:$argon2id$v=19$m=1,t=1,p=1$a$b`,
        'utf16le',
      ),
      acl: 'topic read open/#\npattern readwrite fleet/%u/#',
    };
    const plan = await apply(files, '--dry-run');
    assert.is(await logIn('door', 'mqtt'), 0x86);
    const done = await apply(files);
    assert.equal(namesOf(done, 'user'), ['door', 'AA:BB:CC:00:11:22', 'plain', 'new']);
    assert.equal(namesOf(done, 'grant'), ['*/fleet/%u/#']);
    const notes = [
      '--listen mqtt://0.0.0.0:1883 --insecure',
      '--listen wss://[::1]:9001 --tls-cert c.pem --tls-key k.pem`',
      'opens no bridges',
      'remote_password, topic',
      'ana, admin',
      'hall light',
      'The password is not imported',
      'under 8 bytes',
      'whose will is outside its permissions',
      '7 days',
      'with a bridge',
    ];
    for (const note of notes) {
      assert.ok(plan.out.includes(note), note);
    }
    for (const { out, err } of [plan, done, await run('defs export')]) {
      assert.not.match(out + err, /gON\/|85WwVK|-secret/);
    }
    for (const user of ['door', 'AA:BB:CC:00:11:22']) {
      assert.is(await logIn(user, 'mqtt'), 0);
    }
    for (const user of ['ana', 'admin']) {
      assert.is(await logIn(user, 'mqtt'), 0x86);
    }
    assert.is(await logIn('ana', password), 0);
    assert.is((await apply(files)).err, 'Nothing to change.\n');
    assert.is(
      (await run('defs apply -', { stdin: (await run('defs export')).out })).err,
      'Nothing to change.\n',
    );
  }));

test("one user's deny takes a pattern only from that user, and without an ACL everybody may use every topic", () =>
  withAdmin(async ({ apply }) => {
    const grantsOf = async (files: Record<string, string>) =>
      namesOf(await apply(files, '--dry-run'), 'grant');
    const acl = 'pattern readwrite tracks/%u/#\nuser guest\ntopic deny tracks/#';
    assert.equal(await grantsOf({ conf, passwd: passwords('a', 'guest', 'b'), acl }), [
      'a/tracks/%u/#',
      'b/tracks/%u/#',
    ]);
    const open = 'listener 1883\npassword_file passwd\nallow_anonymous true';
    assert.equal(await grantsOf({ conf: open, passwd: passwords('a') }), [
      'a/#',
      'mqtt-anonymous/#',
    ]);
    assert.equal(await grantsOf({ conf: `${open}\nplugin security.so` }), []);
  }));

test('nobody gets # if a setting may limit permissions in an unknown way, and the plan has the command instead', () =>
  withAdmin(async ({ apply }) => {
    const planWith = (lines: string) => {
      const files = { passwd: passwords('a'), acl: 'user a\ntopic #\ntopic read shop/#' };
      return apply(
        { conf: `listener 1883\npassword_file passwd\n${lines}`, ...files },
        '--dry-run',
      );
    };
    for (const lines of [
      'plugin_load rights r.so\nplugin_use rights',
      'mount_point a/',
      'setting_of_2030 on',
    ]) {
      const plan = await planWith(lines);
      assert.equal(namesOf(plan, 'grant'), [], lines);
      assert.match(plan.out, "chasqui grant add a '#' --publish --consume");
    }
    assert.equal(namesOf(await planWith('acl_file acl\nplugin r.so'), 'grant'), ['a/shop/#']);
    assert.equal(namesOf(await planWith('max_keepalive 60\nrequire_certificate false'), 'grant'), [
      'a/#',
    ]);
  }));

test("a listener's own setting decides whether anonymous clients get a user", () =>
  withAdmin(async ({ apply }) => {
    const usersOf = async (text: string) =>
      namesOf(await apply({ conf: text }, '--dry-run'), 'user');
    const closed = 'allow_anonymous true\nlistener 1883\nlistener_allow_anonymous false';
    assert.equal(await usersOf(closed), []);
    assert.equal(await usersOf(`${closed}\nlistener 1884`), ['mqtt-anonymous']);
    assert.equal(await usersOf('listener 1883\nlistener_allow_anonymous true'), ['mqtt-anonymous']);
  }));

test("a copied directory is never mixed up with this machine's, and the plan lists the files that were read", () =>
  withAdmin(async ({ apply, directory }) => {
    const local = join(directory, 'etc/conf.d');
    const copy = { 'copy/mosquitto.conf': `include_dir ${local}/` };
    const alone = await apply({ ...copy, 'etc/conf.d/README': '' }, '--dry-run');
    assert.equal(namesOf(alone, 'grant'), []);
    assert.match(alone.out, `mosquitto.conf, ${local}/`);
    const included = 'listener 1883\npassword_file /etc/elsewhere/conf.d/passwd';
    const both = await apply({
      ...copy,
      'copy/conf.d/a.conf': included,
      'copy/conf.d/passwd': passwords('a'),
    });
    assert.match(both.err, /mosquitto.conf:1: include_dir can mean this machine's .*, or its copy/);
    const corrected = await apply({ 'copy/mosquitto.conf': 'include_dir conf.d' }, '--dry-run');
    assert.equal(namesOf(corrected, 'grant'), ['a/#']);
    assert.match(corrected.out, /conf.d\/a.conf, \S+copy\/conf.d\/passwd/);
  }));

test('a file that cannot be imported is refused with its location and a fix, and changes nothing', () =>
  withAdmin(async ({ apply, run }) => {
    const refusals: [Record<string, string>, RegExp][] = [
      [
        { conf, acl: '', passwd: passwords('door', 'Door') },
        /passwd:2: The users Door and door differ only by case/,
      ],
      [
        { conf, passwd: passwords('door', 'Ana') },
        /passwd:2: The users Ana and ana differ only by case/,
      ],
      [{ conf, passwd: passwords('door'), acl: 'user DOOR' }, /acl:1: The users DOOR and door/],
      [{ conf, passwd: passwords('door', 'door'), acl: '' }, /passwd:2: .* a second password/],
      [{ passwd: passwords('door') }, /a password file of Mosquitto. Apply the mosquitto.conf/],
      [{ conf: `${conf}\nlistener 1884\nacl_file passwd` }, /conf:5: Chasqui has one set of users/],
      [{ conf: 'acl_file /nowhere/rights' }, /conf:1: There is no acl_file .* copy it to/],
      [
        { acl: 'pattern tracks/%u/#\nuser guest\ntopic deny tracks/#' },
        /acl:1: .*acl:3 denies a part of this pattern/,
      ],
    ];
    for (const [files, cause] of refusals) {
      const { exitCode, err } = await apply(files);
      assert.match(err, cause);
      assert.is(exitCode, 2);
    }
    assert.match(
      (await apply({ conf, acl: '' }, '--context', 'bob')).err,
      'Only an admin can import',
    );
    assert.is((await run('user ls')).rows.length, 3);
  }));

test.run();
