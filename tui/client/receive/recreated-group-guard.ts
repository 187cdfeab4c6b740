import { ChasquiError } from '../chasqui-error.ts';

/** The facts that tell a queue or subscription from a later one of the same name. */
export interface GroupIdentity {
  readonly id: number;
  readonly owner: string;
}

/** The id of the queue or subscription that gave a lease. It is the second number of the token. */
const groupOfLease = (lease: string): string | undefined => /^\d+\.(\d+)\./.exec(lease)?.[1];

/**
 * Keeps a consumer from the queue or subscription that another user has created under its name. A
 * consumer that waits learns of the deletion, but a busy one asks by name again later.
 */
export class RecreatedGroupGuard {
  readonly #owner: string;
  readonly #find: () => Promise<GroupIdentity>;
  readonly #notFound: 'queue_not_found' | 'subscription_not_found';
  #id: string | undefined;

  constructor(first: GroupIdentity, find: () => Promise<GroupIdentity>) {
    this.#id = String(first.id);
    this.#owner = first.owner;
    this.#notFound = 'filter' in first ? 'subscription_not_found' : 'queue_not_found';
    this.#find = find;
  }

  /** Whether a lease is from the queue or subscription that was accepted last. */
  knows(lease: string): boolean {
    return (groupOfLease(lease) ?? this.#id) === this.#id;
  }

  /**
   * Accepts the new queue or subscription of a lease, if it has the same owner. Returns false if no
   * node can say that now.
   * @throws ChasquiError
   */
  async accept(lease: string): Promise<boolean> {
    const found = await this.#find().catch((error) =>
      error instanceof ChasquiError && !error.retryable ? Promise.reject(error) : undefined,
    );
    // A node whose catalog lags still describes the old queue or subscription.
    if (found === undefined || String(found.id) !== groupOfLease(lease)) {
      return false;
    }
    if (found.owner !== this.#owner) {
      const detail = `It was deleted, and its name now belongs to ${found.owner}. To use the new one, start the consumer again.`;
      throw new ChasquiError(this.#notFound, { detail });
    }
    this.#id = groupOfLease(lease);
    return true;
  }
}
