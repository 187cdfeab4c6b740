// The cluster secret and the certificates, in the directory where the operator runs the script.
import { randomBytes } from 'node:crypto';
import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { canSignCertificates, makeDevCertificates } from '../../broker/admin/dev-certificates.ts';
import {
  type ClusterCredentials,
  checkCa,
  checkCertificates,
  type NodeCertificate,
  replaceCaAdvice,
} from './check-certificate-trust.ts';
import { PreflightError } from './errors.ts';
import type { Server } from './inspect-server.ts';
import { readBytes, sha256 } from './read-local-files.ts';
import { secretPath } from './server-files.ts';

const secretFile = 'cluster.secret';
const caFile = 'certs/ca.pem';
const caKeyFile = 'certs/ca.key.pem';
const directoryAdvice =
  'Use the directory with the certs/ and cluster.secret of this broker. If it is lost, see deploy/README.md#a-lost-laptop.';

/**
 * Reads the credentials, and checks them against those of the servers. First it creates the missing
 * ones, and renews certificates that expire soon or lack an address. @throws PreflightError
 */
export function prepareCredentials(servers: readonly Server[]): ClusterCredentials {
  const inUse = servers.filter(({ data, settings }) => data !== 'none' && settings !== undefined);
  const secret = prepareSecret(inUse);

  if (inUse.some(({ installed }) => installed.ca !== undefined)) {
    checkCa(inUse, readBytes(caFile, directoryAdvice));
  }
  signCertificates(servers);

  const advice = `Create it with your CA, or restore ${caKeyFile}.`;
  const nodes = servers.map(({ name }): [string, NodeCertificate] => [
    name,
    {
      certificate: readBytes(`certs/node-${name}.pem`, advice),
      key: readBytes(`certs/node-${name}.key.pem`, advice),
    },
  ]);

  const credentials = { secret, ca: readBytes(caFile), nodes: new Map(nodes) };
  checkCertificates(servers, credentials);
  return credentials;
}

function prepareSecret(inUse: readonly Server[]): Buffer {
  // A single node that was set up without the list may have an empty secret.
  const withSecret = inUse.filter(
    ({ checksums }) => (checksums.get(secretPath) ?? sha256('')) !== sha256(''),
  );

  if (!statSync(secretFile, { throwIfNoEntry: false })?.size) {
    if (withSecret.length > 0) {
      throw new PreflightError(`${secretFile} is missing. ${directoryAdvice}`);
    }
    // An empty file would keep its mode.
    rmSync(secretFile, { force: true });
    writeFileSync(secretFile, `${randomBytes(32).toString('base64')}\n`, { mode: 0o600 });
  }

  const secret = readBytes(secretFile);
  const other = withSecret.find(({ checksums }) => checksums.get(secretPath) !== sha256(secret));
  if (other !== undefined) {
    throw new PreflightError(`${other.name}: ${secretPath} differs from yours. ${directoryAdvice}`);
  }
  return secret;
}

function signCertificates(servers: readonly Server[]): void {
  const now = Date.now();

  if (existsSync(caFile)) {
    // A CA without its key is the operator's own.
    if (!existsSync(caKeyFile)) {
      return;
    }
    // Signing would replace the CA, which the servers and all clients rely on.
    if (!canSignCertificates('certs', now)) {
      console.error(
        `No certificate is renewed: ${caKeyFile} belongs to no CA in ${caFile}, or that CA expires within a month. ${replaceCaAdvice}`,
      );
      return;
    }
  }

  for (const { name, address, host } of servers) {
    makeDevCertificates({ directory: 'certs', nodes: [name], hosts: [address, host], now });
  }
}
