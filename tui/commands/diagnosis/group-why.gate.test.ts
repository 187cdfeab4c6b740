import { hostname } from 'node:os';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { wordsOf } from '../../../broker/test/incidents/on-call.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { type Chasqui, connect } from '../../client/client.ts';
import { problem, type ScriptedRequest } from '../../client/test/scripted-node.ts';
import { withCluster } from '../../client/test/with-cluster.ts';
import { runCommandLine, withCommands } from '../test/with-commands.ts';
import { timeoutAdviceText } from './timeout-advice.ts';

const onTerminal = { terminal: { stdout: true } };
const ownProcess = `${hostname()}:${process.pid}`;

/**
 * Sends 90 payments to `q`. Two workers take turns, and reject the payments for which `errorOf`
 * returns a text.
 */
async function pay(
  chasqui: Chasqui,
  badCurrency: string,
  errorOf: (n: number, consumer: string) => string | false,
) {
  const queue = chasqui.queue('q');
  await Promise.all(
    Array.from({ length: 90 }, (_, n) =>
      queue.send({ payload: { n, currency: n % 3 ? 'EUR' : badCurrency } }),
    ),
  );
  for (let n = 0; n < 90; n++) {
    const consumer = n % 2 ? 'web-1' : 'web-2';
    const [message] = await queue.receiveBatch({ consumer });
    const error = errorOf(n, consumer);
    await (error ? message!.reject(error) : message!.ack());
  }
}

test('why shows each cause with its own advice, and no redrive at once without evidence', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    await using chasqui = await connect({ context: 'ana' });
    await pay(
      chasqui,
      'JPY',
      (n) => (n % 3 === 0 && 'amount is not valid') || (n === 1 && 'timeout'),
    );
    const { out } = await run('queue why q', onTerminal);
    assert.equal(out.replace(/cause:\w{8}/g, 'cause:ID').split('\n'), [
      '30 dead letters: amount is not valid.',
      '  All 30 have currency JPY, but none of the 57 that succeeded did.',
      "  chasqui queue browse q --state dead --search 'cause:ID json.currency:JPY'",
      '  chasqui queue redrive q --search cause:ID  (first make the workers accept such messages)',
      '1 dead letter: timeout.',
      '  chasqui queue browse q --state dead --search cause:ID',
      '  chasqui queue redrive q --search cause:ID  (first fix the cause of the error)',
      'If this is normal: chasqui queue update q --allow-failures 75%',
      '',
    ]);
    const [{ cause, facts, command, causes }] = (await run('queue why q')).rows;
    assert.equal([cause, facts.dead, command], ['dead_letters', 31, causes[0].command]);
    assert.is((await run(wordsOf(causes[1].afterRepair))).rows[0].redriven, 1);
  }));

test('a hostile value is escaped on the terminal, and its suggested command still selects its messages', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    await using chasqui = await connect({ context: 'ana' });
    await pay(chasqui, '\u001b[2J\u202e\'"$(echo x)\n*', (n) => n % 3 === 0 && 'bad \u001b[2J');
    const { out } = await run('queue why q', onTerminal);
    assert.not(out.includes('\u001b') || out.includes('\u202e'));
    assert.is((await run(wordsOf(out.split('\n')[2]!))).rows.length, 30);
  }));

test('why names an unhealthy worker, and the list of workers shows its failures', () =>
  withCommands(async ({ run }) => {
    await run('queue create q');
    await using chasqui = await connect({ context: 'ana' });
    await chasqui.queue('q').info();
    await pay(chasqui, 'JPY', (_n, consumer) => consumer === 'web-2' && 'EROFS');
    const { out } = await run('queue why q', onTerminal);
    assert.match(
      out,
      '45 dead letters: EROFS.\n  All 45 failed attempts were on web-2. The other worker failed none of 45 jobs in the last',
    );
    await chasqui.queue('q').send({ payload: 1 });
    await chasqui.queue('q').receiveBatch({ consumer: 'web-2' });
    const advice =
      'consumers q --workers\n  chasqui queue redrive q  (first stop or repair web-2)\n';
    assert.match((await run('queue why q', onTerminal)).out, advice);
    const { rows } = await run('queue consumers q --workers');
    assert.equal(
      rows.map(({ name, acks, failures }) => [name, acks, failures]),
      [
        ['web-2', 0, 45],
        ['web-1', 45, 0],
      ],
    );
    const table = (await run('queue consumers q', onTerminal)).out;
    assert.match(table, /ACKS +FAILURES +RUN TIME.*\nweb-2 +ana +0 +1 +\S+ +0 +45 /);
    assert.equal((await run('queue consumers q')).rows[0].processes, [ownProcess]);
  }));

test('a hung worker is named by its process, with the advice to restart it', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --lease 1s');
    const [{ id }] = (await run('queue send q 1')).rows;
    await using chasqui = await connect({ context: 'ana' });
    const finish = Promise.withResolvers<void>();
    const stop = new AbortController();
    const worker = chasqui
      .queue('q')
      .work(() => finish.promise, { signal: stop.signal, leaseMs: 60_000, onError: () => {} });
    try {
      const held = await waitUntil('the message is held too long', async () =>
        (await run('queue why q')).rows.find(({ cause }) => cause === 'held_too_long'),
      );
      assert.equal(held.facts, {
        consumer: 'ana',
        user: 'ana',
        message: id,
        worker: ownProcess,
        freeSlots: 0,
      });
      assert.match(held.sentence, `${ownProcess} has held ${id}`);
      assert.is(held.command, `chasqui message status ${id}`);
      assert.match(held.advice, 'restart their workers');
      assert.is(held.afterRepair, undefined);
    } finally {
      stop.abort();
      finish.resolve();
      await worker;
    }
  }));

test('while a job hangs, only the JSON has the command that allows the wait', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --lease 1s --late-after 1s');
    await using chasqui = await connect({ context: 'ana' });
    const queue = chasqui.queue('q');
    await queue.send([{ payload: 'usual' }, { payload: 'hung' }]);
    const [usual] = await queue.receiveBatch({ max: 2, leaseMs: 3_600_000 });
    await run('queue send q waiting');
    await usual!.ack();

    const late = await waitUntil(
      'the queue is late behind the job',
      async () => {
        const { rows } = await run('queue why q');
        const isHung = rows.some(({ facts }) => facts.longestRunMs);
        return isHung && rows.find(({ allowWith }) => allowWith?.startsWith('--late-after'));
      },
      { seen: async () => (await run('queue why q')).rows },
    );

    assert.is(late.allow, `chasqui queue update q ${late.allowWith}`);
    assert.not.match((await run('queue why q --table')).out, 'If this is normal');
  }));

test('a node tells the SDK of 0.9.0 that it takes the process of a worker', () =>
  withCommands(async ({ url, run }) => {
    await run('queue create q');
    const response = await fetch(`${url}/v1/queues/q`, {
      headers: { authorization: `Bearer ${await tokenOf(run)}` },
    });
    assert.is(response.headers.get('chasqui-takes'), 'process');
  }));

const tokenOf = async (run: (line: string) => Promise<{ out: string }>): Promise<string> =>
  (await run('token create t --for q --consume --raw')).out.trim();

test('if the comparison takes too long, why prints the causes without it, and says so', () => {
  const reason = { cause: 'falling_behind', severity: 'warning', sentence: 'Late.', facts: {} };
  const respond = ({ path }: ScriptedRequest) => {
    if (path.includes('rights') || path.includes('incidents')) {
      return problem('route_not_found');
    }
    return path.includes('compare') ? problem('timed_out') : { body: [reason] };
  };
  return withCluster(1, respond, async ({ nodes: [node] }) => {
    const { exitCode, rows, err } = await runCommandLine(
      `queue why q --url ${node!.url} --token x`,
    );
    assert.equal([exitCode, rows[0]?.sentence], [0, 'Late.'], err);
    assert.equal(rows[0].details, ['The node was too slow to compare the messages.']);
    assert.not.match(rows[0].advice, /add consumers/i);
    assert.match(err, 'add --timeout 1m');
  });
});

test('the advised timeout is longer than the given one', () => {
  const advice = [undefined, 60_000, 120_000].map((timeout) => timeoutAdviceText({ timeout }));
  assert.equal(advice, [
    'To give it more time, add --timeout 1m.',
    'To give it more time, add --timeout 2m.',
    'Try again later.',
  ]);
});

test('why does not wait for a node that cannot report the permissions of the user', () => {
  const reason = { cause: 'no_consumers', severity: 'warning', sentence: 'None.', facts: {} };
  const respond = ({ path }: ScriptedRequest) =>
    path.includes('rights') ? problem('catalog_unavailable') : { body: [reason] };
  return withCluster(1, respond, async ({ nodes: [node] }) => {
    const { exitCode, rows, err } = await runCommandLine(
      `queue why q --url ${node!.url} --token x`,
    );
    assert.equal([exitCode, rows[0]?.sentence, err], [0, 'None.', '']);
  });
});

test('why tells only a user who may browse to do so', async () => {
  const reason = {
    cause: 'postponed',
    severity: 'fine',
    sentence: 'One.',
    facts: { postponed: 1 },
  };
  const mustAdvise = (actions: readonly string[], command: RegExp) => {
    const respond = ({ path }: ScriptedRequest) => ({
      body: path.includes('rights') ? { actions } : [reason],
    });
    return withCluster(1, respond, async ({ nodes: [node] }) => {
      const { rows } = await runCommandLine(`queue why q --url ${node!.url} --token x`);
      assert.match(rows[0].command ?? 'none', command);
    });
  };

  await mustAdvise(['browse'], /queue browse q/);
  await mustAdvise(['publish'], /^none$/);
});

test('the printed option ends a warning, and both commands then call the state allowed', () =>
  withCommands(async ({ run }) => {
    await run('queue create q --max-attempts 1');
    await run('queue send q 1');
    await run(`queue nack q ${(await run('queue receive q')).rows[0].lease}`);
    const { allow } = (await run('queue why q')).rows[0];
    await run(allow.replace('chasqui ', ''));

    assert.match((await run('queue why q --table')).out, /1 dead.*within --allow-failures/s);
    const { out, err } = await run('why --table');
    assert.match(out, 'No trouble');
    assert.match(err, 'No problem found.');
  }));

test.run();
