import type { ClientReadableStream, ServiceError } from '@grpc/grpc-js';
import { Part, SnapshotRequest } from '../../proto/peer-messages.ts';
import { PeerUnreachable } from '../cluster/peer-network.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { SnapshotChunk } from '../runtime/store/snapshot.ts';
import { PartJoiner } from './frame-codec.ts';
import { decoded } from './malformed.ts';
import type { LinkTools, PeerTarget } from './peer-channel.ts';
import { PeerChannel } from './peer-channel.ts';
import { introduce } from './peer-identity.ts';
import { asBuffer, peerService, raw } from './peer-service.ts';
import { ChunkDecoder } from './snapshot-codec.ts';

/**
 * Fetches a snapshot over its own connection, so no other traffic waits behind it. `abandoned` aborts when the peer is
 * lost.
 */
export async function* fetchSnapshot(
  target: PeerTarget,
  partition: number,
  abandoned: AbortSignal,
  tools: LinkTools,
): AsyncGenerator<SnapshotChunk> {
  const { node } = target;
  const channel = new PeerChannel(target, tools);
  const close = () => channel.close();
  abandoned.addEventListener('abort', close, { once: true });
  try {
    const client = abandoned.aborted ? undefined : await channel.connect();
    if (client === undefined) throw new PeerUnreachable(node, false);
    const request = asBuffer(SnapshotRequest.encode({ partition }).finish());
    const introduction = introduce(tools.identity, node);
    const call = client.makeServerStreamRequest(peerService.snapshot.path, raw, raw, request, introduction);
    yield* chunksOf(call, abandoned, tools);
  } catch (error) {
    if (error instanceof PeerUnreachable || error instanceof BrokerError) throw error;
    throw new PeerUnreachable(node, true, error);
  } finally {
    abandoned.removeEventListener('abort', close);
    channel.close();
  }
}

type Call = ClientReadableStream<Buffer>;

async function* chunksOf(call: Call, abandoned: AbortSignal, tools: LinkTools): AsyncGenerator<SnapshotChunk> {
  const { after, settings } = tools;
  const cancel = () => call.cancel();
  abandoned.addEventListener('abort', cancel, { once: true });
  // The iterator misses an error that arrives together with the last buffered data.
  const { promise: over, resolve, reject } = Promise.withResolvers<void>();
  over.catch(() => {});
  call.on('error', (error: ServiceError) => reject(error));
  call.on('status', () => resolve());
  const joiner = new PartJoiner(settings.snapshotPieceBytesMax);
  const decoder = new ChunkDecoder();
  const parts: AsyncIterator<Buffer> = call[Symbol.asyncIterator]();
  try {
    for (;;) {
      const stopTimer = after(settings.snapshotIdleMs, cancel);
      const next = await parts.next().finally(stopTimer);
      if (next.done) break;
      const { bytes, isLast } = decoded(() => Part.decode(next.value));
      const piece = joiner.add(bytes, isLast);
      const chunk = piece && decoder.decode(piece);
      if (chunk !== undefined) yield chunk;
    }
    await over;
  } finally {
    abandoned.removeEventListener('abort', cancel);
    call.cancel();
  }
}
