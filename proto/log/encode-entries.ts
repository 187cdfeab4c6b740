import protobuf from 'protobufjs/minimal.js';
import { encodeFields, protobufField } from './encode-nested.ts';
import { Entry, type IEntry, Message } from './protobuf-types.ts';

// The numbers of the field `message` of an entry, and of the field `payload` of a message.
const messageField = 3;
const payloadField = 2;
/**
 * The fields `group_defined`, with a webhook's secret and headers, and `dedup_rule`, with a key.
 */
const secretFields = [10, 39];
// The protobuf tags of the fields `timestamp` and `message` of an entry.
const timestampTag = 1 << 3;
const messageTag = (messageField << 3) | 2;
const slabBytes = 64 * 1024;
/** From this size on, the copies of a payload cost more than a buffer for each entry. */
export const ownBufferBytes = 32 * 1024;
/** The space around a payload for the other fields of its entry. Usual keys and headers fit. */
const marginBytes = { before: 64, after: 1024 };
/** The results of `copyWithMargins` around which no entry was written yet. */
const unusedMargins = new WeakSet<Uint8Array>();
let slab = Buffer.alloc(0);
let used = 0;

/**
 * Encodes log entries as protobuf. Small ones share a buffer. Keeping the results pins no unrelated
 * memory.
 */
export function encodeEntries(entries: readonly IEntry[]): Uint8Array[] {
  return entries.some(isLarge)
    ? entries.map(encodeAlone)
    : encodeEach(entries, encodeEntry, allocate);
}

function isLarge({ message }: IEntry): boolean {
  return (message?.payload?.length ?? 0) >= ownBufferBytes;
}

/**
 * Copies a large payload into the buffer that its entry will have. Encoding then only writes the
 * other fields around it. The payload's own bytes never change.
 */
export function copyWithMargins(payload: Uint8Array): Buffer {
  const { before, after } = marginBytes;
  const copy = Buffer.allocUnsafeSlow(before + payload.length + after).subarray(before, -after);
  copy.set(payload);
  unusedMargins.add(copy);
  return copy;
}

/** Returns the same bytes as `Entry.encode`, but copies a large payload at most once. */
function encodeAlone(entry: IEntry): Uint8Array {
  if (!isLarge(entry)) {
    return encodeWithSharedWriter((writer) => encodeEntry(entry, writer), allocate);
  }

  const { message, ...head } = entry;
  const { stream = 0, payload, ...rest } = message!;
  const tail = Message.encode(rest).finish();
  const messageFields = [
    Message.encode({ stream }).finish(),
    protobufField(payloadField, [payload!]),
    tail,
  ];
  return encodeFields(
    [Entry.encode(head).finish(), protobufField(messageField, messageFields)],
    (size) => takeMargins(payload!, size, tail.length) ?? allocate(size),
  );
}

/**
 * Returns the `size` bytes around a payload that end `tailBytes` after it, if its margins have the
 * space. Margins are used only once, because the first entry may still be read.
 */
function takeMargins(payload: Uint8Array, size: number, tailBytes: number): Buffer | undefined {
  const headBytes = size - payload.length - tailBytes;
  const fits = headBytes <= marginBytes.before && tailBytes <= marginBytes.after;
  if (!fits || !unusedMargins.delete(payload)) {
    return undefined;
  }
  return Buffer.from(payload.buffer, payload.byteOffset - headBytes, size);
}

/**
 * Writes the same bytes as `Entry.encode`. For a message, it does not look for the entry's other
 * kinds.
 */
function encodeEntry(entry: IEntry, writer: protobuf.Writer): void {
  const { timestamp, message } = entry;
  if (!message || !timestamp) {
    Entry.encode(entry, writer);
  } else {
    Message.encode(
      message,
      writer.uint32(timestampTag).uint64(timestamp).uint32(messageTag).fork(),
    ).ldelim();
  }
}

/**
 * Allocates from slabs that hold only entries, which are freed in order. With Node's shared pool,
 * each kept entry would pin unrelated data (measured: 2 KiB for an entry of 60 bytes).
 */
function allocate(size: number): Buffer {
  if (size > slabBytes / 4) {
    return Buffer.allocUnsafeSlow(size);
  }
  if (used + size > slab.length) {
    slab = Buffer.allocUnsafeSlow(slabBytes);
    used = 0;
  }
  used += size;
  return slab.subarray(used - size, used);
}

/**
 * The shared protobuf writer is discarded after encoding more than this, to free its large buffer.
 */
const keptBytesMax = 2 * 1024 * 1024;

type Allocate = (size: number) => Uint8Array;

let writer = protobuf.Writer.create();

/**
 * Encodes with a shared protobuf writer and returns a copy, in one allocation. `write` must not
 * re-enter this.
 */
export function encodeWithSharedWriter(
  write: (writer: protobuf.Writer) => void,
  allocate: Allocate = Buffer.allocUnsafe,
): Uint8Array {
  writer.reset();
  write(writer);
  const written = writer.finish(true);
  const bytes = allocate(written.length);
  bytes.set(written);
  if (bytes.length > keptBytesMax) {
    writer = protobuf.Writer.create();
  }
  return bytes;
}

/**
 * Encodes items into one buffer: one allocation per batch instead of three per item, which took a
 * third of the time.
 */
export function encodeEach<T>(
  items: readonly T[],
  encode: (item: T, writer: protobuf.Writer) => unknown,
  allocate?: Allocate,
): Uint8Array[] {
  const ends: number[] = [];
  const bytes = encodeWithSharedWriter((writer) => {
    for (const item of items) {
      encode(item, writer);
      ends.push(writer.len);
    }
  }, allocate);
  return ends.map((end, index) => bytes.subarray(ends[index - 1] ?? 0, end));
}

/**
 * The id of the queue or topic of an encoded message, or 0 for another entry. Much cheaper than
 * decoding the entry.
 */
export function streamOfEntry(bytes: Uint8Array): number {
  const reader = protobuf.Reader.create(bytes);
  if (readKind(reader) !== messageField) {
    return 0;
  }
  // The first field of a message is `stream`.
  return Number(reader.skip().skip(1).uint64());
}

/** Whether an encoded entry of a data partition may hold a secret of the broker. */
export function mayHoldSecret(bytes: Uint8Array): boolean {
  try {
    return secretFields.includes(readKind(protobuf.Reader.create(bytes)));
  } catch {
    return true;
  }
}

/**
 * Reads the number of the field that says which kind an entry is. Fields are written in the order
 * of their numbers, so only `timestamp` comes before it.
 */
function readKind(reader: protobuf.Reader): number {
  if (reader.buf[0] === timestampTag) {
    reader.skip(1).skip();
  }
  return reader.uint32() >>> 3;
}
