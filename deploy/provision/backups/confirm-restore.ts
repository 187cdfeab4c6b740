// Tells the operator what a restore replaces, and asks for consent.
import { basename } from 'node:path';
import { bytesText, relativeText } from '../../../tui/text/number-text.ts';
import { safeLines } from '../../../tui/text/safe-text.ts';
import type { Server } from '../inspect-server.ts';
import { storeUrlOf } from '../server-files.ts';
import { withoutLogin } from '../server-list.ts';
import { confirm } from '../terminal.ts';
import { missingFileText } from './backup-coverage.ts';
import { findOtherClusters, type OldStore, type OtherCluster } from './inspect-replaced-store.ts';
import type { RestorableSet } from './restorable-set.ts';

/**
 * Asks for consent. To replace another cluster that may have queues or topics, the operator must
 * type an address. With `--yes`, that case only prints a warning.
 * @throws PreflightError unless the operator agrees
 */
export async function confirmRestore(
  set: RestorableSet,
  stores: ReadonlyMap<Server, OldStore>,
  isYes: boolean,
): Promise<void> {
  const others = await findOtherClusters(stores, set.cluster);
  const inUse = others.filter(({ resources }) => resources !== 0);

  // A question goes to stderr, and so does all that the operator must read before it.
  const print = isYes ? console.log : console.error;
  print(safeLines(planText(set, stores)));
  for (const warning of [...warningsAbout(set), ...inUse.map(otherClusterText)]) {
    console.error(safeLines(warning));
  }

  const question = `Stop ${locationsOf([...stores.keys()])}, and replace their data with this backup?`;
  const [affected] = inUse.flatMap(({ servers }) => servers);
  await confirm(question, isYes, affected?.address);
}

const locationsOf = (servers: readonly Server[]) =>
  servers.map(({ name, address }) => `${name} at ${address}`).join(', ');

function planText(set: RestorableSet, stores: ReadonlyMap<Server, OldStore>): string {
  const { path, begunAt } = set;
  const time = `${begunAt.slice(0, 16).replace('T', ' ')} UTC`;
  return [
    `The backup ${path} was made ${relativeText(begunAt, Date.now())}, at ${time}.`,
    ...[...stores].map(([server, old]) => storeText(set, server, old)),
    'All later messages, users and queues are lost, and messages that were acked since then come back.',
    'Old servers that are not in the list must be off, and stay off.',
  ].join('\n');
}

function storeText({ files }: RestorableSet, server: Server, { bytes, problem }: OldStore): string {
  const file = files.find(({ node }) => node === server.name);
  const source = file === undefined ? 'an empty store' : basename(file.path);
  const size = bytes === undefined ? `of unknown size. ${problem}` : `with ${bytesText(bytes)}.`;
  return `  ${server.name}: ${source} replaces ${withoutLogin(storeUrlOf(server))}, ${size}`;
}

function warningsAbout({ missing, hasManifest }: RestorableSet): string[] {
  const warnings = missing.map(missingFileText);
  if (missing.length > 0) {
    warnings.push('The other files suffice.');
  }
  if (!hasManifest) {
    warnings.push('The manifest is missing or damaged, so a held feature level is not restored.');
  }
  return warnings;
}

function otherClusterText({ servers, resources }: OtherCluster): string {
  const contents =
    resources === undefined
      ? 'None of its nodes responds, so it may have queues and topics.'
      : `It has ${resources} ${resources === 1 ? 'queue or topic' : 'queues and topics'}.`;
  return `WARNING: The backup is of another cluster than the data of ${locationsOf(servers)}. That cluster is replaced. ${contents}`;
}
