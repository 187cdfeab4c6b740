import { userPaths } from '../../../proto/http/paths.ts';
import type {
  AlteredUser,
  Credentials,
  Handover,
  HandoverCounts,
  ImportedUser,
  ListUsersQuery,
  PasswordChange,
  PermissionsQuery,
  RemovedUser,
  Rights,
  Tokens,
  User,
  UserPage,
  UserPatch,
} from '../../../proto/http/users.ts';
import { encodeJson } from '../send/encode-json.ts';
import { RestCalls } from '../transport/authorized-calls.ts';
import { tokensOf } from '../transport/token-source.ts';
import type { CallOptions } from '../transport/transport.ts';
import { refuseMisplacedOptions, refuseUnknownOptions } from '../unknown-option-checks.ts';

/** Manages user accounts. */
export class Users extends RestCalls {
  /**
   * Creates a user account. @throws ChasquiError `user_exists`, `registration_closed`,
   * `weak_password`.
   */
  async register(credentials: Credentials, options: CallOptions = {}): Promise<User> {
    refuseMisplacedOptions(credentials, options, 'users.register(credentials, …)');

    const body = encodeJson(credentials);
    return this.calls.ask({
      ...options,
      method: 'POST',
      path: userPaths.users,
      body,
      repeatable: false,
    });
  }

  /**
   * Creates a user with a Mosquitto password hash. For admins. @throws ChasquiError `user_exists`.
   */
  async importUser(user: ImportedUser, options: CallOptions = {}): Promise<User> {
    refuseMisplacedOptions(user, options, 'users.importUser(user, …)');

    const body = encodeJson(user);
    return this.calls.ask({
      ...options,
      method: 'POST',
      path: userPaths.import,
      body,
      repeatable: false,
    });
  }

  /** Returns the user whose token this client uses. */
  async me(options: CallOptions = {}): Promise<User> {
    refuseUnknownOptions(options, 'users.me(…)');

    return this.calls.ask({ ...options, method: 'GET', path: userPaths.me, repeatable: true });
  }

  /**
   * Returns a user with quotas and their use; by default yourself. Only admins may ask about
   * others.
   */
  async info(username = 'me', options: CallOptions = {}): Promise<User> {
    refuseUnknownOptions(options, 'users.info(username, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: userPaths.user(username),
      repeatable: true,
    });
  }

  /** Lists your permitted actions on a queue, subscription or topic, or else on the cluster. */
  async rights(query: PermissionsQuery = {}, options: CallOptions = {}): Promise<Rights> {
    refuseMisplacedOptions(query, options, 'users.rights(query, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: userPaths.rights,
      query,
      repeatable: true,
    });
  }

  /**
   * Changes your password. Your other sessions end, and your tokens for programs stay. An admin may
   * omit the current password.
   * @throws ChasquiError `invalid_credentials`, `weak_password`.
   */
  async changePassword(change: PasswordChange, options: CallOptions = {}): Promise<void> {
    refuseMisplacedOptions(change, options, 'users.changePassword(change, …)');

    const body = encodeJson(change);
    await this.calls.call({
      ...options,
      method: 'PUT',
      path: userPaths.password,
      body,
      repeatable: false,
    });
  }

  /** Returns one page of users. For admins. */
  async list(query: ListUsersQuery = {}, options: CallOptions = {}): Promise<UserPage> {
    refuseMisplacedOptions(query, options, 'users.list(query, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: userPaths.users,
      query,
      repeatable: true,
    });
  }

  /** Gives a user's queues, topics and subscriptions to another user. For admins. */
  async handOver(
    username: string,
    handover: Handover,
    options: CallOptions = {},
  ): Promise<HandoverCounts> {
    refuseUnknownOptions(options, 'users.handOver(username, { to, pattern, kind }, …)');

    const path = userPaths.handover(username);
    return this.calls.ask({
      ...options,
      method: 'POST',
      path,
      body: encodeJson(handover),
      repeatable: false,
    });
  }

  /**
   * Changes a user; for admins. A new password revokes the user's sessions and tokens. A quota of 0
   * removes the quota.
   * @throws ChasquiError `user_not_found`, `weak_password`, `forbidden`
   */
  async update(
    username: string,
    patch: UserPatch,
    options: CallOptions = {},
  ): Promise<AlteredUser> {
    refuseMisplacedOptions(patch, options, 'users.update(username, patch, …)');

    const body = encodeJson(patch);
    return this.calls.ask({
      ...options,
      method: 'PATCH',
      path: userPaths.user(username),
      body,
      repeatable: true,
    });
  }

  /**
   * Deletes a user with their tokens, grants and MQTT sessions; for admins. The name stays
   * reserved.
   * @throws ChasquiError `user_not_found`, `user_in_use`, `forbidden`
   */
  async delete(username: string, options: CallOptions = {}): Promise<RemovedUser> {
    refuseUnknownOptions(options, 'users.delete(username, …)');

    return this.calls.ask({
      ...options,
      method: 'DELETE',
      path: userPaths.user(username),
      repeatable: false,
    });
  }

  /**
   * Frees a deleted user's name; for admins. Grants with `%u` let a new user of this name read the
   * data that the deleted user left at those addresses. Old client certificates with this name log
   * in as the new user.
   * @throws ChasquiError `user_not_found`, `user_exists`, `user_in_use`
   */
  async freeName(username: string, options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions(options, 'users.freeName(username, …)');

    await this.calls.call({
      ...options,
      method: 'DELETE',
      path: userPaths.reservation(username),
      repeatable: false,
    });
  }
}

/** Logs in and out, without changing this client's own tokens. */
export class Sessions extends RestCalls {
  /**
   * Logs in with a user name and password, and returns the new session's tokens.
   * @throws ChasquiError `invalid_credentials`, `too_many_requests`.
   */
  async logIn(credentials: Credentials, options: CallOptions = {}): Promise<Tokens> {
    refuseMisplacedOptions(credentials, options, 'sessions.logIn(credentials, …)');

    const body = encodeJson(credentials);
    const call = {
      ...options,
      method: 'POST',
      path: userPaths.sessions,
      body,
      repeatable: true,
    } as const;
    return tokensOf(await this.calls.call(call));
  }

  /** Ends the session of the token this client uses. */
  async logOut(options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions(options, 'sessions.logOut(…)');

    await this.calls.call({
      ...options,
      method: 'DELETE',
      path: userPaths.sessions,
      repeatable: false,
    });
  }
}
