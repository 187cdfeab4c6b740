import type { Publication, ReceiverFields } from '../../../listeners/mqtt/message-conversion.ts';
import type { AckStep, MessageSupplier } from '../../../listeners/mqtt/outbox.ts';
import { PersistentSessionSender } from '../../../listeners/mqtt/persistent-session-sender.ts';
import type { StoredMessage } from '../../../router/messages/message-types.ts';
import type { ClientSession } from '../../../router/mqtt/client-session.ts';
import type { SessionSettings } from '../../../router/mqtt/client-session-registry.ts';
import type { NodeRouter } from '../../../router/node-router.ts';
import { positionOf } from '../checks/send-ledger.ts';
import type { Random } from '../random.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { codeOf, isTransient, ResponseLost, type World } from '../world.ts';

/** The device's side of a connection. */
export interface Receiver {
  onPublish(id: string, qos: number, packetId: number): void;
  onRelease(packetId: number): void;
}

/** The QoS at which simulated devices get the message at an offset. */
export const qosAt = (offset: number): ReceiverFields['qos'] =>
  ([1, 2, 2, 1, 0] as const)[offset % 5]!;

/**
 * A simulated MQTT connection. It stands in for the listener and the socket, around the real
 * session and its pump.
 */
export class DeviceConnection {
  readonly inFlightMax: number;
  session: ClientSession | undefined;
  readonly #world: World;
  readonly #node: SimulatedNode;
  readonly #boot: number;
  readonly #random: Random;
  readonly #receiver: Receiver;
  readonly #sources: MessageSupplier[] = [];
  readonly #owners = new Map<number, MessageSupplier>();
  #pump: PersistentSessionSender | undefined;
  #isCut = false;
  #isClosed = false;
  /** When the last packet arrives. Packets do not overtake each other. */
  #arrivesAt = 0;

  constructor(world: World, node: SimulatedNode, random: Random, receiver: Receiver) {
    this.inFlightMax = random.pick([2, 20]);
    this.#world = world;
    this.#node = node;
    this.#boot = node.boots;
    this.#random = random;
    this.#receiver = receiver;
  }

  get isOpen(): boolean {
    return !this.#isCut && this.#node.isUp && this.#node.boots === this.#boot;
  }

  /**
   * Runs `work` in the node's process. Resolves with undefined after a failure that faults explain.
   */
  async call<T>(work: (router: NodeRouter) => Promise<T>): Promise<T | undefined> {
    if (this.#node.boots !== this.#boot) {
      return undefined;
    }
    try {
      return await this.#node.call((router) => work(router as NodeRouter));
    } catch (error) {
      const code = codeOf(error) ?? 'internal';
      if (!(error instanceof ResponseLost || code === 'stale_lease' || isTransient(code))) {
        throw error;
      }
      return undefined;
    }
  }

  /** Resolves with whether the device got a CONNACK. */
  async open(settings: Omit<SessionSettings, 'onEnded'>): Promise<boolean> {
    const match = ({ message }: Publication) => ({
      qos: qosAt(positionOf((message as StoredMessage).id)[1]),
      retain: false,
      subscriptionIds: [],
    });
    const close = () => void this.close(true);
    const isAccepted = await this.call(async ({ sessions }) => {
      this.session = await sessions.attach(this.#world.actor, { ...settings, onEnded: close });
      this.#pump = new PersistentSessionSender(this.session, {
        outbox: this,
        subscriptions: { match },
        memory: { add() {}, hasRoom: () => true },
        mayRead: () => true,
        close,
      });
      await this.#pump.restore();
      if (!this.#isClosed) {
        this.#pump.start();
      }
      return !this.#isClosed;
    });
    if (!isAccepted) {
      await this.close(false);
    }
    return isAccepted === true;
  }

  /** Loses all further packets. The node does not notice. */
  cut(): void {
    this.#isCut = true;
  }

  async close(sendWill: boolean): Promise<void> {
    this.cut();
    if (this.#isClosed) {
      return;
    }
    this.#isClosed = true;
    await this.call(async () => {
      await this.#pump?.stop();
      await this.session?.detach({ sendWill });
    });
  }

  get inFlight(): number {
    return this.#owners.size;
  }

  hasCapacityFor(): boolean {
    return true;
  }

  addSource(source: MessageSupplier): void {
    this.#sources.push(source);
  }

  /** Takes the lowest free packet id, so that an id which is freed too early collides at once. */
  reserve(source: MessageSupplier, stored?: number): number {
    let packetId = stored ?? 1;
    while (this.#owners.has(packetId)) {
      packetId += 1;
    }
    if (stored && packetId !== stored) {
      this.#world.ledger.report('doubled', `packet id ${stored} is stored twice`);
    }
    this.#owners.set(packetId, source);
    return packetId;
  }

  free(packetId: number): void {
    this.#owners.delete(packetId);
    for (const source of this.#sources) {
      queueMicrotask(() => source.pump());
    }
  }

  publish({ message }: Publication, { qos }: ReceiverFields, packetId = 0): boolean {
    this.#transmit(() => {
      this.#receiver.onPublish((message as StoredMessage).id, qos, packetId);
      if (qos > 0) {
        this.#respond(packetId, qos === 1 ? 'puback' : 'pubrec');
      }
    });
    return true;
  }

  release(packetId: number): void {
    this.#transmit(() => {
      this.#receiver.onRelease(packetId);
      this.#respond(packetId, 'pubcomp');
    });
  }

  #respond(packetId: number, step: AckStep): void {
    const acknowledge = async () =>
      this.#isClosed || this.#owners.get(packetId)!.acknowledged(packetId, step);
    this.#transmit(() => this.call(acknowledge));
  }

  #transmit(arrive: () => unknown): void {
    const { time } = this.#world;
    // The clients' time is rounded, so two ms keep the order.
    this.#arrivesAt = Math.max(this.#arrivesAt + 2, time.now + this.#random.pick([0, 0, 5, 80]));
    time.plan(this.#arrivesAt - time.now, () => this.isOpen && arrive());
  }
}
