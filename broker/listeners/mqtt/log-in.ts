import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { nodeUri } from '../../../proto/shared/text/node-certificate-uri.ts';
import type { LoggedInConnection as Login } from '../../auth/create-auth.ts';
import type { MqttConnection, RemoteEnd } from './connection.ts';
import type { MqttContext } from './mqtt-context.ts';
import { type ConnectPacket, MqttError } from './packets/packet.ts';

const refusal = (text: string) => new MqttError('notAuthorized', text);

/** The refusal of an invalid certificate. */
export class CertificateRefusal extends MqttError {
  /** The certificate's common name. It is not verified. */
  readonly claimedUser: string;

  constructor(text: string, claimedUser = '') {
    super('notAuthorized', text);
    this.claimedUser = claimedUser;
  }
}

/**
 * Returns the user and the end of a socket's client certificate, or why it is refused. Undefined if
 * there is none.
 */
export function certifiedUserOf(socket: Socket): RemoteEnd['certifiedUser'] {
  if (!(socket instanceof TLSSocket)) {
    return undefined;
  }
  const { raw, subject, subjectaltname, valid_to } = socket.getPeerCertificate() ?? {};
  if (raw === undefined) {
    return undefined;
  }
  if (!socket.authorized) {
    return new CertificateRefusal(
      `The certificate has expired or is not from --mqtt-client-ca (${socket.authorizationError}).`,
      String(subject?.CN ?? ''),
    );
  }
  // One CA may sign for both nodes and devices, and a node may have the name of a user.
  if (subjectaltname?.includes(nodeUri(''))) {
    return new CertificateRefusal('The certificate belongs to a node, not to a user.');
  }
  if (typeof subject?.CN !== 'string') {
    return new CertificateRefusal('The certificate needs one common name: its user.');
  }
  return { name: subject.CN, until: Date.parse(valid_to) };
}

/**
 * Logs a client in: by its certificate if it has one, or else by its password or token, or else as
 * the anonymous user.
 */
export async function logIn(
  context: MqttContext,
  connection: MqttConnection,
  connect: ConnectPacket,
): Promise<Login> {
  const { auth, anonymousUser, anonymousOrigins, admitsUnknownUsers } = context;
  const { ip, origin, certifiedUser } = connection.peer;
  const credentials = {
    name: connect.username ?? '',
    password: connect.password?.toString() ?? '',
    from: ip,
  };
  // Any web page can open a WebSocket to its visitor's own network, and the browser adds its
  // visitor's certificate.
  const isForeignPage = origin !== undefined && !anonymousOrigins.includes(origin);
  if (certifiedUser !== undefined && !isForeignPage) {
    if (certifiedUser instanceof MqttError) {
      throw certifiedUser;
    }
    // A resumed TLS session repeats the verdict of its first handshake.
    if (context.now() > certifiedUser.until) {
      throw refusal('The certificate has expired (CERT_HAS_EXPIRED).');
    }
    await auth.devices.knows(certifiedUser.name);
    return auth.connectAs(certifiedUser.name, 'of the certificate');
  }
  if (
    credentials.password !== '' &&
    !(admitsUnknownUsers && (await auth.devices.isStranger(credentials)))
  ) {
    return auth.connectDevice(credentials, () => connection.isAbandoned);
  }
  if (isForeignPage) {
    throw refusal(
      `A page from ${origin.slice(0, 200)} needs a password, or the node needs --mqtt-anonymous-origin.`,
    );
  }
  if (anonymousUser === undefined) {
    throw refusal('Give a user name and a password, or a token as the password.');
  }
  return auth.connectAs(anonymousUser, 'for anonymous clients');
}
