import * as assert from 'uvu/assert';
import { patienceMs, waitUntil } from '../rig/wait-until.ts';
import { Cell, type Kept } from './cell.ts';
import type { Clients } from './clients.ts';
import type { Row } from './row.ts';
import type { Stage } from './stage.ts';

/** The longest step of a row. It is longer than a wait, whose error says more. */
const stepMs = 3 * patienceMs;

/**
 * The rows of one column. They take each step together. A row that fails takes no further step, and
 * the others go on.
 */
export class RunningRows {
  /** The failure of each row that has failed. */
  readonly #failures = new Map<Row, string>();
  readonly #column: string;
  readonly #rows: readonly Row[];
  readonly #keeps: Kept;
  readonly #cells = new Map<Row, Cell>();
  readonly #clients = new Map<Row, Clients>();

  constructor(column: string, rows: readonly Row[], keeps: Kept) {
    this.#column = column;
    this.#rows = rows;
    this.#keeps = keeps;
  }

  /**
   * Opens the rows, runs `body`, and closes their clients while the broker still runs. Fails if a
   * cell has failed.
   */
  async run(stage: Stage, body: () => Promise<void>): Promise<void> {
    await stage.replaceToken();
    try {
      for (const row of this.#rows) {
        this.#cells.set(row, new Cell(stage, this.#keeps, await stage.connect()));
      }
      await this.#step('opening', async (cell, row) =>
        this.#clients.set(row, await row.open(cell)),
      );
      await body();
    } finally {
      await Promise.all([...this.#cells.values()].map(({ cleanup }) => cleanup.disposeAsync()));
    }
    assert.ok(this.#failures.size === 0, [...this.#failures.values()].join('\n'));
  }

  /** Sends the old messages, and waits until the clients hold them. */
  hold(): Promise<void> {
    return this.each('before the mishap', async (cell, clients) => {
      await cell.sendOld(clients);
      await clients.hold?.();
    });
  }

  /** Sends new messages, lets the clients settle the old ones, and waits for all arrivals. */
  async goOn(): Promise<void> {
    await this.each('sending after the mishap', (cell, clients) => cell.sendNew(clients));
    await this.letGo();
    await this.#expectArrivals('after the mishap');
  }

  letGo(): Promise<void> {
    return this.each('settling the old messages', (_, clients) => clients.letGo?.());
  }

  /** Sends new messages to clients that hold nothing, and waits for their arrival. */
  async sendMore(when: string): Promise<void> {
    await this.each(when, (cell, clients) => cell.sendNew(clients));
    await this.#expectArrivals(when);
  }

  /** Runs one step in all rows. `when` names it in a failure. */
  each(when: string, step: (cell: Cell, clients: Clients) => unknown): Promise<void> {
    return this.#step(when, (cell, row) => step(cell, this.#clients.get(row)!));
  }

  #expectArrivals(when: string): Promise<void> {
    return this.each(when, async (cell, clients) => {
      await cell.expectArrivals();
      await clients.check?.();
    });
  }

  async #step(when: string, step: (cell: Cell, row: Row) => unknown): Promise<void> {
    const take = async (row: Row, cell: Cell) => {
      let hasEnded = false;
      const stepping = (async () => void (await step(cell, row)))();
      const late = waitUntil('the step ends', () => hasEnded, { deadlineMs: stepMs }).then(
        () => undefined,
      );
      const failure = await Promise.race([cell.failed, stepping, late]).catch(
        (error: Error) => error,
      );
      hasEnded = true;
      if (failure !== undefined) {
        this.#failures.set(row, `${row.name} × ${this.#column}, ${when}: ${failure.message}`);
      }
    };
    const running = [...this.#cells].filter(([row]) => !this.#failures.has(row));
    await Promise.all(running.map(([row, cell]) => take(row, cell)));
  }
}
