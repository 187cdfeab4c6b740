import { maySettle } from '../../core/catalog/allowed.ts';
import type { CatalogFold } from '../../core/catalog/catalog-fold.ts';
import type { LeaseHolder } from '../../core/dispatch/group-dispatcher.ts';
import type { CatalogRunner, QueueRunner } from '../partition/partition-runner.ts';
import type { SharedCatalog } from './shared-catalog.ts';

interface Surroundings {
  readonly catalog: CatalogRunner;
  readonly sharedCatalog: SharedCatalog;
}

/** Acts when the catalog says that somebody lost a right: ends the leases that their holders may no longer settle. */
export class LostRights {
  /** Called when users, sessions, grants or definitions changed in a way that may take a right away. */
  onChange = (): void => {};
  readonly #node: Surroundings;
  #seen: object | undefined;
  /** Leader of a partition → the state of rights that its leases were compared with. */
  readonly #compared = new WeakMap<object, object>();

  constructor(node: Surroundings) {
    this.#node = node;
  }

  tick(runners: readonly QueueRunner[]): void {
    const { rightsMark } = this.#catalog;
    if (this.#seen !== rightsMark) this.onChange();
    this.#seen = rightsMark;
    for (const runner of runners) {
      const { machine } = runner;
      if (machine === undefined || this.#compared.get(machine) === rightsMark) continue;
      this.#compared.set(machine, rightsMark);
      const lost = machine.holders.filter((holder) => !maySettle(this.#catalog, holder));
      if (lost.length > 0) this.#endLeases(runner, lost).catch(() => this.#compared.delete(machine));
    }
  }

  get #catalog(): CatalogFold {
    return this.#node.catalog.log.fold;
  }

  /** Another node may have let the holder in by a right that this node has not heard of yet, so it catches up first. */
  async #endLeases(runner: QueueRunner, holders: readonly LeaseHolder[]): Promise<void> {
    await this.#node.sharedCatalog.catchUp();
    for (const holder of holders) {
      if (!maySettle(this.#catalog, holder) && runner.isServing) runner.tell({ type: 'endLeases', ...holder });
    }
  }
}
