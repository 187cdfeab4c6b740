import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject, X509Certificate } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { limits } from '../../proto/limits.ts';
import { nodeUri } from '../../proto/node-uri.ts';
import { BrokerError } from '../core/broker-error.ts';
import { signCertificate } from './sign-certificate.ts';

/** Files of one certificate and its key. */
export interface CertificateFiles {
  readonly cert: string;
  readonly key: string;
}

export interface DevCertificates {
  /** The certificate that all nodes trust. */
  readonly ca: string;
  readonly nodes: ReadonlyMap<string, CertificateFiles>;
  /** The files that were written because they were missing or no longer valid. */
  readonly made: readonly string[];
}

export interface DevCertificateOptions {
  readonly folder: string;
  readonly nodes: readonly string[];
  /** Host names and IP addresses to add to each node's certificate. */
  readonly hosts?: readonly string[];
  /** The current time in ms since 1970. */
  readonly now: number;
}

const dayMs = 24 * 3600_000;
const caDays = 3_650;
const nodeDays = 365;
/** A certificate that expires within this many days is renewed. */
const renewDays = 30;
const authority = 'Chasqui development CA';

/**
 * Creates a CA and one certificate per node in a folder, readable by the owner only. Valid files are kept, so calling
 * it again adds nodes. This is for development: the keys of a real cluster should not share a folder.
 */
export function makeDevCertificates({ folder, nodes, hosts = [], now }: DevCertificateOptions): DevCertificates {
  for (const node of nodes) checkName(node);
  for (const host of hosts) checkHost(host);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const made: string[] = [];
  const caFiles = { cert: join(folder, 'ca.pem'), key: join(folder, 'ca.key.pem') };
  /** Creates and writes a certificate with a new key. Without `issuerKey` it is a self-signed CA. */
  const issue = (files: CertificateFiles, subject: string, issuerKey?: KeyObject): KeyObject => {
    const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const names = { subject, issuer: authority, uri: issuerKey && nodeUri(subject), hosts };
    const period = validity(now, issuerKey === undefined ? caDays : nodeDays);
    // The key is written first, so that no certificate exists without its key.
    writeWhole(files.key, privateKey.export({ type: 'pkcs8', format: 'pem' }).toString());
    writeWhole(files.cert, signCertificate({ ...names, ...period, publicKey, issuerKey: issuerKey ?? privateKey }));
    made.push(files.key, files.cert);
    return privateKey;
  };
  const caKey = existingKey(caFiles, (certificate) => isGood(certificate, now)) ?? issue(caFiles, authority);
  const files = nodes.map((node): [string, CertificateFiles] => {
    const names = { cert: join(folder, `node-${node}.pem`), key: join(folder, `node-${node}.key.pem`) };
    const isOurs = (certificate: X509Certificate) =>
      isGood(certificate, now) && certificate.verify(createPublicKey(caKey)) && namesAll(certificate, node, hosts);
    if (existingKey(names, isOurs) === undefined) issue(names, node, caKey);
    return [node, names];
  });
  return { ca: caFiles.cert, nodes: new Map(files), made };
}

/** Checks a node name, which becomes part of file names. */
function checkName(node: string): void {
  if (new RegExp(limits.namePattern).test(node)) return;
  throw new BrokerError('invalid_name', { detail: `A node cannot be called ${JSON.stringify(node)}.` });
}

/** Checks a host name or IP address. Wildcards are refused, because they identify no node. */
function checkHost(host: string): void {
  const label = '[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?';
  if (isIP(host) !== 0 || (host.length <= 253 && new RegExp(`^${label}(?:\\.${label})*$`).test(host))) return;
  throw new BrokerError('invalid_name', {
    detail: `${JSON.stringify(host)} is neither the name of a host nor an address.`,
  });
}

function namesAll(certificate: X509Certificate, node: string, hosts: readonly string[]): boolean {
  const names = certificate.subjectAltName?.split(', ') ?? [];
  const isNamed = (host: string) => (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host));
  return names.includes(`URI:${nodeUri(node)}`) && hosts.every((host) => isNamed(host) !== undefined);
}

/** Reads the key of a certificate. Undefined if the files are missing, unreadable, mismatched or not wanted. */
function existingKey(
  { cert, key }: CertificateFiles,
  isWanted: (found: X509Certificate) => boolean,
): KeyObject | undefined {
  try {
    const found = { certificate: new X509Certificate(readFileSync(cert)), key: createPrivateKey(readFileSync(key)) };
    return found.certificate.checkPrivateKey(found.key) && isWanted(found.certificate) ? found.key : undefined;
  } catch {
    return undefined;
  }
}

function isGood({ validTo, validFrom }: X509Certificate, now: number): boolean {
  return Date.parse(validFrom) <= now && Date.parse(validTo) > now + renewDays * dayMs;
}

/** The validity period, in whole seconds. It starts an hour ago, to allow for clocks that are behind. */
function validity(now: number, days: number): { notBefore: Date; notAfter: Date } {
  const second = Math.floor(now / 1000) * 1000;
  return { notBefore: new Date(second - 3600_000), notAfter: new Date(second + days * dayMs) };
}

/** Writes a file atomically. It is never readable by other users. */
function writeWhole(path: string, content: string): void {
  const unfinished = `${path}.new`;
  rmSync(unfinished, { force: true });
  writeFileSync(unfinished, content, { mode: 0o600, flag: 'wx', flush: true });
  renameSync(unfinished, path);
}
