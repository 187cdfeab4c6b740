import { withZooKeeper, type ZooKeeperEnsemble } from '../../../test/rig/cluster/with-zookeeper.ts';
import { UnreliableLink } from '../../../test/rig/network/unreliable-link.ts';
import { waitUntil } from '../../../test/rig/wait-until.ts';
import type { Coordinator } from '../../coordinator.ts';
import { ContractProcess } from '../../test/contract-process.ts';
import { ZooKeeperCoordinator } from '../zookeeper-coordinator.ts';

const secret = 'a secret of this test';

/** Session timeout: short enough for tests to wait for, and long enough for a busy machine. */
const timeoutMs = 2_000;

interface Connected {
  readonly coordinator: ZooKeeperCoordinator;
  readonly links: readonly UnreliableLink[];
}

/** Coordinators of one cluster, each behind links of its own to every server. */
export class Coordinators {
  readonly ensemble: ZooKeeperEnsemble;
  /** Permanent errors of the coordinators. A test that expects some must remove them. */
  readonly failures: Error[] = [];
  readonly #connected: Connected[] = [];
  readonly #links: readonly UnreliableLink[];
  /** Root znode of this cluster. */
  readonly path: string;
  /** Session timeout of the coordinators that are connected from now on. */
  timeoutMs = timeoutMs;
  /** The `recheckMs` of the coordinators that are connected from now on. */
  recheckMs: number | undefined;
  #taken = 0;

  constructor(ensemble: ZooKeeperEnsemble, path: string, links: readonly UnreliableLink[]) {
    this.ensemble = ensemble;
    this.path = path;
    this.#links = links;
  }

  readonly until = async (what: string, condition: () => boolean): Promise<void> => {
    await waitUntil(what, condition, { everyMs: 5 });
  };

  readonly connect = (node: string, secretOfNode: string = secret): ZooKeeperCoordinator => {
    const { length } = this.ensemble.servers;
    const links = this.#links.slice(this.#taken, this.#taken + length);
    this.#taken += length;
    const coordinator = new ZooKeeperCoordinator({
      servers: links.map(({ port }) => ({ host: '127.0.0.1', port })),
      path: this.path,
      node,
      secret: secretOfNode,
      sessionTimeoutMs: this.timeoutMs,
      recheckMs: this.recheckMs,
      onFailure: (error) => this.failures.push(error),
    });
    this.#connected.push({ coordinator, links });
    return coordinator;
  };

  readonly start = (node: string): ContractProcess =>
    new ContractProcess(node, this.connect(node), this.until).open();

  readonly linksOf = (coordinator: Coordinator): readonly UnreliableLink[] =>
    this.#connected.find((each) => each.coordinator === coordinator)!.links;

  setLinks(coordinator: Coordinator, state: UnreliableLink['state']): void {
    for (const link of this.linksOf(coordinator)) {
      link.state = state;
    }
  }

  /** Cuts a coordinator off until the servers have expired its session. */
  readonly expire = async (
    coordinator: Coordinator,
    between?: () => Promise<void>,
  ): Promise<void> => {
    const living = await this.#living();
    this.setLinks(coordinator, 'refuse');
    for (const link of this.linksOf(coordinator)) {
      link.cutAll();
    }
    await waitUntil('the session is over', async () => (await this.#living()) < living);
    await between?.();
    this.setLinks(coordinator, 'pass');
  };

  close(): void {
    for (const { coordinator } of this.#connected) {
      coordinator.close();
    }
  }

  /** How many processes are registered, as the servers know it. */
  async #living(): Promise<number> {
    const leader = await this.ensemble.leader();
    return (await leader.ask('dump')).split(`${this.path}/nodes/`).length - 1;
  }
}

interface CoordinatorsOptions {
  readonly servers?: number;
  /** ZooKeeper's unit of time. A session lasts at most 100 of them. */
  readonly tickMs?: number;
  /** Limit of coordinators that the test may connect. */
  readonly processes?: number;
}

/** Runs `body` with a new ensemble, of one server by default. */
export function withCoordinators(
  { servers = 1, processes = 4, tickMs = 100 }: CoordinatorsOptions,
  body: (coordinators: Coordinators) => Promise<void>,
): Promise<void> {
  return withZooKeeper({ servers, tickMs }, (ensemble) =>
    withCoordinatorsOf(ensemble, '/chasqui/of-a-test', processes, body),
  );
}

export async function withCoordinatorsOf(
  ensemble: ZooKeeperEnsemble,
  path: string,
  processes: number,
  body: (coordinators: Coordinators) => Promise<void>,
): Promise<void> {
  const links = Array.from({ length: processes }, () =>
    ensemble.servers.map(({ clientPort }) => new UnreliableLink(clientPort)),
  ).flat();
  await Promise.all(links.map((link) => link.listen()));
  const coordinators = new Coordinators(ensemble, path, links);
  try {
    await body(coordinators);
    for (const failure of coordinators.failures) {
      throw failure;
    }
  } finally {
    coordinators.close();
    await Promise.all(links.map((link) => link.close()));
  }
}
