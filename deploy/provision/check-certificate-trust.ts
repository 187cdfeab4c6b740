// The rules that keep the nodes able to verify each other while certificates change. Nodes restart
// one at a time, so each new file must fit the old files of the other nodes too.
import { createPrivateKey } from 'node:crypto';
import { certificatesIn, isValidAt, rootOf } from '../../broker/admin/certificate-chains.ts';
import { fileTextOf } from '../../proto/shared/text/text-file.ts';
import { PreflightError } from './errors.ts';
import type { Server } from './inspect-server.ts';

export interface NodeCertificate {
  readonly certificate: Buffer;
  readonly key: Buffer;
}

/** The laptop's secret and certificates. */
export interface ClusterCredentials {
  readonly secret: Buffer;
  readonly ca: Buffer;
  readonly nodes: ReadonlyMap<string, NodeCertificate>;
}

export const replaceCaAdvice = 'To replace the CA, follow deploy/README.md#replace-the-ca.';

const notPem =
  'must be PEM in UTF-8, with whole certificates. Each BEGIN and END needs a line of its own.';

/** Whether the running node's certificate, or its CA, has expired. No client can connect then. */
export function hasExpiredCertificate({ loaded: { certificate, ca }, now }: Server): boolean {
  return rootOf(certificate, ca) !== undefined && rootOf(certificate, ca, now) === undefined;
}

/** Whether clients could use the node when the command began. */
export const servesClients = (server: Server): boolean =>
  server.isReady && !hasExpiredCertificate(server);

const isSame = (file: Buffer, other: Buffer | undefined): boolean => other?.equals(file) === true;

/** Refuses a changed CA file unless it verifies all installed certificates, ignoring dates. */
export function checkCa(servers: readonly Server[], ca: Buffer): void {
  if (servers.every(({ installed }) => installed.ca === undefined || isSame(ca, installed.ca))) {
    return;
  }
  if (certificatesIn(ca).length === 0) {
    throw new PreflightError(`certs/ca.pem ${notPem}`);
  }

  for (const { name, installed, loaded } of servers) {
    const certificates = [installed.certificate, loaded.certificate];
    if (certificates.some((one) => one !== undefined && rootOf(one, ca) === undefined)) {
      throw new PreflightError(
        `certs/ca.pem does not verify the certificate that ${name} has. Use the directory with the certs/ of this broker. ${replaceCaAdvice}`,
      );
    }
  }
}

/** Refuses a certificate that is unusable, or that a running node would not trust. */
export function checkCertificates(
  servers: readonly Server[],
  credentials: ClusterCredentials,
): void {
  // The other nodes restart before they serve again, and then have the laptop's CA file.
  const running = servers.filter(
    (one) => one.loaded.ca !== undefined && !hasExpiredCertificate(one),
  );

  for (const server of servers) {
    const own = credentials.nodes.get(server.name)!;
    const file = `certs/node-${server.name}.pem`;

    const problem = problemOf(own, credentials.ca, server);
    if (problem !== undefined) {
      throw new PreflightError(`${file} ${problem}`);
    }

    const doubter = running.find(({ loaded }) => rootOf(own.certificate, loaded.ca) === undefined);
    if (doubter !== undefined && !isSame(own.certificate, server.loaded.certificate)) {
      throw new PreflightError(
        `${doubter.name} does not trust ${file} yet. First apply the new certs/ca.pem with the old certificates. ${replaceCaAdvice}`,
      );
    }
  }
}

function problemOf(own: NodeCertificate, ca: Buffer, { name, now }: Server): string | undefined {
  const [leaf] = certificatesIn(own.certificate);
  if (leaf === undefined) {
    return notPem;
  }
  if (!isValidAt(leaf, Math.max(now, Date.now()))) {
    return `is valid only from ${leaf.validFrom} to ${leaf.validTo}. Replace it and its key.`;
  }
  if (rootOf(own.certificate, ca) === undefined) {
    return 'is not signed by a CA in certs/ca.pem. Add the CA there, and any intermediates to the certificate.';
  }
  if (rootOf(own.certificate, ca, Math.max(now, Date.now())) === undefined) {
    return `has a CA that has expired. ${replaceCaAdvice}`;
  }

  try {
    const fits = leaf.checkPrivateKey(createPrivateKey(fileTextOf(own.key)));
    return fits ? undefined : `does not belong to certs/node-${name}.key.pem. Replace both.`;
  } catch {
    return `has an unreadable key. Save certs/node-${name}.key.pem as PEM, without a passphrase.`;
  }
}

/** Whether the new files ask no server for more trust than it had to have before. */
export function needsNoNewTrust(
  { name, installed }: Server,
  { ca, nodes }: ClusterCredentials,
): boolean {
  const oldRoot = rootOf(installed.certificate, ca);
  const newRoot = rootOf(nodes.get(name)!.certificate, ca);
  return isSame(ca, installed.ca) && isSame(newRoot!.raw, oldRoot?.raw);
}
