import { sumOf } from '../../../proto/shared/sum.ts';
import { firstLevel } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { FilterTrie } from '../../core/routing/filter-trie.ts';
import { anyLevels, oneLevel } from '../../core/routing/topic-filter.ts';
import type { LiveMessage, LiveReader } from '../../router/mqtt/mqtt-topic-service.ts';
import { BridgeConnectionStates } from './bridge-connection-states.ts';
import {
  type FilterSubscription,
  type LiveSubscriber,
  mergeFilterOptions,
} from './live-subscriber.ts';
import { Publication } from './message-conversion.ts';
import type { MqttContext } from './mqtt-context.ts';

/**
 * Splits a name or filter for the trie. The trie gives `*` and a leading `$` a meaning that MQTT
 * lacks, so they get a prefix.
 */
function levelsOf(text: string): string[] {
  return text.split('/').map((level) => {
    if (level === '+') {
      return oneLevel;
    }
    if (level === '#') {
      return anyLevels;
    }
    return level === oneLevel || level[0] === '$' ? `/${level}` : level;
  });
}

/**
 * After so many offers of a message to a filter, the rest of a page waits for the next tick of the
 * event loop.
 */
const offersPerTick = 20_000;

/**
 * Reads each new message once for the whole node, and passes it to the connected clients whose
 * filters match.
 */
export class LiveDelivery {
  readonly reader: LiveReader;
  readonly bridges = new BridgeConnectionStates((state) => this.publishSystemMessages([state]));
  readonly #context: MqttContext;
  readonly #trie = new FilterTrie<FilterSubscription>();
  readonly #all = new Set<FilterSubscription>();
  readonly #startedAt: number;
  /**
   * Numbers the runs of messages that arrive together and share their first level. Permissions are
   * checked once for each run.
   */
  #run = 0;

  constructor(context: MqttContext) {
    this.#context = context;
    this.#startedAt = context.steady();
    this.reader = context.router.mqttTopics.openReader({
      deliver: (messages) => this.#deliver(messages),
      missed: (topics, atMost) => {
        for (const subscriber of this.#subscribers()) {
          subscriber.missed(topics, atMost);
        }
      },
      revived: (partition) => {
        for (const subscriber of this.#subscribers()) {
          subscriber.revived(partition);
        }
      },
    });
  }

  add(subscription: FilterSubscription): void {
    this.#trie.add(levelsOf(subscription.filter), subscription);
    this.#all.add(subscription);
  }

  remove(subscription: FilterSubscription): void {
    this.#trie.remove(levelsOf(subscription.filter), subscription);
    this.#all.delete(subscription);
  }

  matching(topic: string): readonly FilterSubscription[] {
    return this.#trie.matches(levelsOf(topic));
  }

  /**
   * The present values of the `$SYS` topics. They have the names that monitoring tools know from
   * Mosquitto.
   */
  systemMessages(): Publication[] {
    const { counts, version, steady } = this.#context;
    return Object.entries({
      version: `chasqui ${version}`,
      uptime: `${Math.floor((steady() - this.#startedAt) / 1000)} seconds`,
      'clients/connected': counts.connections,
      'subscriptions/count': this.#all.size,
      'messages/received': counts.packets.in,
      'messages/sent': counts.packets.out,
      'publish/messages/received': counts.messages.in,
      'publish/messages/sent': counts.messages.out,
      'publish/messages/dropped': sumOf(Object.values(counts.dropped)),
      'bytes/received': counts.bytes.in,
      'bytes/sent': counts.bytes.out,
    }).map(([name, value]) => Publication.ofText(`$SYS/broker/${name}`, String(value)));
  }

  publishSystemMessages(publications = this.systemMessages()): void {
    this.#run += 1;
    for (const publication of publications) {
      this.#route(publication, undefined);
    }
  }

  #subscribers(): Set<LiveSubscriber> {
    return new Set(Array.from(this.#all, ({ subscriber }) => subscriber));
  }

  /** Returns the first message that is left for a later tick, if any. */
  #deliver(messages: readonly LiveMessage[]): LiveMessage | undefined {
    let previous: string | undefined;
    let offers = 0;
    for (const message of messages) {
      if (offers >= offersPerTick) {
        return message;
      }
      const publication = new Publication(message);
      const level = firstLevel(publication.topic);
      if (level !== previous) {
        this.#run += 1;
      }
      previous = level;
      offers += this.#route(publication, message);
    }
    return undefined;
  }

  /** Offers a message to its subscribers. Returns the number of filters that fit it. */
  #route(publication: Publication, position: LiveMessage | undefined): number {
    const subscriptions = this.matching(publication.topic);
    for (const subscription of subscriptions) {
      const { subscriber } = subscription;
      const isChecked = subscription.checkedRun === this.#run;
      if (
        !(isChecked && subscription.acceptsRun) &&
        !subscriber.accepts(subscription, publication)
      ) {
        continue;
      }
      if (!isChecked) {
        subscription.acceptsRun = subscriber.acceptsAll(subscription, publication);
      }
      subscription.checkedRun = this.#run;
      subscriber.matched = mergeFilterOptions(subscriber.matched, subscription);
    }
    for (const { subscriber } of subscriptions) {
      const { matched } = subscriber;
      subscriber.matched = undefined;
      if (matched !== undefined && !matched.isDurable) {
        subscriber.offer(publication, matched, position);
      }
    }
    return subscriptions.length;
  }
}
