import type { DataPartitionState } from '../../../core/groups/data-partition-state.ts';
import { isSeekStalled } from '../../../core/groups/group-seek.ts';
import type { NaiveDefinition } from '../models/naive-catalog.ts';
import { auditGroup, liveGroups } from './audit-groups.ts';
import { auditTopics } from './audit-topics.ts';
import type { Audited } from './audited.ts';

/** Compares definitions, counts, messages and topics, as clients see them, with the model. */
export async function auditContents(simulation: Audited): Promise<void> {
  await auditListing(simulation);
  auditPartitionContents(simulation);
  auditRemovals(simulation);
  for (const group of liveGroups(simulation)) {
    await auditGroup(simulation, group);
  }
  await auditTopics(simulation);
}

/** Whether no subscription is being filled or seeking, and no queue is sealed for deletion. */
export function isSettled(state: DataPartitionState): boolean {
  return state.filling.size === 0 && areSeeksStalled(state) && state.sealed.size === 0;
}

/** Whether every remaining seek is blocked until consumers take the messages that it returned. */
export function areSeeksStalled(state: DataPartitionState): boolean {
  return [...state.seeking].every(isSeekStalled);
}

/** Checks that listings match the catalog's log. */
export async function auditListing(simulation: Audited): Promise<void> {
  const { world, ledger, catalog } = simulation;
  const query = { limit: 500 };
  const byName = { ...query, sort: 'name', order: 'asc' } as const;
  const listed = await simulation.wait(
    'a listing',
    world.call('audit', async (router) => [
      ...(await router.listQueues(world.actor, byName)).items.map(
        (view) => `queue ${nameOf(view)}`,
      ),
      ...(await router.topics.list(world.actor, query)).items.map(
        (view) => `topic ${nameOf(view)}`,
      ),
      ...(await router.subscriptions.list(world.actor, query)).items.map(
        (view) => `subscription ${nameOf(view)}`,
      ),
    ]),
  );
  const expected = catalog.definitions.map(({ kind, name, id }) => `${kind} ${name} ${id}`);
  ledger.checks += 1;
  if (listed?.sort().join() !== expected.sort().join()) {
    ledger.report('miscounted', `listed are ${listed?.join(', ')} and not ${expected.join(', ')}`);
  }
}

function nameOf({
  name,
  id,
  pending,
}: {
  readonly name: string;
  readonly id: number;
  readonly pending: boolean;
}): string {
  return `${name} ${id}${pending ? ' pending' : ''}`;
}

const isStanding = ({ isRemoved }: { readonly isRemoved: boolean }) => !isRemoved;

/** Checks that every definition is in exactly its partitions, unchanged. */
function auditPartitionContents({ catalog, models, ledger }: Audited): void {
  for (const [partition, { queues, topics }] of models) {
    const isHere = (definition: NaiveDefinition) =>
      catalog.partitionsOf(definition, models.size).includes(partition);
    const expected = catalog.definitions
      .filter(isHere)
      .map((one) => `${one.id} ${one.filters} ${catalog.fillOf(one, partition)}`);
    const found = [
      ...[...queues.values()]
        .filter(isStanding)
        .map(({ id, filterSets, fill }) => `${id} ${filterSets.at(-1)!.filters} ${fill}`),
      ...[...topics.values()].filter(isStanding).map(({ id }) => `${id}  nothing`),
    ];
    ledger.checks += 1;
    if (expected.sort().join() !== found.sort().join()) {
      ledger.report(
        'misplaced',
        `partition ${partition} has ${found.join()} and not ${expected.join()}`,
      );
    }
  }
}

/** Checks that "delete if empty" never deleted a message. */
function auditRemovals({ catalog, models, ledger }: Audited): void {
  for (const id of catalog.removedAsEmpty) {
    for (const [partition, { queues }] of models) {
      const held = queues.get(id)?.heldAtRemoval ?? 0;
      ledger.checks += 1;
      if (held > 0) {
        ledger.report(
          'lost',
          `queue ${id} of partition ${partition} was removed as empty with ${held} in it`,
        );
      }
    }
  }
}
