import { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { ChannelCredentials, experimental, ServerCredentials } from '@grpc/grpc-js';
import { nodeUri } from '../../proto/node-uri.ts';
import { isLoopback } from './peer-address.ts';
import { PeerNetworkError } from './peer-network-error.ts';

/** Contents of PEM files. The certificate names its node as `URI:chasqui://node/NAME` (see `nodeUri`). */
export interface PeerTls {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

/** Whether a certificate is that of a node; `names` as `subjectaltname` of Node has them. */
export function isCertificateOf(node: string, names: string | undefined): boolean {
  // What could be mistaken for several names is in quotes.
  const entries = names?.match(/(?:[^,"]|"(?:[^"\\]|\\.)*")+/g) ?? [];
  return entries.some((entry) => entry.trim() === `URI:${nodeUri(node)}`);
}

/** What connections of a node are made with. */
export class PeerCredentials {
  readonly server: ServerCredentials;
  readonly #node: string;
  readonly #insecure: boolean;
  readonly #identity = new RenewableIdentity();
  #context: ReturnType<typeof createSecureContext> | undefined;

  /** Throws `PeerNetworkError`. `insecure`: in the clear also where others could listen. */
  constructor(node: string, tls: PeerTls | undefined, insecure: boolean) {
    this.#node = node;
    this.#insecure = insecure;
    if (tls === undefined) {
      this.server = ServerCredentials.createInsecure();
      return;
    }
    this.renew(tls);
    this.server = experimental.createCertificateProviderServerCredentials(this.#identity, this.#identity, true);
  }

  /** For connections that are made from now on. Throws `PeerNetworkError`; then all stays as it was. */
  renew(tls: PeerTls): void {
    this.#checkOwn(tls);
    this.#context = createSecureContext({ ...tls, minVersion: 'TLSv1.3' });
    this.#identity.renew(tls);
  }

  get isSecure(): boolean {
    return this.#context !== undefined;
  }

  /** Throws `PeerNetworkError` where passwords and messages could be read on the way. */
  allow(host: string): void {
    if (this.isSecure || this.#insecure || isLoopback(host)) return;
    throw new PeerNetworkError(
      'cleartext',
      `${host} is not a loopback address, and nodes do not talk in the clear there: give them certificates, or --insecure to do it anyway.`,
    );
  }

  /** `refused`: whoever is there has another name. */
  channelTo(node: string, refused: () => void): ChannelCredentials {
    if (this.#context === undefined) return ChannelCredentials.createInsecure();
    return ChannelCredentials.createFromSecureContext(this.#context, {
      checkServerIdentity: (_host, { subjectaltname }) => {
        if (isCertificateOf(node, subjectaltname)) return undefined;
        refused();
        return new PeerNetworkError('bad_certificate', `The certificate does not name node ${node}.`);
      },
    });
  }

  #checkOwn({ cert, key }: PeerTls): void {
    let own: X509Certificate;
    try {
      own = new X509Certificate(cert);
      createSecureContext({ cert, key });
    } catch (cause) {
      throw new PeerNetworkError('bad_certificate', 'The certificate of this node cannot be used with its key.', {
        cause,
      });
    }
    if (isCertificateOf(this.#node, own.subjectAltName)) return;
    const wanted = `URI:${nodeUri(this.#node)}`;
    throw new PeerNetworkError(
      'bad_certificate',
      `The certificate does not name this node, ${this.#node}: it needs ${wanted} among its alternative names.`,
    );
  }
}

type CaListener = experimental.CaCertificateUpdateListener;
type IdentityListener = experimental.IdentityCertificateUpdateListener;

/** What a server of gRPC shows and trusts: it is told of each change, and connections that stand go on. */
class RenewableIdentity implements experimental.CertificateProvider {
  readonly #ofAuthority = new Set<CaListener>();
  readonly #ofIdentity = new Set<IdentityListener>();
  #ca: experimental.CaCertificateUpdate | null = null;
  #own: experimental.IdentityCertificateUpdate | null = null;

  renew({ ca, cert, key }: PeerTls): void {
    this.#ca = { caCertificate: Buffer.from(ca) };
    this.#own = { certificate: Buffer.from(cert), privateKey: Buffer.from(key) };
    for (const listener of this.#ofAuthority) listener(this.#ca);
    for (const listener of this.#ofIdentity) listener(this.#own);
  }

  /** gRPC takes its own place among those that are told only after it has asked: it hears a moment later. */
  addCaCertificateListener(listener: CaListener): void {
    this.#ofAuthority.add(listener);
    process.nextTick(() => listener(this.#ca));
  }

  removeCaCertificateListener(listener: CaListener): void {
    this.#ofAuthority.delete(listener);
  }

  addIdentityCertificateListener(listener: IdentityListener): void {
    this.#ofIdentity.add(listener);
    process.nextTick(() => listener(this.#own));
  }

  removeIdentityCertificateListener(listener: IdentityListener): void {
    this.#ofIdentity.delete(listener);
  }
}
