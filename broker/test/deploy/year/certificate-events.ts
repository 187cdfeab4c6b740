// The events of the year that concern certificates.
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { nodeUri } from '../../../../proto/shared/text/node-certificate-uri.ts';
import { signCertificate } from '../../../admin/sign-certificate.ts';
import { slowly, waitUntil } from '../../rig/wait-until.ts';
import { follow } from '../follow-guide.ts';
import type { Laptop } from '../with-servers.ts';
import { listedAddresses, onLaptop, onServers } from './listed-servers.ts';
import { followUnderLoad, type Year } from './year.ts';

/** Usually long enough for the nodes to start and to connect. The test does not depend on that. */
const shortLifeMs = 25_000;

const readCerts = ({ clone }: Laptop, name: string) =>
  readFileSync(join(clone, 'certs', name), 'utf8');

/** Signs a node's certificate on the laptop again, with a short life. Returns it as PEM. */
function shortenLife(laptop: Laptop, node: string): string {
  const old = new X509Certificate(readCerts(laptop, `node-${node}.pem`));
  const pem = signCertificate({
    subject: node,
    issuer: old.issuer.replace('CN=', ''),
    uri: nodeUri(node),
    hosts: old.subjectAltName!.match(/(?<=IP Address:)[\d.]+/g)!,
    publicKey: old.publicKey,
    issuerKey: createPrivateKey(readCerts(laptop, 'ca.key.pem')),
    notBefore: old.validFromDate,
    notAfter: new Date(Date.now() + shortLifeMs),
  });

  writeFileSync(join(laptop.clone, `certs/node-${node}.pem`), pem);
  return pem;
}

/** Asks each node whether it is ready, and returns the responses or the errors of curl. */
const askNodes = (laptop: Laptop, ca: string): Promise<string[]> =>
  Promise.all(
    listedAddresses(laptop).map((address) =>
      onLaptop(laptop, `curl -sS --cacert ${ca} https://${address}:7470/readyz 2>&1 || true`),
    ),
  );

/** Lets the certificates of the running nodes expire, and renews them as the guide says. */
export async function renewExpiredCertificates({ laptop }: Year): Promise<void> {
  const installs = listedAddresses(laptop).map((address, index) => {
    const pem = shortenLife(laptop, `n${index + 1}`);
    const script = `printf %s '${pem}' > /etc/chasqui/node.pem; systemctl restart chasqui`;
    return onServers(laptop, script, [address]);
  });
  await Promise.all(installs);

  const ask = () => askNodes(laptop, 'certs/ca.pem');
  const haveExpired = async () => (await ask()).every((text) => text.includes('has expired'));
  await waitUntil('the certificates have expired', haveExpired, { ...slowly, seen: ask });

  await follow(laptop.shell, 'Certificates');
}

export async function replaceAuthority(year: Year): Promise<void> {
  const { laptop } = year;
  const oldCa = readCerts(laptop, 'ca.pem').trim();
  await onLaptop(laptop, 'cp certs/ca.pem ~/old-ca.pem');

  await followUnderLoad(year, 'Replace the CA');

  const newCa = readCerts(laptop, 'ca.pem').trim();
  assert.not(newCa.includes(oldCa), 'the laptop still trusts the old CA');
  assert.equal(await onServers(laptop, 'cat /etc/chasqui/ca.pem'), [newCa, newCa, newCa]);
  for (const response of await askNodes(laptop, '~/old-ca.pem')) {
    assert.match(response, 'SSL certificate problem');
  }
}
