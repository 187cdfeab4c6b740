// The settings of a node that name a CA. Each takes a file or PEM text.
import { isDatabaseUrl } from '../../../proto/shared/text/database-url.ts';
import { brokenPemText, certificatesOf, isPemText } from '../../../proto/shared/text/pem-text.ts';
import { optionName } from '../../text/format-option-values.ts';
import { usageError } from '../command-error.ts';
import { type Env, expandHome } from './env-and-config-file.ts';

/** The variable with the CA of the database server. */
export const storeCaVariable = 'CHASQUI_NODE_STORE_CA';

const authorityOptions = ['tlsCa', 'peerCa', 'mqttClientCa'];

/** Checks PEM text that was given in place of a file. @throws CommandError `usage` */
export function parsePemOption(key: string, text: string): string {
  const option = `--${optionName(key)}`;
  if (!authorityOptions.includes(key)) {
    throw usageError(`${option} takes the name of a file. Only a CA can be given as PEM text.`);
  }
  return parseCertificates(option, text);
}

function parseCertificates(setting: string, text: string): string {
  const certificates = certificatesOf(text);
  if (certificates === undefined) {
    throw usageError(`${setting}: ${brokenPemText}.`);
  }
  return certificates;
}

/**
 * Adds the CA of `CHASQUI_NODE_STORE_CA` to the URL of a database server, so that it goes wherever
 * the URL goes. @throws CommandError `usage`
 */
export function withStoreCa(store: string, env: Env): string {
  const given = env[storeCaVariable];
  if (!given || !isDatabaseUrl(store)) {
    return store;
  }
  if (/[?&]ssl[-_]?(?:mode=disable|=false)/i.test(store)) {
    throw usageError(`${storeCaVariable} is set, but the store's URL turns TLS off; remove one.`);
  }

  const ca = isPemText(given) ? parseCertificates(storeCaVariable, given) : expandHome(given, env);
  const separator = store.includes('?') ? '&' : '?';
  return `${store.trimEnd()}${separator}sslrootcert=${encodeURIComponent(ca)}`;
}
