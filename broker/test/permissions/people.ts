import type { IConnectPacket } from 'mqtt-packet';
import type { MqttNode } from '../mqtt/mqtt-node.ts';
import type { PacketClient } from '../mqtt/packet-client.ts';

const password = 'correct horse battery';

export const grantPath = (user: string, pattern: string): string =>
  `/grants/${user}/${encodeURIComponent(pattern)}`;

/** The node at which a person makes calls. */
export type EntryNode = Pick<MqttNode, 'url' | 'connect'>;

/** A user of a node, who makes REST calls and connects over MQTT. */
export class Person {
  readonly name: string;
  readonly #node: EntryNode;
  #token: string;

  constructor(node: EntryNode, name: string, token = '') {
    this.#node = node;
    this.name = name;
    this.#token = token;
  }

  async logIn(): Promise<this> {
    this.#token = '';
    this.#token = (
      await this.call('POST', '/sessions', { username: this.name, password })
    ).body.accessToken;
    return this;
  }

  async call(method: string, path: string, json?: object) {
    const headers = {
      ...(this.#token && { authorization: `Bearer ${this.#token}` }),
      ...(json && { 'content-type': 'application/json' }),
    };
    const body = json ? JSON.stringify(json) : null;
    const response = await fetch(`${this.#node.url('http')}/v1${path}`, { method, headers, body });
    const text = await response.text();
    return { status: response.status, ok: response.ok, body: text && JSON.parse(text) };
  }

  /** Publishes a text over REST. Returns the code of a refusal. */
  async publish(address: string, payload: string, options = {}): Promise<string | undefined> {
    const [topic, ...levels] = address.split('/');
    const message = {
      topic,
      path: levels.join('/'),
      payloadBase64: btoa(payload),
      contentType: 'text/plain',
      ...options,
    };
    const { body } = await this.call('POST', '/messages', { messages: [message] });
    return body.code ?? body.results[0].error?.code;
  }

  /** Connects with the token of the REST calls as password. */
  connect(options: Partial<IConnectPacket> = {}): Promise<PacketClient> {
    return this.#node.connect({
      username: this.name,
      password: Buffer.from(this.#token),
      ...options,
    });
  }
}

export async function signUp(
  node: EntryNode & Pick<MqttNode, 'call'>,
  username: string,
  { admin = false } = {},
): Promise<Person> {
  await node.call('POST', '/users', { username, password });
  if (admin) {
    await node.call('PATCH', `/users/${username}`, { admin });
  }
  return new Person(node, username).logIn();
}
