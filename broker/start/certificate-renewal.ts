import { X509Certificate } from 'node:crypto';
import { unwatchFile, watchFile } from 'node:fs';
import type { Logger } from 'pino';
import type { ReportEvent } from '../../proto/event-table.ts';
import { readSmallFile } from '../../proto/shared/read-small-file.ts';
import { isPemText, readPemSetting, withoutPemText } from '../../proto/shared/text/pem-text.ts';
import type { ExpiringCertificate } from '../runtime/time/credential-expiry-monitor.ts';

export interface RenewableCertificate {
  readonly key: string;
  /**
   * The files with certificates, by the names of their options. The first is the node's own, the
   * others are CAs. A CA may also be PEM text, which never changes.
   */
  readonly certificates: Readonly<Record<string, string | undefined>>;
  /**
   * Loads the files for new connections. Throws if they are invalid, and the old certificate stays.
   */
  readonly reload: () => void;
}

type Outcome = 'renewed' | 'refused' | 'unchanged';

/** Reloads certificates while the node runs. Open connections keep their old certificate. */
export class CertificateRenewal {
  /** Called with the new certificates of a file, as PEM, after the node has loaded them. */
  onRenewal: (file: string, pem: string) => void = () => {};

  readonly #log: Pick<Logger, 'info'>;
  readonly #recordEvent: ReportEvent;
  readonly #pollMs: number;
  readonly #renewables: RenewableCertificate[] = [];
  readonly #watched: { readonly file: string; readonly renew: () => void }[] = [];
  /** The loaded certificates by their setting, which several listeners may share. */
  readonly #loaded = new Map<string, readonly X509Certificate[]>();
  /** The settings by the names of their options. */
  readonly #settings = new Map<string, string>();

  constructor(log: Pick<Logger, 'info'>, recordEvent: ReportEvent, pollMs = 5_000) {
    this.#log = log;
    this.#recordEvent = recordEvent;
    this.#pollMs = pollMs;
  }

  /**
   * Reloads a certificate whenever one of its files changes. A half-written pair of files is
   * refused.
   */
  add(renewable: RenewableCertificate): void {
    this.#renewables.push(renewable);
    for (const [use, setting] of Object.entries(renewable.certificates)) {
      if (setting) {
        this.#settings.set(use, setting);
        this.#loaded.set(setting, certificatesIn(setting));
      }
    }

    const files = filesOf(renewable);
    for (const file of new Set([...files, renewable.key])) {
      const renew = () => this.#renew(renewable, files.includes(file) ? file : files[0]!);
      this.#watched.push({ file, renew });
      watchFile(file, { interval: this.#pollMs, persistent: false }, renew);
    }
  }

  /** The certificates as they were loaded. A file that was refused changes nothing here. */
  get inUse(): ExpiringCertificate[] {
    return [...this.#settings].flatMap(([use, setting]) =>
      this.#loaded.get(setting)!.map(({ subject = '', validToDate }) => ({
        use,
        file: withoutPemText(setting),
        subject: subject.replaceAll('\n', ', '),
        endsAt: validToDate.getTime(),
      })),
    );
  }

  /** Reloads all certificates now, and says so if none has changed. */
  renewAll(): void {
    if (this.#renewables.length === 0) {
      this.#log.info('there is no certificate to read again');
      return;
    }

    const outcomes = this.#renewables.map((one) => this.#renew(one, filesOf(one)[0]!));
    if (outcomes.every((outcome) => outcome === 'unchanged')) {
      this.#log.info(
        'no certificate has changed; if systemd passes them as credentials, restart the node',
      );
    }
  }

  close(): void {
    for (const { file, renew } of this.#watched) {
      unwatchFile(file, renew);
    }
    this.#watched.length = 0;
    this.#renewables.length = 0;
  }

  /** Reloads the files, and reports each changed one. A refusal names the file `suspect`. */
  #renew(renewable: RenewableCertificate, suspect: string): Outcome {
    try {
      renewable.reload();
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      this.#recordEvent('certificate_refused', { file: suspect, reason });
      return 'refused';
    }

    const outcomes = filesOf(renewable).map((file) => this.#recordChange(file));
    return outcomes.find((outcome) => outcome !== 'unchanged') ?? 'unchanged';
  }

  /** Reports a file whose certificates differ from the loaded ones. */
  #recordChange(file: string): Outcome {
    const before = this.#loaded.get(file)!.map(fingerprintOf);
    const now = certificatesIn(file);
    if (now.map(fingerprintOf).join() === before.join()) {
      return 'unchanged';
    }
    if (now.length === 0) {
      this.#recordEvent('certificate_refused', { file, reason: 'the file has no certificate' });
      return 'refused';
    }

    this.#loaded.set(file, now);
    const added = now.find((certificate) => !before.includes(fingerprintOf(certificate)));
    this.#recordEvent('certificate_renewed', { file, validTo: (added ?? now[0]!).validTo });
    this.onRenewal(file, now.join(''));
    return 'renewed';
  }
}

const fingerprintOf = (certificate: X509Certificate): string => certificate.fingerprint256;

/** The files with certificates, beginning with the node's own. */
const filesOf = ({ certificates }: RenewableCertificate): string[] =>
  Object.values(certificates).flatMap((setting) => (setting && !isPemText(setting) ? setting : []));

/**
 * Reads all certificates of a PEM file: a chain, or several CAs. TLS itself decides whether the
 * file is usable.
 */
function certificatesIn(setting: string): X509Certificate[] {
  try {
    const blocks =
      readPemSetting(setting, readSmallFile).match(
        /-----BEGIN [A-Z0-9 ]*CERTIFICATE-----[^-]+-----END[^\n]+/g,
      ) ?? [];
    return blocks.map((pem) => new X509Certificate(pem));
  } catch {
    return [];
  }
}
