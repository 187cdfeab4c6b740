import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  type AccessAction,
  type AccessGrant,
  type Actor,
  may,
  type Permission,
} from './authorize.ts';

const open = { name: 'orders.eu', owner: 'ada', options: { private: false } };
const hidden = { ...open, options: { private: true } };
const owner = { user: 'ada', admin: false };
const other = { user: 'bob', admin: false };
const admin = { user: 'root', admin: true };
const only = (permission: Permission): AccessGrant => ({
  pattern: 'orders.*',
  rights: [permission],
});
const all: AccessGrant = { pattern: '*', rights: ['publish', 'consume', 'admin'] };

/** Capital letters are people, small ones are tokens. */
const callers: Readonly<Record<string, Actor>> = {
  A: admin,
  O: owner,
  U: other,
  P: { ...other, grants: [only('publish')] },
  C: { ...other, grants: [only('consume')] },
  M: { ...other, grants: [only('admin')] },
  p: { ...owner, scope: only('publish') },
  c: { ...owner, scope: only('consume') },
  m: { ...owner, scope: only('admin') },
  a: { ...admin, scope: all },
  u: { ...other, scope: all },
  W: { ...other, grants: [only('watch')] },
  w: { ...owner, scope: only('watch') },
};

/** The permitted callers for a public record, then for a private one. */
const consume = ['AOUPCMcauW', 'AOCca'];
const change = ['AOMma', 'AOMma'];
const owned = ['AO', 'AO'];
const own = ['AOUPCMW', ''];
const expected: Readonly<Record<AccessAction, readonly string[]>> = {
  see: ['AOUPCMpcmauWw', 'AOPCMpcmaWw'],
  send: ['AOUPCMpauW', 'AOPpa'],
  receive: consume,
  settle: consume,
  browse: consume,
  watch: ['AOUPCMcauWw', 'AOCcaWw'],
  create: ['AOUPCMmauW', 'AOMma'],
  alter: change,
  pause: change,
  purge: change,
  seek: change,
  redrive: change,
  deleteMessage: change,
  delete: change,
  deleteWithSubscriptions: owned,
  changePrivate: owned,
  share: owned,
  manageTokens: own,
  changePassword: own,
  manageOwnClients: own,
  manageClients: ['A', ''],
  seeOwnQuotas: own,
  manageGrants: ['A', ''],
  manageUsers: ['A', ''],
  manageNodes: ['A', ''],
};

for (const [action, [toOpen, toPrivate]] of Object.entries(expected) as [
  AccessAction,
  string[],
][]) {
  test(`${action} is permitted to those who are in the table of permissions, and to nobody else`, () => {
    const permitted = (resource?: typeof open) =>
      Object.keys(callers).filter((letter) => may(callers[letter]!, action, resource));
    if (/^(manage|changePassword|seeOwn)/.test(action)) {
      assert.is(permitted().join(''), toOpen);
    } else {
      assert.equal([permitted(open).join(''), permitted(hidden).join('')], [toOpen, toPrivate]);
    }
  });
}

test('a grant is for its name or, with a star at the end, for every name that begins like it', () => {
  const maySend = (pattern: string) =>
    may({ ...other, grants: [{ pattern, rights: ['publish'] }] }, 'send', hidden);
  for (const pattern of ['*', 'orders.*', 'orders.eu*', 'orders.eu']) {
    assert.ok(maySend(pattern), pattern);
  }
  for (const pattern of ['orders', 'orders.e', 'orders.eu.x', 'Orders.*', 'orders.eu.*', '']) {
    assert.not.ok(maySend(pattern), pattern);
  }
});

test('a token does nothing outside its pattern, even to things of its owner', () => {
  const token = { ...owner, scope: { ...all, pattern: 'bills.*' } };
  for (const action of Object.keys(expected) as AccessAction[]) {
    assert.not.ok(may(token, action, open), action);
  }
});

test.run();
