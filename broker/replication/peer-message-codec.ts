import type { ILeaderEpochStart, IPartitionMessage, IRowBatch } from '../../proto/peer-messages.ts';
import type { LeaderEpochStart } from '../core/log/epoch-history.ts';
import type { RowBatch } from '../core/log/row-batch.ts';
import type { PeerMessage } from '../core/replica/peer-message.ts';
import { Malformed, numberOf, numbersOf } from './malformed.ts';

/** One message of the stream, with its partition, as the encoder wants it. Nothing is copied: the names are the same. */
export function toPartitionMessage(partition: number, message: PeerMessage): IPartitionMessage {
  switch (message.type) {
    case 'append':
      // Arrays are only read.
      return { partition, append: message.append as NonNullable<IPartitionMessage['append']> };
    case 'hello':
      return { partition, hello: { ...message, starts: [...message.starts] } };
    default:
      return { partition, [message.type]: message };
  }
}

type Fields<T extends PeerMessage['type']> = NonNullable<IPartitionMessage[T]>;
type Decoders = { readonly [T in PeerMessage['type']]: (fields: Fields<T>) => Extract<PeerMessage, { type: T }> };

const decoders: Decoders = {
  append: ({ leaderEpoch, base, previousEpoch, batches, highWatermark }) => ({
    type: 'append',
    append: {
      leaderEpoch: numberOf(leaderEpoch),
      base: numberOf(base),
      previousEpoch: numberOf(previousEpoch),
      batches: (batches ?? []).map(toRowBatch),
      highWatermark: numberOf(highWatermark),
    },
  }),
  acked: ({ leaderEpoch, storageId, incarnation, end }) => ({
    type: 'acked',
    leaderEpoch: numberOf(leaderEpoch),
    storageId: storageId ?? '',
    incarnation: incarnation ?? '',
    end: numberOf(end),
  }),
  confirm: ({ leaderEpoch, round }) => ({
    type: 'confirm',
    leaderEpoch: numberOf(leaderEpoch),
    round: numberOf(round),
  }),
  confirmed: ({ leaderEpoch, round, storageId }) => ({
    type: 'confirmed',
    leaderEpoch: numberOf(leaderEpoch),
    round: numberOf(round),
    storageId: storageId ?? '',
  }),
  hello: ({ attempt, leaderEpoch, storageId, incarnation, end, starts }) => ({
    type: 'hello',
    attempt: attempt ?? '',
    leaderEpoch: numberOf(leaderEpoch),
    storageId: storageId ?? '',
    incarnation: incarnation ?? '',
    end: numberOf(end),
    starts: toStarts(starts),
  }),
  matched: ({ attempt, leaderEpoch, end }) => ({
    type: 'matched',
    attempt: attempt ?? '',
    leaderEpoch: numberOf(leaderEpoch),
    end: numberOf(end),
  }),
  tooFarBehind: ({ attempt, leaderEpoch }) => ({
    type: 'tooFarBehind',
    attempt: attempt ?? '',
    leaderEpoch: numberOf(leaderEpoch),
  }),
  lostData: ({ attempt, leaderEpoch, storageId }) => ({
    type: 'lostData',
    attempt: attempt ?? '',
    leaderEpoch: numberOf(leaderEpoch),
    storageId: storageId ?? '',
  }),
  fenced: ({ leaderEpoch }) => ({ type: 'fenced', leaderEpoch: numberOf(leaderEpoch) }),
};

/** The most frequent first. */
const types = Object.keys(decoders) as PeerMessage['type'][];

/** Bytes of entries are views of what was decoded. */
export function toPeerMessage(message: IPartitionMessage): PeerMessage {
  for (const type of types) {
    const fields = message[type];
    if (fields !== null && fields !== undefined) return decodeAs(type, fields);
  }
  throw new Malformed('A message between replicas of a kind that is not known.');
}

function decodeAs<T extends PeerMessage['type']>(type: T, fields: unknown): PeerMessage {
  return decoders[type](fields as Fields<T>);
}

function toRowBatch({ baseOffset, leaderEpoch, streams, entries, crcs }: IRowBatch): RowBatch {
  const rows = entries ?? [];
  if (streams?.length !== rows.length || crcs?.length !== rows.length) {
    throw new Malformed('The columns of a batch are not equally long.');
  }
  return {
    baseOffset: numberOf(baseOffset),
    leaderEpoch: numberOf(leaderEpoch),
    streams: numbersOf(streams),
    entries: rows,
    crcs,
  };
}

export function toStarts(starts: readonly ILeaderEpochStart[] | null | undefined): LeaderEpochStart[] {
  return (starts ?? []).map(({ leaderEpoch, startOffset }) => ({
    leaderEpoch: numberOf(leaderEpoch),
    startOffset: numberOf(startOffset),
  }));
}
