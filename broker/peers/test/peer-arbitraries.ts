import * as fc from 'fast-check';
import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { Message } from '../../../proto/log/protobuf-types.ts';
import type { PeerMessage } from '../../core/cluster/replica/peer-message.ts';
import type { RowBatch } from '../../core/log/columnar-entry-batch.ts';
import type {
  PublishMessage,
  RefusedOutcome,
  SettleAction,
} from '../../core/partition/input-and-effect-types.ts';
import type { PeerCall } from '../../runtime/membership/peer-network-types.ts';
import type { PeerReply } from '../../runtime/membership/peer-reply.ts';
import type { PartitionQuery } from '../../runtime/queries/partition-query-types.ts';
import type { SnapshotChunk } from '../../runtime/store/snapshot.ts';

/** Random offsets and counts, small and large. */
const natural = fc.oneof(fc.nat(300), fc.maxSafeNat());
const uint32 = fc.nat(0xffffffff);
const text = fc.string({ unit: 'grapheme', maxLength: 20 });
const bytes = fc.uint8Array({ maxLength: 64 });
const partition = fc.nat(1_000);
/** Like `fc.record`, but always with a prototype, as decoded objects have. */
const record = <T>(model: { [K in keyof T]: fc.Arbitrary<T[K]> }): fc.Arbitrary<T> =>
  fc.record(model, { noNullPrototype: true }) as fc.Arbitrary<T>;
const maybe = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined });
const of = <T extends string>(type: T) => fc.constant(type);

const rowBatch: fc.Arbitrary<RowBatch> = fc
  .array(record({ stream: natural, entry: bytes, crc: uint32 }), { maxLength: 5 })
  .chain((rows) =>
    record({
      baseOffset: natural,
      leaderEpoch: natural,
      streams: fc.constant(rows.map(({ stream }) => stream)),
      entries: fc.constant(rows.map(({ entry }) => entry)),
      crcs: fc.constant(rows.map(({ crc }) => crc)),
    }),
  );

const starts = fc.array(record({ leaderEpoch: natural, startOffset: natural }), { maxLength: 4 });
const responseFields = { attempt: text, leaderEpoch: natural };
const follower = { storageId: text, incarnation: text, end: natural };
const hello = { type: of('hello'), ...responseFields, ...follower, starts, committed: natural };
const acked = { type: of('acked'), leaderEpoch: natural, ...follower };

export const peerMessage: fc.Arbitrary<PeerMessage> = fc.oneof(
  record(hello),
  record({ ...hello, freeBytes: natural, storedBytes: natural }),
  record({
    ...hello,
    freedBytes: natural,
    cancelled: record({ freeBytes: natural, partitionBytes: natural }),
  }),
  record({ type: of('matched'), ...responseFields, end: natural }),
  record({
    type: of('tooFarBehind'),
    ...responseFields,
    differsFrom: natural,
    partitionBytes: natural,
  }),
  record({ type: of('lostData'), ...responseFields, storageId: text }),
  record({
    type: of('append'),
    append: record({
      leaderEpoch: natural,
      base: natural,
      previousEpoch: natural,
      batches: fc.array(rowBatch, { maxLength: 3 }),
      highWatermark: natural,
    }),
  }),
  record(acked),
  record({ ...acked, freeBytes: natural }),
  record({ type: of('fenced'), leaderEpoch: natural }),
  record({ type: of('confirm'), leaderEpoch: natural, round: natural }),
  record({ type: of('confirmed'), leaderEpoch: natural, round: natural, storageId: text }),
);

const claim = record({
  group: natural,
  offset: natural,
  from: natural,
  size: natural,
  attempt: natural,
  leaderEpoch: natural,
  nonce: natural,
});

const action: fc.Arbitrary<SettleAction> = fc.oneof(
  record({ kind: of('ack') }),
  record({ kind: of('ack'), result: record({ contentType: of('text/plain'), payload: bytes }) }),
  record({ kind: of('nack'), delayMs: natural, error: text }),
  record({ kind: of('nack'), delayMs: natural, error: text, hold: of('key') }),
  record({ kind: of('reject'), reason: text }),
  record({ kind: of('extend'), leaseMs: natural }),
  record({ kind: of('extend'), leaseMs: natural, progress: of('{"done":3}') }),
  record({ kind: of('release') }),
);

/** Random messages as they are after decoding: absent fields have their defaults. */
const message = record({
  stream: natural,
  payload: bytes,
  contentType: text,
  headers: fc.array(record({ name: text, value: text }), { maxLength: 2 }),
  key: text,
  dueAt: natural,
  address: text,
}).map((fields) => Message.decode(Message.encode(fields).finish()));

const publishMessage: fc.Arbitrary<PublishMessage> = record({
  message,
  sequence: natural,
  ttlMs: maybe(natural),
  replace: maybe(fc.constantFrom<'own' | 'any'>('own', 'any')),
  ownFrom: natural,
  maxDelayMs: natural,
  passesQuota: fc.boolean(),
  readsQueue: fc.boolean(),
}).map(({ ttlMs, replace, ownFrom, maxDelayMs, passesQuota, readsQueue, ...rest }) => ({
  ...rest,
  ...(ttlMs !== undefined && { ttlMs }),
  ...(replace && { replace }),
  ...(ownFrom && { ownFrom }),
  ...(maxDelayMs && { maxDelayMs }),
  ...(passesQuota && { passesQuota }),
  ...(readsQueue && { readsQueue }),
}));

const key = fc.oneof(natural, text);

export const plain = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: 'small' },
    fc.constantFrom(undefined, null, true, false),
    fc.double(),
    natural,
    fc.integer(),
    text,
    bytes,
    fc.array(tie('value'), { maxLength: 4 }),
    fc.dictionary(
      text.filter((key) => key !== '__proto__'),
      tie('value'),
      { maxKeys: 4, noNullPrototype: true },
    ),
    // The test's comparison would confuse keys that are deeply equal.
    fc.array(fc.tuple(key, tie('value')), { maxLength: 3 }).map((entries) => new Map(entries)),
    fc.array(key, { maxLength: 3 }).map((items) => new Set(items)),
  ),
})).value;

const request = fc.oneof(
  record({
    type: of('publish'),
    messages: fc.array(publishMessage, { maxLength: 3 }),
    producer: maybe(record({ id: text, oneShot: fc.boolean(), fingerprint: uint32 })),
  }),
  record({
    type: of('receive'),
    group: natural,
    max: uint32,
    waitMs: natural,
    leaseMs: maybe(natural),
    readyOnly: fc.constant(true),
    consumer: text,
    user: text,
    token: maybe(fc.string({ minLength: 1 })),
  }),
  record({
    type: of('settle'),
    group: natural,
    items: fc.constant([]),
    by: text,
    late: fc.constant(true),
    mayWait: fc.constant(true),
  }),
  record({
    type: of('settle'),
    group: natural,
    items: fc.constant([]),
    by: text,
    ignoresMaxAttempts: fc.constant(true),
  }),
  record({
    type: of('settle'),
    group: natural,
    items: fc.array(record({ claim: maybe(claim), action }), { maxLength: 4 }),
    by: text,
  }),
  record({ type: of('purgeTopic'), topic: natural, by: text }),
  record({ type: of('seal'), group: natural, definedAt: natural }),
  record({ type: of('handOver') }),
  record({ type: of('pollInboxes'), from: natural }),
  record({
    type: of('purge'),
    group: natural,
    scope: fc.constantFrom('waiting', 'dead', 'all'),
    by: text,
  }),
  record({
    type: of('retry'),
    group: natural,
    offsets: maybe(fc.array(natural)),
    delayed: fc.boolean(),
    by: text,
  }),
  record({ type: of('redrive'), group: natural, offsets: maybe(fc.array(natural)), by: text }),
  record({
    type: of('seek'),
    group: natural,
    from: natural,
    time: fc.double({ noNaN: true }),
    by: text,
  }),
  record({
    type: of('postpone'),
    group: natural,
    search: text,
    or: fc.array(text),
    whenIdle: fc.constant(true),
    maxLeased: natural,
    rate: text,
    partitions: natural,
    forMs: natural,
    by: text,
  }),
  record({ type: of('retryPostponed'), group: natural, by: text }),
  record({ type: of('endHolds'), group: natural }),
  record({
    type: of('deleteMessages'),
    group: natural,
    state: fc.constantFrom('ready', 'scheduled', 'retrying', 'postponed', 'dead'),
    messages: fc.array(record({ offset: natural, from: natural, size: natural })),
    by: text,
  }),
  record({ type: of('cancel'), group: natural, dedupId: text, by: text, ownFrom: maybe(natural) }),
  record({
    type: of('takeBack'),
    group: natural,
    offset: natural,
    attempt: maybe(natural),
    by: text,
  }),
  record({
    type: of('deleteMessage'),
    group: natural,
    offset: natural,
    from: natural,
    size: natural,
    by: text,
  }),
);

const query: fc.Arbitrary<PartitionQuery> = fc.oneof(
  record({
    type: fc.constantFrom('groups' as const, 'topics' as const, 'oldest' as const),
    ids: fc.array(natural),
  }),
  record({
    type: of('ranking'),
    by: fc.constantFrom('depth' as const, 'held' as const, 'rate' as const),
    order: fc.constantFrom('asc' as const, 'desc' as const),
    shownTo: record({ user: text, admin: fc.boolean() }),
    owner: maybe(text),
    prefix: text,
    match: maybe(text),
    from: fc.oneof(
      fc.constantFrom('first' as const, 'last' as const),
      record({ value: fc.double({ noNaN: true }), name: text }),
    ),
    before: natural,
    after: natural,
  }),
  record({ type: of('totals') }),
  record({
    type: of('topicPage'),
    topic: natural,
    since: fc.integer(),
    filter: maybe(text),
    from: natural,
    until: record({ rows: natural, looks: natural, bytes: natural }),
  }),
);

const log = record({ lastEpoch: natural, end: natural });
const report = record({
  at: fc.double({ noNaN: true }),
  unreachable: fc.array(text).map((nodes) => new Set(nodes)),
  logs: fc.array(fc.tuple(partition, log)).map((entries) => new Map(entries)),
  cannotCommit: fc.array(partition).map((partitions) => new Set(partitions)),
});

export const partitionRequest = record({
  type: of('request'),
  partition,
  input: request,
}) as fc.Arbitrary<PeerCall>;

export const peerCall = fc.oneof(
  partitionRequest,
  record({ type: of('query'), partition, query }),
  record({ type: of('catalogEnd') }),
  record({ type: of('emptyPartitions'), group: natural }),
  record({
    type: of('watch'),
    request: record({
      serial: natural,
      follows: natural,
      declined: fc.array(natural),
      groups: fc.array(
        record({
          group: natural,
          partitions: fc.array(partition),
          workers: fc.array(record({ user: text, consumer: text })),
        }),
      ),
    }),
  }),
  record({ type: of('releaseReplica'), partition, starts, committed: natural }),
  record({
    type: of('takeOver'),
    connections: fc.array(record({ name: text, from: text, at: natural })),
  }),
  record({ type: of('obey'), partition, catalogOffset: natural }),
  record({ type: of('report'), report }),
  record({ type: of('handOver'), partition, change: text }),
  record({ type: of('cancelHandOver'), partition, change: text }),
  record({ type: of('stopping') }),
  record({ type: of('describe') }),
  record({
    type: of('feed'),
    actor: record({ user: text, admin: fc.boolean() }),
    query: record({ queue: text, cursor: maybe(text), waitMs: natural }),
  }),
) as fc.Arbitrary<PeerCall>;

const refused: fc.Arbitrary<RefusedOutcome> = record({
  refused: fc.constantFrom<ErrorCode>('queue_full', 'stale_lease', 'outcome_unknown'),
  detail: maybe(text),
}).map(({ refused: code, detail }) =>
  detail === undefined ? { refused: code } : { refused: code, detail },
);

export const reply: fc.Arbitrary<PeerReply> = fc.oneof(
  record({
    type: of('published'),
    outcomes: fc.array(
      fc.oneof(
        refused,
        record({ offset: natural, duplicate: fc.boolean() }),
        record({
          offset: natural,
          duplicate: fc.constant(true),
          repeated: fc.constant(true as const),
        }),
      ),
    ),
    copies: fc.nat(9),
  }),
  record({
    type: of('settled'),
    outcomes: fc.array(
      fc.oneof(
        refused,
        record({
          outcome: fc.constantFrom('acked' as const, 'returned' as const, 'dead' as const),
        }),
        record({ outcome: of('extended'), leaseUntil: natural }),
        fc.constant({ refused: 'stale_lease', cancelled: false, acked: true } as const),
      ),
    ),
  }),
  record({ type: of('received'), grants: fc.constant([]), backlog: fc.nat(2) }),
  record({
    type: of('received'),
    grants: fc.array(
      record({
        lease: record({
          claim,
          consumer: text,
          user: text,
          isReturned: fc.boolean(),
          deadline: natural,
          settling: maybe(record({ action: text, entryOffset: natural })),
        }).map(({ claim: fields, ...rest }) => ({ ...fields, ...rest })),
        message: bytes,
        publishedAt: natural,
      }),
    ),
  }),
  record({ type: of('done'), count: natural }),
  record({ type: of('sought'), dropped: natural, again: natural, seeking: fc.boolean() }),
  record({
    type: of('refused'),
    refused: fc.constantFrom<ErrorCode>('topic_not_found', 'shutting_down'),
  }),
);

export const snapshotChunk: fc.Arbitrary<SnapshotChunk> = fc.oneof(
  record({
    type: of('checkpoint'),
    checkpoint: record({
      offset: natural,
      header: bytes,
      parts: fc.array(record({ group: natural, state: bytes })),
    }),
  }),
  record({
    type: of('blocks'),
    blocks: fc.array(
      record({
        group: natural,
        lane: uint32,
        from: natural,
        firstOffset: natural,
        lastOffset: natural,
        offsets: bytes,
      }),
    ),
  }),
  record({
    type: of('rows'),
    rows: fc.array(
      record({ offset: natural, leaderEpoch: natural, stream: natural, crc: uint32, bytes }),
    ),
  }),
  record({
    type: of('manifest'),
    manifest: record({
      floor: natural,
      end: natural,
      currentEpoch: natural,
      epochs: starts,
      retained: record({ rows: natural, bytes: natural, checksum: uint32 }),
    }),
  }),
);
