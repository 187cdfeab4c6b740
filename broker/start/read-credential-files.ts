import { errorCatalogue } from '../../proto/error-catalogue.ts';
import { adminPasswordVariable } from '../../proto/node-settings.ts';
import { readSmallFile } from '../../proto/shared/read-small-file.ts';
import { isPemText } from '../../proto/shared/text/pem-text.ts';
import { exactFileTextOf, fileTextOf } from '../../proto/shared/text/text-file.ts';
import { fitsPasswordLimits } from '../auth/password-hasher.ts';
import type { PeerTls } from '../peers/peer-credentials.ts';
import type { ClusterSettings } from './cluster-settings-types.ts';

interface FileSettings {
  readonly adminPassword?: string | undefined;
  readonly adminPasswordFile?: string | undefined;
  readonly tls?: { readonly ca?: string | undefined } | undefined;
  readonly cluster?: ClusterSettings | undefined;
}

/**
 * Reads the files before the node creates anything, so that a typo leaves nothing behind. @throws
 * SettingError
 */
export function readSettingFiles(settings: FileSettings) {
  const { tls, cluster } = settings;
  if (cluster?.tls !== undefined) {
    readPeerTls(cluster.tls);
  }
  return {
    adminPassword: readAdminPassword(settings),
    ca: tls?.ca === undefined ? undefined : readAuthority('tls-ca', tls.ca),
  };
}

/** Reads the first admin's password. A file overrides the variable. @throws SettingError */
function readAdminPassword({ adminPasswordFile: file, adminPassword }: FileSettings) {
  const option = 'admin-password-file';
  const given = file === undefined ? adminPassword : readSettingFile(option, file, exactFileTextOf);
  const password = given?.trim();

  if (password !== undefined && !fitsPasswordLimits(password)) {
    const source = file === undefined ? adminPasswordVariable : `--${option} ${file}`;
    throw new SettingError(source, errorCatalogue.weak_password.sentence);
  }
  return password;
}

/** Reads a CA from the PEM text of an option, or from the file that it names. */
const readAuthority = (option: string, setting: string): string =>
  isPemText(setting) ? setting : readSettingFile(option, setting);

export function readPeerTls({ ca, cert, key }: NonNullable<ClusterSettings['tls']>): PeerTls {
  return {
    ca: readAuthority('peer-ca', ca),
    cert: readSettingFile('peer-cert', cert),
    key: readSettingFile('peer-key', key),
  };
}

/** An invalid setting. The message is one sentence for the operator. */
class SettingError extends Error {
  override readonly name = 'SettingError';

  constructor(setting: string, reason: string) {
    super(`${setting}: ${reason}`);
  }
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EACCES: 'this user may not read it',
  EISDIR: 'that is a directory, not a file',
};

/** Reads the file that an option names. @throws SettingError */
function readSettingFile(option: string, file: string, decode = fileTextOf): string {
  try {
    return decode(readSmallFile(file));
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    throw new SettingError(`--${option} ${file}`, `${reasons[code] ?? message}.`);
  }
}
