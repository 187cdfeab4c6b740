// Moves dead letters to the queues that `deadTo` names, for the partitions that this node leads. It sends a copy, and
// then deletes the letter. The copy has an idempotency key, so the next leader can repeat both steps.
import { deadHeaderPrefix } from '../../proto/options.ts';
import { deadTargetOf } from '../core/catalog/dead-to-rights.ts';
import type { DeliveryGroup } from '../core/group/delivery-group.ts';
import type { Exception } from '../core/group/exception-set.ts';
import type { QueueRunner } from '../runtime/partition/partition-runner.ts';
import type { BrowsedRow, PageOf } from '../runtime/queries/partition-query.ts';
import { refusalIn } from '../runtime/schedules/scheduler.ts';
import { requireJournalCapacity } from '../runtime/store/journal.ts';
import type { Directory } from './directory.ts';
import { headersFault } from './input-checks.ts';
import { messageOfRow } from './messages/read-messages.ts';
import { toEntry } from './messages/send-messages.ts';
import { expectReply } from './partition-ports.ts';

const browsing = { type: 'browse', state: 'dead', until: { rows: 200, looks: 200, bytes: 256 * 1024 } } as const;
const retryMs = 1_000;

/** Starts a sweep for each group of a partition that has dead letters to move, unless one runs or has just failed. */
export function moveDeadLetters(directory: Directory, runner: QueueRunner): void {
  const { moves } = runner.machine!.activity;
  for (const group of runner.log.fold.moving) {
    if (group.dead.count === 0 || directory.runtime.steadyNow < (moves.get(group)?.resumeAt ?? 0)) continue;
    moves.set(group, { ...moves.get(group), resumeAt: Number.POSITIVE_INFINITY });
    const unfit: string[] = [];
    // Each sweep reads the unfit letters again, so many of them make the pause longer.
    const end = (reason = unfit[0]) =>
      moves.set(group, { reason, resumeAt: reason ? directory.runtime.steadyNow + retryMs + unfit.length : 0 });
    sweep(directory, runner, group, unfit).then(end, ({ code }) => end(code ?? 'internal'));
  }
}

/** Moves a group's letters, and returns the refusal that ended this. `unfit` gets refusals that hold up no others. */
async function sweep(directory: Directory, runner: QueueRunner, group: DeliveryGroup, unfit: string[]) {
  // Later deaths wait for the next sweep. They could overtake a letter of their key that died behind the page.
  const begun = runner.log.highWatermark;
  const letters: Exception[] = [];
  let refused: string | undefined;
  const sendInOrder = async (ofOneKey: readonly BrowsedRow[]) => {
    for (const row of ofOneKey) {
      const letter = group.dead.get(row.offset);
      if (refused !== undefined || letter === undefined || letter.at >= begun) continue;
      const code = await sendCopy(directory, runner.partition, group.id, { ...row, ...letter });
      if (code === '') letters.push(letter);
      else if (code === 'too_many_headers' || code === 'payload_too_large') unfit.push(code);
      else refused = code;
    }
  };
  for (let from: number | undefined = 0; from !== undefined && refused === undefined; ) {
    // A right may have ended through another node.
    await directory.catchUp();
    const page: PageOf<BrowsedRow> = await directory.runtime.query(runner, { ...browsing, group: group.id, from });
    requireJournalCapacity(directory.runtime);
    const byKey = Map.groupBy(page.rows, (row) => messageOfRow(runner.partition, row).key || row.offset);
    await Promise.all(Array.from(byKey.values(), sendInOrder));
    expectReply('done', await runner.request({ type: 'dropMoved', group: group.id, letters: letters.splice(0) }));
    from = page.next;
  }
  return refused;
}

/** Sends the copy of a letter, and returns the reason if that fails. `at` tells one death of a message from the next. */
async function sendCopy(directory: Directory, partition: number, group: number, row: BrowsedRow & Exception) {
  const record = directory.catalog.groupById(group);
  const target = record ? deadTargetOf(directory.catalog, record, directory.runtime.now) : 'queue_not_found';
  if (typeof target === 'string') return target;
  const { id, address, options, headers: own, payload, contentType, key } = messageOfRow(partition, row);
  const { reason, error, attempts, at } = row;
  const facts = Object.entries({ [record!.kind]: record!.name, id, address, reason, error, attempts: `${attempts}` });
  const added = facts.flatMap(([fact, value]) => (value ? { name: deadHeaderPrefix + fact, value } : []));
  const headers = [...own.filter(({ name }) => !name.startsWith(deadHeaderPrefix)), ...added];
  if (headersFault(headers)) return 'too_many_headers';
  const copy = { ...options, payload, contentType, key, headers, queue: target.name, dueAt: 0, sequence: 0 };
  const message = toEntry(copy, { stream: target.id, address: '', isPrivate: false }, record!.owner);
  // No user name has a `$`, so no sender can use up this key.
  const producer = { id: `$dead/${group}/${id}/${at}`, oneShot: true, fingerprint: 0 };
  const request = { type: 'publish', messages: [{ message, sequence: 0 }], producer } as const;
  return refusalIn(await directory.ports.ofQueue(target).request(request));
}
