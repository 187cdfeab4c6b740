// The fields that the calls of a plugin's session take. An ignored field would lose a delay, a
// dedup id or an ack.
import { SettleRequest } from '../../proto/http/messages.ts';
import { deliveryOptions } from '../../proto/options.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { Delivery, ReceiveRequest } from '../router/messages/message-types.ts';

interface KnownFields {
  /** The fields that an error offers. */
  readonly offered: readonly string[];
  /** Further fields that are accepted. */
  readonly others?: Readonly<Record<string, true>>;
}

export const messageFields: KnownFields = {
  offered: [
    'payload',
    'contentType',
    'headers',
    'key',
    'dueAt',
    'ttlMs',
    'dedupId',
    'replace',
    'maxDelayMs',
    'retain',
    ...Object.keys(deliveryOptions),
  ],
  // A plugin may send on a message that it has received.
  others: {
    id: true,
    publishedAt: true,
    publishedBy: true,
    address: true,
    options: true,
    qos: true,
    client: true,
    expiresAt: true,
    mark: true,
    origin: true,
    payloadDeleted: true,
    lease: true,
    attempt: true,
    leaseUntil: true,
    isAlone: true,
    isLastAttempt: true,
    retryPauseMs: true,
    revivedAt: true,
    takenBack: true,
    privateTopic: true,
  } satisfies Record<Exclude<keyof Delivery, SentField>, true>,
};
type SentField = 'payload' | 'contentType' | 'headers' | 'key' | 'dedupId' | 'retain';

const receiveOptions = ['max', 'waitMs', 'leaseMs', 'consumer', 'outlivesNode', 'signal'] as const;

export const receiveFields: KnownFields = {
  offered: receiveOptions,
  others: {
    process: true,
    hiddenRoutes: true,
    retries: true,
    readyOnly: true,
    ignoresMaxAttempts: true,
  } satisfies Record<Exclude<keyof ReceiveRequest, (typeof receiveOptions)[number]>, true>,
};

export const settleFields: KnownFields = { offered: Object.keys(SettleRequest.properties) };

/** Throws `invalid_request` if an unknown field has a value. The router refuses a non-object. */
export function refuseUnknownFields(given: unknown, { offered, others = {} }: KnownFields): void {
  const isRecord = typeof given === 'object' && given !== null && !ArrayBuffer.isView(given);

  for (const [name, value] of isRecord ? Object.entries(given) : []) {
    if (value !== undefined && !offered.includes(name) && !Object.hasOwn(others, name)) {
      const detail = `${name} is not a known field. Use only ${offered.join(', ')}.`;
      throw new BrokerError('invalid_request', { detail });
    }
  }
}
