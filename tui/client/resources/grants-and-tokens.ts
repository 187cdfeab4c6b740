import type {
  AccessExplanation,
  AccessQuery,
  CreateServiceToken,
  Grant,
  GrantPage,
  GrantRequest,
  ListGrantsQuery,
  NewServiceToken,
  ServiceToken,
  ServiceTokenList,
} from '../../../proto/http/grants-and-tokens.ts';
import { accessPaths } from '../../../proto/http/paths.ts';
import { encodeJson } from '../send/encode-json.ts';
import { RestCalls } from '../transport/authorized-calls.ts';
import type { CallOptions } from '../transport/transport.ts';
import { refuseMisplacedOptions, refuseUnknownOptions } from '../unknown-option-checks.ts';

/**
 * Manages grants. A grant gives a user permissions on private resources or on those of other
 * owners.
 */
export class Grants extends RestCalls {
  /**
   * Lists your own grants or, with `name`, the grants on a resource that you own. Admins see all
   * grants.
   */
  async list(query: ListGrantsQuery = {}, options: CallOptions = {}): Promise<GrantPage> {
    refuseMisplacedOptions(query, options, 'grants.list(query, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: accessPaths.grants,
      query,
      repeatable: true,
    });
  }

  /**
   * Grants permissions to a user, or with `*` to every user. `pattern` is a name, a prefix followed
   * by `*`, or an address pattern such as `fleet/%u/#`. An owner may grant permissions only on the
   * exact names and addresses of their own resources. An admin may limit a grant to the resources
   * of one `owner`.
   * @throws ChasquiError `user_not_found`, `forbidden`
   */
  async put(
    username: string,
    pattern: string,
    rights: GrantRequest['rights'],
    given: CallOptions & { readonly owner?: string | undefined } = {},
  ): Promise<Grant> {
    refuseUnknownOptions(given, 'grants.put(username, pattern, rights, …)', { owner: true });

    const { owner, ...options } = given;
    const path = accessPaths.grant(username, pattern);
    const body = encodeJson({ rights, ...(owner && { owner }) });
    return this.calls.ask({ ...options, method: 'PUT', path, body, repeatable: true });
  }

  /** Says whether a user may perform an action on a name or an address, and by which rule. */
  async explain(query: AccessQuery, options: CallOptions = {}): Promise<AccessExplanation> {
    refuseMisplacedOptions(query, options, 'grants.explain(query, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: accessPaths.explain,
      query,
      repeatable: true,
    });
  }

  /** Removes a grant if it exists. For admins and the resource's owner. */
  async remove(username: string, pattern: string, options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions(options, 'grants.remove(username, pattern, …)');

    const path = accessPaths.grant(username, pattern);
    await this.calls.call({ ...options, method: 'DELETE', path, repeatable: true });
  }
}

/** Manages your service tokens: long-lived access tokens for programs. */
export class ServiceTokens extends RestCalls {
  /** Creates a token. The result contains its secret, which is never shown again. */
  async create(request: CreateServiceToken, options: CallOptions = {}): Promise<NewServiceToken> {
    refuseMisplacedOptions(request, options, 'tokens.create(request, …)');

    const body = encodeJson(request);
    return this.calls.ask({
      ...options,
      method: 'POST',
      path: accessPaths.tokens,
      body,
      repeatable: false,
    });
  }

  /** Lists your own tokens, oldest first. */
  async list(options: CallOptions = {}): Promise<ServiceToken[]> {
    refuseUnknownOptions(options, 'tokens.list(…)');

    return this.#list(accessPaths.tokens, options);
  }

  /**
   * Lists a user's tokens, oldest first; for admins.
   * @throws ChasquiError `user_not_found`, `forbidden`.
   */
  async listOf(username: string, options: CallOptions = {}): Promise<ServiceToken[]> {
    refuseUnknownOptions(options, 'tokens.listOf(username, …)');

    return this.#list(accessPaths.tokensOf(username), options);
  }

  /** Revokes a service token. @throws ChasquiError `token_not_found` */
  async remove(id: string, options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions(options, 'tokens.remove(id, …)');

    await this.calls.call({
      ...options,
      method: 'DELETE',
      path: accessPaths.token(id),
      repeatable: false,
    });
  }

  async #list(path: string, options: CallOptions): Promise<ServiceToken[]> {
    const asked = { ...options, method: 'GET', path, repeatable: true } as const;
    return (await this.calls.ask<ServiceTokenList>(asked)).tokens;
  }
}
