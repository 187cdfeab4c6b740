// The routes of a `$share` group whose filter begins with a wildcard. They say which private topics the group takes.
import { limits } from '../../../proto/limits.ts';
import { firstLevel } from '../../../proto/mqtt-names.ts';
import { anyLevels, coreFilters, evenPrivate, formatLevels, oneLevel, parseFilter } from '../routing/filter.ts';
import type { CatalogFold } from './catalog-fold.ts';
import { type Actor, may, type Thing } from './may.ts';
import { privateTopicsByOwner, routesOf } from './readers.ts';

/** The one canonical filter of a group. For a leading `+`, a `#` also covers the names below the reserved topic. */
export function storedFilterOf(filter: string): string {
  const [stored, second] = coreFilters(filter)!;
  return second === undefined ? stored! : formatLevels(parseFilter(`${anyLevels}/${stored}`)!);
}

/** Whether a route can match a private topic. */
function isPrivateRoute({ topics }: CatalogFold, route: string): boolean {
  const name = firstLevel(route);
  return name !== oneLevel && name !== anyLevels && topics.get(name)?.options.private !== false;
}

/** Whether the actor may read everything that a route matches, also in topics that do not exist yet. */
export function coversRoute(catalog: CatalogFold, actor: Actor, route: string): boolean {
  if (!isPrivateRoute(catalog, route)) return true;
  const filter = route.replace(`${evenPrivate}/`, '');
  const name = firstLevel(filter).replace(anyLevels, oneLevel);
  // A name that ends with `*` stands for all topics with that prefix. Only a grant that covers the prefix matches it.
  const topic: Thing = catalog.topics.get(name) ?? { kind: 'topic', name, owner: '', options: { private: true } };
  return may(actor, 'browse', topic, filter);
}

/**
 * The routes that a group should have for its members. The first is its filter, for the public topics. Another is added
 * if every member may read it, and stays while any member may. So no newcomer, and no single loss of a right,
 * takes a topic away from the others.
 */
export function routesFor(catalog: CatalogFold, filter: string, members: readonly Actor[], before: readonly string[]) {
  const readersOf = (route: string) => members.filter((member) => coversRoute(catalog, member, route));
  const routes = new Set([storedFilterOf(filter), ...before.filter((route) => readersOf(route).length > 0)]);
  // Without private topics, a route would only keep other users out.
  if (!catalog.settings.closed && privateTopicsByOwner(catalog).size === 0) return [...routes];
  const wanted = new Set(members.flatMap((member) => routesOf(catalog, member, undefined, filter, Infinity)));
  const added = [...wanted].filter((one) => isPrivateRoute(catalog, one) && readersOf(one).length === members.length);
  return [...new Set([...routes, ...added])].slice(0, limits.shareRoutesMax);
}
