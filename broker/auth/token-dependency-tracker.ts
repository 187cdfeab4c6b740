import { delegationsOf } from '../core/catalog/access/run-as-permissions.ts';
import type { DefinitionRecord, SessionRecord } from '../core/catalog/catalog-record.ts';
import type { CatalogState } from '../core/catalog/catalog-state.ts';
import type { ExpiringToken } from '../runtime/time/credential-expiry-monitor.ts';

const dayMs = 24 * 3_600_000;
/**
 * A client counts as depending on its token for this long after a call, so that a weekly job counts
 * all week.
 */
const inUseMs = 8 * dayMs;

/**
 * Knows which service tokens something depends on: webhooks, schedules, `deadTo`, and the clients
 * of this node.
 */
export class TokenDependencyTracker {
  readonly #catalog: { readonly state: CatalogState };
  /**
   * Token id → the time of its last use, as `list` noticed it. 0 for a use since then, which saves
   * reading the clock.
   */
  readonly #usedAt = new Map<string, number>();

  constructor(catalog: { readonly state: CatalogState }) {
    this.#catalog = catalog;
  }

  /** Records a client's use of a token or of its SQS key. */
  used({ id, createdAt, expiresAt }: SessionRecord): void {
    // A token for a day or less is made for one job, and is meant to end.
    if (expiresAt - createdAt > dayMs) {
      this.#usedAt.set(id, 0);
    }
  }

  /**
   * Lists each token once for each thing that depends on it. Also forgets the tokens that clients
   * no longer use.
   */
  list(now: number): ExpiringToken[] {
    const { state } = this.#catalog;
    const needed: ExpiringToken[] = [];
    const add: AddToken = (id, use, dependent) => {
      const session = state.sessions.get(id);
      const named = session?.token && { name: session.token.name, user: session.user };
      const { createdAt = 0, expiresAt: endsAt = 0 } = session ?? {};
      needed.push({ id, use, dependent, named, endsAt, lifetimeMs: endsAt - createdAt });
    };
    for (const record of state.definitions()) {
      addTokensOf(state, record, add);
    }
    for (const [id, usedAt] of this.#usedAt) {
      if (usedAt === 0) {
        this.#usedAt.set(id, now);
      }
      if (state.sessions.get(id) !== undefined && now - (usedAt || now) < inUseMs) {
        add(id, 'client', 'a client');
      } else {
        this.#usedAt.delete(id);
      }
    }
    return needed;
  }
}

const orderNames = { schedule: '', webhook: 'the webhook of ', dead_to: '--dead-to of ' };

type AddToken = (id: string, use: string, dependent: string) => void;

/** Calls `add` for each token with whose permissions a definition works. */
function addTokensOf(catalog: CatalogState, record: DefinitionRecord, add: AddToken): void {
  if (record.kind === 'schedule' && record.paused) {
    return;
  }
  for (const { use, token, survivesExpiry } of delegationsOf(catalog, record)) {
    if (token === undefined || (survivesExpiry && catalog.sessions.get(token))) {
      continue;
    }
    add(token, use, `${orderNames[use]}the ${record.kind} ${record.name}`);
  }
}
