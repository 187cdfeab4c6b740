import type { GroupCalls } from '../../../router/groups/group-types.ts';
import type { Random } from '../random.ts';
import { attempt, type Participant, sleepRandomly, type World } from '../world.ts';
import { type GroupKind, queueKind, subscriptionKind } from './group-kind.ts';

interface Surroundings {
  readonly world: World;
  count(event: string): void;
}

/** Each search is a word of some payloads, so that the model can find the matches. */
const searches = ['producer-0/', 'producer-1/', 'publisher-0/', 'producer-0/1'];

/** A client that postpones and deletes the matches of searches, and undoes postponements. */
export class Postponer implements Participant {
  readonly name = 'postponer';
  readonly #around: Surroundings;
  readonly #random: Random;

  constructor(around: Surroundings, random: Random) {
    this.#around = around;
    this.#random = random;
  }

  async run(): Promise<void> {
    const { world } = this.#around;
    const random = this.#random;
    const kinds = [queueKind(world.queues), subscriptionKind(world.subscriptions)];
    const groups = kinds.flatMap((kind) => kind.register.names.map((name) => ({ kind, name })));
    while (!world.isEnding) {
      const { kind, name } = random.pick(groups);
      const chores = Array.from({ length: random.between(1, 2) }, () =>
        random.weighted({ postpone: 3, undo: 1, delete: 2 }),
      );
      await Promise.all(chores.map((chore) => this.#do(chore, kind, name)));
      await sleepRandomly(world, random, 400);
    }
  }

  async #do(
    chore: 'postpone' | 'undo' | 'delete',
    { calls, missing }: GroupKind,
    name: string,
  ): Promise<void> {
    const search = this.#random.pick(searches);
    await attempt(this.#around.world, `postponer: ${chore} in ${name}`, [missing], (router) => {
      const { matches } = calls(router);
      if (chore === 'postpone') {
        return this.#postpone(matches, name, search);
      }
      return chore === 'undo' ? this.#undo(matches, name) : this.#delete(matches, name, search);
    });
  }

  async #postpone(matches: GroupCalls['matches'], name: string, search: string): Promise<void> {
    const random = this.#random;
    const rate = random.chance(0.5) && { rate: `${random.between(20, 50)}/s` };
    const whenIdle = random.chance(0.5) && { whenIdle: true };
    const maxLeased = random.chance(0.3) && { maxLeased: random.between(1, 3) };
    const or = random.chance(0.3) && { or: [random.pick(searches)] };
    await matches.postpone(this.#around.world.actor, name, {
      search,
      forMs: random.between(100, 2_000),
      ...rate,
      ...whenIdle,
      ...maxLeased,
      ...or,
    });
  }

  async #undo(matches: GroupCalls['matches'], name: string): Promise<void> {
    const { retried } = await matches.retryPostponed(this.#around.world.actor, name);
    if (retried > 0) {
      this.#around.count('undone postponement');
    }
  }

  async #delete(matches: GroupCalls['matches'], name: string, search: string): Promise<void> {
    const { world } = this.#around;
    const state = this.#random.pick([
      'ready',
      'scheduled',
      'retrying',
      'postponed',
      'dead',
    ] as const);
    const { ids, newestAt } = await matches.list(world.actor, name, { search, state, limit: 5 });
    if (newestAt === undefined) {
      return;
    }
    for (const id of ids) {
      world.ledger.deleteAsked(name, id);
    }
    await sleepRandomly(world, this.#random, 100);
    const { deleted } = await matches.delete(world.actor, name, { search, state, ids, newestAt });
    if (deleted > 0) {
      this.#around.count('deleted matches');
    }
  }
}
