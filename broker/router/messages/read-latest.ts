import { Entry } from '../../../proto/log/protobuf-types.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import type { CatalogService } from '../catalog-service.ts';
import type { FeedMessage, LatestQuery } from '../feed/feed-types.ts';
import { type PartitionPort, plainActor } from '../partition-ports.ts';
import { storedMessage } from './read-messages.ts';

/** The payload bytes after which a list of latest messages ends. */
const bytesMax = 1024 * 1024;

/**
 * Reads the latest messages of a queue, subscription or topic, or of all, newest first. The actor
 * sees a message if it may browse the message's queue or topic. Without a name, partitions that do
 * not respond are left out.
 */
export async function readLatest(
  catalog: CatalogService,
  actor: Actor,
  query: LatestQuery,
  signal?: AbortSignal,
): Promise<FeedMessage[]> {
  catalog.mustServe();
  const ask = (port: PartitionPort, of?: number) =>
    latestIn(catalog, actor, port, { ...query, of }, signal);
  const kind = (['queue', 'subscription', 'topic'] as const).find(
    (each) => query[each] !== undefined,
  );
  const parts =
    kind === undefined
      ? await Promise.all(catalog.ports.all.map((port) => ask(port).catch(leaveOut)))
      : await catalog.use(
          actor,
          kind === 'topic' ? 'see' : 'browse',
          kind,
          query[kind]!,
          (target) => target.askAll((port) => ask(port, target.record.id)),
        );
  const newest = parts.flat().sort((a, b) => b.publishedAt - a.publishedAt);
  let bytes = 0;
  return newest.slice(0, query.limit).filter(({ payload }) => {
    bytes += payload.length;
    return bytes - payload.length < bytesMax;
  });
}

function leaveOut(error: unknown): FeedMessage[] {
  if (error instanceof BrokerError) {
    return [];
  }
  throw error;
}

async function latestIn(
  { state }: CatalogService,
  actor: Actor,
  port: PartitionPort,
  { of, since, limit }: LatestQuery & { readonly of: number | undefined },
  signal: AbortSignal | undefined,
): Promise<FeedMessage[]> {
  const rows = await port.query(
    { type: 'latest', of, since, limit, shownTo: plainActor(actor) },
    signal,
  );
  return rows.flatMap(({ offset, bytes }) => {
    const entry = Entry.decode(bytes);
    const { stream, dueAt } = entry.message!;
    const queue = state.queueById(stream ?? 0);
    const source = queue ?? state.topicById(stream ?? 0);
    const message = storedMessage(port.partition, offset, entry);
    if (source === undefined || !may(actor, 'browse', source, message.address ?? '')) {
      return [];
    }
    return [{ ...message, queue: queue?.name, dueAt: dueAt || undefined }];
  });
}
