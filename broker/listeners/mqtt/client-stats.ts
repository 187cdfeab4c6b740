import type { DropCause } from '../../metrics/mqtt-counts.ts';
import type { MqttContext } from './mqtt-context.ts';

const problemsMax = 5;
const problemLengthMax = 400;

/** The message counts and latest problems of one client, which `chasqui client info` shows. */
export class ClientStats {
  received = 0;
  sent = 0;
  dropped = 0;
  /** The latest distinct problems, oldest first. */
  problems: readonly { readonly at: number; readonly count: number; readonly text: string }[] = [];
  /** The meter of the client's user, for the broker's totals. */
  readonly deliveries: { count(): void };
  readonly #context: MqttContext;
  readonly #log: (problem: string) => void;

  /** `log` is called for each problem that is not in the list yet. */
  constructor(context: MqttContext, user: string, log: (problem: string) => void) {
    this.#context = context;
    this.deliveries = context.router.clients.meterOf(user);
    this.#log = log;
  }

  recordDrop(cause: DropCause, problem: string, messages = 1): void {
    this.dropped += messages;
    this.#context.counts.dropped[cause] += messages;
    this.recordProblem(problem);
  }

  recordProblem(problem: string): void {
    const text = problem.slice(0, problemLengthMax).toWellFormed();
    const earlier = this.problems.find((known) => known.text === text);
    const others = this.problems.filter((known) => known !== earlier);
    this.problems = [
      ...others,
      { at: this.#context.now(), count: (earlier?.count ?? 0) + 1, text },
    ].slice(-problemsMax);
    if (earlier === undefined) {
      this.#log(text);
    }
  }
}
