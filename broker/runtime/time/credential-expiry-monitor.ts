import type { CredentialExpiry } from '../../../proto/shared/diagnosis/cluster/node-problems.ts';
import { instantOf } from '../../../proto/shared/diagnosis/format-text.ts';
import type { EventLog } from '../events/event-log.ts';
import type { Clock } from './clock.ts';

/** A certificate or a token that something depends on. */
export interface ExpiringCredential {
  /** The purpose of the credential, from a fixed list. It is a label of a public metric. */
  readonly use: string;
  /** The end of the credential, in ms since 1970. */
  readonly endsAt: number;
}

export interface ExpiringCertificate extends ExpiringCredential {
  readonly file: string;
  readonly subject: string;
}

export interface ExpiringToken extends ExpiringCredential {
  readonly id: string;
  /** The token's whole lifetime. A short one is reported later. */
  readonly lifetimeMs: number;
  /** The token's name and its user. Undefined if the token was deleted. */
  readonly named: { readonly name: string; readonly user: string } | undefined;
  /** One of the things that depend on the token: `the webhook of the queue orders`. */
  readonly dependent: string;
}

const dayMs = 24 * 3_600_000;
/** The numbers of days before an end at which it is reported. */
const warningDays = [0, 1, 7, 30];
const checkMs = 60_000;
/** The most events of one check. Further ones follow with the next checks. */
const eventsAtOnce = 10;
/** The most tokens that a node reports as causes. */
const nearTokensMax = 20;

/** Reports certificates and tokens that end soon, as events, metrics and causes. */
export class CredentialExpiryMonitor {
  certificates: () => readonly ExpiringCertificate[] = () => [];
  tokens: () => readonly ExpiringToken[] = () => [];
  readonly close: () => void;
  readonly #clock: Pick<Clock, 'now'>;
  readonly #events: Pick<EventLog, 'record'>;
  /** The warnings that were given and still apply. */
  #reported = new Set<string>();
  /** The tokens that ended soon at the last check. Listing them reads every definition. */
  #nearTokens: readonly ExpiringToken[] = [];

  constructor(clock: Pick<Clock, 'now' | 'every'>, events: Pick<EventLog, 'record'>) {
    this.#clock = clock;
    this.#events = events;
    this.close = clock.every(checkMs, () => this.check());
  }

  /** The certificates and tokens that end soon, or have ended. */
  get near(): CredentialExpiry[] {
    const certificates = this.#nearOf(this.certificates()).map(({ use, endsAt }) => ({
      kind: 'certificate',
      usedBy: `--${use}`,
      validTo: instantOf(endsAt),
    }));
    const tokens = this.#nearTokens.map(({ named, dependent, endsAt }) => ({
      kind: 'token',
      usedBy: dependent,
      ...(named && { ...named, validTo: instantOf(endsAt) }),
    }));
    return [...certificates, ...tokens];
  }

  /** Selects the credentials that end soon, the earliest first. */
  #nearOf<Credential extends ExpiringCredential>(credentials: readonly Credential[]): Credential[] {
    const near = credentials.filter((one) => this.#daysLeft(one) !== undefined);
    return near.sort((a, b) => a.endsAt - b.endsAt);
  }

  /** The earliest end for each use, in seconds since 1970. */
  get earliestEnds(): { readonly certificates: object; readonly tokens: object } {
    return {
      certificates: earliestByUse(this.certificates()),
      tokens: earliestByUse(this.tokens()),
    };
  }

  /**
   * For each use, the number of tokens that have ended, or have come within one of the
   * `warningDays` of their end.
   */
  get expiringTokens(): object {
    const byUse = Map.groupBy(this.tokens(), ({ use }) => use);
    const countOf = (tokens: ExpiringToken[]) =>
      new Set(this.#nearOf(tokens).map(({ id }) => id)).size;
    return Object.fromEntries(Array.from(byUse, ([use, tokens]) => [use, countOf(tokens)]));
  }

  /**
   * The nearest of the `warningDays` that applies. Only the last day may begin in the first half of
   * a lifetime.
   */
  #daysLeft({
    endsAt,
    lifetimeMs = Number.POSITIVE_INFINITY,
  }: {
    endsAt: number;
    lifetimeMs?: number;
  }): number | undefined {
    const days = warningDays.find((days) => endsAt - this.#clock.now() <= days * dayMs);
    return days !== undefined && days > 1 && 2 * days * dayMs > lifetimeMs ? undefined : days;
  }

  /** Reports each credential that has come within one of the `warningDays` of its end. */
  check(): void {
    const reported = new Set<string>();
    let count = 0;
    const warn = (
      id: string,
      credential: ExpiringCredential,
      report: (validTo: string, occurrence: string) => void,
    ) => {
      const { endsAt } = credential;
      const days = this.#daysLeft(credential);
      if (days === undefined) {
        return;
      }
      const occurrence = `${id}:${endsAt}:${days}`;
      if (!this.#reported.has(occurrence) && !reported.has(occurrence)) {
        if (++count > eventsAtOnce) {
          return;
        }
        report(new Date(endsAt).toISOString(), occurrence);
      }
      reported.add(occurrence);
    };
    for (const certificate of this.certificates()) {
      const { file, subject } = certificate;
      warn(file, certificate, (validTo) =>
        this.#events.record('certificate_expires', { subject, file, validTo }),
      );
    }

    const byId = Map.groupBy(this.#nearOf(this.tokens()), ({ id }) => id);
    const tokens = Array.from(byId.values(), ([first]) => first!);
    this.#nearTokens = tokens.slice(0, nearTokensMax);
    for (const token of tokens) {
      const { id, named, dependent } = token;
      if (named === undefined) {
        continue;
      }
      // All nodes know the token, so they share one event.
      warn(id, token, (validTo, shared) =>
        this.#events.record('token_expires', { ...named, validTo, dependent }, shared),
      );
    }
    this.#reported = reported;
  }
}

function earliestByUse(credentials: readonly ExpiringCredential[]): Record<string, number> {
  const ends: Record<string, number> = {};
  for (const { use, endsAt } of credentials) {
    ends[use] = Math.min(ends[use] ?? Number.POSITIVE_INFINITY, endsAt / 1000);
  }
  return ends;
}
