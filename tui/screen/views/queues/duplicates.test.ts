import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../../client/client.ts';
import { withCommands } from '../../../commands/test/with-commands.ts';
import { withScreen } from '../../test/with-screen.ts';

const terminal = { terminal: { stdin: true, stdout: true, stderr: true } };
const sentence = /Ignored 2 sends with a duplicate dedup id since .*\d\d:\d\d\./;

async function given(client: Chasqui): Promise<void> {
  await client.queues.create({ name: 'jobs' });
  await client.queue('jobs').send([1, 2, 3].map((payload) => ({ payload, dedupId: 'job' })));
}

test("a queue's details count the ignored duplicates", () =>
  withScreen({ view: 'queues', given }, async (ui) => {
    await ui.until(/Ignored 2 sends with a duplicate dedup id.*since/s);
  }));

test('info and why count the ignored duplicates, once there are any', () =>
  withCommands(async ({ run }) => {
    const printed = async (line: string) => (await run(line, terminal)).out;
    await run('queue create jobs');
    await run('topic create news');
    assert.not.match(await printed('queue info jobs'), 'duplicates');

    for (const payload of [1, 2, 3]) {
      await run(`queue send jobs ${payload} --dedup-id job`);
      await run(`topic publish news ${payload} --dedup-id job`);
    }
    assert.match(await printed('queue why jobs'), sentence);
    for (const line of ['queue info jobs', 'topic info news']) {
      assert.match(await printed(line), /^duplicates +2 ignored since .*\d\d:\d\d$/m);
    }
  }));

test.run();
