import type { IEntry } from '../../proto/log/protobuf-types.ts';
import type { CatalogState } from '../core/catalog/catalog-state.ts';
import type { After, Clock } from '../runtime/time/clock.ts';

/** Read and write access to the catalog: the replicated log of users, sessions and grants. */
export interface CatalogWriter {
  readonly state: CatalogState;
  /**
   * Appends an entry to the catalog and sets its `timestamp`. Resolves with the offset once it is
   * committed and applied here. After `outcome_unknown` it may still commit. Overlapping calls
   * append in call order.
   */
  append(entry: IEntry): Promise<number>;
  /**
   * Resolves when this node has applied all catalog entries committed so far. Rejects with
   * `catalog_unavailable`.
   */
  catchUp(): Promise<void>;
  /**
   * Resolves when the partitions that this node leads know the catalog's definitions. Absent
   * without partitions.
   */
  propagate?(): Promise<void>;
}

/** The dependencies of auth. Tests replace the catalog, the clock and the random bytes. */
export interface AuthDependencies {
  readonly catalog: CatalogWriter;
  readonly clock: Pick<Clock, 'now' | 'steady'> & Partial<Pick<Clock, 'earliest'>>;
  readonly after: After;
  /** Returns `size` cryptographically secure random bytes. */
  readonly random: (size: number) => Uint8Array;
  readonly log: AuthLog;
}

/** The part of a pino logger that auth uses. Nothing secret is ever passed to it. */
export interface AuthLog {
  warn(details: object, message: string): void;
}

/** A random id or secret. It never begins with `-`, which a command would take for an option. */
export const randomText = ({ random }: AuthDependencies, bytes: number): string =>
  Buffer.from(random(bytes)).toString('base64url').replace(/^-/, '_');
