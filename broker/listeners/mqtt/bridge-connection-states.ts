import { matchesMqttFilter } from '../../../proto/shared/text/topics/mqtt-names.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { Publication } from './message-conversion.ts';
import { type ApplicationMessage, MqttError } from './packets/packet.ts';

/** The most bridge states that a node shows, in all and for one user. */
export const bridgeStatesMax = { node: 1_000, user: 100 };

/**
 * The name on which a Mosquitto bridge reports whether it is connected. `client` is its client id.
 */
export const bridgeStateName = (client: string): string => `$SYS/broker/connection/${client}/state`;

/**
 * The states that bridges have reported to this node. Like the other `$SYS` values they are not
 * stored.
 */
export class BridgeConnectionStates {
  /** The states by client id, least recently reported first. */
  readonly #states = new Map<
    string,
    { readonly user: string; readonly publication: Publication }
  >();
  readonly #publish: (publication: Publication) => void;

  constructor(publish: (publication: Publication) => void) {
    this.#publish = publish;
  }

  /**
   * Shows the state in a client's message or will, or returns a refusal. An id belongs to the user
   * who reported it first.
   */
  report(
    { user }: Actor,
    client: string,
    { topic, payload }: ApplicationMessage,
  ): MqttError | undefined {
    const state = payload.toString('latin1', 0, 2);
    if (state !== '0' && state !== '1') {
      return new MqttError('payloadFormatInvalid', "A bridge's state is 0 or 1.");
    }
    if ((this.#states.get(client)?.user ?? user) !== user) {
      return new MqttError(
        'notAuthorized',
        "Another user's bridge has this client id. Set remote_clientid.",
      );
    }
    if (!this.#states.delete(client)) {
      const own = [...this.#states].filter(([, known]) => known.user === user);
      if (own.length >= bridgeStatesMax.user) {
        this.#states.delete(own[0]![0]);
      }
      if (this.#states.size >= bridgeStatesMax.node) {
        return new MqttError(
          'quotaExceeded',
          `A node shows the states of ${bridgeStatesMax.node} bridges.`,
        );
      }
    }
    const publication = Publication.ofText(topic, state);
    this.#states.set(client, { user, publication });
    this.#publish(publication);
    return undefined;
  }

  /**
   * The states that a filter may match. A filter that matches one state or none costs no search.
   */
  candidatesFor(filter: string): Publication[] {
    const isForAll = ['a', 'b'].every((client) =>
      matchesMqttFilter(filter, bridgeStateName(client)),
    );
    const states = isForAll
      ? [...this.#states.values()]
      : [this.#states.get(filter.split('/')[3] ?? '')];
    return states.flatMap((state) => state?.publication ?? []);
  }
}
