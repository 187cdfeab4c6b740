// Deletes a topic, and decides which of its subscriptions may go with it.
import type { DeleteTopicQuery, TopicDeletion } from '../../../proto/http/topics.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import { isAllowed, isVisibleTo, ownerMayRead } from '../../core/catalog/access/resource-access.ts';
import type { SubscriptionRecord, TopicRecord } from '../../core/catalog/catalog-record.ts';
import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import { type CatalogService, isInternalUser } from '../catalog-service.ts';
import { groupViews } from '../lists/resource-views.ts';
import { ignoreRefusal } from './retry-temporary-errors.ts';

/** The most subscriptions that a preview names. */
const namedMax = 5;
/** The most subscriptions that are deleted at the same time. */
const batchMax = 100;
/** How often a deletion is tried while new subscriptions come before it in the catalog's log. */
const roundsMax = 3;

/** Describes the subscriptions that would be deleted with a topic. Changes nothing. */
export async function previewDeletion(
  catalog: CatalogService,
  actor: Actor,
  name: string,
): Promise<TopicDeletion> {
  await catalog.catchUp();
  const { state, ports } = catalog;
  const topic = catalog.find(actor, 'delete', 'topic', name);
  const readers = state.subscriptions.withKey(name);
  const protectors = protectorsOf(state, topic);
  const shown = readers.filter(isVisibleTo(state, actor));
  const refusal = refusalOfOption(state, actor, topic, protectors);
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

/**
 * Deletes a topic with its subscriptions. Deletes nothing if one of them has to stay. If the node
 * fails midway, a second call deletes the rest.
 */
export function deleteTopic(
  catalog: CatalogService,
  actor: Actor,
  name: string,
  { withSubscriptions = false, asOf }: DeleteTopicQuery,
): Promise<void> {
  return catalog.remove(actor, 'topic', name, async (topic) => {
    const { state } = catalog;
    if (asOf !== undefined) {
      mustBeAsPreviewed(state, topic, asOf);
    }

    const topicRemoved = { id: topic.id, by: actor.user, keepsPrivate: true };
    for (let round = 0; round < roundsMax; round++) {
      mustBeDeletable(state, actor, topic, withSubscriptions);
      await removeReaders(catalog, actor, topic);
      const offset = await catalog.append({ topicRemoved });
      // The catalog ignores the removal if a new subscription came first in the log.
      if (state.topicById(topic.id) === undefined) {
        return offset;
      }
    }
    throw new BrokerError('topic_in_use', { detail: 'New ones keep being created. Try again.' });
  });
}

/**
 * The subscriptions that prevent the plain deletion of a topic. A subscription does not if it
 * serves `$share`, or if its owner has lost the permission to read.
 */
function protectorsOf(state: CatalogState, topic: TopicRecord): SubscriptionRecord[] {
  return state.subscriptions
    .withKey(topic.name)
    .filter((reader) => !isInternalUser(reader.owner) && ownerMayRead(state, reader, topic));
}

/** Throws if the topic or one of its subscriptions is newer than the preview that gave `asOf`. */
function mustBeAsPreviewed(state: CatalogState, topic: TopicRecord, asOf: number): void {
  if (topic.id > asOf) {
    const detail = 'It was deleted meanwhile. The new topic of this name was not deleted.';
    throw new BrokerError('topic_not_found', { detail });
  }
  if (protectorsOf(state, topic).some(({ id }) => id > asOf)) {
    const detail = 'One was created after they were counted. Nothing was deleted. Try again.';
    throw new BrokerError('topic_in_use', { detail });
  }
}

/** Says why the actor may not use `withSubscriptions`. Undefined if the actor may. */
function refusalOfOption(
  state: CatalogState,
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
  if (protectors.some((reader) => !isAllowed(state, actor, 'delete', reader))) {
    return 'This token may not delete all subscriptions of the topic. Log in as a user.';
  }
  return undefined;
}

/** Throws if a subscription protects the topic, unless the actor wants to delete it and may. */
function mustBeDeletable(
  state: CatalogState,
  actor: Actor,
  topic: TopicRecord,
  withSubscriptions: boolean,
): void {
  const protectors = protectorsOf(state, topic);
  const refusal = refusalOfOption(state, actor, topic, protectors);
  if (withSubscriptions && refusal !== undefined) {
    throw new BrokerError('forbidden', { detail: refusal });
  }
  if (withSubscriptions || protectors.length === 0) {
    return;
  }

  const shown = protectors.find(isVisibleTo(state, actor));
  const reason = shown
    ? `The subscription ${shown.name} reads it.`
    : 'A subscription that you may not see reads it.';
  const wayOut =
    refusal ??
    'To delete the subscriptions too, add --with-subscriptions, or withSubscriptions in a program.';
  throw new BrokerError('topic_in_use', { detail: `${reason} ${wayOut}` });
}

async function removeReaders(catalog: CatalogService, actor: Actor, topic: TopicRecord) {
  const { state } = catalog;
  const readers = [...state.subscriptions.withKey(topic.name)];
  const remove = async (reader: SubscriptionRecord) => {
    await catalog.append({ groupRemoved: { id: reader.id, by: actor.user, withTopic: true } });
    catalog.recordLoss('deleted', actor, reader);
  };

  while (readers.length > 0) {
    await Promise.all(readers.splice(0, batchMax).map(remove));
  }
}
