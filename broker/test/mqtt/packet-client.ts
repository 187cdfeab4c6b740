import { EventEmitter, once } from 'node:events';
import { connect, type Socket } from 'node:net';
import codec, {
  type IConnackPacket,
  type IConnectPacket,
  type IPublishPacket,
  type ISubscription,
  type Packet,
} from 'mqtt-packet';
import * as assert from 'uvu/assert';
import { patienceMs } from '../rig/wait-until.ts';

type PacketOf<Type> = Extract<Packet, { cmd: Type }>;

/**
 * An MQTT client that sends only the packets that a test asks for. Its codec is that of mqtt.js,
 * not the broker's.
 */
export class PacketClient {
  readonly socket: Socket;
  /** The packets that have arrived and that the test has not taken yet. */
  readonly packets: Packet[] = [];
  connack!: IConnackPacket;
  readonly #options: { readonly protocolVersion: 3 | 4 | 5 };
  readonly #events = new EventEmitter();
  #lastId = 0;

  constructor(url: string, protocolVersion: 3 | 4 | 5 = 5) {
    const { hostname: host, port } = new URL(url);
    this.#options = { protocolVersion };
    const parser = codec.parser(this.#options).on('packet', (packet) => this.packets.push(packet));
    const changed = () => this.#events.emit('change');
    this.socket = connect({ host, port: Number(port), noDelay: true });
    this.socket
      .on('data', (bytes: Buffer) => parser.parse(bytes))
      .on('data', changed)
      .on('error', changed)
      .on('close', changed);
  }

  /** Sends packets in one write. A string is hexadecimal bytes. */
  send(...packets: (Packet | string)[]): void {
    const encode = (packet: Packet | string) =>
      typeof packet === 'string'
        ? Buffer.from(packet.replaceAll(' ', ''), 'hex')
        : codec.generate(packet, this.#options);
    this.socket.write(Buffer.concat(packets.map(encode)));
  }

  /** Takes the oldest packet of this type, waiting for it if necessary. */
  async take<Type extends Packet['cmd']>(type: Type): Promise<PacketOf<Type>> {
    const index = () => this.packets.findIndex(({ cmd }) => cmd === type);
    await this.#until(() => index() >= 0 || this.socket.closed);
    if (index() < 0) {
      assert.unreachable(`closed before ${type}: ${JSON.stringify(this.packets.at(-1))}`);
    }
    return this.packets.splice(index(), 1)[0] as PacketOf<Type>;
  }

  /**
   * Waits until the broker closes the connection. Returns the reason code of its DISCONNECT, if it
   * sent one.
   */
  async closed(): Promise<number | undefined> {
    await this.#until(() => this.socket.closed);
    return this.packets.find((packet) => packet.cmd === 'disconnect')?.reasonCode;
  }

  async connect(options: Partial<IConnectPacket>): Promise<this> {
    const protocolId = this.#options.protocolVersion === 3 ? 'MQIsdp' : 'MQTT';
    this.send({ cmd: 'connect', clientId: '', protocolId, ...this.#options, ...options });
    this.connack = await this.take('connack');
    return this;
  }

  /** Subscribes, by default with QoS 1. Returns the granted QoS or the reason code. */
  async subscribe(
    topic: string,
    options: Partial<ISubscription> = {},
    subscriptionIdentifier?: number,
  ): Promise<number> {
    const properties = subscriptionIdentifier === undefined ? {} : { subscriptionIdentifier };
    this.send({
      cmd: 'subscribe',
      messageId: ++this.#lastId,
      subscriptions: [{ topic, qos: 1, ...options }],
      properties,
    });
    return (await this.take('suback')).granted[0] as number;
  }

  /** Builds a PUBLISH, by default with QoS 1. */
  message(
    topic: string,
    payload: string | Buffer,
    options: Partial<IPublishPacket> = {},
  ): IPublishPacket {
    return {
      cmd: 'publish',
      topic,
      payload,
      qos: 1,
      dup: false,
      retain: false,
      messageId: ++this.#lastId,
      ...options,
    };
  }

  /** Publishes with QoS 1, and returns the reason code of the PUBACK. */
  async publish(
    topic: string,
    payload: string | Buffer,
    options?: Partial<IPublishPacket>,
  ): Promise<number> {
    this.send(this.message(topic, payload, options));
    return (await this.take('puback')).reasonCode ?? 0;
  }

  /** Takes the next messages, acks those with QoS 1, and returns their payloads. */
  async payloads(count: number): Promise<string[]> {
    const payloads: string[] = [];
    while (payloads.length < count) {
      const { payload, qos, messageId = 0 } = await this.take('publish');
      if (qos === 1) {
        this.send({ cmd: 'puback', messageId });
      }
      payloads.push(payload.toString());
    }
    return payloads;
  }

  async ping(): Promise<void> {
    this.send({ cmd: 'pingreq' });
    await this.take('pingresp');
  }

  async disconnect(): Promise<void> {
    this.send({ cmd: 'disconnect' });
    await this.closed();
  }

  async #until(condition: () => boolean): Promise<void> {
    while (!condition()) {
      await once(this.#events, 'change', { signal: AbortSignal.timeout(patienceMs) });
    }
  }
}
