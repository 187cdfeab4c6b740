import type { ServerWritableStream } from '@grpc/grpc-js';
import { Part } from '../../proto/peer-messages.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { SnapshotChunk } from '../runtime/store/snapshot.ts';
import { asBuffer } from './peer-service.ts';
import { encodeChunk, encodeGivenUp } from './snapshot-codec.ts';

type Call = ServerWritableStream<Buffer, Buffer>;

/** Sends no faster than it is read, and ends the chunks when nobody reads them any more. */
export async function sendSnapshot(
  call: Call,
  chunks: AsyncIterable<SnapshotChunk>,
  partBytesMax: number,
  failed: (error: unknown) => BrokerError,
): Promise<void> {
  const gone = new Promise<void>((resolve) => call.once('cancelled', () => resolve()));
  const send = async (piece: Uint8Array) => {
    for (let from = 0; from < piece.length && !call.cancelled; from += partBytesMax) {
      const bytes = piece.subarray(from, from + partBytesMax);
      const part = Part.encode({ bytes, isLast: from + partBytesMax >= piece.length }).finish();
      if (!call.write(asBuffer(part))) await Promise.race([drained(call), gone]);
    }
  };
  try {
    for await (const chunk of chunks) {
      for (const piece of encodeChunk(chunk)) await send(piece);
      if (call.cancelled) return;
    }
  } catch (error) {
    await send(encodeGivenUp(error instanceof BrokerError ? error : failed(error)));
  }
  call.end();
}

function drained(call: Call): Promise<void> {
  return new Promise((resolve) => call.once('drain', resolve));
}
