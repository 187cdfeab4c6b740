import { constants, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { ChannelCredentials, ServerCredentials } from '@grpc/grpc-js';
import { isLoopbackHost } from '../../proto/shared/text/loopback.ts';
import { nodeUri } from '../../proto/shared/text/node-certificate-uri.ts';
import { PeerNetworkError } from './peer-address.ts';

/**
 * The PEM texts for mutual TLS between nodes. The certificate must name its node as
 * `URI:chasqui://node/NAME`.
 */
export interface PeerTls {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

/**
 * Whether a TLS certificate's subject alternative names (`names`) include the URI that identifies
 * `node`. IP addresses and host names do not count.
 */
export function isCertificateOf(node: string, names: string | undefined): boolean {
  // Node puts a name in quotes if it contains a comma.
  const entries = names?.match(/(?:[^,"]|"(?:[^"\\]|\\.)*")+/g) ?? [];
  return entries.some((entry) => entry.trim() === `URI:${nodeUri(node)}`);
}

/** The TLS or plaintext credentials for a node's peer connections. */
export class PeerCredentials {
  readonly server: ServerCredentials;
  readonly #node: string;
  readonly #insecure: boolean;
  readonly #identity = new RenewableIdentity();
  #context: ReturnType<typeof createSecureContext> | undefined;

  /**
   * Sets up mutual TLS between nodes, or plaintext without `tls`. Throws `PeerNetworkError` for
   * invalid certificates. `insecure` allows plaintext on addresses other than loopback.
   */
  constructor(node: string, tls: PeerTls | undefined, insecure: boolean) {
    this.#node = node;
    this.#insecure = insecure;
    if (tls === undefined) {
      this.server = ServerCredentials.createInsecure();
      return;
    }
    this.renew(tls);
    this.server = this.#identity;
  }

  /**
   * Uses new certificates for future connections. Throws `PeerNetworkError` and keeps the old ones
   * if they are invalid.
   */
  renew(tls: PeerTls): void {
    this.#checkOwn(tls);
    this.#context = createSecureContext({ ...tls, minVersion: 'TLSv1.3' });
    this.#identity.renew(tls);
  }

  get isSecure(): boolean {
    return this.#context !== undefined;
  }

  /** Throws `PeerNetworkError` if traffic with this host would cross the network unencrypted. */
  allow(host: string): void {
    if (this.isSecure || this.#insecure || isLoopbackHost(host)) {
      return;
    }
    throw new PeerNetworkError(
      'cleartext',
      `${host} is not a loopback address, so nodes need certificates there: --peer-ca, --peer-cert and --peer-key. If the cluster already runs without them, add --insecure-peers: anybody who reaches this port can then act as a node.`,
    );
  }

  /**
   * Returns the credentials for a connection to `node`. Calls `refused` if the peer's certificate
   * names another node.
   */
  channelTo(node: string, refused?: () => void): ChannelCredentials {
    if (this.#context === undefined) {
      return ChannelCredentials.createInsecure();
    }
    return ChannelCredentials.createFromSecureContext(this.#context, {
      checkServerIdentity: (_host, { subjectaltname }) => {
        if (isCertificateOf(node, subjectaltname)) {
          return undefined;
        }
        refused?.();
        return new PeerNetworkError(
          'bad_certificate',
          `The certificate does not name node ${node}.`,
        );
      },
    });
  }

  #checkOwn({ cert, key }: PeerTls): void {
    let own: X509Certificate;
    try {
      own = new X509Certificate(cert);
      createSecureContext({ cert, key });
    } catch (cause) {
      throw new PeerNetworkError(
        'bad_certificate',
        'The certificate of this node cannot be used with its key.',
        {
          cause,
        },
      );
    }
    if (isCertificateOf(this.#node, own.subjectAltName)) {
      return;
    }
    const wanted = `URI:${nodeUri(this.#node)}`;
    throw new PeerNetworkError(
      'bad_certificate',
      `The certificate does not name this node, ${this.#node}: it needs ${wanted} among its alternative names.`,
    );
  }
}

/**
 * Provides the gRPC server with its certificate and authority. A renewal keeps existing connections
 * open.
 */
class RenewableIdentity extends ServerCredentials {
  constructor() {
    super({ requestCert: true, rejectUnauthorized: true });
  }

  renew({ ca, cert, key }: PeerTls): void {
    // A resumed session would skip the check of the caller's certificate, even after its end.
    this.updateSecureContextOptions({ ca, cert, key, secureOptions: constants.SSL_OP_NO_TICKET });
  }

  _equals(other: ServerCredentials): boolean {
    return other === this;
  }
}
