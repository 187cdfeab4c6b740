import { readFileSync } from 'node:fs';
import { errorCatalogue } from '../../proto/error-catalogue.ts';
import { exactTextOf, notText, textOf } from '../../proto/text/text-file.ts';
import { fitsPasswordLimits } from '../auth/password-hasher.ts';
import type { ClusterSettings } from '../config/cluster-settings.ts';
import type { PeerTls } from '../replication/peer-credentials.ts';

interface FileSettings {
  readonly adminPasswordFile?: string | undefined;
  readonly tls?: { readonly ca?: string | undefined } | undefined;
  readonly cluster?: ClusterSettings | undefined;
}

/**
 * Reads the files before the node creates anything, so that a typo leaves nothing behind. @throws
 * SettingError
 */
export function readFiles({ adminPasswordFile: file, tls, cluster }: FileSettings) {
  if (cluster?.tls !== undefined) {
    readPeerTls(cluster.tls);
  }
  const option = 'admin-password-file';
  const adminPassword =
    file === undefined ? undefined : readSettingFile(option, file, exactTextOf).trim();
  if (file !== undefined && !fitsPasswordLimits(adminPassword ?? '')) {
    throw new SettingError(option, file, errorCatalogue.weak_password.sentence);
  }
  return {
    adminPassword,
    ca: tls?.ca === undefined ? undefined : readSettingFile('tls-ca', tls.ca),
  };
}

export function readPeerTls({ ca, cert, key }: NonNullable<ClusterSettings['tls']>): PeerTls {
  return {
    ca: readSettingFile('peer-ca', ca),
    cert: readSettingFile('peer-cert', cert),
    key: readSettingFile('peer-key', key),
  };
}

/** An invalid setting. The message is one sentence for the operator. */
class SettingError extends Error {
  override readonly name = 'SettingError';

  constructor(option: string, value: string, reason: string) {
    super(`--${option} ${value}: ${reason}`);
  }
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EACCES: 'this user may not read it',
  EISDIR: 'that is a folder, not a file',
};

/** Reads the file that an option names. @throws SettingError */
function readSettingFile(option: string, file: string, decode = textOf): string {
  let text: string;
  try {
    text = decode(readFileSync(file));
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    throw new SettingError(option, file, `${reasons[code] ?? message}.`);
  }
  if (text.includes('\0')) {
    throw new SettingError(option, file, notText);
  }
  return text;
}
