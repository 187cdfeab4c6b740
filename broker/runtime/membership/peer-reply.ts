import { encodeEach } from '../../../proto/log/encode-entries.ts';
import { Message } from '../../../proto/log/protobuf-types.ts';
import type { LeaseGrant } from '../../core/dispatch/leases/lease.ts';
import type { ReplyValue } from '../../core/partition/input-and-effect-types.ts';

interface EncodedGrant extends Omit<LeaseGrant, 'message'> {
  /** The message, encoded as in the log. */
  readonly message: Uint8Array;
}

/**
 * A partition's reply in the form that is sent to another node: plain data, with received messages
 * encoded.
 */
export type PeerReply =
  | Exclude<ReplyValue, { type: 'received' }>
  | {
      readonly type: 'received';
      readonly grants: readonly EncodedGrant[];
      readonly neededBytes?: number;
      readonly backlog?: number;
    };

export function packReply(value: ReplyValue): PeerReply {
  if (value.type !== 'received') {
    return value;
  }
  const messages = encodeEach(value.grants, ({ message }, writer) =>
    Message.encode(message, writer),
  );
  const grants = value.grants.map((grant, index) => ({ ...grant, message: messages[index]! }));
  return { ...value, grants };
}

export function unpackReply(value: PeerReply): ReplyValue {
  if (value.type !== 'received') {
    return value;
  }
  return {
    ...value,
    grants: value.grants.map((grant) => ({ ...grant, message: Message.decode(grant.message) })),
  };
}
