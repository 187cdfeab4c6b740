// Moves dead letters to the queues that `deadTo` names, for the partitions that this node leads. It
// sends a copy, and then deletes the letter. The copy has an idempotency key, so the next leader
// can repeat both steps.
//
// The entry that deletes a letter keeps the copy. After a restore the target may be older than the
// source, so the copies in the source's history are sent again. The target recognises those that it
// has by their keys.
import { sqsIdOf, toMessageUuid } from '../../../proto/log/message-uuid.ts';
import { Entry, type IMovedLetter } from '../../../proto/log/protobuf-types.ts';
import { deadHeaderPrefix } from '../../../proto/options.ts';
import { deadTargetOf } from '../../core/catalog/access/dead-letter-permissions.ts';
import { jobOriginOf } from '../../core/dedup/keep-id-across-moves.ts';
import {
  moveKeyPrefix,
  mustMoveAgain,
  needsDeadTo,
} from '../../core/groups/dead-letter-move-rules.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import type { StateRow } from '../../core/groups/message-state-table.ts';
import { historyStartOf } from '../../core/log/history-start.ts';
import type { CopiedLetter } from '../../core/partition/input-and-effect-types.ts';
import { formatMessageId } from '../../core/routing/message-id.ts';
import type { QueueRunner } from '../../runtime/partition/partition-runner.ts';
import type { BrowsedRow, PageOf } from '../../runtime/queries/partition-query-types.ts';
import { readNonMessages, TimeSlicer } from '../../runtime/queries/time-sliced-reader.ts';
import { requireJournalCapacity } from '../../runtime/store/group-commit-journal.ts';
import type { CatalogService } from '../catalog-service.ts';
import { checkDeadLetterTargets } from '../diagnosis/detect-emptied-targets.ts';
import { headersProblem } from '../input-checks.ts';
import { messageOfRow, storedMessage } from '../messages/read-messages.ts';
import { toEntry } from '../messages/send-messages.ts';
import { expectReply } from '../partition-ports.ts';

const browsing = {
  type: 'browse',
  state: 'dead',
  until: { rows: 200, looks: 200, bytes: 256 * 1024 },
} as const;
const retryMs = 1_000;

/** Starts the moves that are due in a partition. */
export function moveDeadLetters(catalog: CatalogService, runner: QueueRunner): void {
  // New letters wait for the earlier ones. Their move would hide from the next leader that those
  // are due.
  if (mustMoveAgain(runner.log)) {
    startMovingAgain(catalog, runner);
  } else {
    startSweeps(catalog, runner);
  }
  checkDeadLetterTargets(catalog, runner);
}

/**
 * Starts a sweep for each group that has dead letters to move, unless one runs or has just failed.
 */
function startSweeps(catalog: CatalogService, runner: QueueRunner): void {
  const machine = runner.machine!;
  const { moves, movesAgain } = machine.activity;
  movesAgain.reason = undefined;
  for (const group of runner.log.state.moving) {
    if (!needsDeadTo(group) || catalog.runtime.steadyNow < (moves.get(group)?.resumeAt ?? 0)) {
      continue;
    }
    if (group.dead.count === 0) {
      moves.set(group, { reason: stopReasonOf(catalog, group), resumeAt: 0 });
      continue;
    }
    moves.set(group, { ...moves.get(group), resumeAt: Number.POSITIVE_INFINITY });
    const unfit: string[] = [];
    // Each sweep reads the unfit letters again, so many of them make the interval longer.
    const end = (reason = unfit[0]) =>
      moves.set(group, {
        reason,
        resumeAt: reason ? catalog.runtime.steadyNow + retryMs + unfit.length : 0,
      });
    sweep(catalog, runner, group, unfit)
      .finally(() => machine.endCopies(group))
      .then(end, ({ code }) => end(code ?? 'internal'));
  }
}

/** The reason why a group's `deadTo` is stopped, if a permission or the target is missing. */
function stopReasonOf(
  { state, runtime }: CatalogService,
  { id }: DeliveryGroup,
): string | undefined {
  const record = state.groupById(id);
  const target = record ? deadTargetOf(state, record, runtime.now) : 'queue_not_found';
  return typeof target === 'string' ? target : undefined;
}

/**
 * Moves a group's letters, and returns the refusal that ended this. `unfit` gets refusals that hold
 * up no others.
 */
async function sweep(
  catalog: CatalogService,
  runner: QueueRunner,
  group: DeliveryGroup,
  unfit: string[],
) {
  const { machine, partition } = runner;
  // Later deaths wait for the next sweep. They could overtake a letter of their key that died
  // behind the page.
  const begun = runner.log.highWatermark;
  const letters: CopiedLetter[] = [];
  let refused: string | undefined;
  // A letter can be acked late until its copy begins. `copyLetter` begins none while the option is
  // stopped.
  const mayCopy = (letter: StateRow) =>
    letter.at < begun && (stopReasonOf(catalog, group) || machine!.beginCopy(group, letter));
  const sendInOrder = async (ofOneKey: readonly BrowsedRow[]) => {
    for (const row of ofOneKey) {
      const letter = group.dead.get(row.offset);
      if (refused !== undefined || letter === undefined || !mayCopy(letter)) {
        continue;
      }
      const sent = await copyLetter(catalog, partition, group.id, { ...row, ...letter });
      if (typeof sent !== 'string') {
        letters.push(sent);
      } else if (sent === 'too_many_headers' || sent === 'payload_too_large') {
        unfit.push(sent);
      } else {
        refused = sent;
      }
    }
  };
  for (let from: number | undefined = 0; from !== undefined && refused === undefined;) {
    // A permission may have ended through another node.
    await catalog.catchUp();
    const page: PageOf<BrowsedRow> = await catalog.runtime.query(runner, {
      ...browsing,
      group: group.id,
      from,
    });
    requireJournalCapacity(catalog.runtime);
    const byKey = Map.groupBy(page.rows, (row) => messageOfRow(partition, row).key || row.offset);
    await Promise.all(Array.from(byKey.values(), sendInOrder));
    // In a later term, the log may have other letters at these offsets.
    if (runner.machine !== machine) {
      break;
    }
    expectReply(
      'done',
      await runner.request({ type: 'dropMoved', group: group.id, letters: letters.splice(0) }),
    );
    from = page.next;
  }
  return refused;
}

/**
 * Copies a letter to its target, or returns the reason why that fails. `at` tells one death from
 * the next.
 */
async function copyLetter(
  catalog: CatalogService,
  partition: number,
  group: number,
  row: BrowsedRow & StateRow,
) {
  const record = catalog.state.groupById(group);
  const target = record
    ? deadTargetOf(catalog.state, record, catalog.runtime.now)
    : 'queue_not_found';
  if (typeof target === 'string') {
    return target;
  }
  const entry = Entry.decode(row.bytes);
  const letter = storedMessage(partition, row.offset, entry);
  const { id, mark, address, options, headers: own, payload, contentType, key } = letter;
  const { offset, size, reason, error, attempts, at } = row;
  const facts = Object.entries({
    [record!.kind]: record!.name,
    id,
    address,
    reason,
    error,
    attempts: `${attempts}`,
  });
  const added = facts.flatMap(([fact, value]) =>
    value ? { name: deadHeaderPrefix + fact, value } : [],
  );
  const headers = [...own.filter(({ name }) => !name.startsWith(deadHeaderPrefix)), ...added];
  if (headersProblem(headers)) {
    return 'too_many_headers';
  }
  const outgoing = {
    ...options,
    payload,
    contentType,
    key,
    headers,
    queue: target.name,
    dueAt: 0,
    sequence: 0,
  };
  const copy = toEntry(
    outgoing,
    { stream: target.id, address: '', isPrivate: false },
    record!.owner,
  );
  copy.producer = `${moveKeyPrefix}${group}/${mark ? toMessageUuid(id, mark) : id}/${at}`;
  if (mark) {
    copy.origin = sqsIdOf(letter);
  }
  copy.job = jobOriginOf(record!, { message: entry.message!, offset, sentAt: letter.publishedAt });
  const sent = await sendCopy(catalog, { offset, queue: target.name, copy });
  return typeof sent === 'string' ? sent : { offset, size, at, moved: sent };
}

/**
 * Sends the copy of a letter. Returns the letter with the id of its copy, or the code of the
 * refusal.
 */
async function sendCopy(
  { ports }: CatalogService,
  letter: IMovedLetter,
  passesQuota = false,
): Promise<IMovedLetter | string> {
  const message = letter.copy!;
  const port = ports.ofName(letter.queue!);
  const producer = { id: message.producer!, oneShot: true, fingerprint: 0 };
  const reply = await port.request({
    type: 'publish',
    messages: [{ message, sequence: 0, passesQuota }],
    producer,
  });
  const outcome = reply.type === 'refused' ? reply : expectReply('published', reply).outcomes[0]!;
  return 'refused' in outcome
    ? outcome.refused
    : { ...letter, id: formatMessageId(port.partition, outcome.offset) };
}

function startMovingAgain(catalog: CatalogService, runner: QueueRunner): void {
  const { movesAgain } = runner.machine!.activity;
  if (catalog.runtime.steadyNow < movesAgain.resumeAt) {
    return;
  }
  movesAgain.resumeAt = Number.POSITIVE_INFINITY;
  const end = (reason: string | undefined) => {
    movesAgain.reason = reason;
    movesAgain.resumeAt = catalog.runtime.steadyNow + retryMs;
  };
  moveAgain(catalog, runner).then(end, ({ code }) => end(code ?? 'internal'));
}

/** Sends the copies in a partition's history again, and returns the refusal that ended this. */
async function moveAgain(
  catalog: CatalogService,
  runner: QueueRunner,
): Promise<string | undefined> {
  const { machine, partition, log } = runner;
  const { storage, events } = catalog.runtime;
  const { movesAgain } = machine!.activity;
  const from = Math.max(movesAgain.from, historyStartOf(log));
  const history = readNonMessages(
    { partition, storage, timeSlicer: new TimeSlicer() },
    from,
    log.state.lastMove + 1,
  );
  for await (const { offset, entry } of history) {
    if (runner.machine !== machine) {
      break;
    }
    movesAgain.from = offset;
    const refusal = await sendAgain(catalog, entry.settled?.moved ?? []);
    if (refusal === undefined) {
      continue;
    }
    // Partitions begin to serve one by one. Another event reports one that stays unavailable.
    const isNews =
      refusal.reason !== movesAgain.reason && refusal.reason !== 'partition_unavailable';
    if (isNews) {
      events.record('moved_letters_wait', refusal);
    }
    return refusal.reason;
  }
  if (runner.machine === machine) {
    expectReply('done', await runner.request({ type: 'movedAgain' }));
  }
  return undefined;
}

/**
 * Sends copies again, those of one key in order. A deleted target took its letters with it, and
 * gets none.
 */
async function sendAgain(catalog: CatalogService, letters: readonly IMovedLetter[]) {
  let refusal: { readonly name: string; readonly reason: string } | undefined;
  const sendInOrder = async (ofOneKey: readonly IMovedLetter[]) => {
    for (const letter of ofOneKey) {
      if (refusal !== undefined) {
        return;
      }
      // The target had accepted this copy. A wait for its quota would hold up all moves of the
      // partition.
      const sent = await sendCopy(catalog, letter, true);
      if (typeof sent === 'string' && sent !== 'queue_not_found') {
        refusal = { name: letter.queue!, reason: sent };
      }
    }
  };
  const byKey = Map.groupBy(letters, ({ copy, offset }) => copy!.key || offset);
  await Promise.all(Array.from(byKey.values(), sendInOrder));
  return refusal;
}
