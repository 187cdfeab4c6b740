// The rules for creating names on an open or closed broker, and for automatic topics.

import { accessDeniedText } from '../../../../proto/shared/text/access-denied-text.ts';
import { reservedTopic } from '../../../../proto/shared/text/topics/mqtt-names.ts';
import { BrokerError } from '../../broker-error.ts';
import type { TopicRecord } from '../catalog-record.ts';
import type { CatalogState } from '../catalog-state.ts';
import { type Actor, may, type Resource } from './authorize.ts';

/**
 * Whether the actor's user is an admin, or has a grant with the `admin` permission to this name.
 * Ignores a token's limits.
 */
function controlsName({ user, admin, grants }: Actor, name: string): boolean {
  return may({ user, admin, grants }, 'create', { name, owner: '', options: { private: true } });
}

/**
 * Whether the actor's user may create something of this name. The limits of a token are checked by
 * `requireMayCreate`.
 */
export function mayUseName({ settings }: CatalogState, actor: Actor, name: string): boolean {
  return name === reservedTopic ? actor.admin : !settings.closed || controlsName(actor, name);
}

/** Throws `forbidden` unless the actor's user may create something of this name. */
export function requireMayUseName(catalog: CatalogState, actor: Actor, name: string): void {
  if (mayUseName(catalog, actor, name)) {
    return;
  }
  const closed = accessDeniedText('create', { name });
  throw new BrokerError('forbidden', {
    detail: name === reservedTopic ? `Only an admin creates ${name}.` : closed,
  });
}

/**
 * The topic of this name. A missing topic counts as it would be created automatically: private on a
 * closed broker, or if a private topic had its name. It then belongs to a `publisher` who controls
 * the name.
 */
export function existingOrAutoTopic(
  catalog: CatalogState,
  name: string,
  publisher?: Actor,
): Resource {
  const topic = catalog.topics.get(name);
  if (topic !== undefined) {
    return topic;
  }
  const isPrivate = catalog.settings.closed || catalog.deletedTopics.get(name) !== undefined;
  const isOwned =
    isPrivate && publisher !== undefined && name !== reservedTopic && controlsName(publisher, name);
  return {
    kind: 'topic',
    name,
    owner: isOwned ? publisher.user : '',
    options: { private: isPrivate },
  };
}

/**
 * Whether the actor may adopt an automatic topic. A grant to publish to a private topic does not
 * give its first user that permission.
 */
export function mayAdopt({ user, admin }: Actor, topic: TopicRecord): boolean {
  const firstUser = topic.options.private ? topic.owner : topic.firstUser;
  return admin || user === firstUser;
}
