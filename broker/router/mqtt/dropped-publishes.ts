import type { NodeRuntime } from '../../runtime/node-runtime.ts';

/** A user's drops are forgotten after this long without another. */
const keptMs = 300_000;
const problemLengthMax = 300;
export const dropReportsMax = 100;

/** A sentence about the recently dropped publishes of one user's MQTT clients. */
export type DropReport = Readonly<Record<'user' | 'sentence', string>>;

/**
 * Remembers the MQTT publishes that this node has refused. A client with MQTT 3 or QoS 0 never
 * learns of them.
 */
export class DroppedPublishes {
  readonly #runtime: NodeRuntime;
  readonly #byUser = new Map<
    string,
    { count: number; at: number; client: string; problem: string }
  >();

  constructor(runtime: NodeRuntime) {
    this.#runtime = runtime;
  }

  note(user: string, client: string, text: string): void {
    const { steadyNow: at, events } = this.#runtime;
    const problem = text.slice(0, problemLengthMax).toWellFormed();
    const earlier = this.#byUser.get(user);
    const count = earlier !== undefined && at - earlier.at < keptMs ? earlier.count + 1 : 1;
    this.#byUser.set(user, { count, at, client, problem });
    if (count === 1) {
      events.note('publish_dropped', { user, client, problem });
    }
  }

  /** Describes the recent drops of one user, or with `undefined` of all users. */
  recent(only: string | undefined): DropReport[] {
    for (const [user, { at }] of this.#byUser) {
      if (this.#runtime.steadyNow - at >= keptMs) {
        this.#byUser.delete(user);
      }
    }
    const wanted = [...this.#byUser]
      .filter(([user]) => user === (only ?? user))
      .slice(0, dropReportsMax);
    return wanted.map(([user, { count, client, problem }]) => ({
      user,
      sentence: `Dropped MQTT publishes: ${count}, the last from the client ${client}. ${problem}`,
    }));
  }
}
