import protobuf from 'protobufjs/minimal.js';
import { Frame, type IHeartbeat, type IPart } from '../../proto/peer-messages.ts';
import { encodeReusing } from '../../proto/reused-writer.ts';
import type { PeerMessage } from '../core/replica/peer-message.ts';
import { decoded, Malformed, numberOf } from './malformed.ts';
import { toPartitionMessage, toPeerMessage } from './peer-message-codec.ts';

/** The content of a heartbeat. */
export interface Vitals {
  /** The date that the sender gives to messages, ms since 1970. */
  readonly clock: number;
  /** The clock of the sender's machine, ms since 1970. */
  readonly machineClock: number;
  /** Free space in the sender's store. */
  readonly freeBytes: number | undefined;
}

export interface DecodedFrame {
  readonly messages: readonly { readonly partition: number; readonly message: PeerMessage }[];
  readonly heartbeat: Vitals | undefined;
  readonly part: { readonly bytes: Uint8Array; readonly isLast: boolean } | undefined;
}

/** Encodes a frame with one message. Concatenated frames decode as one frame with all their messages. */
export function encodeMessage(partition: number, message: PeerMessage): Uint8Array {
  const frame = { messages: [toPartitionMessage(partition, message)] };
  return encodeReusing((writer) => Frame.encode(frame, writer));
}

export function encodeHeartbeat({ clock, machineClock, freeBytes }: Vitals): Uint8Array {
  const heartbeat = { clock, machineClock, ...(freeBytes !== undefined && { freeBytes }) };
  return Frame.encode({ heartbeat }).finish();
}

/** Splits a long frame into frames that carry at most `bytesMax` of it each. */
export function* encodeParts(frame: Uint8Array, bytesMax: number): Generator<Uint8Array> {
  for (let from = 0; from < frame.length; from += bytesMax) {
    const bytes = frame.subarray(from, from + bytesMax);
    yield Frame.encode({ part: { bytes, isLast: from + bytesMax >= frame.length } }).finish();
  }
}

/** Decodes a frame, or throws `Malformed`. Entries are views of `bytes`, not copies. */
export function decodeFrame(bytes: Uint8Array): DecodedFrame {
  return decoded(() => {
    const reader = protobuf.Reader.create(bytes);
    reader.discardUnknown = true;
    const { messages, heartbeat, part } = Frame.decode(reader);
    return {
      messages: (messages ?? []).map((message) => ({
        partition: numberOf(message.partition),
        message: toPeerMessage(message),
      })),
      heartbeat: heartbeat ? toVitals(heartbeat) : undefined,
      part: part ? toPart(part) : undefined,
    };
  });
}

function toVitals({ clock, machineClock, freeBytes }: IHeartbeat): Vitals {
  const date = numberOf(clock);
  return { clock: date, machineClock: optional(machineClock) ?? date, freeBytes: optional(freeBytes) };
}

function optional(value: number | null | undefined): number | undefined {
  return value === null || value === undefined ? undefined : numberOf(value);
}

function toPart({ bytes, isLast }: IPart): { bytes: Uint8Array; isLast: boolean } {
  return { bytes: bytes ?? new Uint8Array(), isLast: isLast ?? false };
}

/** Reassembles a message that was sent in parts. */
export class PartJoiner {
  readonly #bytesMax: number;
  #parts: Uint8Array[] = [];
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Adds a part, and returns the whole message after the last one. Throws `Malformed` above the size limit. */
  add(part: Uint8Array, isLast: boolean): Uint8Array | undefined {
    this.#bytes += part.length;
    if (this.#bytes > this.#bytesMax)
      throw new Malformed(`What was sent in parts is longer than ${this.#bytesMax} bytes.`);
    this.#parts.push(part);
    if (!isLast) return undefined;
    const parts = this.#parts;
    const bytes = this.#bytes;
    this.#parts = [];
    this.#bytes = 0;
    return parts.length === 1 ? parts[0] : Buffer.concat(parts, bytes);
  }
}
