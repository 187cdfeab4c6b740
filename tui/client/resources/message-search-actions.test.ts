import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { queuePaths } from '../../../proto/http/paths.ts';
import { GroupMatches } from './message-search-actions.ts';

/** Deletes by a search, in a queue whose second page comes from a leader that counts nothing. */
async function deleteBesideOlderLeader(search: string) {
  const page = { looked: 5, newestAt: '2030-01-31T12:00:00Z' };
  const pages = [
    { ...page, ids: ['1-1'], unexamined: 2, cursor: 'next' },
    { ...page, ids: ['2-1'] },
  ];
  let deletions = 0;
  const ask = async ({ method }: { method: string }) => {
    deletions += Number(method === 'POST');
    return method === 'GET' ? pages.shift() : { deleted: 1 };
  };
  const matches = new GroupMatches({ ask } as never, queuePaths);
  const counted = await matches.count('q', search);
  const result = await matches.delete('q', counted).catch(({ code }) => code);
  return { result, deletions };
}

test('the number of unexamined messages is unknown if one leader does not report it', async () => {
  const { result } = await deleteBesideOlderLeader('json.state:open !key:a');
  assert.equal(result, { deleted: 2 });
});

test('the matches that an older leader has for a negated payload term are not deleted', async () => {
  for (const search of ['!json.state:paid', '!exact.json.id:1', 'key:a !paid']) {
    assert.equal(await deleteBesideOlderLeader(search), { result: 'upgrade_needed', deletions: 0 });
  }
});

test.run();
