import { Entry, type IMessage } from '../../../proto/log-messages.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { QuerySource } from './query-source.ts';

export interface FoundMessage {
  readonly bytes: Uint8Array;
  readonly message: IMessage;
  /** The publish time in ms since 1970. */
  readonly publishedAt: number;
}

/** Reads one message. Throws `message_gone` if it was pruned, `message_not_found` if the offset holds no message. */
export async function readMessage({ partition, log, storage }: QuerySource, offset: number): Promise<FoundMessage> {
  if (offset >= log.highWatermark) throw new BrokerError('message_not_found');
  const [row] = await storage.readOffsets(partition, [offset], { rows: 1, bytes: 1 });
  if (row === undefined) throw new BrokerError('message_gone');
  const { message, timestamp } = Entry.decode(row.bytes);
  if (!message) throw new BrokerError('message_not_found');
  return { bytes: row.bytes, message, publishedAt: timestamp ?? 0 };
}
