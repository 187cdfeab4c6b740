import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Entry, type IEntry } from '../../../proto/log/protobuf-types.ts';
import type { Quotas } from '../../../proto/quotas.ts';
import { payerOf } from './catalog-record.ts';
import { CatalogState } from './catalog-state.ts';
import { refuseBeyondQuota } from './quotas.ts';

/** A catalog with the user `ana`, whose id is 1. Entries pass through their stored form. */
class Catalog extends CatalogState {
  #offset = 0;

  constructor(quotas: Quotas) {
    super();
    this.add({ userDefined: { name: 'ana', passwordHash: 'first' } });
    this.add(quotaEntry(quotas));
  }

  add(entry: IEntry): number {
    this.apply(++this.#offset, Entry.decode(Entry.encode(entry).finish()));
    return this.#offset;
  }

  /** The quota that refuses the entry, or `none`. */
  refusing(entry: IEntry, ...uncommitted: IEntry[]): string {
    const refused = refuseBeyondQuota(this, entry, () =>
      uncommitted.map((one) => ({ entry: one })),
    );
    return refused?.detail?.split(' ')[2] ?? 'none';
  }
}

const quotaEntry = (quotas: Quotas): IEntry => ({ userDefined: { id: 1, name: 'ana', quotas } });
const queue = (name: string, more: object = {}): IEntry => ({
  groupDefined: { name, owner: 'ana', ...more },
});
const hook = (concurrency: number) => ({
  options: { webhook: { url: 'https://a.example', secret: 's', concurrency } },
});

test('racing changes of a password and of different quotas keep each other, in any order', () => {
  const password = { userDefined: { id: 1, name: 'ana', passwordHash: 'second', disabled: true } };
  const changes = [password, quotaEntry({ maxBytes: 2 ** 40 }), quotaEntry({ maxQueues: 0 })];
  for (const order of [changes, changes.toReversed()]) {
    const catalog = new Catalog({ maxQueues: 1, maxSchedules: 2 });
    for (const entry of order) {
      catalog.add(entry);
    }
    const { passwordHash, disabled, quotas } = catalog.user('ana')!;
    assert.equal(
      [passwordHash, disabled, quotas],
      ['second', true, { maxBytes: 2 ** 40, maxSchedules: 2 }],
    );
  }
});

test('a checkpoint restores the quotas and their use', () => {
  const catalog = new Catalog({ maxBytes: 9, maxQueues: 1 });
  catalog.add(queue('a', hook(3)));
  const parts = catalog.takeDirtyParts().map(({ group, state }) => ({ group, state: state! }));
  const restored = new Catalog({ maxBytes: 1 });
  restored.add(queue('forgotten'));
  restored.restore(catalog.header(), parts);
  assert.is(restored.hash(), catalog.hash());
  assert.equal([...restored.quotaIndex.byteLimits], [['ana', 9]]);
  assert.equal(restored.quotaIndex.ownedBy('ana'), {
    maxQueues: 1,
    maxSchedules: 0,
    maxWebhookRequests: 3,
  });
});

test('uncommitted creations count, and a second creation of the same name does not', () => {
  const catalog = new Catalog({ maxQueues: 2 });
  catalog.add(queue('a'));
  assert.is(catalog.refusing(queue('c')), 'none');
  assert.is(catalog.refusing(queue('c'), queue('b')), 'maxQueues');
  assert.is(catalog.refusing(queue('b'), queue('b')), 'none');
  assert.is(catalog.refusing(queue('a'), queue('b')), 'none');
  assert.is(catalog.refusing(queue('c'), queue('b', { owner: 'ben' })), 'none');
});

test('a user above the quota may change and lower a webhook, but not raise it', () => {
  const catalog = new Catalog({ maxWebhookRequests: 2 });
  const id = catalog.add(queue('a', hook(5)));
  const results = [4, 5, 6].map((concurrency) =>
    catalog.refusing(queue('a', { id, ...hook(concurrency) })),
  );
  assert.equal(results, ['none', 'none', 'maxWebhookRequests']);
  assert.is(catalog.refusing(queue('plain')), 'none');
});

test('an automatic topic counts for its first user, and adopting one counts for the new owner', () => {
  assert.equal(
    [payerOf({ owner: '', firstUser: 'ana' }), payerOf({ owner: 'ben', firstUser: 'ana' })],
    ['ana', 'ben'],
  );
  const catalog = new Catalog({ maxQueues: 1 });
  catalog.add(queue('a'));
  const id = catalog.add({ topicDefined: { name: 'home', automatic: true } });
  assert.is(catalog.refusing({ topicDefined: { id, name: 'home', owner: 'ana' } }), 'maxQueues');
});

test.run();
