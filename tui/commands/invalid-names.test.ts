import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../proto/limits.ts';
import { nameProblem } from '../../proto/shared/text/pattern-descriptions.ts';
import { password, withCommands } from './test/with-commands.ts';

test('an invalid name gets its rule in words and a suggestion, and keeps its code', () =>
  withCommands(async ({ run, url }) => {
    for (const [command, code] of Object.entries({
      'register NAME --password-stdin': 'invalid_request',
      'login NAME --password-stdin': 'invalid_request',
      'queue create NAME': 'invalid_name',
      'queue info NAME': 'invalid_name',
      'queue send NAME 1': 'invalid_name',
      'topic create NAME': 'invalid_name',
      'token create NAME --consume': 'invalid_name',
      'grant add NAME orders --consume': 'invalid_request',
      [`context add NAME ${url}`]: 'usage',
    })) {
      const words = command.split(' ').map((word) => word.replace('NAME', 'Ana María'));
      const { err } = await run(words, { stdin: password });
      assert.match(err, /^chasqui: A (\w+ )?name has 1 to \d+ characters/, err);
      assert.match(err, `Try "Ana-Maria". (${code})`, err);
    }
  }));

test('no name is suggested if it would lose letters or repeat a URL', () => {
  for (const name of ['', '..', '李 ana', 'a'.repeat(65), 'http://ana:s3cret@host']) {
    assert.match(nameProblem(limits.usernamePattern, name)!, /^A user name(?!.*Try)/, name);
  }
});

test.run();
