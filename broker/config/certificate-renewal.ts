import { X509Certificate } from 'node:crypto';
import { readFileSync, unwatchFile, watchFile } from 'node:fs';
import type { Logger } from 'pino';
import type { NoteEvent } from '../../proto/event-table.ts';

export interface Renewable {
  readonly cert: string;
  /** Other files that belong to the certificate, such as its key. */
  readonly others: readonly string[];
  /** Loads the files for new connections. Throws if they are invalid, and the old certificate stays. */
  readonly reload: () => void;
}

/** Reloads certificates while the node runs. Open connections keep their old certificate. */
export class CertificateRenewal {
  readonly #log: Pick<Logger, 'info'>;
  readonly #note: NoteEvent;
  readonly #pollMs: number;
  readonly #watched: { readonly files: readonly string[]; readonly renew: () => void }[] = [];

  constructor(log: Pick<Logger, 'info'>, note: NoteEvent, pollMs = 5_000) {
    this.#log = log;
    this.#note = note;
    this.#pollMs = pollMs;
  }

  /** Reloads a certificate whenever one of its files changes. A half-written pair of files is refused. */
  add({ cert, others, reload }: Renewable): void {
    const files = [cert, ...others];
    const renew = () => {
      try {
        reload();
        const { validTo } = new X509Certificate(readFileSync(cert));
        this.#note('certificate_renewed', { file: cert, validTo });
      } catch (error) {
        const reason = error instanceof Error ? error.message : String(error);
        this.#note('certificate_refused', { file: cert, reason });
      }
    };
    this.#watched.push({ files, renew });
    for (const file of files) watchFile(file, { interval: this.#pollMs, persistent: false }, renew);
  }

  /** Reloads all certificates now, changed or not. */
  renewAll(): void {
    if (this.#watched.length === 0) this.#log.info('there is no certificate to read again');
    for (const { renew } of this.#watched) renew();
  }

  close(): void {
    for (const { files, renew } of this.#watched) for (const file of files) unwatchFile(file, renew);
    this.#watched.length = 0;
  }
}
