import protobuf from 'protobufjs/minimal.js';
import { encodeWithSharedWriter } from '../../proto/log/encode-entries.ts';
import { encodeFields, protobufField } from '../../proto/log/encode-nested.ts';
import type { PeerConnectivity } from '../core/cluster/connectivity/connectivity-view.ts';
import type { PeerHealth } from '../core/cluster/node-health/stall-and-flap-detector.ts';
import type { AppendRequest, PeerMessage } from '../core/cluster/replica/peer-message.ts';
import type { StoreLatency } from '../core/cluster/replica/slow-store-detector.ts';
import type { RowBatch } from '../core/log/columnar-entry-batch.ts';
import type { ReportedClocks } from '../runtime/time/compare-clocks.ts';
import { decodeOrThrow, Malformed, numberOf, scalarsOf } from './decode-checks.ts';
import {
  AppendMessage,
  Frame,
  type IHeartbeat,
  type IPartitionMessage,
  type IRowBatch,
  Part,
  PartitionMessage,
  RowBatchMessage,
} from './peer-messages.ts';

/**
 * The content of a heartbeat between nodes: the sender's clocks, free disk space and connectivity.
 */
export interface Vitals extends ReportedClocks {
  /** Free space in the store of the node that sent the heartbeat. */
  readonly freeBytes: number | undefined;
  readonly reach: PeerConnectivity;
  readonly pace?: StoreLatency | undefined;
  readonly health: PeerHealth;
  /** Whether the heartbeat's sender is in the middle of receiving a long frame. */
  readonly isReceiving?: boolean | undefined;
}

/** The numbers in peer.proto of the fields that enclose log entries. */
const fields = { messages: 1, append: 6, batches: 4, entries: 4, part: 3, partBytes: 1 } as const;

/**
 * Encodes a replication message as a frame. Concatenated frames decode as one frame with all their
 * messages.
 */
export function encodeMessage(partition: number, message: PeerMessage): Uint8Array {
  if (message.type === 'append' && message.append.batches.length > 0) {
    return encodeAppend(partition, message.append);
  }

  const frame = { messages: [toPartitionMessage(partition, message)] };
  return encodeWithSharedWriter((writer) => Frame.encode(frame, writer));
}

/** Encodes a frame with log entries, and copies each entry only once. */
function encodeAppend(partition: number, { batches, ...positions }: AppendRequest): Uint8Array {
  const positionBytes = encodeWithSharedWriter((writer) => AppendMessage.encode(positions, writer));
  const append = protobufField(fields.append, [positionBytes, ...batches.map(toBatchField)]);

  const partitionBytes = encodeWithSharedWriter((writer) =>
    PartitionMessage.encode({ partition }, writer),
  );
  return encodeFields([protobufField(fields.messages, [partitionBytes, append])]);
}

function toBatchField({ entries, ...columns }: RowBatch) {
  // The cast is safe: the encoder only reads the arrays.
  const columnBytes = encodeWithSharedWriter((writer) =>
    RowBatchMessage.encode(columns as IRowBatch, writer),
  );
  const entryFields = entries.map((entry) => protobufField(fields.entries, [entry]));
  return protobufField(fields.batches, [columnBytes, ...entryFields]);
}

export function encodeHeartbeat(vitals: Vitals): Uint8Array {
  // The cast is safe: the encoder only reads the arrays, and skips undefined fields.
  return Frame.encode({ heartbeat: vitals as IHeartbeat }).finish();
}

/** Splits a long frame into frames that carry at most `bytesMax` of it each. */
export function* encodeParts(frame: Uint8Array, bytesMax: number): Generator<Uint8Array> {
  for (const { bytes, isLast } of partsOf(frame, bytesMax)) {
    const flagBytes = encodeWithSharedWriter((writer) => Part.encode({ isLast }, writer));
    yield encodeFields([
      protobufField(fields.part, [protobufField(fields.partBytes, [bytes]), flagBytes]),
    ]);
  }
}

/**
 * Splits bytes into parts of at most `bytesMax`, without copying. `PartJoiner` reassembles them.
 */
export function* partsOf(whole: Uint8Array, bytesMax: number) {
  for (let from = 0; from < whole.length; from += bytesMax) {
    yield { bytes: whole.subarray(from, from + bytesMax), isLast: from + bytesMax >= whole.length };
  }
}

/**
 * Decodes a frame of the replication stream, or throws `Malformed`. Its log entries share memory
 * with `bytes`.
 */
export function decodeFrame(bytes: Uint8Array) {
  return decodeOrThrow(() => {
    const reader = protobuf.Reader.create(bytes);
    reader.discardUnknown = true;
    const { messages, heartbeat, part } = Frame.decode(reader);
    return {
      messages: (messages ?? []).map((message) => ({
        partition: numberOf(message.partition),
        message: toPeerMessage(message),
      })),
      heartbeat: heartbeat ? toVitals(heartbeat) : undefined,
      part: part
        ? { bytes: part.bytes ?? new Uint8Array(), isLast: part.isLast ?? false }
        : undefined,
    };
  });
}

function toVitals(heartbeat: IHeartbeat): Vitals {
  const { reach, pace, isReceiving, isConfirmed, isDisputed } = heartbeat;
  const { clock = 0, machineClock = clock, freeBytes }: Partial<Vitals> = scalarsOf(heartbeat);
  return {
    clock,
    machineClock,
    ...(isConfirmed && { isConfirmed }),
    ...(isDisputed && { isDisputed }),
    freeBytes,
    reach: toReach(reach ?? {}),
    ...(pace && { pace: { syncMs: numberOf(pace.syncMs), isSlow: pace.isSlow ?? false } }),
    ...(isReceiving && { isReceiving }),
    health: toHealth(heartbeat.health ?? {}),
  };
}

function toHealth({ runningMs, problems }: NonNullable<IHeartbeat['health']>): PeerHealth {
  return { runningMs: numberOf(runningMs), problems: (problems ?? []).map(scalarsOf) };
}

function toReach({
  catalogEnd,
  heard,
  uncallable,
}: NonNullable<IHeartbeat['reach']>): PeerConnectivity {
  return { catalogEnd: numberOf(catalogEnd), heard: heard ?? [], uncallable: uncallable ?? [] };
}

/** Reassembles a message that was sent in parts. */
export class PartJoiner {
  readonly #bytesMax: number;
  readonly #parts: Uint8Array[] = [];
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Whether some parts of a message have arrived, but not the last. */
  get isJoining(): boolean {
    return this.#parts.length > 0;
  }

  /**
   * Buffers the next part of a split message, and returns the whole message after the last part.
   * Throws `Malformed` if the message grows too large.
   */
  add(part: Uint8Array, isLast: boolean): Uint8Array | undefined {
    this.#bytes += part.length;
    if (this.#bytes > this.#bytesMax) {
      throw new Malformed(`A message sent in parts is longer than ${this.#bytesMax} bytes.`);
    }
    this.#parts.push(part);
    if (!isLast) {
      return undefined;
    }
    const parts = this.#parts.splice(0);
    this.#bytes = 0;
    return parts.length === 1 ? parts[0] : Buffer.concat(parts);
  }
}

/** Converts a replication message to its protobuf form, without copying its log entries. */
function toPartitionMessage(partition: number, message: PeerMessage): IPartitionMessage {
  switch (message.type) {
    case 'append':
      // The cast is safe: the encoder only reads the arrays.
      return { partition, append: message.append as NonNullable<IPartitionMessage['append']> };
    case 'hello':
      return { partition, hello: { ...message, starts: [...message.starts] } };
    default:
      return { partition, [message.type]: message };
  }
}

/** The replication message types that hold only numbers and strings, the most frequent first. */
const flatTypes = [
  'acked',
  'confirm',
  'confirmed',
  'matched',
  'tooFarBehind',
  'lostData',
  'fenced',
] as const;

/**
 * Converts a replication message from its protobuf form. Its log entries share memory with the
 * received bytes.
 */
function toPeerMessage(message: IPartitionMessage): PeerMessage {
  const { append, hello } = message;
  if (append) {
    return {
      type: 'append',
      append: { ...scalarsOf(append), batches: (append.batches ?? []).map(toRowBatch) },
    };
  }
  if (hello) {
    return {
      type: 'hello',
      ...scalarsOf(hello),
      committed: numberOf(hello.committed),
      starts: (hello.starts ?? []).map(scalarsOf),
      ...(hello.cancelled && { cancelled: scalarsOf(hello.cancelled) }),
    };
  }
  const type = flatTypes.find((known) => message[known]);
  if (type === undefined) {
    throw new Malformed('Unknown kind of replication message.');
  }
  return { type, ...scalarsOf(message[type]!) } as PeerMessage;
}

function toRowBatch(batch: IRowBatch): RowBatch {
  const { streams, entries, crcs } = batch;
  const rows = entries ?? [];
  if (streams?.length !== rows.length || crcs?.length !== rows.length) {
    throw new Malformed('The columns of a batch are not equally long.');
  }
  return { ...scalarsOf(batch), streams: streams.map(numberOf), entries: rows, crcs };
}
