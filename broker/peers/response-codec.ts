// The responses to calls between nodes, as bytes.

import { isErrorCode } from '../../proto/error-catalogue.ts';
import { encodeWithSharedWriter } from '../../proto/log/encode-entries.ts';
import type { NotHeldReason } from '../../proto/nack-hold-types.ts';
import { BrokerError } from '../core/broker-error.ts';
import type {
  PublishOutcome,
  RefusedOutcome,
  SettleOutcome,
} from '../core/partition/input-and-effect-types.ts';
import type { PeerResponse } from '../runtime/membership/peer-network-types.ts';
import type { PeerReply } from '../runtime/membership/peer-reply.ts';
import { fromClaim } from './call-codec.ts';
import { decodeOrThrow, Malformed, numberOf } from './decode-checks.ts';
import {
  CallAnswer,
  type ICallAnswer,
  type ICallError,
  type IGrant,
  type IPublishOutcome,
  type IRefused,
  type ISettleOutcome,
} from './peer-messages.ts';
import { decodePlain, encodePlain } from './plain-data-codec.ts';

type Grants = Extract<PeerReply, { type: 'received' }>['grants'];

/**
 * Encodes the response to another node's call. `isReply`: the call was a `request` forwarded to a
 * partition's leader.
 */
export function encodeResponse(response: PeerResponse, isReply: boolean): Uint8Array {
  const message = isReply ? toReply(response as PeerReply) : { plain: encodePlain(response) };
  return encodeWithSharedWriter((writer) => CallAnswer.encode(message, writer));
}

export function encodeError(error: BrokerError): Uint8Array {
  return CallAnswer.encode({ error: toCallError(error) }).finish();
}

export function toCallError({ code, detail, retryAfterMs }: BrokerError): ICallError {
  return {
    code,
    ...(detail !== undefined && { detail }),
    ...(retryAfterMs !== undefined && { retryAfterMs }),
  };
}

function toReply(reply: PeerReply): ICallAnswer {
  switch (reply.type) {
    case 'published':
      return { published: { outcomes: reply.outcomes.map(unlessRefused), copies: reply.copies } };
    case 'received':
      return {
        received: {
          grants: reply.grants.map(toGrant),
          neededBytes: reply.neededBytes ?? null,
          backlog: reply.backlog ?? null,
        },
      };
    case 'settled':
      return {
        settled: {
          outcomes: reply.outcomes.map(unlessRefused<Exclude<SettleOutcome, RefusedOutcome>>),
        },
      };
    default:
      return { plain: encodePlain(reply) };
  }
}

function unlessRefused<T extends object>(outcome: T | RefusedOutcome): T | { refused: IRefused } {
  if (!('refused' in outcome)) {
    return outcome;
  }
  const { refused: code, detail, ...rest } = outcome;
  return { ...rest, refused: { code, ...(detail !== undefined && { detail }) } };
}

function toGrant({
  lease,
  message,
  publishedAt,
  isAlone,
  revivedAt,
  takenBack,
}: Grants[number]): IGrant {
  const { consumer, user, isReturned, deadline, settling } = lease;
  return {
    lease: {
      claim: lease,
      consumer,
      user,
      isReturned,
      deadline,
      ...(settling !== undefined && { settling }),
    },
    message,
    publishedAt,
    ...(isAlone && { isAlone }),
    ...(revivedAt && { revivedAt }),
    ...(takenBack && { takenBack }),
  };
}

/**
 * Decodes another node's response to a call: a value or an error. Throws `Malformed` if the bytes
 * are invalid.
 */
export function decodeResponse(
  bytes: Uint8Array,
): { readonly value: PeerResponse } | { readonly error: BrokerError } {
  return decodeOrThrow(() => {
    const response: ICallAnswer = CallAnswer.decode(bytes);
    return response.error ? { error: fromCallError(response.error) } : { value: toValue(response) };
  });
}

function toValue({ plain, published, received, settled }: ICallAnswer): PeerResponse {
  if (received?.neededBytes) {
    return { type: 'received', grants: [], neededBytes: numberOf(received.neededBytes) };
  }
  if (received) {
    const { grants, backlog } = received;
    return {
      type: 'received',
      grants: (grants ?? []).map(fromGrant),
      ...(typeof backlog === 'number' && { backlog }),
    };
  }
  if (settled) {
    return { type: 'settled', outcomes: (settled.outcomes ?? []).map(fromSettled) };
  }
  if (published) {
    const { outcomes, copies } = published;
    return {
      type: 'published',
      outcomes: (outcomes ?? []).map(fromPublished),
      copies: numberOf(copies),
    };
  }
  if (plain) {
    return decodePlain(plain) as PeerResponse;
  }
  throw new Malformed('Unknown kind of response.');
}

function fromPublished({
  offset,
  duplicate,
  repeated,
  withoutId,
  mark,
  refused,
}: IPublishOutcome): PublishOutcome {
  if (refused) {
    return fromRefused(refused);
  }
  const accepted = {
    offset: numberOf(offset),
    duplicate: duplicate ?? false,
    ...(repeated && { repeated }),
    ...(withoutId && { withoutId }),
  };
  return mark ? { ...accepted, mark: numberOf(mark) } : accepted;
}

const outcomes = ['acked', 'returned', 'dead', 'released'] as const;

function fromSettled({
  outcome,
  leaseUntil,
  delayMs,
  heldMs,
  notHeld,
  refused,
  cancelled,
  acked,
}: ISettleOutcome): SettleOutcome {
  if (refused) {
    return {
      ...fromRefused(refused),
      ...(typeof cancelled === 'boolean' && { cancelled }),
      ...(acked && { acked }),
    };
  }
  if (outcome === 'extended') {
    return { outcome, leaseUntil: numberOf(leaseUntil) };
  }
  const known = outcomes.find((name) => name === outcome);
  if (known === undefined) {
    throw new Malformed('Unknown outcome.');
  }
  if (known !== 'returned') {
    return { outcome: known };
  }
  return {
    outcome: known,
    ...(delayMs && { delayMs: numberOf(delayMs) }),
    ...(heldMs && { heldMs: numberOf(heldMs) }),
    ...(notHeld && { notHeld: notHeld as NotHeldReason }),
  };
}

function fromRefused({ code, detail }: IRefused): RefusedOutcome {
  const named = code ?? '';
  if (!isErrorCode(named)) {
    return { refused: 'internal', detail: `The other node refused: ${named}.` };
  }
  return { refused: named, ...(detail !== null && detail !== undefined && { detail }) };
}

function fromGrant({
  lease,
  message,
  publishedAt,
  isAlone,
  revivedAt,
  takenBack,
}: IGrant): Grants[number] {
  const { claim, consumer, user, isReturned, deadline, settling } = lease ?? {};
  return {
    lease: {
      ...fromClaim(claim ?? {}),
      consumer: consumer ?? '',
      user: user ?? '',
      isReturned: isReturned ?? false,
      deadline: numberOf(deadline),
      settling: settling
        ? { action: settling.action ?? '', entryOffset: numberOf(settling.entryOffset) }
        : undefined,
    },
    message: message ?? new Uint8Array(),
    publishedAt: numberOf(publishedAt),
    ...(isAlone && { isAlone }),
    ...(revivedAt && { revivedAt: numberOf(revivedAt) }),
    ...(takenBack && { takenBack }),
  };
}

export function fromCallError(error: ICallError): BrokerError {
  const { refused, ...detail } = fromRefused(error);
  const { retryAfterMs } = error;
  return new BrokerError(refused, {
    ...detail,
    ...(typeof retryAfterMs === 'number' && { retryAfterMs }),
  });
}
