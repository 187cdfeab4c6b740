import {
  createHash,
  createPublicKey,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto';
import { isIP } from 'node:net';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';

export interface CertificateRequest {
  /** The common names of subject and issuer. */
  readonly subject: string;
  readonly issuer: string;
  /** The URI that names the node. Undefined for a CA certificate. */
  readonly uri: string | undefined;
  /** DNS names and IP addresses, as further alternative names. */
  readonly hosts: readonly string[];
  readonly publicKey: KeyObject;
  readonly issuerKey: KeyObject;
  readonly notBefore: Date;
  readonly notAfter: Date;
}

const ecdsaWithSha256 = '1.2.840.10045.4.3.2';
const commonName = '2.5.4.3';

/**
 * Creates a PEM certificate signed with ECDSA. Node can read certificates but cannot create them.
 */
export function signCertificate(request: CertificateRequest): string {
  const algorithm = new x509.AlgorithmIdentifier({ algorithm: ecdsaWithSha256 });
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    serialNumber: serialNumber(),
    signature: algorithm,
    issuer: nameOf(request.issuer),
    subject: nameOf(request.subject),
    validity: new x509.Validity({ notBefore: request.notBefore, notAfter: request.notAfter }),
    subjectPublicKeyInfo: keyInfo(request.publicKey),
    extensions: new x509.Extensions(extensionsOf(request)),
  });
  const signed = Buffer.from(AsnConvert.serialize(tbsCertificate));
  const signatureValue = toArrayBuffer(sign('sha256', signed, request.issuerKey));
  const certificate = new x509.Certificate({
    tbsCertificate,
    signatureAlgorithm: algorithm,
    signatureValue,
  });
  return new X509Certificate(Buffer.from(AsnConvert.serialize(certificate))).toString();
}

/** A random serial number. DER requires it to be positive and without leading zeros. */
function serialNumber(): ArrayBuffer {
  const bytes = randomBytes(16);
  bytes[0] = (bytes[0]! & 0x3f) | 0x40;
  return toArrayBuffer(bytes);
}

function extensionsOf({ uri, hosts, publicKey, issuerKey }: CertificateRequest): x509.Extension[] {
  const isAuthority = uri === undefined;
  const { keyCertSign, cRLSign, digitalSignature } = x509.KeyUsageFlags;
  const usage = isAuthority ? keyCertSign | cRLSign : digitalSignature;
  const constraints = new x509.BasicConstraints(
    isAuthority ? { cA: true, pathLenConstraint: 0 } : { cA: false },
  );
  const issuer = new x509.KeyIdentifier(keyIdentifier(createPublicKey(issuerKey)));
  const common = [
    extension(x509.id_ce_basicConstraints, constraints, true),
    extension(x509.id_ce_keyUsage, new x509.KeyUsage(usage), true),
    extension(
      x509.id_ce_subjectKeyIdentifier,
      new x509.SubjectKeyIdentifier(keyIdentifier(publicKey)),
    ),
    extension(
      x509.id_ce_authorityKeyIdentifier,
      new x509.AuthorityKeyIdentifier({ keyIdentifier: issuer }),
    ),
  ];
  if (isAuthority) {
    return common;
  }
  const names = new x509.SubjectAlternativeName([
    new x509.GeneralName({ uniformResourceIdentifier: uri }),
    ...hosts.map(
      (host) => new x509.GeneralName(isIP(host) === 0 ? { dNSName: host } : { iPAddress: host }),
    ),
  ]);
  return [
    ...common,
    extension(
      x509.id_ce_extKeyUsage,
      new x509.ExtendedKeyUsage([x509.id_kp_serverAuth, x509.id_kp_clientAuth]),
    ),
    extension(x509.id_ce_subjectAltName, names),
  ];
}

function extension(extnID: string, value: unknown, critical = false): x509.Extension {
  return new x509.Extension({
    extnID,
    critical,
    extnValue: new OctetString(AsnConvert.serialize(value)),
  });
}

function nameOf(common: string): x509.Name {
  const value = new x509.AttributeValue({ utf8String: common });
  return new x509.Name([
    new x509.RelativeDistinguishedName([
      new x509.AttributeTypeAndValue({ type: commonName, value }),
    ]),
  ]);
}

function keyInfo(key: KeyObject): x509.SubjectPublicKeyInfo {
  return AsnConvert.parse(key.export({ type: 'spki', format: 'der' }), x509.SubjectPublicKeyInfo);
}

function keyIdentifier(key: KeyObject): ArrayBuffer {
  const { subjectPublicKey } = keyInfo(key);
  return toArrayBuffer(createHash('sha1').update(Buffer.from(subjectPublicKey)).digest());
}

function toArrayBuffer(bytes: Uint8Array): ArrayBuffer {
  return new Uint8Array(bytes).buffer;
}
