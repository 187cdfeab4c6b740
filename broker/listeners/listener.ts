import type { Logger } from 'pino';
import type { BrokerIdentity } from '../../proto/http/broker-identity-header.ts';
import type { Auth } from '../auth/auth-interface.ts';
import type { NodeMetrics } from '../metrics/node-metrics.ts';
import type { Router } from '../router/router-interface.ts';

/** Paths of PEM files. */
export interface TlsFiles {
  /** Path of the PEM file with the TLS certificate, then any intermediates. */
  readonly cert: string;
  readonly key: string;
  /** The private CA of the certificate, which local commands trust. */
  readonly ca?: string | undefined;
}

/** The services that a node gives to each listener. */
export interface ListenerContext {
  readonly router: Router;
  readonly auth: Auth;
  readonly log: Logger;
  /**
   * The node's date, in ms since 1970. Due times, signatures, tokens and `Date` headers use it, not
   * the machine's.
   */
  readonly now?: () => number;
  /**
   * The latest date that has certainly passed. It is before `now` while the node's clock is not
   * confirmed.
   */
  readonly earliest?: () => number;
  /** A monotonic clock for durations, in ms. */
  readonly steady?: () => number;
  /** The identity by which clients tell this broker from another. */
  readonly brokerIdentity?: () => BrokerIdentity;
  /** The version of Chasqui. */
  readonly version: string;
  /** Whether the operator allows listening without TLS on an address other than loopback. */
  readonly insecure: boolean;
  readonly metrics: Pick<NodeMetrics, 'answered' | 'refused' | 'refusedItems' | 'page'> &
    Partial<Pick<NodeMetrics, 'mqtt'>>;
  /** Addresses and ranges of the reverse proxies that may report a client's address. */
  readonly trustedProxies?: readonly string[] | undefined;
  /** The origins of the web pages that may call the node, such as `https://app.example.com`. */
  readonly allowedOrigins?: readonly string[] | undefined;
  /** How long an HTTP connection stays open between requests, in ms. */
  readonly httpKeepAliveMs?: number | undefined;
  /** The user that SQS clients with a made-up key act as. Default: they are refused. */
  readonly sqsAnonymousUser?: string | undefined;
  /** The node's certificate, for listeners that use TLS. */
  readonly tls?: TlsFiles | undefined;
}

export interface OpenListener {
  /** The URL for clients, with the actual port: `http://127.0.0.1:7470`. */
  readonly address: string;
  /**
   * Stops accepting calls, ends long-polls with an empty response and lets other calls finish. Cuts
   * connections that are still open after `deadlineMs`. Resolves when no connection is left.
   */
  close(deadlineMs: number): Promise<void>;
  /**
   * Reloads the certificate for new connections. Throws if the files are invalid, and the old
   * certificate stays.
   */
  renewTls?(): void;
}

/** A protocol that a node speaks. The scheme of a `--listen` URL picks it. */
export interface Listener {
  /** The URL scheme without the colon: `http`. */
  readonly scheme: string;
  /** Resolves when the listener accepts connections. Rejects with `ListenError`. */
  open(url: URL, context: ListenerContext): Promise<OpenListener>;
}

export type ListenErrorReason =
  'bad_url' | 'not_loopback' | 'address_in_use' | 'address_unavailable' | 'bad_certificate';

/** The node cannot listen on an address. The message is one sentence for the operator. */
export class ListenError extends Error {
  override readonly name = 'ListenError';
  readonly reason: ListenErrorReason;

  constructor(
    reason: ListenErrorReason,
    message: string,
    options: { readonly cause?: unknown } = {},
  ) {
    super(message, options);
    this.reason = reason;
  }
}
