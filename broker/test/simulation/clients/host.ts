import type { IEntry } from '../../../../proto/log/protobuf-types.ts';
import { Grants } from '../../../auth/grants.ts';
import type { Router } from '../../../router/router-interface.ts';
import type { NodeRuntime } from '../../../runtime/node-runtime.ts';
import type { Random } from '../random.ts';
import { attempt, type Participant, sleepRandomly, type World } from '../world.ts';
import type { ClusterAccess, Guest } from './guest.ts';

const maxDelayMs = 400;
const given = [['consume'], ['publish'], ['publish', 'consume']] as const;
const openings = [{ shared: true }, { private: false }];

/**
 * An admin who makes queues private, shared or neither, and grants and revokes permissions. The
 * guest tries each changed grant at once.
 */
export class Host implements Participant {
  readonly name = 'host';
  readonly #world: World;
  readonly #cluster: ClusterAccess;
  readonly #random: Random;
  readonly #guests: readonly Guest[];

  constructor(world: World, cluster: ClusterAccess, random: Random, guests: readonly Guest[]) {
    this.#world = world;
    this.#cluster = cluster;
    this.#random = random;
    this.#guests = guests;
  }

  async run(): Promise<void> {
    while (!this.#world.isEnding) {
      const action = this.#random.weighted({ hide: 2, show: 1, grant: 3, revoke: 2 });
      if (action === 'hide' || action === 'show') {
        await this.#alter(action === 'hide' ? { private: true } : this.#random.pick(openings));
      } else {
        await this.#grant(action === 'grant' ? this.#random.pick(given) : undefined);
      }
      await sleepRandomly(this.#world, this.#random, maxDelayMs);
    }
  }

  async #alter(access: { private?: boolean; shared?: boolean }): Promise<void> {
    const { queues, actor } = this.#world;
    const queue = this.#random.pick(queues.names);
    const alter = async (router: Router) => void (await router.updateQueue(actor, queue, access));
    await attempt(
      this.#world,
      `host gives ${queue} ${JSON.stringify(access)}`,
      ['queue_not_found', 'upgrade_needed'],
      alter,
    );
  }

  /** Grants or revokes permissions on one queue, one topic or all queues. */
  async #grant(permissions: (typeof given)[number] | undefined): Promise<void> {
    const { actor, queues, topics } = this.#world;
    const node = this.#random.pick([...this.#cluster.nodes.values()]);
    const guest = this.#random.pick(this.#guests);
    const { name } = guest;
    const queue = this.#random.pick(queues.names);
    const pattern = this.#random.pick([queue, queue, queue, 'queue-*', ...topics.names]);
    const change = async () => {
      const runtime = node.runtime!;
      const grants = grantsAt(runtime);
      if (permissions === undefined) {
        return grants.remove(actor, name, pattern);
      }
      if (runtime.catalog.log.state.user(name) === undefined) {
        await runtime.catalogClient.append(newUser(name));
      }
      await grants.put(actor, name, pattern, permissions);
    };
    const there: World = { ...this.#world, call: (_what, work) => node.call(work) };
    await attempt(
      there,
      `host lets ${name} ${permissions ?? 'nothing'} of ${pattern}`,
      ['user_exists'],
      change,
    );
    await guest.browse(queue);
  }
}

const newUser = (name: string) => ({ userDefined: { name, passwordHash: 'none' } });

function grantsAt(runtime: NodeRuntime): Grants {
  const catalog = {
    get state() {
      return runtime.catalog.log.state;
    },
    append: (entry: IEntry) => runtime.catalogClient.append(entry),
    catchUp: () => runtime.catalogClient.catchUp(),
  };
  return new Grants({ catalog, clock: { now: () => 1 } } as never);
}
