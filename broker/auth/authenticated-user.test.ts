import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { AuthenticatedUser } from './authenticated-user.ts';
import { MemoryCatalog } from './test/memory-catalog.ts';

test('grants and admin permissions are looked up in the catalog that the node has now, even after a snapshot replaced it', () => {
  const before = new MemoryCatalog();
  const after = new MemoryCatalog();
  const grant = (pattern: string) => ({
    grantDefined: { user: 'ana', grant: { pattern, rights: ['consume'] } },
  });
  const user = (admin: boolean) => ({ userDefined: { name: 'ana', passwordHash: '', admin } });
  before.commitNow(user(true));
  after.commitNow(user(false));
  before.commitNow(grant('old'));
  after.commitNow(grant('new'));
  const catalog = { state: before.state };
  const ana = new AuthenticatedUser(catalog, undefined, {
    user: 'ana',
    sessionId: '',
    expiresAt: 0,
  });
  const patterns = () => ana.grants.map(({ pattern }) => pattern);
  assert.equal([ana.admin, patterns()], [true, ['old']]);
  catalog.state = after.state;
  assert.equal([ana.admin, patterns()], [false, ['new']]);
});

test.run();
