import type { NaivePartition } from '../models/naive-partition.ts';
import type { Random } from '../random.ts';
import { attempt, type Participant, sleepRandomly, type World } from '../world.ts';
import { type GroupKind, queueKind, subscriptionKind } from './group-kind.ts';

interface Surroundings {
  readonly world: World;
  readonly models: ReadonlyMap<number, NaivePartition>;
  count(event: string): void;
}

/**
 * A client that makes the retrying and delayed messages of queues and subscriptions ready early.
 */
export class Retrier implements Participant {
  readonly name = 'retrier';
  readonly #around: Surroundings;
  readonly #random: Random;
  /** The groups for which a retry with `delayed` was asked. */
  readonly #hurried = new Set<string>();

  constructor(around: Surroundings, random: Random) {
    this.#around = around;
    this.#random = random;
  }

  async run(): Promise<void> {
    const { world } = this.#around;
    const kinds = [queueKind(world.queues), subscriptionKind(world.subscriptions)];
    const groups = kinds.flatMap((kind) => kind.register.names.map((name) => ({ kind, name })));
    while (!world.isEnding) {
      const { kind, name } = this.#random.pick(groups);
      await Promise.all(
        Array.from({ length: this.#random.between(1, 2) }, () => this.#retry(kind, name)),
      );
      this.#check();
      await sleepRandomly(world, this.#random, 200);
    }
  }

  async #retry({ calls, missing }: GroupKind, name: string): Promise<void> {
    const { world } = this.#around;
    const delayed = this.#random.chance(0.1);
    const isChosen = this.#random.chance(0.4);
    if (delayed) {
      this.#hurried.add(name);
    }
    await attempt(
      world,
      `retrier retries ${name}`,
      [missing, 'message_not_found'],
      async (router) => {
        const query = {
          state: this.#random.pick(['retrying', 'scheduled'] as const),
          limit: 5,
          withErrors: true,
        };
        const ids = isChosen
          ? (await calls(router).browse(world.actor, name, query)).items.map(({ id }) => id)
          : undefined;
        const { retried } = await calls(router).retry(world.actor, name, { ids, delayed });
        if (retried > 0) {
          this.#around.count('retry');
        }
      },
    );
  }

  /** Checks that no delayed message became ready early without `delayed`. */
  #check(): void {
    for (const { queues } of this.#around.models.values()) {
      for (const { name, messages } of queues.values()) {
        if (this.#hurried.has(name) || !messages.some(({ wasHurried }) => wasHurried)) {
          continue;
        }
        this.#around.world.ledger.report('early', `a retry took a delayed message of ${name}`);
      }
    }
  }
}
