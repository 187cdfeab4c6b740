import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import type { NodeAuth } from '../../auth/create-auth.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { MqttCounts } from '../../metrics/mqtt-counts.ts';
import type { NodeRouter } from '../../router/node-router.ts';
import type { ListenerContext } from '../listener.ts';
import { MqttError, type ReasonName } from './packets/packet.ts';

/** The parts of a node that its MQTT listeners use. */
export interface MqttContext
  extends Required<Pick<ListenerContext, 'log' | 'now' | 'earliest' | 'steady' | 'version'>> {
  readonly router: NodeRouter;
  readonly auth: NodeAuth;
  readonly counts: MqttCounts;
  readonly settings: { readonly mqttInFlightMax?: number | undefined };
  /** The user that clients without a password act as. Undefined: they are refused. */
  readonly anonymousUser: string | undefined;
  /** The origins of the web pages that may connect without a password. */
  readonly anonymousOrigins: readonly string[];
  /** Whether a client that names an unknown user acts as the anonymous user. */
  readonly admitsUnknownUsers: boolean;
  /** The PEM file with the CAs of client certificates. Undefined: clients are not asked for one. */
  readonly clientCa: string | undefined;
}

const reasonsByError: { readonly [Code in ErrorCode]?: ReasonName } = {
  invalid_credentials: 'badUserNameOrPassword',
  invalid_token: 'badUserNameOrPassword',
  token_expired: 'badUserNameOrPassword',
  forbidden: 'notAuthorized',
  invalid_address: 'topicNameInvalid',
  topic_not_found: 'topicNameInvalid',
  invalid_filter: 'topicFilterInvalid',
  invalid_request: 'implementationSpecificError',
  subscription_exists: 'implementationSpecificError',
  payload_too_large: 'quotaExceeded',
  limit_reached: 'quotaExceeded',
  quota_exceeded: 'quotaExceeded',
  too_many_requests: 'connectionRateExceeded',
  stale_lease: 'sessionTakenOver',
};

/** The error that closes a connection whose position in a revived partition is lost. */
export const revivedError = (): MqttError =>
  new MqttError(
    'serverUnavailable',
    'A partition was revived, and may have lost messages. Connect again.',
  );

/**
 * Gives an error its MQTT reason. An unexpected error is logged, and the client learns nothing
 * about it.
 */
export function toMqttError(error: unknown, log: MqttContext['log']): MqttError {
  if (error instanceof MqttError) {
    return error;
  }
  if (error instanceof BrokerError) {
    const reason = reasonsByError[error.code] ?? 'serverUnavailable';
    return new MqttError(reason, error.message, { cause: error });
  }
  log.error({ err: error }, 'an MQTT connection failed');
  return new MqttError(
    'unspecifiedError',
    'The node met an internal error. Its log has the details.',
  );
}
