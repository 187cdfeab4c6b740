import { AuthenticatedUser } from '../../../auth/authenticated-user.ts';
import type { Actor } from '../../../core/catalog/access/authorize.ts';
import type { Router } from '../../../router/router-interface.ts';
import type { NodeRuntime } from '../../../runtime/node-runtime.ts';
import type { NaivePermissions } from '../models/naive-permissions.ts';
import type { Random } from '../random.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { codeOf, type Participant, sleepRandomly, type World } from '../world.ts';

/** The parts of the simulation that guests and the host need besides the world. */
export interface ClusterAccess {
  readonly nodes: ReadonlyMap<string, SimulatedNode>;
  readonly permissions: NaivePermissions;
}

/** A guest's call. Returns the names of the queues or topics that it revealed. */
type Work = (router: Router, actor: Actor) => Promise<readonly string[]>;

const maxDelayMs = 150;
/** A delay of one step, in which the checker records the latest commits. */
const stepMs = 0.01;
const everything = { sort: 'name', order: 'asc', limit: 10 } as const;

/**
 * An ordinary user who owns nothing and tries to read everything. Checks that access matches the
 * grants.
 */
export class Guest implements Participant {
  readonly name: string;
  readonly #world: World;
  readonly #cluster: ClusterAccess;
  readonly #random: Random;

  constructor(name: string, world: World, cluster: ClusterAccess, random: Random) {
    this.name = name;
    this.#world = world;
    this.#cluster = cluster;
    this.#random = random;
  }

  async run(): Promise<void> {
    const { queues, topics } = this.#world;
    while (!this.#world.isEnding) {
      const actions = [
        () => this.browse(this.#random.pick(queues.names)),
        () => this.#inspect(this.#random.pick(queues.names)),
        () => this.#list(),
        ...(topics.names.length === 0 ? [] : [() => this.#read(this.#random.pick(topics.names))]),
      ];
      await this.#random.pick(actions)();
      await sleepRandomly(this.#world, this.#random, maxDelayMs);
    }
  }

  browse(queue: string): Promise<void> {
    const work: Work = async (router, actor) => {
      await router.queues.browse(actor, queue, { state: 'ready', limit: 5 });
      return [queue];
    };
    return this.#ask('consume', work, queue);
  }

  #read(topic: string): Promise<void> {
    const query = { from: { time: 0 }, filter: undefined, order: 'oldest', limit: 5 } as const;
    const work: Work = async (router, actor) => {
      await router.topics.read(actor, topic, query);
      return [topic];
    };
    return this.#ask('consume', work, topic);
  }

  #inspect(queue: string): Promise<void> {
    return this.#ask(
      undefined,
      async (router, actor) => [(await router.getQueue(actor, queue)).name],
      queue,
    );
  }

  #list(): Promise<void> {
    return this.#ask(undefined, async (router, actor) => {
      const { items } = await router.listQueues(actor, everything);
      return items.map(({ name }) => name);
    });
  }

  /**
   * Makes a call and checks its outcome against the permissions. `wanted` names the queue or topic
   * that may be refused.
   */
  async #ask(permission: string | undefined, work: Work, wanted?: string): Promise<void> {
    const { permissions, nodes } = this.#cluster;
    const { time, ledger } = this.#world;
    const node = this.#random.pick([...nodes.values()]);
    await time.wait(stepMs);
    const confirmed = permissions.end;
    let known = 0;
    let shown: readonly string[] = [];
    let isRefused = false;
    try {
      shown = await node.call((router) => {
        const runtime = node.runtime!;
        known = runtime.catalog.log.highWatermark;
        return work(router, guestAt(runtime, this.name));
      });
    } catch (error) {
      isRefused = codeOf(error) === 'forbidden';
    }
    await time.wait(stepMs);
    const user = this.name;
    for (const name of shown) {
      if (permissions.between(known, permissions.end, { user, permission, name }).sometimes) {
        continue;
      }
      ledger.report(
        'overheard',
        `${node.name} shows ${name} to ${user}, from ${known} to ${permissions.end}`,
      );
    }
    if (!isRefused || wanted === undefined) {
      return;
    }
    if (
      !permissions.between(confirmed, permissions.end, { user, permission, name: wanted }).always
    ) {
      return;
    }
    ledger.report(
      'shut out',
      `${node.name} refuses ${wanted} to ${user}, from ${confirmed} to ${permissions.end}`,
    );
  }
}

/** Returns the identity that this node would give the user's token. */
function guestAt(runtime: NodeRuntime, name: string): Actor {
  const catalog = {
    get state() {
      return runtime.catalog.log.state;
    },
  };
  return new AuthenticatedUser(catalog, undefined, { user: name, sessionId: '', expiresAt: 0 });
}
