import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  X509Certificate,
} from 'node:crypto';
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { isIP, SocketAddress } from 'node:net';
import { join } from 'node:path';
import { limits } from '../../proto/limits.ts';
import { readSmallFile } from '../../proto/shared/read-small-file.ts';
import { nodeUri } from '../../proto/shared/text/node-certificate-uri.ts';
import { fileTextOf } from '../../proto/shared/text/text-file.ts';
import { BrokerError } from '../core/broker-error.ts';
import { certificatesIn } from './certificate-chains.ts';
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
  /** The CA of the devices' certificates. Undefined if no device was named. */
  readonly deviceCa: string | undefined;
  readonly devices: ReadonlyMap<string, CertificateFiles>;
  /** The files that were written because they were missing or no longer valid. */
  readonly made: readonly string[];
}

export interface DevCertificateOptions {
  readonly directory: string;
  readonly nodes: readonly string[];
  /** The users that get a certificate with which a device logs in. */
  readonly devices?: readonly string[];
  /** Host names and IP addresses to add to each node's certificate. It keeps its earlier ones. */
  readonly hosts?: readonly string[];
  /** The current time in ms since 1970. */
  readonly now: number;
}

const dayMs = 24 * 3600_000;
const caDays = 3_650;
const leafDays = 365;
/** A certificate that expires within this many days is renewed. */
const renewDays = 30;
/**
 * The kinds of certificates. Devices have a CA of their own, so that no node trusts a device as
 * another node.
 */
const kinds = {
  node: {
    ca: 'ca',
    authority: 'Chasqui development CA',
    pattern: limits.namePattern,
    uriOf: nodeUri,
  },
  device: {
    ca: 'client-ca',
    authority: 'Chasqui development CA for devices',
    pattern: limits.usernamePattern,
    uriOf: (user: string) => `chasqui://user/${user}`,
  },
};
type Kind = keyof typeof kinds;

/**
 * Creates a CA and one certificate per node or device in a directory, readable by the owner only.
 * Valid files are kept, so calling it again adds nodes. This is for development: the keys of a real
 * cluster should not share a directory.
 */
export function makeDevCertificates(options: DevCertificateOptions): DevCertificates {
  const { directory, nodes, devices = [], hosts = [] } = options;
  for (const node of nodes) {
    checkName('node', node);
  }
  for (const user of devices) {
    checkName('device', user);
  }
  for (const host of hosts) {
    checkHost(host);
  }
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const { ca, files, made } = makeKind('node', nodes, options);
  const own =
    devices.length === 0 ? undefined : makeKind('device', devices, { ...options, hosts: [] });
  return {
    ca,
    nodes: files,
    deviceCa: own?.ca,
    devices: own?.files ?? new Map(),
    made: made.concat(own?.made ?? []),
  };
}

/** Whether `makeDevCertificates` would keep the nodes' CA in this directory, and sign with it. */
export function canSignCertificates(directory: string, now: number): boolean {
  const files = { cert: join(directory, 'ca.pem'), key: join(directory, 'ca.key.pem') };
  return existingKey(files, (certificate) => isGood(certificate, now)) !== undefined;
}

/** Creates the CA of one kind, and a certificate for each subject. */
function makeKind(
  kind: Kind,
  subjects: readonly string[],
  { directory, hosts = [], now }: DevCertificateOptions,
) {
  const { ca, authority, uriOf } = kinds[kind];
  const made: string[] = [];
  const filesOf = (name: string) => ({
    cert: join(directory, `${name}.pem`),
    key: join(directory, `${name}.key.pem`),
  });
  const caFiles = filesOf(ca);
  /**
   * Creates and writes a certificate with a new key. Without `issuerKey` it is a self-signed CA.
   */
  const issue = (files: CertificateFiles, subject: string, issuerKey?: KeyObject): KeyObject => {
    const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const allHosts = [...new Set([...readHosts(files.cert), ...hosts.map(normalHost)])];
    const names = { subject, issuer: authority, uri: issuerKey && uriOf(subject), hosts: allHosts };
    const period = validity(now, issuerKey === undefined ? caDays : leafDays);
    // The key is written first, so that no certificate exists without its key.
    writeWhole(files.key, privateKey.export({ type: 'pkcs8', format: 'pem' }).toString());
    writeWhole(
      files.cert,
      signCertificate({ ...names, ...period, publicKey, issuerKey: issuerKey ?? privateKey }),
    );
    made.push(files.key, files.cert);
    return privateKey;
  };
  const caKey =
    existingKey(caFiles, (certificate) => isGood(certificate, now)) ?? issue(caFiles, authority);
  const files = subjects.map((subject): [string, CertificateFiles] => {
    // Windows allows no colon in the name of a file.
    const names = filesOf(`${kind}-${subject.replaceAll(':', '%3A')}`);
    const isOurs = (found: X509Certificate) =>
      isGood(found, now) &&
      found.verify(createPublicKey(caKey)) &&
      namesAll(found, uriOf(subject), hosts);
    if (existingKey(names, isOurs) === undefined) {
      issue(names, subject, caKey);
    }
    return [subject, names];
  });
  return { ca: caFiles.cert, files: new Map(files), made };
}

/** Checks the name of a node or a device, which becomes part of file names. */
function checkName(kind: Kind, name: string): void {
  if (new RegExp(kinds[kind].pattern).test(name)) {
    return;
  }
  throw new BrokerError('invalid_name', {
    detail: `A ${kind} cannot be called ${JSON.stringify(name)}.`,
  });
}

/** Checks a host name or IP address. Wildcards are refused, because they identify no node. */
function checkHost(host: string): void {
  const label = '[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?';
  if (
    isIP(host) !== 0 ||
    (host.length <= 253 && new RegExp(`^${label}(?:\\.${label})*$`).test(host))
  ) {
    return;
  }
  throw new BrokerError('invalid_name', {
    detail: `${JSON.stringify(host)} is neither the name of a host nor an address.`,
  });
}

function namesAll(certificate: X509Certificate, uri: string, hosts: readonly string[]): boolean {
  const names = certificate.subjectAltName?.split(', ') ?? [];
  const covered = hostsOf(certificate);
  return names.includes(`URI:${uri}`) && hosts.every((host) => covered.includes(normalHost(host)));
}

/** The hosts among a certificate's alternative names. Most clients ignore its common name. */
function hostsOf({ subjectAltName = '' }: X509Certificate): string[] {
  const names = subjectAltName.matchAll(/(?:^|, )(?:DNS|IP Address):([\w.:-]+)/g);
  return [...names].map(([, host]) => normalHost(host!));
}

/** Reads the hosts of a certificate file. A missing or damaged file has none. */
function readHosts(file: string): string[] {
  try {
    return hostsOf(new X509Certificate(fileTextOf(readSmallFile(file))));
  } catch {
    return [];
  }
}

/** Writes a host so that equal hosts have equal text. */
function normalHost(host: string): string {
  return isIP(host) === 6
    ? new SocketAddress({ address: host, family: 'ipv6' }).address
    : host.toLowerCase();
}

/**
 * Reads the key of a certificate. Undefined if the files are missing, unreadable, mismatched or not
 * wanted.
 */
function existingKey(
  { cert, key }: CertificateFiles,
  isWanted: (found: X509Certificate) => boolean,
): KeyObject | undefined {
  try {
    const found = createPrivateKey(fileTextOf(readSmallFile(key)));
    const file = readSmallFile(cert);
    // While a CA is being replaced, its file has two certificates. The first counts even if the
    // second is damaged.
    const certificates = [new X509Certificate(fileTextOf(file)), ...certificatesIn(file)];
    const fits = certificates.some((one) => one.checkPrivateKey(found) && isWanted(one));
    return fits ? found : undefined;
  } catch {
    return undefined;
  }
}

function isGood({ validTo, validFrom }: X509Certificate, now: number): boolean {
  return Date.parse(validFrom) <= now && Date.parse(validTo) > now + renewDays * dayMs;
}

/**
 * The validity period, in whole seconds. It starts an hour ago, to allow for clocks that are
 * behind.
 */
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
