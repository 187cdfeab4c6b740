import { waitUntil } from '../../rig/wait-until.ts';
import type { Anomaly } from './checks/anomaly.ts';
import { type Qos, type Roaming, RoamingClient, willTopic } from './roaming-client.ts';

export interface MqttLoad extends Omit<Roaming, 'cuts' | 'owedWills'> {
  readonly levels: readonly Qos[];
  /** The most messages that each publisher sends in one round. */
  readonly messagesPerRound: number;
  /** The time between two rounds. Default: 100 ms. */
  readonly roundMs?: number;
  /** The most messages that each publisher sends in all. */
  readonly messages?: number;
}

/** The numbered messages of one QoS level, and their clients. */
interface Flow {
  readonly topic: string;
  readonly qos: Qos;
  readonly publisher: RoamingClient;
  readonly persistent: RoamingClient;
  readonly clean: RoamingClient;
  readonly sent: string[];
}

/**
 * The MQTT load of a fault test: for each QoS level a publisher, a persistent and a clean
 * subscriber. All have wills.
 */
export class MqttWorkload {
  readonly flows: readonly Flow[];
  readonly shared: Roaming;
  readonly #load: MqttLoad;
  readonly #wills: RoamingClient;
  #timer: NodeJS.Timeout | undefined;

  constructor(load: MqttLoad) {
    const shared = { ...load, cuts: [], owedWills: [] };
    this.shared = shared;
    this.#load = load;
    this.#wills = new RoamingClient('wills', shared, { topic: willTopic, qos: 2 });
    this.flows = load.levels.map((qos) => {
      const filter = { topic: `qos${qos}`, qos };
      const persistent = new RoamingClient(`persistent${qos}`, shared, filter);
      const clean = new RoamingClient(`clean${qos}`, shared, filter, true);
      return {
        ...filter,
        publisher: new RoamingClient(`publisher${qos}`, shared),
        persistent,
        clean,
        sent: [],
      };
    });
  }

  get summary(): string {
    const flows = this.flows.map(
      ({ qos, sent, persistent }) =>
        `QoS ${qos} sent ${sent.length}, received ${persistent.received.length}`,
    );
    return `MQTT: ${flows.join('; ')}; ${this.shared.cuts.length} handshakes cut, ${this.#wills.received.length} wills`;
  }

  /** Subscribes, and begins to publish. */
  async start(): Promise<void> {
    for (const client of this.#clients) {
      void client.run();
      await waitUntil(`${client.id} is connected`, () => client.isReady);
    }
    this.shared.owedWills.length = 0;
    this.#timer = setInterval(() => this.#publish(), this.#load.roundMs ?? 100);
  }

  /** Stops publishing, waits for the outstanding messages, and returns the broken guarantees. */
  async finish(deadlineMs: number): Promise<Anomaly[]> {
    clearInterval(this.#timer);
    const isComplete = () =>
      this.#anomalies().every(({ kind }) => kind !== 'lost' && kind !== 'unanswered');
    await waitUntil('all messages have arrived', isComplete, { deadlineMs, everyMs: 200 }).catch(
      () => undefined,
    );
    this.stop();
    return this.#anomalies();
  }

  stop(): void {
    clearInterval(this.#timer);
    for (const client of this.#clients) {
      client.stop();
    }
  }

  get #clients(): RoamingClient[] {
    return [
      this.#wills,
      ...this.flows.flatMap(({ persistent, clean, publisher }) => [persistent, clean, publisher]),
    ];
  }

  #publish(): void {
    const { messagesPerRound, messages = Number.POSITIVE_INFINITY } = this.#load;
    for (const { topic, qos, publisher, sent } of this.flows) {
      const end = Math.min(sent.length + messagesPerRound, messages);
      while (sent.length < end && publisher.publish(topic, `${sent.length}`, qos)) {
        sent.push(`${sent.length}`);
      }
    }
  }

  #anomalies(): Anomaly[] {
    const anomalies: Anomaly[] = [];
    const report = (kind: Anomaly['kind'], { id }: RoamingClient, texts: readonly string[]) => {
      if (texts.length > 0) {
        anomalies.push({
          kind,
          text: `MQTT client ${id}, ${texts.length} times: ${texts.slice(0, 5)}`,
        });
      }
    };
    report('lost', this.#wills, without(this.shared.owedWills, this.#wills.received));
    report('doubled', this.#wills, repeated(this.#wills.received));
    for (const client of this.#clients) {
      if (client.hasLostSession) {
        report('lost', client, ['its session']);
      }
      if (client.inFlight > 0) {
        report('unanswered', client, ['its last messages']);
      }
    }
    for (const flow of this.flows) {
      checkFlow(flow, report);
    }
    return anomalies;
  }
}

type Report = (kind: Anomaly['kind'], client: RoamingClient, texts: readonly string[]) => void;

function checkFlow({ qos, sent, persistent, clean }: Flow, report: Report): void {
  for (const client of [persistent, clean]) {
    report('phantom', client, without(client.received, sent));
    if (qos !== 1) {
      report('doubled', client, repeated(client.received));
    }
    if (client.received.length === 0) {
      report('lost', client, ['every message']);
    }
  }
  if (qos === 0) {
    return;
  }
  const firsts = [...new Set(persistent.received)];
  report('lost', persistent, without(sent, firsts));
  report(
    'disordered',
    persistent,
    firsts.filter((text, index) => Number(text) < Number(firsts[index - 1])),
  );
}

function without(texts: readonly string[], others: readonly string[]): string[] {
  const known = new Set(others);
  return texts.filter((text) => !known.has(text));
}

function repeated(texts: readonly string[]): string[] {
  const seen = new Set<string>();
  return texts.filter((text) => seen.size === seen.add(text).size);
}
