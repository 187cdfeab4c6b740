import { X509Certificate } from 'node:crypto';
import { fileTextOf } from '../../proto/shared/text/text-file.ts';

const pemStart = /-----BEGIN [A-Z0-9 ]*CERTIFICATE/g;
/** OpenSSL reads a certificate only if its markers are on lines of their own. */
const pemBlock = /^-----BEGIN ([A-Z0-9 ]*CERTIFICATE)-----[^-]+^-----END \1-----(?=[ \t]*$)/gm;
const chainLengthMax = 10;

/** The certificates in a PEM file. A file with a damaged one has none. */
export function certificatesIn(file: Uint8Array | undefined): X509Certificate[] {
  try {
    const text = fileTextOf(file ?? new Uint8Array());
    const blocks = text.match(pemBlock) ?? [];
    const areAllWhole = blocks.length === text.match(pemStart)?.length;
    return areAllWhole ? blocks.map((block) => new X509Certificate(block)) : [];
  } catch {
    return [];
  }
}

/**
 * The root in `caFile` that a certificate leads to, through the intermediates of both files.
 * Undefined if there is none. With `now`, each certificate on the way must be valid at that time.
 */
export function rootOf(
  certificateFile: Uint8Array | undefined,
  caFile: Uint8Array | undefined,
  now?: number,
): X509Certificate | undefined {
  const [leaf, ...intermediates] = certificatesIn(certificateFile);
  const authorities = certificatesIn(caFile);

  const follow = (certificate: X509Certificate, length: number): X509Certificate | undefined => {
    if (length > chainLengthMax || (now !== undefined && !isValidAt(certificate, now))) {
      return undefined;
    }
    if (hasIssued(certificate, certificate)) {
      return authorities.find(({ raw }) => raw.equals(certificate.raw));
    }

    const issuers = [...authorities, ...intermediates].filter((one) => hasIssued(one, certificate));
    return issuers.map((issuer) => follow(issuer, length + 1)).find((root) => root !== undefined);
  };

  return leaf && follow(leaf, 1);
}

const hasIssued = (issuer: X509Certificate, certificate: X509Certificate): boolean =>
  certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);

export const isValidAt = ({ validFrom, validTo }: X509Certificate, now: number): boolean =>
  Date.parse(validFrom) <= now && now < Date.parse(validTo);
