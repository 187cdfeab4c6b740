import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BrokerError } from '../core/broker-error.ts';
import { CatalogService } from './catalog-service.ts';

const ann = { user: 'ann', admin: false };
const codeOf = (error: BrokerError) => error.code;

/**
 * A catalog service in which `orders` has the first id. Each catch-up moves on to the next id, and
 * fails if there is none.
 */
function catalogWith(...ids: (number | undefined)[]): CatalogService {
  const get = (name: string) =>
    ids[0] && { kind: 'queue', name, id: ids[0], owner: 'ann', options: {} };
  const catchUp = async () => {
    if (ids.length === 1) {
      throw new BrokerError('catalog_unavailable');
    }
    ids.shift();
  };
  const catalog = { log: { state: { queues: { get } } } };
  const connectivity = { mustBeInContact: () => {} };
  return new CatalogService({
    cluster: { partitions: 1 },
    catalog,
    connectivity,
    catalogClient: { catchUp },
  } as never);
}

/**
 * Uses `orders`, whose partition knows only the id 7. Returns the outcome, then the ids that were
 * tried.
 */
async function use(catalog: CatalogService): Promise<unknown[]> {
  const tried: number[] = [];
  const using = catalog.use(ann, 'browse', 'queue', 'orders', async ({ record }) => {
    tried.push(record.id);
    if (record.id !== 7) {
      throw new BrokerError('queue_not_found');
    }
    return 'done';
  });
  return [await using.catch(codeOf), ...tried];
}

test('a known name is used without catching up', async () => {
  assert.equal(await use(catalogWith(7)), ['done', 7]);
});

test('a name is reported as unknown only after the node has caught up', async () => {
  assert.equal(await use(catalogWith(undefined, 7)), ['done', 7]);
  assert.equal(await use(catalogWith(undefined, undefined)), ['queue_not_found']);
});

test('a node that cannot catch up says so instead of refusing, and other errors pass unchanged', async () => {
  const failWith = (code: BrokerError['code']) =>
    catalogWith(7)
      .retryIfOutdated(() => Promise.reject(new BrokerError(code)))
      .catch(codeOf);
  for (const code of ['queue_not_found', 'queue_exists', 'forbidden'] as const) {
    assert.is(await failWith(code), 'catalog_unavailable');
  }
  assert.is(await failWith('shutting_down'), 'shutting_down');
});

test('work is repeated only if the name belongs to a newer queue', async () => {
  assert.equal(await use(catalogWith(3, 7)), ['done', 3, 7]);
  assert.equal(await use(catalogWith(3, undefined)), ['queue_not_found', 3]);
  assert.equal(await use(catalogWith(3, 3)), ['partition_unavailable', 3]);
});

test('a change or a deletion applies to the queue that has the name now', async () => {
  const ids: number[] = [];
  const recordAndStop = ({ id }: { readonly id: number }) => {
    ids.push(id);
    throw new BrokerError('shutting_down');
  };
  await catalogWith(3, 7).alter(ann, 'alter', 'queue', 'orders', recordAndStop).catch(codeOf);
  await catalogWith(3, 7).remove(ann, 'queue', 'orders', recordAndStop).catch(codeOf);
  assert.equal(ids, [7, 7]);
});

test.run();
