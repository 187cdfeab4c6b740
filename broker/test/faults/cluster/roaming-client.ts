import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import codec, { type IPublishPacket, type Packet } from 'mqtt-packet';
import type { Random } from '../../simulation/random.ts';

export type Qos = 0 | 1 | 2;

/** The settings and records that all MQTT clients of a fault test share. */
export interface Roaming {
  readonly login: { readonly username: string; readonly password: Buffer };
  /** Lists the MQTT listeners that may be up. */
  urls(): readonly string[];
  readonly random: Random;
  /** The connection is cut in place of every so many packets of one type and direction. */
  readonly cutEvery: number;
  /** The packets at which connections were cut, such as `sent pubrel`. */
  readonly cuts: string[];
  /** The wills of all accepted connections that have been replaced by a later one. */
  readonly owedWills: string[];
}

export const willTopic = 'wills';
const windowMax = 100;
/** A node counts as frozen after this silence. It may take longer to respond to a CONNECT. */
const silenceMs = { connected: 5_000, connecting: 20_000 };

/**
 * An MQTT 3.1.1 client that cuts its connection in the middle of handshakes, and goes on at a
 * random node.
 */
export class RoamingClient {
  readonly id: string;
  readonly received: string[] = [];
  /** Whether the client is connected and has its subscription. */
  isReady = false;
  hasLostSession = false;
  readonly #shared: Roaming;
  readonly #subscription: { readonly topic: string; readonly qos: Qos } | undefined;
  readonly #isClean: boolean;
  /** The PUBLISH or PUBREL to repeat after a reconnect, by packet id, oldest first. */
  readonly #open = new Map<number, Packet>();
  readonly #unreleased = new Set<number>();
  readonly #untilCut = new Map<string, number>();
  #socket: Socket | undefined;
  #connections = 0;
  /** The will of the last accepted connection. */
  #will: string | undefined;
  #isSubscribed = false;
  #isStopped = false;

  constructor(
    id: string,
    shared: Roaming,
    subscription?: { topic: string; qos: Qos },
    isClean = false,
  ) {
    this.id = id;
    this.#shared = shared;
    this.#subscription = subscription;
    this.#isClean = isClean;
  }

  get inFlight(): number {
    return this.#open.size;
  }

  async run(): Promise<void> {
    while (!this.#isStopped) {
      const urls = this.#shared.urls();
      if (urls.length > 0) {
        await this.#connect(this.#shared.random.pick(urls));
      }
      await sleep(50);
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#cut();
  }

  /**
   * Starts to publish a message, with the lowest free packet id. Returns false if the client cannot
   * send now.
   */
  publish(topic: string, payload: string, qos: Qos): boolean {
    if (!this.isReady || this.inFlight >= windowMax) {
      return false;
    }
    let messageId = 1;
    while (this.#open.has(messageId)) {
      messageId += 1;
    }
    const packet = {
      cmd: 'publish',
      topic,
      payload,
      qos,
      messageId,
      dup: false,
      retain: false,
    } as const;
    if (qos > 0) {
      this.#open.set(messageId, { ...packet, dup: true });
    }
    this.#send(packet);
    return true;
  }

  /** Resolves when the connection has ended. */
  async #connect(url: string): Promise<void> {
    const { hostname: host, port } = new URL(url);
    const socket = connect({ host, port: Number(port), noDelay: true });
    const text = `${this.id}/${++this.#connections}`;
    let lastSeenAt = performance.now();
    const parser = codec.parser().on('packet', (packet) => {
      lastSeenAt = performance.now();
      if (socket.destroyed || this.#cutsAt('received', packet)) {
        return;
      }
      if (packet.cmd !== 'connack') {
        this.#handle(packet);
      } else if (packet.returnCode === 0) {
        this.#resume(packet.sessionPresent, text);
      }
    });
    const timer = setInterval(() => {
      if (performance.now() - lastSeenAt > silenceMs[this.isReady ? 'connected' : 'connecting']) {
        this.#cut();
      } else if (this.isReady) {
        this.#send({ cmd: 'pingreq' });
      }
    }, 1_000);
    this.#socket = socket.on('data', (bytes: Buffer) => parser.parse(bytes)).on('error', () => {});
    const will = { topic: willTopic, payload: Buffer.from(text), qos: 2 } as const;
    this.#send({
      cmd: 'connect',
      clientId: this.id,
      clean: this.#isClean,
      keepalive: 30,
      will,
      ...this.#shared.login,
    });
    await new Promise((resolve) => socket.once('close', resolve));
    this.isReady = false;
    clearInterval(timer);
  }

  #resume(isPresent: boolean, will: string): void {
    if (this.#will !== undefined) {
      this.#shared.owedWills.push(this.#will);
      this.hasLostSession ||= !isPresent && !this.#isClean;
    }
    this.#will = will;
    if (!isPresent) {
      this.#unreleased.clear();
    }
    this.#isSubscribed &&= isPresent;
    this.isReady = this.#subscription === undefined || this.#isSubscribed;
    if (!this.isReady) {
      this.#send({ cmd: 'subscribe', messageId: 1, subscriptions: [this.#subscription!] });
    }
    for (const packet of this.#open.values()) {
      this.#send(packet);
    }
  }

  #handle(packet: Packet): void {
    const { cmd, messageId = 0 } = packet;
    if (packet.cmd === 'publish') {
      this.#take(packet);
    } else if (cmd === 'puback' || cmd === 'pubcomp') {
      this.#open.delete(messageId);
    } else if (cmd === 'pubrec') {
      this.#open.set(messageId, { cmd: 'pubrel', messageId });
      this.#send({ cmd: 'pubrel', messageId });
    } else if (cmd === 'pubrel') {
      this.#unreleased.delete(messageId);
      this.#send({ cmd: 'pubcomp', messageId });
    } else if (cmd === 'suback') {
      this.#isSubscribed = true;
      this.isReady = true;
    }
  }

  #take({ qos, payload, messageId = 0 }: IPublishPacket): void {
    if (qos < 2 || !this.#unreleased.has(messageId)) {
      this.received.push(String(payload));
    }
    if (qos === 2) {
      this.#unreleased.add(messageId);
    }
    if (qos > 0) {
      this.#send({ cmd: qos === 1 ? 'puback' : 'pubrec', messageId });
    }
  }

  #send(packet: Packet): void {
    if (this.#socket!.writable && !this.#cutsAt('sent', packet)) {
      this.#socket!.write(codec.generate(packet));
    }
  }

  #cutsAt(direction: 'sent' | 'received', { cmd }: Packet): boolean {
    if (!cmd.startsWith('pub')) {
      return false;
    }
    const { random, cutEvery, cuts } = this.#shared;
    const step = `${direction} ${cmd}`;
    const left = (this.#untilCut.get(step) ?? random.between(1, cutEvery)) - 1;
    this.#untilCut.set(step, left || cutEvery);
    if (left > 0) {
      return false;
    }
    cuts.push(step);
    this.#cut();
    return true;
  }

  #cut(): void {
    this.isReady = false;
    this.#socket?.destroy();
  }
}
