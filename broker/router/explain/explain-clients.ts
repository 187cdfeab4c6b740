// Explains which MQTT clients would get a message. Like a delivery, it checks the filter and then
// the permission to read.
import type { Receiver } from '../../../proto/http/explain-route.ts';
import { limits } from '../../../proto/limits.ts';
import {
  firstLevel,
  matchesMqttFilter,
  parseShare,
  topicOfMqttFilter,
} from '../../../proto/shared/text/topics/mqtt-names.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import { storedActor } from '../../core/catalog/access/resource-access.ts';
import type { CatalogService } from '../catalog-service.ts';
import type { ClientCalls } from '../mqtt/client-types.ts';
import type { MqttTopicService } from '../mqtt/mqtt-topic-service.ts';
import {
  closeness,
  type DeliveryExplanation,
  delivered,
  filterDiffers,
  isMeantFor,
  matches,
  notDelivered,
} from './filter-match-explanations.ts';

export interface MqttSources {
  readonly clients: ClientCalls;
  readonly mqttTopics: MqttTopicService;
}

interface Client {
  readonly name: string;
  readonly user: string;
  readonly connected: boolean;
  /** `routes` is not empty if a session stores the filter's messages. */
  readonly filters: readonly { readonly filter: string; readonly routes?: readonly string[] }[];
}

/**
 * Explains for each MQTT client that the actor may list whether it gets a message with this MQTT
 * topic name.
 */
export async function explainClients(
  catalog: CatalogService,
  sources: MqttSources,
  actor: Actor,
  name: string,
) {
  if (!may(actor, 'manageOwnClients')) {
    return { receivers: [], notes: [] };
  }
  const online = await sources.clients.list(actor, {
    connected: true,
    limit: limits.explainedConnectionsMax,
  });
  const clients = new Map<string, Client>(online.items.map((client) => [client.name, client]));
  const seesAll = may(actor, 'manageClients');
  // A client that is missing from an incomplete list may still be connected.
  const isIncomplete = online.cursor !== undefined || online.downNodes.length > 0;
  for (const { name, user, isConnected, filters } of catalog.state.clients.values()) {
    if (clients.has(name) || !(seesAll || user === actor.user)) {
      continue;
    }
    clients.set(name, { name, user, filters, connected: isConnected && isIncomplete });
  }
  const denialOf: DenialOf = ({ user, name: key }) => {
    const reader = storedActor(catalog.state, user, undefined, key.slice(user.length + 1));
    if (reader === undefined) {
      return notDelivered('forbidden', `The user ${user} is disabled.`);
    }
    if (sources.mqttTopics.mayRead(reader, name)) {
      return undefined;
    }
    return notDelivered('forbidden', `${user} may not consume this address.`);
  };
  const receivers = [...clients.values()].flatMap(
    (client) => explainClient(client, name, denialOf) ?? [],
  );
  const notes = online.downNodes.map(
    (node) => `The node ${node} is down. Its MQTT clients may be missing.`,
  );
  if (online.cursor !== undefined) {
    notes.push(
      `Only ${limits.explainedConnectionsMax} MQTT connections were examined, and all stored sessions.`,
    );
  }
  return { receivers, notes };
}

/**
 * Explains why a user may not read the message although their filter matches. Undefined if they
 * may.
 */
type DenialOf = (client: Client) => DeliveryExplanation | undefined;

/**
 * Explains the client's filter that comes closest to the name. Undefined if none is meant for its
 * topic.
 */
function explainClient(client: Client, name: string, denialOf: DenialOf): Receiver | undefined {
  const topic = firstLevel(name.replace(/^\//, ''));
  const receivers = client.filters
    .filter(({ filter }) => isMeantFor(parseShare(filter)?.filter ?? filter, topic))
    .map(
      (one): Receiver => ({
        kind: 'client',
        name: client.name,
        filter: one.filter,
        ...explainFilter(client, one, name, denialOf),
      }),
    );
  // A certain delivery ranks above a shared one.
  const isShared = ({ cause }: Receiver) => Number(cause === 'shared');
  return receivers.sort((a, b) => closeness(b) - closeness(a) || isShared(a) - isShared(b))[0];
}

function explainFilter(
  client: Client,
  given: Client['filters'][number],
  name: string,
  denialOf: DenialOf,
): DeliveryExplanation {
  const share = parseShare(given.filter);
  const filter = share?.filter ?? given.filter;
  const byWildcard = topicOfMqttFilter(filter) === undefined;
  if (byWildcard && name.startsWith('$')) {
    return {
      ...notDelivered(
        'filter_differs',
        'A leading wildcard does not match a name that begins with $.',
      ),
      level: 1,
    };
  }
  if (!matchesMqttFilter(filter, name)) {
    return filterDiffers(filter, name, '+');
  }
  const denial = denialOf(client);
  if (denial !== undefined) {
    return denial;
  }
  if (client.connected && share) {
    return delivered('shared', `One member of the group ${share.group} gets it.`);
  }
  if (client.connected) {
    return matches;
  }
  if (given.routes?.length) {
    return delivered('stored', 'It is not connected. Its session keeps the message.');
  }
  if (share) {
    return notDelivered(
      'not_connected',
      `It is not connected. The group ${share.group} keeps the message.`,
    );
  }
  return notDelivered(
    'not_connected',
    'It is not connected, and a filter with QoS 0 collects nothing meanwhile.',
  );
}
