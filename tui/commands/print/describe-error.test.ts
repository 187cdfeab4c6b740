import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ChasquiError } from '../../client/client.ts';
import { describeError } from './describe-error.ts';

const said = (...error: ConstructorParameters<typeof ChasquiError>): string =>
  describeError(new ChasquiError(...error)).message;

test('an error says what is special about this case, and which command helps', () => {
  const detail = 'The filter begins with shop.';
  assert.match(
    said('topic_not_found', { detail }),
    /^There is .*name\. The filter begins with shop\. `chasqui topic ls`/,
  );
  assert.match(said('unauthenticated'), /`chasqui login` .* CHASQUI_URL/);
  const refused = { detail: 'http://127.0.0.1:7470: connection refused' };
  assert.match(
    said('unreachable', refused),
    /connection refused\. `chasqui up` starts a node here/,
  );
  assert.match(
    said('unreachable', { detail: 'of an authority that is not known here' }),
    /here\. .*--ca FILE\.$/,
  );
  assert.is(said('queue_exists'), 'A queue of this name exists already.');
});

test('a broker on other machines does not get the advice to start one here', () => {
  const refused = 'https://203.0.113.1:7470: connection refused';
  assert.match(said('unreachable', { detail: refused }), /refused\. Check that .* its port\.$/);
  assert.match(
    said('unreachable', { detail: `${refused}; https://10.0.0.2:7470: timed out` }),
    /needs --advertise with its public URL\.$/,
  );
  const detail =
    'http://127.0.0.1:17470: connection refused; http://127.0.0.1:7470: it belongs to another broker';
  assert.match(said('unreachable', { detail }), /broker\. Check the first address, and any tunnel/);
});

test('a refusal gives one reason', () => {
  assert.is(
    said('forbidden', { detail: 'Only an admin may do this.' }),
    'Only an admin may do this.',
  );
  assert.is(said('forbidden'), 'Only the owner or an admin may do this.');
  assert.is(
    said('user_not_found', { detail: 'There is no user named eve.' }),
    'There is no user named eve.',
  );
});

test('the rules of the schema are shown only where the code does not say what is wrong', () => {
  const issues = [{ path: '/path/id', message: 'must match pattern "^[0-9]$"' }];
  assert.is(
    said('invalid_message_id', { issues }),
    'A message id looks like 7-1234: its partition and its offset.',
  );
  assert.match(said('invalid_request', { issues }), /\/path\/id must match pattern/);
});

test('a message that was received during its correction is not called finished', () => {
  const detail = 'The message is leased. Nothing was sent.';
  assert.is(said('message_gone', { detail }), detail);
});

test.run();
