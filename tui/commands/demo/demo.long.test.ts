import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { slowly, waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { startCommandLine, withCommands } from '../test/with-commands.ts';

test("why names the demo's bad field value and its broken worker", () =>
  withCommands(async ({ run }) => {
    const demo = startCommandLine('demo');
    // The evidence grows for as long as the demo runs, so a slow machine only waits longer.
    const untilWhySays = (queue: string, finding: RegExp) =>
      waitUntil(
        `why says ${finding}`,
        async () => finding.test((await run(`queue why ${queue}`, { terminal: { stdout: true } })).out),
        { ...slowly, everyMs: 500 },
      );
    try {
      await untilWhySays('demo.orders', /amount is not valid\.\n.* have currency JPY\. None of /);
      await untilWhySays('demo.mail', /All \d+ failures were on mailer-3\. The other 2 workers had none/);
    } finally {
      demo.shell.interrupt();
    }
    assert.is((await demo.ended).exitCode, 130);
  }));

test.run();
