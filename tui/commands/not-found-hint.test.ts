import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from './test/with-commands.ts';

test('an unknown name is repeated, with a similar one that the user may see', () =>
  withCommands(async ({ run }) => {
    for (const line of ['queue create orders', 'topic create shop', 'sub create audit shop/#']) {
      await run(line);
    }
    await run('queue create wages --private yes');
    for (const [line, sentence] of [
      ['queue send oders 1', 'There is no queue oders. Did you mean orders? `chasqui queue ls`'],
      ['queue info ordres', 'Did you mean orders?'],
      ['queue browse Orders', 'Did you mean orders?'],
      ['topic publish shops/eu 1', 'There is no topic shops. Did you mean shop?'],
      ['sub why audat', 'There is no subscription audat. Did you mean audit?'],
      ['queue info mail', 'There is no queue mail. `chasqui queue ls`'],
      ['queue info wage --context bob', 'There is no queue wage. `chasqui queue ls --context bob`'],
    ] as const) {
      const { exitCode, err } = await run(line);
      assert.match(err, sentence);
      assert.is(exitCode, 4, line);
    }
    assert.equal((await run('queue send oders 1')).rows, [{ error: { code: 'queue_not_found' } }]);
    assert.ok(JSON.parse((await run('queue info oders --json')).err).error.requestId);
    assert.match(
      (await run('sub ls', { terminal: { stdout: true } })).out,
      /READY +LEASED +SCHEDULED +DEAD/,
    );
  }));

test.run();
