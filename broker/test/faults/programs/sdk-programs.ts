import { type Chasqui, connect } from '../../../../tui/client/client.ts';
import type { Anomaly } from '../cluster/checks/anomaly.ts';
import type { ProgramContext } from './program.ts';

export type Connect = typeof connect;

/** Workers and senders that use the SDK with its default options. */
export class SdkPrograms {
  readonly #context: ProgramContext;
  /** The SDKs, by their names in reports. */
  readonly #sdks = new Map([['SDK', connect]]);
  /** The numbers of the messages that were confirmed to a sender. */
  readonly #confirmed = new Set<number>();
  /** The ids with which each number has reached a worker. */
  readonly #ids = new Map<number, Set<string>>();
  #sent = 0;

  /** Each program also runs with the SDK of the previous release, if `previousConnect` is given. */
  constructor(context: ProgramContext, previousConnect?: Connect) {
    this.#context = context;
    if (previousConnect !== undefined) {
      this.#sdks.set('previous SDK', previousConnect);
    }
  }

  async start(): Promise<void> {
    const { nodes, token, cleanup } = this.#context;
    const urls = nodes.map(({ url }) => url);
    // Without this hook, the SDK would print each outage.
    const onOutage = () => {};
    for (const [sdk, connectTo] of this.#sdks) {
      const open = async (given: readonly string[]) =>
        cleanup.use(await connectTo({ nodes: given, token, onOutage }));
      this.#work(await open(urls), sdk);
      this.#send(await open(urls), `the ${sdk} and all addresses`);
      this.#send(await open(urls.slice(0, 1)), `the ${sdk} and the address of ${nodes[0]!.name}`);
    }
  }

  /**
   * The confirmed messages that have not reached a worker, and the messages that were stored twice.
   */
  anomalies(): Anomaly[] {
    const lost = [...this.#confirmed].filter((number) => !this.#ids.has(number));
    const doubled = [...this.#ids].filter(([, ids]) => ids.size > 1);
    return [
      ...lost.map((number): Anomaly => ({ kind: 'lost', text: `message ${number} of the SDK` })),
      ...doubled.map(
        ([number, ids]): Anomaly => ({
          kind: 'doubled',
          text: `message ${number} of the SDK: ${[...ids]}`,
        }),
      ),
    ];
  }

  #work(client: Chasqui, sdk: string): void {
    const { queues, track, cleanup } = this.#context;
    const stop = new AbortController();
    cleanup.defer(() => stop.abort());
    for (const queue of queues) {
      const progress = track('workers', `the worker of ${queue} with the ${sdk}`);
      const onError = (error: unknown) => progress.failed(error);
      const options = { signal: stop.signal, onDone: () => progress.succeeded(), onError };
      client
        .queue<{ number?: number }>(queue)
        .work((message) => this.#arrived(message.id, message.json().number), options)
        .catch(onError);
    }
  }

  /** Records a job. The messages of other programs have no number. */
  #arrived(id: string, number: number | undefined): void {
    if (number !== undefined) {
      this.#ids.getOrInsert(number, new Set()).add(id);
    }
  }

  /** Sends one message at a time to each queue. */
  #send(client: Chasqui, given: string): void {
    const { queues, track, repeat } = this.#context;
    for (const queue of queues) {
      const progress = track('senders', `the sender to ${queue} with ${given}`);
      let isWaiting = false;
      repeat(async () => {
        if (isWaiting) {
          return;
        }
        isWaiting = true;
        const number = this.#sent++;
        try {
          await client.queue(queue).send({ payload: { number } });
          this.#confirmed.add(number);
          progress.succeeded();
        } catch (error) {
          progress.failed(error);
        }
        isWaiting = false;
      });
    }
  }
}
