import type { GroupOptions } from '../../../../proto/options.ts';
import type { Random } from '../random.ts';
import {
  attempt,
  busyQueueName,
  type Habits,
  type Participant,
  sleepRandomly,
  type World,
} from '../world.ts';
import { queueKind } from './group-kind.ts';
import { GroupOperations } from './group-operations.ts';
import { deadTargets } from './send-targets.ts';

type Chore =
  'create' | 'remove' | 'update' | 'purge' | 'redrive' | 'delete' | 'browse' | 'look' | 'list';

export interface AdministratorHabits extends Habits {
  readonly chores: Readonly<Record<Chore, number>>;
  /** Probability of two concurrent operations on one queue. */
  readonly hurries: number;
  /** Draws further options for a new queue. */
  readonly moreOptions?: (random: Random) => Partial<GroupOptions>;
}

/** A client that creates, updates, purges, redrives, deletes and inspects queues. */
export class Administrator implements Participant {
  readonly name: string;
  readonly #world: World;
  readonly #random: Random;
  readonly #habits: AdministratorHabits;
  readonly #groups: GroupOperations;

  constructor(name: string, world: World, random: Random, habits: AdministratorHabits) {
    this.name = name;
    this.#world = world;
    this.#random = random;
    this.#habits = habits;
    this.#groups = new GroupOperations(name, world, random, queueKind(world.queues));
  }

  async run(): Promise<void> {
    while (!this.#world.isEnding) {
      const { chores, hurries } = this.#habits;
      const queue = this.#random.pick(this.#world.queues.names);
      const both = [this.#random.weighted(chores), this.#random.weighted(chores)];
      await Promise.all(
        both.slice(0, this.#random.chance(hurries) ? 2 : 1).map((chore) => this.#do(chore, queue)),
      );
      if (this.#world.hasUniqueIds) {
        await Promise.all([this.#cancel(queue), this.#cancel(queue)]);
      }
      await sleepRandomly(this.#world, this.#random, this.#habits.maxDelayMs);
    }
  }

  #do(chore: Chore, queue: string): Promise<void> {
    const chores: Record<Chore, () => Promise<void>> = {
      create: () => this.create(queue),
      remove: () => this.#remove(queue),
      update: () => this.#update(queue),
      purge: () => this.#groups.purge(queue),
      redrive: () => this.#groups.redrive(queue),
      delete: () => this.#groups.deleteOne(queue),
      browse: () => this.#groups.browse(queue),
      look: () => this.#inspect(queue),
      list: () => this.#list(),
    };
    return chores[chore]();
  }

  async create(queue: string): Promise<void> {
    const { queues, actor } = this.#world;
    const byKey = () => this.#random.weighted({ none: 3, key: 1 });
    const unique = this.#world.hasUniqueIds && this.#uniqueOptions();
    const more = this.#habits.moreOptions?.(this.#random);
    const options = { ...this.#options(), ordered: byKey(), fairBy: byKey(), ...unique, ...more };
    const removals = queues.removals(queue);
    const outcome = await this.#attempt(`creates ${queue}`, ['queue_exists'], async (router) => {
      const { name, id } = await router.createQueue(actor, queue, options);
      if (name !== queue || !(id >= 0)) {
        this.#world.ledger.report('miscounted', `created ${queue}, got ${name} ${id}`);
      }
    });
    if (queues.removals(queue) !== removals) {
      return;
    }
    if (outcome === 'done') {
      queues.set(queue, 'present');
    } else if (outcome === 'lost' && queues.existence(queue) === 'absent') {
      queues.set(queue, 'unsure');
    }
  }

  #uniqueOptions(): Partial<GroupOptions> {
    const limited = this.#random.chance(0.5) && ({ fairBy: 'key', maxLeasedPerKey: 1 } as const);
    return { dedupUntil: 'end', ...limited };
  }

  async #cancel(queue: string): Promise<void> {
    const { actor, ledger } = this.#world;
    const dedupId = `job-${this.#random.between(0, 4)}`;
    ledger.cancelAsked.add(`${queue}/${dedupId}`);
    await this.#attempt(`cancels ${dedupId} of ${queue}`, ['queue_not_found'], async (router) => {
      const { cancelled } = await router.cancelJob(actor, queue, dedupId);
      for (const { id } of cancelled) {
        ledger.jobCancelled(id, dedupId);
      }
    });
  }

  #options(): Partial<GroupOptions> {
    const random = this.#random;
    const limits = random.chance(0.4)
      ? {
          maxLength: random.between(2, 12),
          maxBytes: random.chance(0.5) ? random.between(60, 400) : 0,
        }
      : undefined;
    return {
      ...(limits
        ? { ...limits, overflow: random.pick(['reject', 'drop-oldest'] as const) }
        : { maxLength: 0, maxBytes: 0 }),
      leaseMs: this.#random.between(1_000, 3_000),
      maxAttempts: this.#random.between(1, 4),
      ttlMs: this.#random.chance(0.3) ? this.#random.between(200, 4_000) : 0,
      expiredTo: this.#random.pick(['drop', 'dead'] as const),
      dedupWindowMs: this.#random.pick([0, 300, 2_000, 300_000]),
      ...(random.chance(0.2)
        ? { retryDelayMs: 100, retryMaxDelayMs: 500, retryJitter: 50 }
        : { retryDelayMs: 0 }),
      rate: random.chance(0.08) ? `${random.between(3, 20)}/s` : '',
      maxLeased: random.chance(0.08) ? random.between(1, 5) : 0,
    };
  }

  async #remove(queue: string): Promise<void> {
    const { queues, actor, ledger } = this.#world;
    const ifEmpty = this.#random.chance(0.3);
    ledger.removalAsked(queue);
    await queues.remove(queue, () =>
      this.#attempt(`removes ${queue}`, ['queue_not_found', 'queue_not_empty'], (router) =>
        router.deleteQueue(actor, queue, { ifEmpty }),
      ),
    );
  }

  async #update(queue: string): Promise<void> {
    const { actor } = this.#world;
    const options = this.#options();
    await this.#attempt(`updates ${queue}`, ['queue_not_found'], async (router) => {
      await router.updateQueue(actor, queue, options);
    });
  }

  /** Gets a queue and checks that its counts add up, even during other operations. */
  async #inspect(queue: string): Promise<void> {
    const { actor } = this.#world;
    await this.#attempt(`looks at ${queue}`, ['queue_not_found'], async (router) => {
      this.#groups.checkCounts(queue, (await router.getQueue(actor, queue)).counts);
    });
  }

  async #list(): Promise<void> {
    const { actor, ledger } = this.#world;
    const random = this.#random;
    const names = [...this.#world.queues.names, ...deadTargets, busyQueueName];
    const forever = new AbortController().signal;
    await this.#attempt('lists', [], async (router) => {
      const { items } = await router.listQueues(actor, { sort: 'name', order: 'asc', limit: 10 });
      if (items.some(({ name }) => !names.includes(name))) {
        ledger.report('phantom', 'a queue nobody created');
      }
      const query = { scope: 'top', names: [], limit: 10, cursor: undefined, waitMs: 0 } as const;
      const { queues, cursor } = await router.stats(actor, query, forever);
      for (const { name, counts } of queues) {
        this.#groups.checkCounts(name, counts);
      }
      await router.stats(actor, { ...query, cursor, waitMs: random.between(1, 300) }, forever);
    });
  }

  #attempt(
    what: string,
    expected: Parameters<typeof attempt>[2],
    work: Parameters<typeof attempt>[3],
  ): ReturnType<typeof attempt> {
    return attempt(this.#world, `${this.name} ${what}`, expected, work);
  }
}
