import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import type { MessageEnd } from '../../runtime/queries/partition-query-types.ts';

export interface EndsQuery {
  /** Ids of messages of one partition. */
  readonly ids: readonly string[];
  readonly waitMs?: number | undefined;
  /** A waiting call returns when a later call of the same user and `waiter` begins to wait. */
  readonly waiter?: string | undefined;
}

export type EndedMessage = MessageEnd & { readonly id: string };

/** Messages that are in neither list have not ended, or did not fit into the response. */
export interface Ends {
  readonly ends: readonly EndedMessage[];
  readonly refused: readonly {
    readonly id: string;
    readonly error: { readonly code: ErrorCode; readonly detail?: string };
  }[];
  /** The digests of the messages that the caller may know of, by id. */
  readonly digests?: Readonly<Record<string, string>>;
  /** The last progress of the leased messages that the caller may know of, by id. */
  readonly progress?: Readonly<Record<string, unknown>>;
}
