import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { backUpStore } from '../../admin/back-up-store.ts';
import { renewStore } from '../../admin/open-stopped-store.ts';
import { restoreStore } from '../../admin/restore-store.ts';
import { type NodeSettings, startNode } from '../../main.ts';
import type { Router } from '../../router/router-interface.ts';
import { withTemporaryDirectory } from '../../test/rig/temporary-directory.ts';
import { testNodeSettings } from '../../test/rig/with-node.ts';

const ann = { user: 'ann', admin: false };
const copying = { signal: new AbortController().signal, onProgress: () => {} };

async function withRouter<T>(
  settings: NodeSettings,
  use: (router: Router) => Promise<T>,
): Promise<T> {
  const node = await startNode(settings);
  return use(node.router).finally(() => node.close());
}

async function receive(router: Router): Promise<string> {
  const request = { max: 1, waitMs: 0, leaseMs: undefined, consumer: 'c' };
  return (await router.queues.receive(ann, 'jobs', request, copying.signal))[0]!.lease;
}

async function ack(router: Router, lease: string): Promise<string> {
  const request = { ack: [lease], nack: [], reject: [], extend: [], release: [] };
  const result = (await router.queues.settle(ann, 'jobs', request))[0]!;
  return 'error' in result ? result.error.code : result.outcome;
}

const waysBack: Record<string, (settings: NodeSettings) => Promise<Partial<NodeSettings>>> = {
  'storage restore': async ({ store, data }) => {
    await backUpStore(store, join(data, 'backup.db'), copying);
    await restoreStore(join(data, 'backup.db'), store, { data, now: new Date(), ...copying });
    return {};
  },
  'storage renew': async ({ store }) => {
    await renewStore(store);
    return {};
  },
  '--accept-storage': async ({ data }) => {
    const file = join(data, 'store.json');
    const metadata = JSON.parse(readFileSync(file, 'utf8'));
    writeFileSync(file, JSON.stringify({ ...metadata, failure: 'a sync failed' }));
    return { acceptStorage: metadata.code };
  },
};

for (const [name, goBack] of Object.entries(waysBack)) {
  test(`after ${name} a single node refuses the leases from before, and keeps later ones across a restart`, () =>
    withTemporaryDirectory(async (data) => {
      const settings = testNodeSettings(data, { partitions: 1 });
      const before = await withRouter(settings, async (router) => {
        await router.createQueue(ann, 'jobs', {});
        const content = {
          payload: Uint8Array.of(1),
          contentType: 'text/plain',
          headers: [],
          key: '',
        };
        await router.send(ann, [{ ...content, queue: 'jobs', dueAt: 0, sequence: undefined }], {});
        return receive(router);
      });
      const goneBack = { ...settings, ...(await goBack(settings)) };
      const after = await withRouter(goneBack, async (router) => {
        assert.is(await ack(router, before), 'stale_lease');
        return receive(router);
      });
      assert.is(await withRouter(goneBack, (router) => ack(router, after)), 'acked');
    }));
}

test.run();
