import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { causeIdOf } from '../../../proto/shared/diagnosis/error-pattern.ts';
import { connect } from '../../client/client.ts';
import { type CommandResult, type CommandRig, withCommands } from '../test/with-commands.ts';

function succeeded(ran: CommandResult): CommandResult {
  assert.is(ran.exitCode, 0, ran.err);
  return ran;
}

/** Sends messages to q. Four of five have the project 7. */
async function flood({ run }: CommandRig, count: number): Promise<void> {
  const stdin = Array.from(
    { length: count },
    (_, n) => `{"project":${n % 5 === 4 ? 1 : 7},"n":${n}}\n`,
  ).join('');
  succeeded(await run('queue send q --lines -', { stdin }));
}

const infoOf = async ({ run }: CommandRig) => succeeded(await run('queue info q')).rows[0];

test('postpone says how to get an even flow, if its rate allows a burst', () =>
  withCommands(async (rig) => {
    succeeded(await rig.run('queue create q'));
    await flood(rig, 5);
    const outputOf = async (rate: string) =>
      succeeded(await rig.run(`queue postpone q --search json.n:1 --rate ${rate} --yes --table`))
        .out;

    const advice = 'The rate allows 600 in a burst. For an even pace, use --rate 1/6s.';
    assert.match(await outputOf('600/h'), advice);
    assert.not.match(await outputOf('1/6s'), 'even pace');
  }));

test('postpone makes the matches wait, shows its rule, and retry --postponed undoes it', () =>
  withCommands(async (rig) => {
    succeeded(await rig.run('queue create q'));
    await flood(rig, 2_500);
    succeeded(await rig.run('queue send q {"project":7} --delay 1d'));
    assert.is(
      (await rig.run('queue postpone q --search json.project:7')).exitCode > 0,
      true,
      'it asks',
    );
    const { out } = succeeded(
      await rig.run('queue postpone q --search json.project:7 --yes --table'),
    );
    assert.match(
      out,
      /^2,000 postponed, until .*\d\d:\d\d\. 500 are ready\.\n.*all at once.*\nUndo: chasqui queue retry q --postponed/,
    );
    const { postponed, postponeRule, retrying, counts } = await infoOf(rig);
    assert.equal(
      [postponed, retrying, counts.scheduled, postponeRule.search],
      [2_000, 0, 2_001, 'json.project:7'],
    );
    const [first] = succeeded(await rig.run('queue browse q --state scheduled --count 1')).rows;
    assert.equal([first.postponed, first.attempts], [true, 0]);
    const { rows } = succeeded(await rig.run('queue receive q --count 3'));
    assert.equal(
      rows.map(({ payload }) => payload.n),
      [4, 9, 14],
    );
    assert.equal(succeeded(await rig.run('queue retry q --postponed')).rows, [
      { name: 'q', retried: 2_000 },
    ]);
    const after = await infoOf(rig);
    assert.equal(
      [after.counts.scheduled, after.postponeRule, after.postponed],
      [1, undefined, undefined],
    );
  }));

test('after a second rule, info and why count the messages that the first still postpones', () =>
  withCommands(async (rig) => {
    succeeded(await rig.run('queue create q'));
    await flood(rig, 10);
    succeeded(await rig.run('queue postpone q --search json.project:7 --yes'));
    succeeded(await rig.run('queue postpone q --search json.project:1 --when-idle --yes'));

    const { postponed, postponedEarlier, runnable } = await infoOf(rig);
    assert.equal([postponed, postponedEarlier, runnable], [10, 8, 2]);
    assert.match((await rig.run('queue why q --table')).out, '10 postponed (8 by earlier rules)');
  }));

test('delete --search deletes the matches in one state, and no running job', () =>
  withCommands(async (rig) => {
    succeeded(await rig.run('queue create q'));
    await flood(rig, 2_500);
    const [running, dead] = succeeded(await rig.run('queue receive q --count 2')).rows;
    succeeded(await rig.run(['queue', 'reject', 'q', dead.lease]));
    const ran = succeeded(await rig.run('queue delete q --search json.project:7 --yes'));
    assert.equal(ran.rows, [
      { name: 'q', state: 'ready', matched: 1_998, deleted: 1_998, unexamined: 0 },
    ]);
    assert.is(ran.err.match(/"project":7/g)?.length, 3);
    assert.is(
      succeeded(await rig.run('queue delete q --search json.project:7 --state dead --yes')).rows[0]
        .deleted,
      1,
    );
    succeeded(await rig.run(['queue', 'ack', 'q', running.lease]));
    const { counts } = await infoOf(rig);
    assert.equal([counts.ready, counts.dead, counts.dropped], [500, 0, 1_999]);
  }));

test('an empty search, and options that contradict each other, are refused', () =>
  withCommands(async (rig) => {
    succeeded(await rig.run('queue create q'));
    const wrong = [
      ['delete', 'q', '--search', ' ', '--yes'],
      ['delete', 'q', '--state', 'dead', '--yes'],
      ['delete', 'q', '1-1', '--search', 'a', '--yes'],
      ['delete', 'q', '--yes'],
      ['postpone', 'q', '--yes'],
      ['postpone', 'q', '--search', 'a', '--rate', 'slow', '--yes'],
      ['retry', 'q', '--postponed', '--search', 'a'],
    ];
    for (const words of wrong) {
      assert.is((await rig.run(['queue', ...words])).exitCode, 2, words.join(' '));
    }
  }));

test('a caller that waits for a postponed job learns of its end', () =>
  withCommands(async (rig) => {
    succeeded(await rig.run('queue create q'));
    succeeded(await rig.run('queue postpone q --search json.project:7 --yes'));
    const waiting = rig.run('queue send q {"project":7} --wait');
    await waitUntil('the job is postponed', async () => (await infoOf(rig)).postponed === 1);
    succeeded(await rig.run('queue retry q --postponed'));
    const [{ id, lease }] = succeeded(await rig.run('queue receive q')).rows;
    succeeded(await rig.run(['queue', 'ack', 'q', lease]));
    succeeded(await waiting);
    const [{ events }] = succeeded(await rig.run(`message status ${id}`)).rows[0].groups;
    assert.equal(
      events.map(({ type }: { type: string }) => type),
      ['postponed', 'due', 'acked'],
    );
  }));

/** Creates q with mails and texts for a big and a small customer. */
async function sendOrders({ run }: CommandRig): Promise<void> {
  const stdin = ['big', 'small']
    .flatMap((customer) => ['mail', 'text'].map((kind) => JSON.stringify({ customer, kind })))
    .join('\n');
  succeeded(await run('queue create q'));
  succeeded(await run('queue send q --lines -', { stdin }));
}

test('--search given twice means that both must match, and an empty or unfinished one is refused', () =>
  withCommands(async (rig) => {
    await sendOrders(rig);
    const deleteBoth = (first: string, second: string) =>
      rig.run(['queue', 'delete', 'q', '--yes', '--search', first, '--search', second]);

    assert.is((await deleteBoth('', 'mail')).exitCode, 2);
    assert.is((await deleteBoth('mail', '')).exitCode, 2);
    assert.is((await deleteBoth('!"a', 'b"')).exitCode, 2);
    assert.is(
      succeeded(await deleteBoth('json.customer:big', 'json.kind:mail')).rows[0].deleted,
      1,
    );
    assert.is(succeeded(await rig.run('queue browse q --search big --search text')).rows.length, 1);
    assert.is(succeeded(await rig.run('queue ls --search other --search q')).rows.length, 0);
  }));

test('each command that changes messages names the negated terms that exclude nothing', () =>
  withCommands(async (rig) => {
    await sendOrders(rig);
    const errOf = async (verb: string, search: string) =>
      succeeded(await rig.run(['queue', ...verb.split(' '), '--search', search])).err;
    const typo = 'The term !json.custmer:small excludes no message.\n';

    for (const verb of ['redrive q', 'retry q', 'postpone q --yes']) {
      assert.match(await errOf(verb, '!json.custmer:small'), typo, verb);
    }
    succeeded(await rig.run('queue retry q --postponed'));
    assert.match(
      await errOf('delete q --yes', 'big !text !json.kind:text !small !!mail'),
      'The terms !small and !!mail exclude no message.\n',
    );
    assert.not.match(await errOf('delete q --yes', '!small'), 'exclude');
    assert.match((await rig.run('queue retry q --search !a --search b:c')).err, 'character 4');
  }));

test('!error:TEXT keeps a message that is ready again after a failure, and counts as excluding it', () =>
  withCommands(async (rig) => {
    await sendOrders(rig);
    const [{ id, lease }] = succeeded(await rig.run('queue receive q')).rows;
    succeeded(await rig.run(['queue', 'nack', 'q', lease, '--error', 'timeout', '--delay', '0']));

    assert.is(succeeded(await rig.run('queue browse q --search !error:timeout')).rows.length, 3);
    const { rows, err } = succeeded(await rig.run('queue delete q --search !error:timeout --yes'));
    assert.is(rows[0].deleted, 3);
    assert.not.match(err, 'exclude');
    assert.is(succeeded(await rig.run('queue browse q')).rows[0].id, id);
  }));

test('a rule does not match a part of an id', () =>
  withCommands(async ({ run }) => {
    succeeded(await run('queue create q'));
    const [{ id }] = succeeded(await run('queue send q {}')).rows;
    const partOfId = id.slice(0, id.indexOf('-') + 1);
    const ran = succeeded(await run(['queue', 'postpone', 'q', '--search', partOfId, '--yes']));
    assert.is(ran.rows[0].postponed, 0);
  }));

test('a rule with conditions says them, and its messages have no date in the year 9999', () =>
  withCommands(async (rig) => {
    await sendOrders(rig);
    const postpone = 'queue postpone q --search big --or text --when-idle --max-leased 2 --yes';
    const { out } = succeeded(await rig.run(`${postpone} --table`));
    assert.match(out, /^3 postponed\. 1 is ready\.\n/);
    assert.match(out, 'Matches run when no other message can be delivered, at most 2 at once.');

    const info = succeeded(await rig.run('queue info q --table')).out;
    assert.match(info, 'big or text when idle, at most 2 at once, set by ana, until');

    const { rows } = succeeded(await rig.run('queue browse q --state postponed'));
    const [status] = succeeded(await rig.run(`message status ${rows[0].id}`)).rows;
    assert.is(status.groups[0].events[0].type, 'postponed');
    assert.not.match(JSON.stringify([rows, status]), 'dueAt');
  }));

test('a subscription says the real total of a limit that its partitions share', () =>
  withCommands(async ({ run }) => {
    succeeded(await run('topic create news --partitions 2'));
    succeeded(await run('sub create s news/#'));

    const { err, rows } = succeeded(await run('sub postpone s --search a --max-leased 1 --yes'));
    assert.is(rows[0].rule.maxLeased, 2);
    assert.match(err, 'The limit is 2 instead of 1');
  }));

test('postpone warns of each limit that its messages will fill', () =>
  withCommands(async ({ run }) => {
    const warningFor = async (name: string, ...options: string[]) => {
      succeeded(await run(['queue', 'create', name, ...options]));
      return succeeded(await run(`queue postpone ${name} --search a --yes`)).err;
    };

    assert.match(
      await warningFor('a', '--max-length', '1000'),
      /max-length of 1,000.*refuses.*queue update/,
    );
    assert.match(
      await warningFor('b', '--max-bytes', '1MiB', '--overflow', 'drop-oldest'),
      /max-bytes of 1MiB.*drops postponed/,
    );
    assert.is(await warningFor('c'), '');
  }));

test('a term that a rule cannot judge is refused before the question', () =>
  withCommands(async (rig) => {
    await sendOrders(rig);
    for (const words of ['--search error:429', '--search a --or !Consumer:web-1']) {
      assert.match((await rig.run(`queue postpone q ${words}`)).err, 'Cannot postpone by');
    }
  }));

for (const condition of ['--max-leased 5', '--rate 1000/s', '--when-idle']) {
  test(`queue move takes the ready messages, and leaves those postponed with ${condition}`, () =>
    withCommands(async (rig) => {
      succeeded(await rig.run('queue create q'));
      succeeded(await rig.run('queue create other'));
      await flood(rig, 45);
      succeeded(await rig.run(`queue postpone q --search json.project:7 ${condition} --yes`));
      const [{ lease }] = succeeded(await rig.run('queue receive q')).rows;
      succeeded(await rig.run(['queue', 'release', 'q', lease]));

      const [{ moved }] = succeeded(await rig.run('queue move q other')).rows;
      const { counts, postponed } = await infoOf(rig);
      assert.equal([moved, counts.ready, postponed], [9, 0, 36]);
    }));
}

test('the shown limit and rate of a subscription grow when its flood reaches more partitions', () =>
  withCommands(async ({ run }) => {
    succeeded(await run('topic create news --partitions 3'));
    succeeded(await run('sub create s news/#'));
    await using client = await connect({ context: 'ana' });
    const news = client.topic('news');
    const subscription = client.subscription('s');
    await news.publish('first', { payload: 'flood' });
    const { rule } = await subscription.postpone('flood', { maxLeased: 2, rate: '5/s' });
    assert.equal([rule!.maxLeased, rule!.rate], [2, '5/s']);

    await Promise.all(
      Array.from({ length: 40 }, (_, n) => news.publish(`p${n}`, { payload: 'flood' })),
    );
    await waitUntil('the flood waits', async () => (await subscription.info()).postponed === 41);

    assert.is((await subscription.postponement()).rule!.maxLeased, 6);
    assert.match((await run('sub info s --table')).out, 'at most 6 at once, at 15/s');
    assert.match((await run('sub why s --table')).out, 'at most 6 at once, at 15/s');
  }));

test('moved dead letters are postponed by their cause, or by its negation', () =>
  withCommands(async (rig) => {
    succeeded(await rig.run('queue create q'));
    succeeded(await rig.run('queue create source --dead-to q'));
    for (const error of ['timeout', 'timeout', 'forbidden']) {
      succeeded(await rig.run('queue send source {}'));
      const [{ lease }] = succeeded(await rig.run('queue receive source')).rows;
      succeeded(await rig.run(['queue', 'reject', 'source', lease, '--error', error]));
    }
    await waitUntil('the letters have moved', async () => (await infoOf(rig)).counts.ready === 3);
    const term = `cause:${causeIdOf('timeout')}`;

    const { rows, err } = succeeded(await rig.run(`queue postpone q --search ${term} --yes`));
    assert.is(rows[0].postponed, 2);
    assert.match(err, 'sees only the errors of dead letters that were moved here');

    succeeded(await rig.run('queue retry q --postponed'));
    succeeded(await rig.run(`queue postpone q --search !${term} --yes`));
    assert.is((await infoOf(rig)).postponed, 1);
  }));

test('a timed rule warns of a ttl of the queue or of a match, and a rule with conditions does not', () =>
  withCommands(async (rig) => {
    const warningOf = async (words: string) =>
      succeeded(await rig.run(`queue postpone q ${words} --yes`)).err;
    await sendOrders(rig);
    succeeded(await rig.run('queue send q urgent --ttl 1h'));

    assert.is(await warningOf('--search big'), '');
    assert.match(await warningOf('--search big --or urgent'), /may expire.*their own ttl/);

    succeeded(await rig.run('queue update q --ttl 2h'));
    assert.match(await warningOf('--search big'), /may expire.*the queue has a ttl of 2h/);
    assert.not.match(await warningOf('--search big --when-idle'), 'expire');
  }));

test.run();
