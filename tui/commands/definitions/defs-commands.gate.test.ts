import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { Webhook } from 'standardwebhooks';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PacketClient } from '../../../broker/test/mqtt/packet-client.ts';
import { SharedServer } from '../../../broker/test/rig/databases/shared-server.ts';
import { type CommandRig, password, withCommands } from '../test/with-commands.ts';

const terminal = { terminal: { stdout: true } };

/** Runs a test as the admin of a new node, which also speaks MQTT. */
const asAdmin = (body: (rig: CommandRig) => Promise<void>) =>
  withCommands(
    async (rig) => {
      await rig.run(`login --data ${join(rig.directory, 'data')}`);
      await body(rig);
    },
    {
      localAdmin: true,
      webhookAllow: ['127.0.0.1'],
      listen: ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0'],
    },
  );

const unchanged = new SharedServer<CommandRig>(asAdmin);

test('an export as YAML or JSON rebuilds the broker elsewhere, without the things that MQTT made for itself', async () => {
  const exports: string[] = [];
  await asAdmin(async ({ run, addresses }) => {
    const device = await new PacketClient(addresses[1]!).connect({
      username: 'ana',
      password: Buffer.from(password),
    });
    for (const filter of ['home/#', 'unread/#', '/slash', '$share/crew/home/#']) {
      await device.subscribe(filter);
    }
    await run('queue create 007 --lease 90s --max-bytes 2MiB --description no --context bob');
    await run('schedule create tick --queue 007 --every 1d {"<<":{"n":"1"}}');
    await run('sub create lamps home/*/lamp');
    exports.push((await run('defs export')).out, (await run('defs export --json')).out);
    assert.equal((await run('defs apply - --prune --dry-run', { stdin: exports[0]! })).rows, []);
    await device.disconnect();
  });
  assert.match(
    exports[0]!,
    '  - name: "007"\n    owner: bob\n    leaseMs: 1m30s\n    maxBytes: 2MiB\n',
  );
  assert.not.match(exports.join(), /unread|@mqtt|share|argon|password/);
  await asAdmin(async ({ run }) => {
    assert.is((await run('defs apply -', { stdin: exports[0]! })).err, '4 created.\n');
    assert.is((await run('defs apply -', { stdin: exports[1]! })).err, 'Nothing to change.\n');
  });
});

test('diff and a dry run change nothing, and a refusal of the node names its line', () =>
  asAdmin(async ({ run, directory }) => {
    const file = join(directory, 'broker.yaml');
    await run('queue create jobs --max-attempts 9 --shared yes');
    await run('queue create old');
    writeFileSync(
      file,
      'queues:\n  - name: jobs\n    leaseMs: 2m\n  - name: new\n    description: "\\e[2J"\n',
    );
    const changes =
      '~ queue jobs\n    leaseMs: 30s → 2m\n    maxAttempts: 9 → 5\n+ queue new\n    description: ␛[2J\n';
    assert.is((await run(`defs apply ${file} --dry-run`, terminal)).out, changes);
    assert.is(
      (await run(`defs diff ${file}`, terminal)).out,
      `${changes}= queue old: Only on the broker.\n`,
    );
    assert.is((await run(`defs diff ${file} --exit-code`)).exitCode, 6);
    const refused = await run(`defs apply ${file} --context bob`);
    assert.equal(
      [refused.exitCode, refused.err.includes(`${file}:2: queue jobs: jobs belongs to admin`)],
      [5, true],
    );
    assert.is((await run(`defs apply ${file}`)).err, '1 created, 1 updated.\n');
    assert.is((await run(`defs diff ${file} --exit-code`)).exitCode, 0);
    const fixed = await run('defs apply -', {
      stdin: 'queues:\n- name: more\n- name: old\n  ordered: key',
      ...terminal,
    });
    assert.match(
      fixed.out,
      /^! queue old: ordered cannot be changed.* \(stdin:3\)\n {4}ordered: none → key\n$/,
    );
    assert.equal([fixed.exitCode, (await run('queue info more')).exitCode], [6, 4]);
    const partly = await run('defs apply -', {
      stdin: 'topics:\n- name: a\n- name: b\n  partitions: 60\n- name: c',
    });
    assert.equal([partly.exitCode, partly.rows.length], [3, 2]);
    assert.match(partly.err, /stdin:3: topic b: .*partitions\. Other changes: 2 created/);
  }));

test('a dry run shows the next three times of a schedule, and finds a bad cron expression or zone', () =>
  asAdmin(async ({ run }) => {
    const stdin = (timing: string) =>
      `queues: [{name: q, rate: 100/10m}]\nschedules:\n- {name: s, queue: q, message: {payload: 1}, ${timing}}`;
    const good = await run('defs apply - --dry-run', {
      stdin: stdin('cron: 0 3 * * *, timezone: -05:00'),
      ...terminal,
    });
    assert.match(good.out, /next runs: (\S+T08:00:00.000Z(, |\n)){3}/);
    assert.is(
      (await run('defs diff -', { stdin: stdin('everyMs: 1h') })).rows[1].nextTimes.length,
      3,
    );
    for (const [timing, expected] of [
      ['cron: 61 * * * *', 'stdin:3: The minute cannot be 61'],
      ['cron: 0 12 * * ? *', 'Write "0 12 * * *"'],
      ['cron: 0 3 * * *, timezone: Europe/Madird', 'time zone is not known'],
    ] as const) {
      for (const command of ['defs apply - --dry-run', 'defs apply -']) {
        const { exitCode, err } = await run(command, {
          stdin: stdin(timing),
          terminal: { stdout: true, stderr: true },
        });
        assert.equal([exitCode, err.includes(expected)], [6, true], err);
      }
    }
    assert.is((await run('queue info q')).exitCode, 4);
  }));

test("a webhook's secret is never exported or shown, survives an apply, and ends only with an empty URL", () =>
  asAdmin(async ({ run }) => {
    await using target = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
    await once(target, 'listening');
    const webhook = `http://127.0.0.1:${(target.address() as AddressInfo).port}`;
    const webhookSecret = `whsec_${btoa('s'.repeat(24))}`;
    const apply = (options: object, given = {}) =>
      run('defs apply -', {
        stdin: JSON.stringify({ queues: [{ name: 'q', ...options }] }),
        ...given,
      });
    assert.match((await apply({ webhook })).err, 'A new webhook needs a webhookSecret');
    const whole = { webhook, webhookSecret, webhookConcurrency: 2 };
    const created = await apply(whole, terminal);
    const exported = await run('defs export');
    assert.match(created.out, 'webhookSecret: "(secret)"');
    assert.not.match(created.out + exported.out, 'whsec');
    for (const same of [
      await run('defs apply -', { stdin: exported.out }),
      await apply({}),
      await apply(whole),
    ]) {
      assert.is(same.err, 'Nothing to change.\n');
    }
    await apply({ webhook: `${webhook}/new` });
    const [[{ url, headers }]] = await Promise.all([
      once(target, 'request'),
      run('queue send q 1'),
    ]);
    assert.equal([url, new Webhook(webhookSecret).verify('1', headers)], ['/new', 1]);
    await apply({ webhook: '' });
    assert.is((await run('queue info q')).rows[0].options.webhook, undefined);
    assert.not.match((await apply(whole)).out, 'whsec');
    target.closeAllConnections();
  }));

const hooks = `queues:
  - name: q
    webhook: \${HOOK}
    webhookSecret: whsec_${btoa('s'.repeat(24))}
    webhookHeaders: { Tenant: '7' }
    webhookConcurrency: 2
topics: [{ name: t }]
subscriptions:
  - name: s
    filter: t
    webhook: \${HOOK}/s
    webhookSecret: whsec_${btoa('s'.repeat(24))}
`;
// No message is sent, so this URL is never called.
const hook = 'http://127.0.0.1:1/pr1vate?key=pr1vate';

test('an export omits webhooks and names them, and applying it keeps them with all their options', () =>
  asAdmin(async ({ run }) => {
    assert.is((await run('defs export')).err, '');
    await run('defs apply -', { stdin: hooks, env: { HOOK: hook } });
    for (const command of ['defs export', 'defs export --json']) {
      const { out, err } = await run(command);
      assert.not.match(out, /webhook|127/);
      assert.match(err, 'The export omits the webhooks of: queue q, subscription s. Applying');
      assert.not.match(err, 'pr1vate');
      assert.is((await run('defs apply - --prune', { stdin: out })).err, 'Nothing to change.\n');
    }

    await run('defs apply -', { stdin: 'queues: [{ name: q, maxAttempts: 2 }]' });
    const [{ options, webhookHeaderNames }] = (await run('queue info q')).rows;
    assert.equal(
      [options.maxAttempts, options.webhook, options.webhookConcurrency, webhookHeaderNames],
      [2, hook, 2, ['Tenant']],
    );
    assert.is((await run('sub info s')).rows[0].options.webhook, `${hook}/s`);
  }));

test("no plan or error shows more than the host of a webhook's URL", () =>
  asAdmin(async ({ run }) => {
    const printed = async (HOOK: string, stdin = hooks) => {
      const given = { stdin, env: { HOOK } };
      const runs = [
        await run('defs diff - --json', given),
        await run('defs apply - --dry-run', { ...given, ...terminal }),
        await run('defs apply -', { ...given, ...terminal }),
      ];
      const text = runs.map(({ out, err }) => out + err).join('');
      assert.not.match(text, 'pr1vate');
      return text;
    };
    const shown = '"http://127.0.0.1:1/…"';

    assert.match(await printed(''), 'stdin:3: webhook needs the variable HOOK');
    assert.match(await printed(hook, `queues: [{ webhook: \${HOOK} }]`), 'variable needs quotes');
    assert.match(await printed(hook.repeat(200)), /stdin:3: webhook must be at most \d+ char/);
    assert.match(await printed('pr1vate'), 'is not a URL');
    assert.match(await printed('http://pr1vate:pr1vate@127.0.0.1:1'), 'user name or password');
    assert.match(await printed(hook), `webhook: ${shown}\n`);
    assert.match(await printed(hook), 'Nothing to change');
    assert.match(await printed(`${hook}2`), `${shown} → ${shown} (the hidden part differs)`);
    assert.match(await printed(hook, hooks.replace(/.*Headers.*/, '')), '! queue q: A new URL');
    assert.match(await printed('', "queues: [{ name: q, webhook: '' }]"), `${shown} → ""`);
  }));

test('a RabbitMQ file is applied as far as it has an equivalent, and the rest is listed', () =>
  asAdmin(async ({ run }) => {
    const command = 'defs apply tui/commands/definitions/test/rabbitmq.json';
    const { rows, out } = await run(command);
    assert.not.match(out, /hunter2|c2VjcmV0/);
    assert.equal(
      rows.filter(({ action }) => action === 'skip').map(({ kind, name }) => `${kind} ${name}`),
      [
        'user ops',
        'exchange by-header',
        'binding shop → by-header',
        'queue mail:out',
        'queue mail:out',
        'queue invoices',
        'queue audit',
        'queue audit',
        'queue audit',
        'queue mail:out',
        'permission billing',
        'permission billing',
        'permission billing',
        'file permissions',
        'policy all',
        'policy short',
        'topic_permission billing',
        'shovel to-cloud',
      ],
    );
    const [{ users, queues, subscriptions, grants }] = (await run('defs export --json')).rows;
    const own = { owner: 'admin', private: true };
    assert.equal(users.slice(-3), [
      { name: 'billing' },
      { name: 'bob' },
      { name: 'ops', admin: true },
    ]);
    assert.equal(queues, [
      { name: 'mail-out', ...own, ttlMs: 60_000, expiredTo: 'dead', maxLength: 100 },
    ]);
    assert.equal(subscriptions, [
      { name: 'audit', ...own, filter: 'shop/#/refunded' },
      { name: 'audit.2', ...own, filter: 'amq.fanout/#' },
      { name: 'invoices', ...own, filter: 'shop/*/paid', maxAttempts: 3 },
    ]);
    assert.equal(grants, [{ user: 'billing', pattern: 'mail.*', rights: ['publish'] }]);
    assert.match(
      out,
      'a part of shop. To give it anyway: chasqui grant add billing shop --publish',
    );
    assert.is((await run(command)).err, 'Nothing to change.\n');
  }));

test('a file is read the same with a byte order mark, other line ends, UTF-16, anchors, or as JSON', async () => {
  const { run } = await unchanged.get();
  const yaml = 'queues:\n  - name: a\n    description: Perú\n';
  const utf16 = Buffer.from(`\ufeff${yaml}`, 'utf16le');
  const spellings = [
    `\ufeff${yaml}`,
    yaml.replaceAll('\n', '\r\n'),
    yaml.replaceAll('\n', '\r'),
    utf16,
    Buffer.from(utf16).swap16(),
    'queues:\n  - <<: &common { description: Perú }\n    name: a\n',
    JSON.stringify({ queues: [{ name: 'a', description: 'Perú' }] }, null, '\t'),
  ];
  for (const stdin of spellings) {
    const { rows, err } = await run('defs diff -', { stdin });
    assert.equal(rows[0]?.fields, [{ field: 'description', to: 'Perú' }], err);
  }
});

test('the file that the manual shows can be applied', async () => {
  const [, stdin] = /```yaml\n(.*?)```/s.exec(readFileSync('docs/definitions.md', 'utf8'))!;
  await asAdmin(async ({ run }) =>
    assert.match((await run('defs apply -', { stdin: stdin! })).err, /^\d created/),
  );
});

test('a mistake is reported with its file, line and cause', async () => {
  const { run } = await unchanged.get();
  const queue = 'queues:\n  - name: a\n    ';
  const subscription = 'subscriptions:\n  - name: a\n    ';
  const schedule = 'schedules:\n  - name: a\n    queue: a\n    ';
  const mistakes: [string | Buffer, string][] = [
    ['# nothing\n', 'stdin: The file is empty'],
    ['```yaml\nqueues: []\n```', 'stdin:1: Remove the ``` lines'],
    ['queues:\n  - name:\u00a0a\n    ttlMs: 1', 'stdin:2: The line has a no-break space'],
    ['queues:\n  - name:\u00a0a', 'stdin:2: The line has a no-break space'],
    ['queues:\n\u00a0\u00a0- name: a', 'stdin:2: The line has a no-break space'],
    ['// note\n{"queues":[]}', 'stdin:1: A comment begins with #'],
    ['- a', 'stdin:1: Definitions are a mapping'],
    ['\nqueue: []', 'stdin:2: "queue" is not a section. Write queues.'],
    ['queues:\n', 'stdin:1: queues must be a list'],
    ['queues:\n  - orders', 'stdin:2: A queue is a mapping'],
    ['queues:\n  - name: 007', 'stdin:2: name must be text in quotes'],
    ['queues:\n  - name: a\n  - name: a', 'stdin:3: The queue a is defined twice'],
    ['queues: []\n---\ntopics: []', 'stdin:2: A second document'],
    ['{"queues": [\n{"name": "a"}\n{"name": "b"}]}', 'stdin:3: Missing ,'],
    ['{"rabbit_version": "4",\n"queues": [{}]}', 'stdin:2: This entry of queues has no name'],
    [
      `${queue}max-attempts: 3`,
      'stdin:3: "max-attempts" is not a field of a queue. Write maxAttempts.',
    ],
    [`${queue}lease: 3s`, 'Write leaseMs.'],
    [`${queue}__proto__: 1`, 'stdin:3: "__proto__" is not a field'],
    [
      `${queue}leaseMs: 30`,
      'stdin:3: leaseMs must be a whole number from 1000 to 43200000 milliseconds, or a time such as 30s, not 30.',
    ],
    [
      `${queue}allowFailuresPercent: 0.5`,
      'stdin:3: allowFailuresPercent must be a whole number from 0 to 100, not 0.5.',
    ],
    [`${subscription}start: soon`, 'stdin:3: start must be latest, earliest, a time like'],
    [`${queue}leaseMs: 5s\n    leaseMs: 6s`, 'stdin:4: Map keys must be unique'],
    [`${queue}overflow: drop-oldest`, 'stdin:3: overflow needs maxLength or maxBytes'],
    [`${queue}retryJitter: 5`, 'stdin:2: retryMaxDelayMs and retryJitter need a retryDelayMs'],
    [`${queue}rate: fast`, 'stdin:3: rate must be a rate'],
    [`${subscription}filter: #`, 'stdin:3: filter must be text in quotes, not empty'],
    [`${subscription}filter: */a`, 'stdin:3: Unresolved alias'],
    [`${subscription}start: latest`, 'stdin:2: A subscription needs a filter'],
    [`${queue}webhookSecret: [whsec_x]`, 'stdin:3: webhookSecret must be text in quotes. ('],
    [`${schedule}message: { payload: 1 }`, 'stdin:2: A schedule needs either cron or everyMs'],
    [
      `${schedule}everyMs: 1h\n    message:\n      payload: 12345678901234567891`,
      'stdin:6: payload must be JSON with',
    ],
    [Buffer.from(`${queue}description: Perú`, 'latin1'), 'stdin: line 3 is not valid UTF-8'],
  ];
  for (const [stdin, expected] of mistakes) {
    const { exitCode, err } = await run('defs apply -', { stdin });
    assert.ok(
      exitCode === 2 && err.includes(expected) && err.includes('(invalid_definitions)'),
      `${expected}: ${err}`,
    );
  }
  assert.match(
    (await run('defs diff no-such.yaml')).err,
    'no-such.yaml cannot be read: no such file or directory. (file_unreadable)',
  );
});

test.after(() => unchanged.end());
test('a file takes percentages, words and start positions as the commands do', () =>
  asAdmin(async ({ run }) => {
    await run('queue create crawls --late-after 5s --rate 10/s');
    await run('topic create shop');
    await run('topic publish shop/a 1');
    const stdin = `
queues:
  - { name: crawls, allowFailuresPercent: 5%, lateAfterMs: default, rate: 0 }
  - { name: fresh, lateAfterMs: default }
subscriptions:
  - { name: recent, filter: shop/#, start: 2h }
  - { name: dated, filter: shop/#, start: 2020-01-31T12:00:00Z }
`;

    const applied = await run('defs apply -', { stdin });

    assert.is(applied.exitCode, 0, applied.err);
    const { options } = (await run('queue info crawls')).rows[0];
    assert.equal(
      [options.allowFailuresPercent, options.lateAfterMs, options.rate],
      [5, undefined, undefined],
    );
    assert.is((await run('sub receive recent')).rows[0].payload, 1);
    assert.equal((await run('sub info dated')).rows[0].start, { time: '2020-01-31T12:00:00.000Z' });
    assert.equal((await run('defs apply - --dry-run', { stdin })).rows, []);
  }));

test.run();
