import { hasOtherToken, maySettle } from '../../core/catalog/access/resource-access.ts';
import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import type { LeaseHolder } from '../../core/dispatch/leases/lease.ts';
import type { CatalogRunner, QueueRunner } from '../partition/partition-runner.ts';
import type { CatalogClient } from './catalog-client.ts';

interface RevokerNode {
  readonly catalog: CatalogRunner;
  readonly catalogClient: CatalogClient;
}

/** Takes leased messages back from consumers that have lost the permission to acknowledge them. */
export class LeaseRevoker {
  /**
   * Called when users, sessions, grants or definitions changed in a way that may remove a
   * permission.
   */
  onChange = (): void => {};
  readonly #node: RevokerNode;
  #seen: object | undefined;
  /**
   * Partition leader → the version of the permissions against which its consumers' leases were last
   * checked.
   */
  readonly #compared = new WeakMap<object, object>();

  constructor(node: RevokerNode) {
    this.#node = node;
  }

  tick(runners: readonly QueueRunner[]): void {
    const { permissionsVersion } = this.#catalog;
    if (this.#seen !== permissionsVersion) {
      this.onChange();
    }
    this.#seen = permissionsVersion;
    for (const runner of runners) {
      const { machine } = runner;
      if (machine === undefined || this.#compared.get(machine) === permissionsVersion) {
        continue;
      }
      this.#compared.set(machine, permissionsVersion);
      const lost = machine.holders.filter((holder) => !maySettle(this.#catalog, holder));
      if (lost.length > 0) {
        this.#endLeases(runner, lost).catch(() => this.#compared.delete(machine));
      }
    }
  }

  get #catalog(): CatalogState {
    return this.#node.catalog.log.state;
  }

  /**
   * Revokes the leases of consumers that lost their permission. It catches up with the catalog
   * first, because another node may have accepted a consumer by a grant that is not known here yet.
   */
  async #endLeases(runner: QueueRunner, holders: readonly LeaseHolder[]): Promise<void> {
    await this.#node.catalogClient.catchUp();
    for (const holder of holders) {
      if (maySettle(this.#catalog, holder) || !runner.isServing) {
        continue;
      }
      runner.notify({
        type: 'endLeases',
        ...holder,
        hasOtherToken: hasOtherToken(this.#catalog, holder),
      });
    }
  }
}
