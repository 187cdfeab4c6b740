import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { DefinitionSet } from '../../client/client.ts';
import { withCommands } from '../test/with-commands.ts';
import { fromMosquitto } from './mosquitto.ts';
import { isAclFile, linesOf } from './mosquitto-files.ts';

/**
 * Converts lines that are separated by semicolons. The notes leave out those about the whole file.
 */
function convert(lines: string, broker: DefinitionSet = {}) {
  const { definitions, skipped, issues } = fromMosquitto(
    { start: '', acl: linesOf('', lines.replaceAll('; ', '\n')) },
    broker,
  );
  assert.match(skipped.pop()!.reason, 'cluster settings --closed yes');
  return {
    grants: definitions.grants!.map(({ user, pattern, rights }) => `${user} ${pattern} ${rights}`),
    topics: definitions.topics?.filter((topic) => topic.private).map(({ name }) => name),
    notes: skipped
      .filter(({ path }) => path)
      .map(({ path, reason }) => `${path.slice(1)}: ${reason}`),
    mistakes: issues.map(({ path }) => path.slice(1)),
  };
}

test('a deny leaves out each line that it would beat in Mosquitto, and no other', () => {
  const left = {
    'user a; topic x/#; topic deny x/secret; topic read y/+': ['a y/+ consume'],
    'user a; topic deny x; topic read x/#; topic read x/+': ['a x/+ consume'],
    'user a; topic read #; user b; topic deny x/y; user a; topic deny +/y': [],
    'user a; topic read #; topic deny $SYS/#; user b; topic deny #': ['a # consume'],
    'pattern read x/#; user a; topic deny x/y': [],
    'pattern read x/%u/#; user a; topic deny x/b/#': ['* x/%u/# consume'],
    'pattern read x/%u/#; user a; topic deny x/a/y': [],
    'pattern read x/%c; user a; topic deny x/b': [],
    'pattern read x/#; pattern deny x/%u; user a; topic read x/#': ['a x/# consume'],
    'topic deny #; pattern read x/%u': ['* x/%u consume'],
  };
  for (const [lines, grants] of Object.entries(left)) {
    assert.equal(convert(lines).grants, grants, lines);
  }
  assert.match(
    convert('user a; topic x/#; topic deny x/y').notes[0]!,
    '2: Left out. :3 denies a part of it',
  );
  assert.equal(convert('pattern x/%u/#; user a; topic deny x/#').mistakes, ['1']);
});

test('a line without an equivalent gives no grant and is listed, and its topic still becomes private', () => {
  const lines = [
    'topic lamp',
    'topic read',
    'topic x/%u',
    'topic y/a*',
    'topic read $SYS/#',
    'pattern $share/g/x/#',
  ];
  const { grants, topics, notes } = convert(
    `user a; ${lines.join('; ')}; user A; topic z/#; user b c; topic z/#`,
  );
  assert.equal([grants, topics], [[], ['lamp', 'read', 'x', 'y', 'z']]);
  assert.equal(
    notes.map((note) => Number.parseInt(note, 10)).sort((a, b) => a - b),
    [2, 3, 4, 5, 6, 7, 8, 9, 10, 11],
  );
});

test('a grant that may allow more than its line comes with a note', () => {
  const broker = { users: [{ name: 'boss', admin: true }, { name: 'Ana' }] };
  const notes = {
    'topic read x/#': '--mqtt-anonymous-user mqtt-anonymous',
    'pattern %u/#': 'fences no public topic',
    'pattern x/dev-%c': 'inside a level',
    'user boss; topic x/#': 'is an admin here',
    'user ana; topic x/#': '%u stands for Ana',
  };
  for (const [lines, note] of Object.entries(notes)) {
    assert.match(convert(lines, broker).notes.join(), note);
  }
});

test('a user with the name of the anonymous user does not share its lines', () => {
  const { grants } = convert('topic read x/#; user mqtt-anonymous; topic read y/#');
  assert.equal(grants, ['mqtt-anonymous x/# consume']);
});

test('a line that Mosquitto refuses or misreads is a mistake', () => {
  const lines = [
    'user',
    'topic',
    'topic raed x/y',
    'topic x/a b',
    'topic deny x/# # no',
    'topic x/a+',
    'Topic x/y',
  ];
  for (const line of [...lines, 'topic deny\tx/#', 'topic deny\u00a0x/#']) {
    assert.equal(convert(`user a; ${line}`).mistakes, ['2'], line);
  }
});

test('YAML whose text looks like an ACL line is not an ACL file', () => {
  assert.not.ok(isAclFile('queues:\n  - name: a\n    description: |\n      user ana\n'));
  assert.ok(isAclFile('# Note: ours\nuser a:b\n'));
});

test('an ACL file keeps the options of existing users and topics, and its grants survive an export and a prune', () =>
  withCommands(
    async ({ run, directory }) => {
      await run(`login --data ${join(directory, 'data')}`);
      await run('topic create home --retention 300d --private yes');
      await run('defs apply -', { stdin: 'users: [{ name: door, disabled: true }]' });
      const command = 'defs apply tui/commands/definitions/test/mosquitto.acl';
      const { exitCode, err, rows } = await run(command);
      assert.is(exitCode, 0, err);
      assert.is(
        rows.find(({ name }) => name === '$SYS/#').at,
        'tui/commands/definitions/test/mosquitto.acl:13',
      );
      assert.is((await run(command)).err, 'Nothing to change.\n');
      const [{ users, topics, grants }] = (await run('defs export --json')).rows;
      const named = (list: { name: string }[], wanted: string) =>
        list.find(({ name }) => name === wanted);
      assert.equal(named(users, 'door'), { name: 'door', disabled: true });
      assert.equal(named(topics, 'home'), {
        name: 'home',
        owner: 'admin',
        retentionMs: 25_920_000_000,
        private: true,
      });
      assert.equal(named(topics, '@mqtt'), { name: '@mqtt', owner: 'admin', private: true });
      assert.is(grants.length, 8);
      const stdin = (await run('defs export')).out;
      assert.is((await run('defs apply - --prune', { stdin: 'grants: []' })).err, '8 deleted.\n');
      assert.is((await run('defs apply -', { stdin })).err, '8 created.\n');
      assert.equal((await run('defs export --json')).rows[0].grants, grants);
      assert.match(
        (await run('defs diff -', { stdin: 'user a\r\ntopic raed x/y' })).err,
        'stdin:2: Write "user NAME"',
      );
    },
    { localAdmin: true },
  ));

test("an export keeps an owner's grant limited to that owner, also when its permissions change", () =>
  withCommands(
    async ({ run, directory }) => {
      await run('topic create fleet --private yes');
      await run('grant add bob fleet/%u/# --publish');
      await run(`login --data ${join(directory, 'data')}`);
      const exported = async () => (await run('defs export --json')).rows[0].grants;
      const apply = (grants: object[], more = '') =>
        run(`defs apply -${more}`, { stdin: JSON.stringify({ grants }) });
      const grant = { user: 'bob', pattern: 'fleet/%u/#', rights: ['publish'] };
      assert.equal(await exported(), [{ ...grant, owner: 'ana' }]);
      await apply([], ' --prune');
      assert.is((await apply([{ ...grant, owner: 'ana' }])).err, '1 created.\n');
      assert.is((await apply([{ ...grant, rights: ['consume'] }])).err, '1 updated.\n');
      assert.equal(await exported(), [{ ...grant, rights: ['consume'], owner: 'ana' }]);
      const pruned = await run('defs apply - --prune', {
        stdin: JSON.stringify({ topics: [], grants: [grant] }),
      });
      assert.match(pruned.out, 'The grant bob/fleet/%u/# needs it.');
      assert.match(
        (await apply([{ ...grant, pattern: 'fleet/*' }])).err,
        'stdin:1: An address pattern has no *',
      );
    },
    { localAdmin: true },
  ));

test.run();
