import type { GroupOptions } from '../../../../proto/options.ts';
import { liveGroups } from '../checks/audit-groups.ts';
import { auditMoves } from '../checks/audit-moves.ts';
import type { AuditedCluster } from '../checks/audited.ts';
import type { Random } from '../random.ts';
import { attempt, lostCallMs, type Participant, sleepRandomly } from '../world.ts';
import { deadTargets } from './send-targets.ts';

/** How long a healed cluster may take to move the last letters. */
const patienceMs = 60_000;

/**
 * A client that sets and removes `deadTo` on the groups of other clients, and fills and frees the
 * targets.
 */
export class DeadToSetter implements Participant {
  readonly name = 'dead-to setter';
  readonly #around: AuditedCluster;
  readonly #random: Random;

  constructor(around: AuditedCluster, random: Random) {
    this.#around = around;
    this.#random = random;
  }

  async run(): Promise<void> {
    const { world } = this.#around;
    const random = this.#random;
    while (!world.isEnding) {
      const target = random.pick(deadTargets);
      const name = random.pick([...world.queues.names, ...world.subscriptions.names]);
      if (!this.#around.catalog.named('queue', target)) {
        await this.#create(target);
      } else if (random.chance(0.15)) {
        await this.#update(target, { maxBytes: random.pick([0, 0, 400, 2_000]) });
      } else {
        await this.#update(name, { deadTo: random.chance(0.9) ? target : '' });
      }
      await sleepRandomly(world, random, 200);
    }
    await world.time.wait(lostCallMs);
    await this.#finish();
  }

  /**
   * Waits for the last letters. Then it removes the option, because the audits that follow need
   * idle partitions.
   */
  async #finish(): Promise<void> {
    const { world, ledger } = this.#around;
    const deadline = world.time.now + patienceMs;
    const names = () => liveGroups(this.#around).map(({ name }) => name);
    for (const name of names()) {
      if (deadTargets.includes(name)) {
        await this.#insist(name, { maxBytes: 0 });
      }
    }
    while (this.#waiting().length > 0 && world.time.now < deadline) {
      await world.time.wait(200);
    }
    if (this.#waiting().length > 0) {
      ledger.report('stuck', `dead letters stay in ${this.#waiting()}`);
    }
    for (const name of names()) {
      await this.#insist(name, { deadTo: '' });
    }
    await world.time.wait(lostCallMs);
    for (let left = auditMoves(this.#around); left > 0; left--) {
      this.#around.count('dead letter moved');
    }
  }

  /** The names of the groups that have `deadTo` and dead letters. */
  #waiting(): string[] {
    const { models, stateOf } = this.#around;
    const groups = [...models.keys()].flatMap((partition) => [
      ...(stateOf(partition)?.groups.values() ?? []),
    ]);
    return groups.flatMap(({ definition, dead }) =>
      definition.deadTo && dead.count > 0 ? definition.name : [],
    );
  }

  #create(name: string) {
    const { world } = this.#around;
    return attempt(world, `${this.name} creates ${name}`, ['queue_exists'], async (router) => {
      await router.createQueue(world.actor, name, {
        ordered: name === deadTargets[0] ? 'key' : 'none',
      });
    });
  }

  #update(name: string, options: Partial<GroupOptions>) {
    const { world } = this.#around;
    const what = `${this.name} sets ${JSON.stringify(options)} of ${name}`;
    return attempt(world, what, ['queue_not_found', 'subscription_not_found'], async (router) => {
      if (world.subscriptions.names.includes(name)) {
        await router.subscriptions.update(world.actor, name, options);
      } else {
        await router.updateQueue(world.actor, name, options);
      }
    });
  }

  async #insist(name: string, options: Partial<GroupOptions>): Promise<void> {
    for (let tries = 0; tries < 100 && (await this.#update(name, options)) !== 'done'; tries++) {
      await this.#around.world.time.wait(200);
    }
  }
}
