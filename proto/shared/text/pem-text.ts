// A CA is given as the name of a file, or as PEM text for platforms that have only variables.
import { fileTextOf } from './text-file.ts';

const certificateStart = /-----BEGIN [A-Z0-9 ]*CERTIFICATE/g;
const certificate = /-----BEGIN ([A-Z0-9 ]*CERTIFICATE)-----([^-]+)-----END \1-----/g;
/** Matches what forms and shells make of a line end: white space, or `\n` as two characters. */
const lineEnd = /\\+[rn]|\s/g;
const base64 = /^[A-Za-z0-9+/]+={0,2}$/;

export const brokenPemText =
  'each certificate must be whole, from -----BEGIN CERTIFICATE----- to -----END CERTIFICATE-----';

/** Whether a setting holds PEM text instead of the name of a file. */
export const isPemText = (setting: string): boolean => /-----(?:BEGIN|END) /.test(setting);

/** A setting as a message may show it. PEM text is long, and may contain a key by mistake. */
export const withoutPemText = (setting: string): string =>
  isPemText(setting) ? '(PEM text)' : setting;

/**
 * The certificates in a variable's text, written as OpenSSL reads them. Quotes and other text
 * around them are dropped. Undefined if there is none, or if one is cut off.
 */
export function certificatesOf(text: string): string | undefined {
  const blocks = [...text.matchAll(certificate)].map(([, label, body]) => ({
    label,
    body: body!.replace(lineEnd, ''),
  }));

  const areAllFound = blocks.length === text.match(certificateStart)?.length;
  if (!areAllFound || !blocks.every(({ body }) => base64.test(body))) {
    return undefined;
  }

  const written = blocks.map(({ label, body }) => {
    const lines = body.replace(/.{1,64}/g, '$&\n');
    return `-----BEGIN ${label}-----\n${lines}-----END ${label}-----\n`;
  });
  return written.join('');
}

/** PEM text has no certificate, or a broken one. The message does not repeat the text. */
class PemTextError extends Error {
  override readonly name = 'PemTextError';
  readonly code = 'bad_certificate';
}

/** The PEM text in a setting, or in the file that it names. Throws if there is none. */
export function readPemSetting(setting: string, readFile: (file: string) => Uint8Array): string {
  const pem = isPemText(setting) ? certificatesOf(setting) : fileTextOf(readFile(setting));
  if (pem === undefined) {
    throw new PemTextError(brokenPemText);
  }
  return pem;
}
