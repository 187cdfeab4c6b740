// The routes of a `$share` group whose filter begins with a wildcard. They say which private topics
// the group takes.

import { limits } from '../../../../proto/limits.ts';
import { firstLevel } from '../../../../proto/shared/text/topics/mqtt-names.ts';
import {
  anyLevels,
  canonicalFiltersOf,
  evenPrivate,
  formatLevels,
  oneLevel,
  parseFilter,
} from '../../routing/topic-filter.ts';
import type { CatalogState } from '../catalog-state.ts';
import { type Actor, may, type Resource } from './authorize.ts';
import { privateTopicsByOwner, readerRoutesOf } from './reader-permissions.ts';

/**
 * The one canonical filter of a group. For a leading `+`, a `#` also covers the names below the
 * reserved topic.
 */
export function storedFilterOf(filter: string): string {
  const [stored, second] = canonicalFiltersOf(filter)!;
  return second === undefined ? stored! : formatLevels(parseFilter(`${anyLevels}/${stored}`)!);
}

/** Whether a route can match a private topic. */
function isPrivateRoute({ topics }: CatalogState, route: string): boolean {
  const name = firstLevel(route);
  return name !== oneLevel && name !== anyLevels && topics.get(name)?.options.private !== false;
}

/**
 * Whether the actor may read everything that a route matches, also in topics that do not exist yet.
 */
export function coversRoute(catalog: CatalogState, actor: Actor, route: string): boolean {
  if (!isPrivateRoute(catalog, route)) {
    return true;
  }
  const filter = route.replace(`${evenPrivate}/`, '');
  const name = firstLevel(filter).replace(anyLevels, oneLevel);
  // A name that ends with `*` stands for all topics with that prefix. Only a grant that covers the
  // prefix matches it.
  const topic: Resource = catalog.topics.get(name) ?? {
    kind: 'topic',
    name,
    owner: '',
    options: { private: true },
  };
  return may(actor, 'browse', topic, filter);
}

/** The routes that collect the private messages which the actor may read through a filter. */
export function privateRoutesOf(catalog: CatalogState, actor: Actor, filter: string): string[] {
  // A group with routes cannot seek, and only admins read it over REST. So it gets none without
  // need.
  if (!catalog.settings.closed && privateTopicsByOwner(catalog).size === 0) {
    return [];
  }
  return readerRoutesOf(catalog, actor, undefined, filter, Infinity).filter((route) =>
    isPrivateRoute(catalog, route),
  );
}

/** Selects the routes that any member may read. */
export function readableRoutes(
  catalog: CatalogState,
  members: readonly Actor[],
  routes: readonly string[],
): string[] {
  return routes.filter((route) => members.some((member) => coversRoute(catalog, member, route)));
}

/**
 * Adds the routes of these members to those of a group. The first route is the group's filter, for
 * the public topics.
 */
export function widenedRoutes(
  catalog: CatalogState,
  filter: string,
  members: readonly Actor[],
  before: string[],
) {
  const wanted = members.flatMap((member) => privateRoutesOf(catalog, member, filter));
  return [...new Set([storedFilterOf(filter), ...before, ...wanted])].slice(
    0,
    limits.shareRoutesMax,
  );
}
