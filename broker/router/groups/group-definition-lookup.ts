import type { Actor } from '../../core/catalog/access/authorize.ts';
import {
  isDeadToOutdated,
  isDeadToStopped,
  sqsIgnoresMaxAttempts,
} from '../../core/catalog/access/dead-letter-permissions.ts';
import { isForeign, isVisibleTo } from '../../core/catalog/access/resource-access.ts';
import type { GroupKind, GroupRecord } from '../../core/catalog/catalog-record.ts';
import type { CatalogService } from '../catalog-service.ts';
import type { ListNames, Page } from '../lists/list-types.ts';
import { pageByName } from '../lists/page-by-name.ts';
import { groupView } from '../lists/resource-views.ts';
import type { QueueView } from '../lists/view-types.ts';

/** A queue or subscription without its counts and its webhook. */
export interface QueueDefinition
  extends Pick<QueueView, 'name' | 'id' | 'owner' | 'createdAt' | 'options' | 'foreign'> {
  /** The option `deadTo` is set, but a permission or its target is missing. */
  readonly isDeadToStopped?: boolean;
  /** The caller should set `deadTo` again, to take it over. */
  readonly deadToOutdated?: boolean;
  /** The option `maxAttempts` does not apply to SQS deliveries. */
  readonly ignoresMaxAttempts?: boolean;
}

/**
 * Reads queues and subscriptions from this node's catalog. It calls no partition, so it may run for
 * every message.
 */
export class GroupDefinitionLookup {
  readonly #catalog: CatalogService;
  readonly #views = new WeakMap<GroupRecord, QueueDefinition>();

  constructor(catalog: CatalogService) {
    this.#catalog = catalog;
  }

  /**
   * Returns a queue or subscription that the actor may see. Without `fresh`, another node's change
   * may be missing.
   */
  async get(
    actor: Actor,
    name: string,
    { fresh = false, kind = 'queue' as GroupKind } = {},
  ): Promise<QueueDefinition> {
    const catalog = this.#catalog;
    if (fresh) {
      await catalog.catchUp();
    }
    const record = await catalog.retryIfOutdated(() => catalog.find(actor, 'see', kind, name));
    const ignoresMaxAttempts = sqsIgnoresMaxAttempts(catalog.state, record, catalog.runtime.now);
    const deadToOutdated = isDeadToOutdated(catalog.state, actor, record, catalog.runtime.now);
    return {
      ...this.#view(record),
      foreign: isForeign(actor, record),
      isDeadToStopped: this.#isStopped(record),
      deadToOutdated,
      ignoresMaxAttempts,
    };
  }

  /**
   * Finds out whether a name means a queue or a subscription, with the changes that were made
   * through other nodes.
   */
  async findKind(actor: Actor, name: string): Promise<GroupKind | undefined> {
    this.#catalog.mustServe();
    await this.#catalog.catchUp();
    return this.#kindOf(actor, name);
  }

  /**
   * Decides whether a name means a queue or a subscription for the actor. Undefined if the actor
   * sees neither. The actor's own one wins, and otherwise the older one, so that no other user can
   * redirect a worker.
   */
  #kindOf(actor: Actor, name: string): GroupKind | undefined {
    const { state } = this.#catalog;
    const both = [state.queues.get(name), state.subscriptions.get(name)].filter(
      (one) => one !== undefined,
    );
    const [first, second] = both.filter(isVisibleTo(state, actor));
    if (
      first === undefined ||
      second === undefined ||
      [second.owner, actor.user].includes(first.owner)
    ) {
      return first?.kind;
    }
    return second.owner === actor.user || second.id < first.id ? second.kind : first.kind;
  }

  /**
   * Lists the names of the queues or subscriptions that `findKind` finds for the actor. With
   * `deadTo`, it lists all that the actor may see and that move dead letters there.
   */
  async list(
    actor: Actor,
    query: ListNames & { readonly deadTo?: string },
    kind: GroupKind = 'queue',
  ): Promise<Page<string>> {
    const catalog = this.#catalog;
    catalog.mustServe();
    await catalog.catchUp();
    const isShown = isVisibleTo(catalog.state, actor);
    const isWanted = (group: GroupRecord) =>
      query.deadTo
        ? group.options.deadTo === query.deadTo && !this.#isStopped(group) && isShown(group)
        : this.#kindOf(actor, group.name) === kind;
    const { items, cursor } = pageByName(catalog.records(kind), query, isWanted);
    return { items: items.map(({ name }) => name), cursor };
  }

  #isStopped(record: GroupRecord): boolean {
    return isDeadToStopped(this.#catalog.state, record, this.#catalog.runtime.now);
  }

  #view(record: GroupRecord): QueueDefinition {
    return this.#views.getOrInsertComputed(record, () => {
      const { webhook: _secret, ...shown } = record.options;
      const { name, id, owner, createdAt, options } = groupView(
        this.#catalog.ports,
        { ...record, options: shown },
        [],
      );
      return { name, id, owner, createdAt, options };
    });
  }
}
