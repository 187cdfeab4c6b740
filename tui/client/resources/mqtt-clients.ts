import type {
  DisconnectResult,
  ListClientsQuery,
  MqttClient,
  MqttClientPage,
} from '../../../proto/http/mqtt-clients.ts';
import { clientPaths } from '../../../proto/http/paths.ts';
import { RestCalls } from '../transport/authorized-calls.ts';
import type { CallOptions } from '../transport/transport.ts';
import { refuseMisplacedOptions, refuseUnknownOptions } from '../unknown-option-checks.ts';

/**
 * Shows and manages the MQTT clients of all nodes. A user manages their own clients, and an admin
 * all.
 */
export class MqttClients extends RestCalls {
  /**
   * Returns one page of the clients that are connected or have a session. Pass its `cursor` to get
   * the next page.
   */
  async list(query: ListClientsQuery = {}, options: CallOptions = {}): Promise<MqttClientPage> {
    refuseMisplacedOptions(query, options, 'clients.list(query, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: clientPaths.all,
      query,
      repeatable: true,
    });
  }

  /**
   * Fetches a client's state, and why it may get no messages. @throws ChasquiError
   * `client_not_found`, `forbidden`.
   */
  async info(user: string, client: string, options: CallOptions = {}): Promise<MqttClient> {
    refuseUnknownOptions(options, 'clients.info(user, client, …)');

    return this.calls.ask({
      ...options,
      method: 'GET',
      path: clientPaths.one(user, client),
      repeatable: true,
    });
  }

  /**
   * Closes a client's connection. A persistent session stays. @throws ChasquiError
   * `client_not_found`, `forbidden`.
   */
  async disconnect(
    user: string,
    client: string,
    options: CallOptions = {},
  ): Promise<DisconnectResult> {
    refuseUnknownOptions(options, 'clients.disconnect(user, client, …)');

    return this.calls.ask({
      ...options,
      method: 'POST',
      path: clientPaths.disconnect(user, client),
      repeatable: false,
    });
  }

  /**
   * Disconnects a client, and deletes its session and messages. @throws ChasquiError
   * `client_not_found`, `forbidden`.
   */
  async remove(user: string, client: string, options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions(options, 'clients.remove(user, client, …)');

    await this.calls.call({
      ...options,
      method: 'DELETE',
      path: clientPaths.one(user, client),
      repeatable: false,
    });
  }
}
