import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from './test/with-commands.ts';

test('an empty file, stdin, argument or variable neither removes nor replaces anything', () =>
  withCommands(
    async ({ run, directory }) => {
      const empty = join(directory, 'empty');
      writeFileSync(empty, '');
      const blank = join(directory, 'blank');
      writeFileSync(blank, '\ufeff \r\n\t\n');
      // No message is sent to this queue, so the URL is never called.
      const webhook = `--webhook http://127.0.0.1:1 --webhook-secret whsec_${btoa('s'.repeat(24))}`;
      await run(`queue create hook ${webhook} --webhook-header Tenant:7`);
      await run('queue create q');
      await run('topic create t');
      await run('topic publish t/a 1 --retain');
      await run('schedule create tick 1 --queue q --every 1d');
      const [{ id }] = (await run('queue send q 1')).rows;
      const state = async () => [
        (await run('queue info hook')).rows[0].webhookHeaderNames,
        (await run('topic latest t/a')).rows.map(({ payload }) => payload),
        (await run('queue browse q')).rows.map(({ payload }) => payload),
        (await run('schedule info tick')).rows[0].message.payload,
      ];

      const variable = `queues: [{ name: hook, webhook: '\${URL}' }]`;
      const refused: [command: string, stdin?: string][] = [
        ...[empty, blank].flatMap((file): [string][] => [
          [`queue update hook --webhook-header @${file}`],
          [`queue update hook --webhook-secret @${file}`],
          [`defs apply ${file} --prune`],
        ]),
        ['queue update hook --webhook-header '],
        ['defs apply - --prune'],
        ['defs apply - --prune', variable],
        [`queue resend q ${id} - --waiting`],
        [`topic publish t/a --retain -f ${empty}`],
        [`schedule update tick -f ${empty}`],
      ];
      for (const [command, stdin = ''] of refused) {
        const { exitCode, err } = await run(command, { stdin, env: { URL: ' ' } });
        assert.equal([exitCode, /(is|or) empty/.test(err)], [2, true], `${command}: ${err}`);
      }
      assert.equal(await state(), [['Tenant'], [1], [1], 1]);

      await run(['topic', 'publish', 't/a', '', '--retain']);
      assert.equal((await run('topic latest t/a')).rows, []);
    },
    { webhookAllow: ['127.0.0.1'] },
  ));

test.run();
