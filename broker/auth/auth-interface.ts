import type { KeyReplacement } from '../../proto/http/cluster.ts';
import type { Affected, Handover, HandoverCounts, RemovedUser } from '../../proto/http/users.ts';
import type { QuotaSettings } from '../../proto/quotas.ts';
import type { Actor } from '../core/catalog/access/authorize.ts';
import type { ListNames, ListPage } from '../router/lists/list-types.ts';
import type { AccessKeys } from './access-keys.ts';
import type { UserChange } from './accounts.ts';
import type { Identity } from './authenticated-user.ts';
import type { FeedTickets } from './feed-tickets.ts';
import type { Grants } from './grants.ts';
import type { EndClient } from './remove-user.ts';
import type { ServiceTokens, ServiceTokenView } from './service-tokens.ts';
import type { IssuedTokens } from './sessions.ts';
import type { TokenOwnerLookup } from './token-owner-lookup.ts';

export type { Identity, IssuedTokens, UserChange };

export interface UserView extends QuotaSettings {
  readonly username: string;
  readonly admin: boolean;
  /** A disabled user cannot log in. */
  readonly disabled: boolean;
  readonly deleted?: true;
  readonly createdAt: number;
}

export interface AlteredUser extends UserView {
  /** Number of service tokens that the change revoked. */
  readonly endedTokens: number;
  readonly endedTokenNames?: string[];
  readonly affected?: Affected[];
}

export interface RegisterOptions {
  /** Whether the caller is a direct client on the node's own machine. */
  readonly isLocal?: boolean;
}

export interface VerifyOptions {
  readonly mayBeHeartbeat?: boolean;
}

/** Manages users, sessions and tokens. Methods report failures as `BrokerError`. */
export interface Auth {
  readonly grants: Pick<Grants, 'list' | 'put' | 'remove' | 'explain'>;
  readonly serviceTokens: Pick<ServiceTokens, 'create' | 'list' | 'remove'>;
  readonly accessKeys: Pick<AccessKeys, 'find'>;
  readonly claimants: Pick<TokenOwnerLookup, 'ofToken' | 'ofAccessKey'>;
  readonly feedTickets: Pick<FeedTickets, 'issue' | 'verify'>;
  /** Creates a user. When registration is closed to the caller, `by` must be an admin. */
  register(
    username: string,
    password: string,
    by?: Actor,
    options?: RegisterOptions,
  ): Promise<UserView>;
  /** Creates a user with a password hash of Mosquitto. Only admins may call it. */
  importUser(by: Actor, username: string, mosquittoHash: string): Promise<UserView>;
  /**
   * Opens a session. A wrong password and an unknown user get the same response after the same
   * time. `from` is the client's address: wrong passwords slow down only that address.
   */
  logIn(username: string, password: string, from?: string): Promise<IssuedTokens>;
  /**
   * Exchanges a refresh token for new tokens. The old one stays valid for `limits.refreshGraceMs`.
   * `lastAccessToken` may be expired, and serves only to explain why the session has ended.
   */
  refresh(refreshToken: string, lastAccessToken?: string): Promise<IssuedTokens>;
  logOut(identity: Identity): Promise<void>;
  /**
   * Changes the caller's password and ends the user's other sessions. Service tokens stay.
   * An admin may leave out the current password.
   */
  changePassword(
    identity: Identity,
    currentPassword: string | undefined,
    newPassword: string,
  ): Promise<void>;
  /**
   * Checks the token's signature and expiry, its session and user, and the user's rate limit. With
   * `mayBeHeartbeat`, the caller must count the identity's `uncounted` call unless it is one.
   */
  verify(accessToken: string, options?: VerifyOptions): Identity;
  /**
   * Fetches the latest catalog and verifies an access token again. Call it after `invalid_token`:
   * another node may have just issued the token.
   */
  verifyAnew(accessToken: string): Promise<Identity>;
  user(identity: Identity): UserView;
  /** Lists users by name: the deleted ones, or else the others. Only admins may call it. */
  listUsers(by: Actor, query: ListNames, deleted?: boolean): ListPage<UserView>;
  /** Lists a user's service tokens, oldest first. Only admins may call it. */
  listTokens(by: Actor, username: string): Promise<readonly ServiceTokenView[]>;
  /**
   * Changes a user. Only admins may call it, and they cannot demote or disable themselves.
   * Disabling another user or resetting the password ends that user's sessions and tokens.
   */
  alterUser(by: Actor, username: string, change: UserChange): Promise<AlteredUser>;
  /**
   * Deletes another user, who must own nothing. The name stays reserved. Only admins may call it.
   */
  removeUser(by: Actor, username: string, endClient: EndClient): Promise<RemovedUser>;
  /** Lets the name of a deleted user be taken again. Only admins may call it. */
  freeName(by: Actor, username: string): Promise<void>;
  /** Gives a user's queues, topics and subscriptions to another user. Only admins may call it. */
  handOver(by: Actor, username: string, handover: Handover): Promise<HandoverCounts>;
  /**
   * Replaces the key that signs tokens. All log-in sessions and signed tokens end. Only admins may
   * call it.
   */
  replaceSigningKey(by: Identity): Promise<KeyReplacement>;
  /**
   * Calls `listener` once when the session ends, or soon if it has ended. A replacement of the
   * signing key counts as an end, unless `holder` shows that the caller used no signed token.
   * Returns a function that unsubscribes.
   */
  onSessionEnd(sessionId: string, listener: () => void, holder?: Identity): () => void;
}
