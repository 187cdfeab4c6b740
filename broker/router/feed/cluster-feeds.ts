import { isDeepStrictEqual } from 'node:util';
import { limits } from '../../../proto/limits.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { CatalogService } from '../catalog-service.ts';
import { plainActor } from '../partition-ports.ts';
import type { FeedQuery, FeedView } from './feed-types.ts';
import { type FeedNodes, gatherFeed } from './gather-feed.ts';
import { pollFeed, recheckPermissions } from './poll-local-partitions.ts';

/** Reads feeds for the clients of this node, from all nodes of the cluster. */
export class ClusterFeeds {
  readonly #catalog: CatalogService;
  #waitingAtPeers = 0;

  constructor(catalog: CatalogService) {
    this.#catalog = catalog;
  }

  async poll(actor: Actor, query: FeedQuery, signal: AbortSignal): Promise<FeedView> {
    const catalog = this.#catalog;
    catalog.mustServe();
    const { name: own, after, membership } = catalog.runtime;
    const others = this.#otherNodes();
    const sentActor = plainActor(actor);
    const waitsAtPeers = this.#waitingAtPeers < limits.feedPeerWaitsMax;

    const ask: FeedNodes['ask'] = async (node, query, signal) => {
      if (node === own) {
        return pollFeed(catalog, actor, query, signal);
      }
      const waitMs = waitsAtPeers ? query.waitMs : 0;
      const call = { type: 'feed', actor: sentActor, query: { ...query, waitMs } } as const;
      return (await membership.calls.ask(node, call, signal)) as FeedView;
    };
    const isCurrent = () =>
      isDeepStrictEqual([others, sentActor], [this.#otherNodes(), plainActor(actor)]);

    this.#waitingAtPeers += Number(waitsAtPeers);
    try {
      const view = await gatherFeed({ own, others, ask, after, isCurrent }, query, signal);
      return recheckPermissions(catalog, actor, query, view);
    } finally {
      this.#waitingAtPeers -= Number(waitsAtPeers);
    }
  }

  #otherNodes(): string[] | undefined {
    const { name, membership } = this.#catalog.runtime;
    return membership.isAlone
      ? undefined
      : [...membership.nodes.keys()].filter((node) => node !== name);
  }
}
