import type { FinishedMessage, FinishedPage } from '../../../router/messages/read-finished.ts';
import { reachesToday } from '../models/naive-filter.ts';
import { isHeld, type NaiveMessage, type NaiveQueue } from '../models/naive-queue.ts';
import type { Audited } from './audited.ts';

/**
 * Checks the list of a subscription's finished messages in one partition, if its filters have
 * changed. It has only messages that the subscription got, and that match today's filters.
 */
export async function auditFinished(
  simulation: Audited,
  partition: number,
  queue: NaiveQueue,
): Promise<void> {
  if (queue.filterSets.length === 1) {
    return;
  }
  const items = await readFinished(simulation, queue.name);
  if (items === undefined) {
    return;
  }

  const { ledger, models, movedAt } = simulation;
  const model = models.get(partition)!;
  const idOf = ({ offset }: NaiveMessage) => `${partition}-${offset}`;
  const finished = queue.messages.filter(
    (one) => !isHeld(one) && reachesToday(queue, model.publishedAt(one.offset)!),
  );
  const states = new Map(finished.map((one) => [idOf(one), one.state]));
  ledger.checks += 1;
  for (const { id, state } of items) {
    if (id.startsWith(`${partition}-`) && states.get(id) !== state) {
      ledger.report('misdirected', `${queue.name} lists ${id} as ${state}: ${states.get(id)}`);
    }
  }

  // A subscription that began in the past lists only what its topic still keeps.
  const historyFrom = Math.max(model.trimmed, movedAt.get(partition) ?? 0);
  const listed = new Set(items.map(({ id }) => id));
  const missed = finished.filter(
    (one) => one.isOwn && one.offset >= historyFrom && !listed.has(idOf(one)),
  );
  if (queue.fill === 'nothing' && missed.length > 0) {
    ledger.report('missed', `${queue.name} does not list ${missed.map(idOf).join()} as finished`);
  }
}

/** Reads all pages. Undefined if one does not come. */
async function readFinished(simulation: Audited, name: string) {
  const { world } = simulation;
  const items: FinishedMessage[] = [];
  let cursor: string | undefined;
  do {
    const query = { limit: 20, ...(cursor === undefined ? {} : { cursor }) };
    const page: FinishedPage | undefined = await simulation.wait(
      'a page of finished messages',
      world.call('audit', (router) => router.subscriptions.finished(world.actor, name, query)),
    );
    if (page === undefined) {
      return undefined;
    }
    items.push(...page.items);
    cursor = page.cursor;
  } while (cursor !== undefined);
  return items;
}
