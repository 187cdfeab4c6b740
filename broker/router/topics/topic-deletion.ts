// Deletes a topic, and decides which of its subscriptions may go with it.
import type { DeleteTopicQuery, TopicDeletion } from '../../../proto/http/topics.ts';
import {
  deletedWithTopicFeatureLevel,
  teamsFeatureLevel,
} from '../../../proto/log/feature-level.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { CatalogFold } from '../../core/catalog/catalog-fold.ts';
import type { SubscriptionRecord, TopicRecord } from '../../core/catalog/catalog-record.ts';
import { type Actor, may } from '../../core/catalog/may.ts';
import { isAllowed, isShownTo, ownerMayRead } from '../../core/catalog/resource-access.ts';
import { type Directory, isInternalUser } from '../directory.ts';
import { groupViews } from '../lists/views.ts';
import { ignoreRefusal } from './retry.ts';

/** The most subscriptions that a preview names. */
const namedMax = 5;
/** The most subscriptions that are deleted at the same time. */
const batchMax = 100;
/** How often a deletion is tried while new subscriptions come before it in the catalog's log. */
const roundsMax = 3;

/** Describes the subscriptions that would be deleted with a topic. Changes nothing. */
export async function previewDeletion(
  directory: Directory,
  actor: Actor,
  name: string,
): Promise<TopicDeletion> {
  await directory.catchUp();
  const { catalog, ports } = directory;
  const topic = directory.find(actor, 'delete', 'topic', name);
  const readers = catalog.subscriptions.withKey(name);
  const protectors = protectorsOf(catalog, topic);
  const shown = readers.filter(isShownTo(catalog, actor));
  const refusal = refusalOfOption(catalog, actor, topic, protectors);
  const summary = {
    subscriptions: readers.length,
    hidden: readers.length - shown.length,
    isInUse: protectors.length > 0,
    ...(refusal !== undefined && { refusal }),
    asOf: readers.reduce((newest, { id }) => Math.max(newest, id), topic.id),
  };

  const first = shown.slice(0, namedMax);
  const views = await groupViews(ports, first).catch(ignoreRefusal);
  const named = first.map(({ name, owner }, index) => {
    const view = views?.[index];
    if (view === undefined || view.pending) {
      return { name, owner };
    }
    const { ready, leased, scheduled, dead } = view.counts;
    return { name, owner, messages: ready + leased + scheduled + dead };
  });
  return { ...summary, named };
}

/** Deletes a topic with its subscriptions. Deletes nothing if one of them has to stay. */
export function deleteTopic(
  directory: Directory,
  actor: Actor,
  name: string,
  { withSubscriptions = false, asOf }: DeleteTopicQuery,
): Promise<void> {
  return directory.remove(actor, 'topic', name, async (topic) => {
    const { catalog } = directory;
    if (asOf !== undefined) {
      mustBeAsPreviewed(catalog, topic, asOf);
    }

    const keepsPrivate = catalog.featureLevel >= teamsFeatureLevel;
    const topicRemoved = { id: topic.id, by: actor.user, keepsPrivate };
    for (let round = 0; round < roundsMax; round++) {
      mustBeDeletable(catalog, actor, topic, withSubscriptions);
      await removeReaders(directory, actor, topic);
      const offset = await directory.append({ topicRemoved });
      // The catalog ignores the removal if a new subscription came first in the log.
      if (catalog.topicById(topic.id) === undefined) {
        return offset;
      }
    }
    throw new BrokerError('topic_in_use', { detail: 'New ones keep being created. Try again.' });
  });
}

/**
 * The subscriptions that prevent the plain deletion of a topic. A subscription does not if it
 * serves `$share`, or if its owner has lost the right to read.
 */
function protectorsOf(catalog: CatalogFold, topic: TopicRecord): SubscriptionRecord[] {
  return catalog.subscriptions
    .withKey(topic.name)
    .filter((reader) => !isInternalUser(reader.owner) && ownerMayRead(catalog, reader, topic));
}

/** Throws if the topic or one of its subscriptions is newer than the preview that gave `asOf`. */
function mustBeAsPreviewed(catalog: CatalogFold, topic: TopicRecord, asOf: number): void {
  if (topic.id > asOf) {
    const detail = 'It was deleted meanwhile. The new topic of this name was not deleted.';
    throw new BrokerError('topic_not_found', { detail });
  }
  if (protectorsOf(catalog, topic).some(({ id }) => id > asOf)) {
    const detail = 'One was created after they were counted. Nothing was deleted. Try again.';
    throw new BrokerError('topic_in_use', { detail });
  }
}

/** Says why the actor may not use `withSubscriptions`. Undefined if the actor may. */
function refusalOfOption(
  catalog: CatalogFold,
  actor: Actor,
  topic: TopicRecord,
  protectors: readonly SubscriptionRecord[],
): string | undefined {
  if (may(actor, 'deleteWithSubscriptions', topic)) {
    return undefined;
  }
  if (protectors.some(({ owner }) => owner !== actor.user)) {
    return "Only the topic's owner or an admin may delete other users' subscriptions with it, and not with a token.";
  }
  if (protectors.some((reader) => !isAllowed(catalog, actor, 'delete', reader))) {
    return 'This token may not delete all subscriptions of the topic. Log in as a user.';
  }
  return undefined;
}

/** Throws if a subscription protects the topic, unless the actor wants to delete it and may. */
function mustBeDeletable(
  catalog: CatalogFold,
  actor: Actor,
  topic: TopicRecord,
  withSubscriptions: boolean,
): void {
  const protectors = protectorsOf(catalog, topic);
  const refusal = refusalOfOption(catalog, actor, topic, protectors);
  if (withSubscriptions && refusal !== undefined) {
    throw new BrokerError('forbidden', { detail: refusal });
  }
  if (withSubscriptions || protectors.length === 0) {
    return;
  }

  const shown = protectors.find(isShownTo(catalog, actor));
  const reason = shown
    ? `The subscription ${shown.name} reads it.`
    : 'A subscription that you may not see reads it.';
  const wayOut =
    refusal ??
    'To delete the subscriptions too, add --with-subscriptions, or withSubscriptions in a program.';
  throw new BrokerError('topic_in_use', { detail: `${reason} ${wayOut}` });
}

async function removeReaders(directory: Directory, actor: Actor, topic: TopicRecord) {
  const { catalog } = directory;
  const readers = [...catalog.subscriptions.withKey(topic.name)];
  const reason = catalog.featureLevel >= deletedWithTopicFeatureLevel && { withTopic: true };
  const remove = async (reader: SubscriptionRecord) => {
    await directory.append({ groupRemoved: { id: reader.id, by: actor.user, ...reason } });
    directory.noteLoss('deleted', actor, reader);
  };

  while (readers.length > 0) {
    await Promise.all(readers.splice(0, batchMax).map(remove));
  }
}
