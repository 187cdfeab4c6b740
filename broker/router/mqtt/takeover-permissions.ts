// Decides whether a token may take over an MQTT session of its user.

import { parseShare } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { patternCovers, patternLevels } from '../../core/catalog/access/address-patterns.ts';
import { type Actor, hasPermission, may } from '../../core/catalog/access/authorize.ts';
import { toMqttFilter } from '../../core/catalog/access/reader-permissions.ts';
import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import { evenPrivate } from '../../core/routing/topic-filter.ts';
import type { MqttTopicService } from './mqtt-topic-service.ts';
import { joinableNamesakeOf } from './share-group-lookup.ts';

export type TopicPermissions = Pick<MqttTopicService, 'mayPublish' | 'coversFilter'>;

/** The parts of a live or stored session that a token must cover. */
export interface SessionHoldings {
  /** The id of the token with which the session's latest connection logged in. */
  readonly token: string | null | undefined;
  readonly filters: readonly { readonly filter: string; readonly routes?: readonly string[] }[];
  /** The MQTT topic name of the will. */
  readonly will: string | undefined;
}

/**
 * A token with all permissions of its scope, as plain data. Undefined for a logged-in user, who may
 * take over all their sessions. The user's grants are left out, so that a revoked permission locks
 * no device out of its session.
 */
export function claimantOf({ user, scope, token }: Actor, client: string): Actor | undefined {
  return scope && { user, admin: true, scope, grants: [scope], token, client };
}

export function mayTakeOver(
  catalog: CatalogState,
  topics: TopicPermissions,
  claimant: Actor,
  held: SessionHoldings,
): boolean {
  if (held.token && held.token === claimant.token?.id) {
    return true;
  }
  // Names below `$SYS` need no permission.
  const isFree = (name: string) => name.startsWith('$SYS/');
  const isCovered = ({ filter: text, routes = [] }: SessionHoldings['filters'][number]) => {
    const share = parseShare(text);
    const filter = share?.filter ?? text;
    const named = share && joinableNamesakeOf(catalog, text);
    if (named) {
      return may(claimant, 'receive', { ...named, kind: 'queue' });
    }
    // A filter may be wider than the permissions of its client. Its routes say what the session
    // really collects.
    const collected = routes.map((route) =>
      toMqttFilter(route.split('/').filter((level) => level !== evenPrivate)),
    );
    return (
      isFree(filter) ||
      (routes.length > 0 ? collected : [filter]).every((one) => isInScope(topics, claimant, one))
    );
  };
  const { will, filters } = held;
  return (
    (will === undefined || isFree(will) || topics.mayPublish(claimant, will)) &&
    filters.every(isCovered)
  );
}

/** Whether a token may consume everything that an MQTT filter matches. */
function isInScope(topics: TopicPermissions, claimant: Actor, filter: string): boolean {
  const pattern = patternLevels(claimant.scope!);
  if (pattern === null) {
    return topics.coversFilter(claimant, filter);
  }
  return (
    hasPermission(claimant.scope!, 'browse') && patternCovers(pattern, claimant, filter.split('/'))
  );
}
