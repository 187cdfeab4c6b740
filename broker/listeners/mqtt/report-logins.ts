// Notifies the node's `DeviceProblemTracker` about the logins of MQTT clients.
import type { RefusalReason } from '../../../proto/shared/diagnosis/client-advice.ts';
import { oneSentence } from '../../../proto/shared/diagnosis/client-causes.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Device } from '../../router/mqtt/device-login-history.ts';
import type { MqttConnection } from './connection.ts';
import { CertificateRefusal } from './log-in.ts';
import { type MqttContext, toMqttError } from './mqtt-context.ts';
import { type ConnectPacket, MqttError, type ReasonName } from './packets/packet.ts';

/** The refusals that lie in a device or its user. An unavailable node has its own cause. */
const refusalReasons: Partial<Record<ReasonName, RefusalReason>> = {
  badUserNameOrPassword: 'credentials',
  notAuthorized: 'other',
  // Wrong passwords use up a client's attempts.
  connectionRateExceeded: 'credentials',
  quotaExceeded: 'limit',
  topicNameInvalid: 'address',
};

/** A CONNECT packet and where it has arrived. */
export interface LoginAttempt {
  readonly context: MqttContext;
  readonly connection: MqttConnection;
  readonly connect: ConnectPacket;
}

export function recordLogin(attempt: LoginAttempt, user: string): void {
  attempt.context.router.sessions.devices.recordLogin({ ...claimedDevice(attempt), user });
}

/** Counts a refusal, unless the client is a stranger. `loggedIn` is its user, if that is proven. */
export function recordRefusal(attempt: LoginAttempt, error: unknown, loggedIn?: string): void {
  const { router, log } = attempt.context;
  const isExpected = error instanceof MqttError || error instanceof BrokerError;
  const reason = isExpected && refusalReasons[toMqttError(error, log).reason];
  if (!reason) {
    return;
  }

  const { devices, log: stored } = router.sessions;
  const user = stored.catalog.users.find(loggedIn ?? recognizedUser(attempt) ?? '');
  if (user !== undefined && !user.deleted) {
    const problem = oneSentence(error.message);
    devices.logins.record(user.name, attempt.connect.clientId, problem, undefined, { reason });
  }
}

/**
 * The user of a refused device. Undefined for a stranger, because anybody can guess a user name.
 */
function recognizedUser(attempt: LoginAttempt): string | undefined {
  const { context, connect } = attempt;
  const { known } = context.router.sessions.devices;
  const device = claimedDevice(attempt);

  const password = connect.password?.toString() ?? '';
  const proven = known.userOfCredential(device) ?? context.auth.issuedTo(password);
  if (proven !== undefined) {
    return proven;
  }

  const { local } = context.router.clients;
  const isKnown = known.isAtItsHost(device) && !local?.get(device.user, device.client);
  return isKnown ? device.user : undefined;
}

/** The device that a client claims to be. Nothing in it is verified. */
function claimedDevice({ context, connection, connect }: LoginAttempt): Device {
  const { certifiedUser } = connection.peer;
  const { username = '', password, clientId } = connect;
  const certified =
    certifiedUser instanceof CertificateRefusal ? certifiedUser.claimedUser : certifiedUser?.name;
  const name = certified ?? username;

  // The node ignores a password beside a certificate, so that password proves nothing.
  const secret = certifiedUser === undefined ? password?.toString() : undefined;
  return {
    user: context.router.sessions.log.catalog.users.find(name)?.name ?? '',
    client: clientId,
    from: connection.from,
    credential: secret ? context.auth.devices.credentialOf(username, secret) : undefined,
  };
}
