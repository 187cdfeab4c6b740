// Stores copies of a queue's messages in another queue, for `queue move`. A node makes the copies,
// because a unique job has fields that no client sees (broker/core/dedup/keep-id-across-moves.ts).

import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { CopyRequest } from '../../../proto/http/messages.ts';
import { limits } from '../../../proto/limits.ts';
import { toMessageUuid } from '../../../proto/log/message-uuid.ts';
import { hashText } from '../../../proto/log/partition-hash.ts';
import { Entry, type IJobOrigin, type IMessage } from '../../../proto/log/protobuf-types.ts';
import { copyHeadersOf, copyIdOf } from '../../../proto/shared/moved-message-fields.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import type { QueueRecord } from '../../core/catalog/catalog-record.ts';
import {
  asUncorrected,
  copyKeyPrefix,
  jobOriginOf,
} from '../../core/dedup/keep-id-across-moves.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import { isRefusedForNow } from '../../core/partition/publish/publish-handler.ts';
import { parseMessageId } from '../../core/routing/message-id.ts';
import { requireJournalCapacity } from '../../runtime/store/group-commit-journal.ts';
import type { CatalogService } from '../catalog-service.ts';
import { checkFields, invalidField } from '../input-checks.ts';
import { expectReply, type PartitionPort } from '../partition-ports.ts';
import { isSameAccount } from './message-ownership.ts';
import type { SendResult } from './message-types.ts';
import { storedMessage } from './read-messages.ts';
import { refusal, resultOf, toEntry } from './send-messages.ts';

export type CopyResult = SendResult & { readonly withoutId?: true };

interface Move {
  readonly catalog: CatalogService;
  readonly actor: Actor;
  readonly source: QueueRecord;
  readonly sourcePort: PartitionPort;
  readonly to: string;
}

const ended = refusal('message_gone', 'The queue has no unfinished message with this id.');
/** The outcomes of messages whose leader has stepped down before their commit. */
const ofLeaderChange: readonly ErrorCode[] = ['partition_unavailable', 'outcome_unknown'];

/** Returns one result for each id, in their order. Repeating the call stores nothing twice. */
export async function copyMessages(
  catalog: CatalogService,
  actor: Actor,
  from: string,
  request: CopyRequest,
): Promise<CopyResult[]> {
  const { to, ids } = checkFields(CopyRequest, request);
  if (to === from) {
    throw invalidField('to', 'must be another queue');
  }

  const source = await catalog.retryIfOutdated(() => catalog.find(actor, 'receive', 'queue', from));
  await catalog.retryIfOutdated(() => catalog.find(actor, 'send', 'queue', to));

  const sourcePort = catalog.ports.ofQueue(source);
  const positions = ids.map(parseMessageId);
  const isOfSource = ({ partition }: { partition: number }) => partition === sourcePort.partition;
  const offsets = positions.filter(isOfSource).map(({ offset }) => offset);

  const results = await copyAll({ catalog, actor, source, sourcePort, to }, offsets);
  return positions.map(
    (position) => (isOfSource(position) && results.get(position.offset)) || ended,
  );
}

/** Copies messages page by page, oldest first. Returns the results by offset. */
async function copyAll(move: Move, offsets: readonly number[]): Promise<Map<number, CopyResult>> {
  const { catalog, actor, source, sourcePort } = move;
  const results = new Map<number, CopyResult>();

  let left = offsets;
  while (left.length > 0) {
    requireJournalCapacity(catalog.runtime);
    catalog.runtime.memory.mustHaveRoom(actor.user, 'send');

    const query = { type: 'unfinished', group: source.id, offsets: left } as const;
    const { rows, next = Number.POSITIVE_INFINITY } = await sourcePort.query(query);
    const stored = rows.length > 0 ? await storeCopies(move, rows) : [];
    for (const [at, { offset }] of rows.entries()) {
      results.set(offset, stored[at]!);
    }
    left = left.filter((offset) => offset >= next);
  }
  return results;
}

/** Stores the copies of one page. Throws a refusal that passes, so that the client retries. */
function storeCopies(move: Move, rows: readonly ReadRow[]): Promise<CopyResult[]> {
  const { catalog, actor, to } = move;
  return catalog.use(actor, 'send', 'queue', to, async ({ record: target }) => {
    const port = catalog.ports.ofQueue(target);
    const messages = rows.map((row) => ({ message: copyOf(move, target, row), sequence: 0 }));
    const reply = await port.request({ type: 'publish', messages, producer: undefined });
    const { outcomes, copies } = expectReply('published', reply);

    return outcomes.map((outcome) => {
      if (
        'refused' in outcome &&
        (isRefusedForNow(outcome) || ofLeaderChange.includes(outcome.refused))
      ) {
        const { refused, detail } = outcome;
        throw new BrokerError(refused, detail === undefined ? {} : { detail });
      }
      const result = resultOf(port.partition, outcome, copies);
      return 'withoutId' in outcome ? { ...result, withoutId: true } : result;
    });
  });
}

function copyOf(move: Move, target: QueueRecord, { offset, bytes }: ReadRow): IMessage {
  const { actor, source, sourcePort } = move;
  const entry = Entry.decode(bytes);
  const original = storedMessage(sourcePort.partition, offset, entry);
  const { id, mark, publishedAt, payload, contentType, key } = original;

  const outgoing = {
    ...original.options,
    payload,
    contentType,
    key,
    headers: copyHeadersOf(original.headers, target.name),
    dedupId: copyIdOf(id, new Date(publishedAt).toISOString(), mark !== undefined),
    queue: target.name,
    dueAt: 0,
    sequence: 0,
  };
  const copy = toEntry(outgoing, { stream: target.id, address: '', isPrivate: false }, actor.user);
  copy.tokenHash = actor.token ? hashText(actor.token.id) : null;

  const job = jobOriginOf(source, { message: entry.message!, offset, sentAt: publishedAt });
  copy.job = job?.queue === target.name ? asReturning(move, target, job) : job;

  if (needsKey(target)) {
    copy.producer = `${copyKeyPrefix}${target.id}/${mark ? toMessageUuid(id, mark) : id}`;
    copy.oneShot = true;
  }
  return copy;
}

/**
 * Whether the dedup id of a copy may be forgotten before its move is repeated. Other copies get no
 * key, because each checkpoint of a partition rewrites all of its keys.
 */
const needsKey = ({ options }: QueueRecord): boolean =>
  Boolean(options.dedupUntil) || options.dedupWindowMs < limits.dedupWindowMsDefault;

/** The field `job` of a copy that returns to its job's own queue. */
function asReturning({ catalog, actor }: Move, target: QueueRecord, job: IJobOrigin): IJobOrigin {
  // A new user with the name of a deleted sender must not get the job.
  const sent = { stream: target.id, sender: job.owner ?? '', sentAt: job.sentAt ?? 0 };
  const owner = isSameAccount(catalog.state, sent) ? sent.sender : '';
  const returning = { ...job, owner };

  const mayReplace = owner === actor.user || may(actor, 'deleteMessage', target);
  return mayReplace ? asUncorrected(returning) : returning;
}
