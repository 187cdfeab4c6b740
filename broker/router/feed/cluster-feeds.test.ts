import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { withRuntime } from '../../runtime/test/with-runtime.ts';
import type { CatalogService } from '../catalog-service.ts';
import { formatCursor } from '../lists/cursor.ts';
import { ClusterFeeds } from './cluster-feeds.ts';
import type { FeedQuery } from './feed-types.ts';

const ann: Actor = { user: 'ann', admin: false, grants: [] };

test('beyond their limit, polls ask a peer without waiting there', () =>
  withRuntime(async ({ runtime }) => {
    let waits = 0;
    const ask = async (_: string, { query }: { query: FeedQuery }) => {
      waits += Number(query.waitMs > 0);
      return { messages: [], cursor: formatCursor('f', '1.0'), dropped: 0, gap: false };
    };
    const membership = { nodes: new Map([['n2', {}]]), calls: { ask } };
    const feeds = new ClusterFeeds({
      runtime: {
        name: 'n1',
        feeds: runtime.feeds,
        after: () => () => {},
        steadyNow: 0,
        membership,
      },
      state: runtime.catalog.log.state,
      mustServe: () => {},
      retryIfOutdated: (open: () => unknown) => open(),
    } as unknown as CatalogService);
    const query = { filter: 'shop/1', cursor: undefined, waitMs: 1_000 };
    const { cursor } = await feeds.poll(ann, query, new AbortController().signal);
    const pollAtOnce = (length: number) =>
      Promise.all(
        Array.from({ length }, () => feeds.poll(ann, { ...query, cursor }, AbortSignal.abort())),
      );

    await pollAtOnce(limits.feedPeerWaitsMax + 10);
    assert.is(waits, limits.feedPeerWaitsMax);
    await pollAtOnce(1);
    assert.is(waits, limits.feedPeerWaitsMax + 1);
  }));

test.run();
