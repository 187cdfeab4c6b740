import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { ChasquiError } from './chasqui-error.ts';

/**
 * Reads a CA certificate from a PEM file.
 * @throws (rejects with) ChasquiError `invalid_request` when there is none in the file
 */
export async function readAuthority(file: string): Promise<string> {
  try {
    const text = await readFile(file, 'utf8');
    new X509Certificate(text);
    return text;
  } catch (cause) {
    const detail = `${file} is no certificate of an authority: ${(cause as Error).message}.`;
    throw new ChasquiError('invalid_request', { detail, cause });
  }
}
