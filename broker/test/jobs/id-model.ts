// The meaning of a dedup id as the manual describes it: who holds it, who may replace, cancel and
// find its job, and when that job may start. The model knows nothing of logs or leaders.
import type { Chasqui } from '../../../tui/client/client.ts';

/** A program with its own client. Only the operator has more than the permission `publish`. */
export interface Caller {
  readonly name: string;
  readonly user: string;
  readonly client: Chasqui;
}

export interface ModelJob {
  /** A number that no other job has. The copies of a job keep it. */
  readonly payload: number;
  readonly dedupId: string;
  readonly sender: Caller;
  /** False for a job that has returned to the queue without its id. */
  readonly hasId: boolean;
  state: 'waiting' | 'leased' | 'acked' | 'cancelled' | 'replaced' | 'moved';
  /** The message id, once a response has shown it. */
  id?: string;
  lease?: string;
}

/** A job that waits in the dead-letter queue. An interrupted move may have copied it already. */
export interface Letter {
  readonly job: ModelJob;
  isCopied: boolean;
}

export type SendOutcome = { readonly job: ModelJob; readonly duplicate: boolean } | 'forbidden';

export const isLive = ({ state }: ModelJob): boolean => state === 'waiting' || state === 'leased';

export class IdModel {
  /** All jobs that the queue has stored, oldest first. */
  readonly jobs: ModelJob[] = [];
  readonly letters: Letter[] = [];
  /** The cancelled jobs that still run, each with the earliest time at which its slot may end. */
  readonly slots = new Map<ModelJob, number>();
  readonly #kept = new Map<string, ModelJob>();
  readonly #options: { readonly keepAckedIds: boolean; readonly sendersCancel: boolean };
  readonly #operator: Caller;

  constructor(options: { keepAckedIds: boolean; sendersCancel: boolean }, operator: Caller) {
    this.#options = options;
    this.#operator = operator;
  }

  holders(dedupId: string): ModelJob[] {
    return this.jobs.filter((job) => job.hasId && job.dedupId === dedupId && isLive(job));
  }

  send(sender: Caller, payload: number, dedupId: string, replace: boolean): SendOutcome {
    const earlier = this.holders(dedupId).at(-1) ?? this.#kept.get(dedupId);
    if (earlier && !replace) {
      return { job: earlier, duplicate: true };
    }
    if (earlier && !this.mayChange(sender, earlier)) {
      return 'forbidden';
    }

    if (earlier?.state === 'waiting') {
      earlier.state = 'replaced';
    }
    this.#kept.delete(dedupId);
    return { job: this.#store({ payload, dedupId, sender, hasId: true }), duplicate: false };
  }

  /** Returns the jobs that a cancel drops. A running one keeps its slot until `slotEndsAt`. */
  cancel(caller: Caller, dedupId: string, slotEndsAt: number): ModelJob[] | 'forbidden' {
    const holders = this.holders(dedupId);
    const running = holders.find(({ state }) => state === 'leased');
    const mayStop = caller === this.#operator || this.#options.sendersCancel;
    if (!holders.every((job) => this.mayChange(caller, job)) || (running && !mayStop)) {
      return 'forbidden';
    }

    for (const job of holders) {
      job.state = 'cancelled';
    }
    if (running) {
      this.slots.set(running, slotEndsAt);
    }
    return holders;
  }

  ack(job: ModelJob): void {
    job.state = 'acked';
    if (this.#options.keepAckedIds && job.hasId && this.holders(job.dedupId).length === 0) {
      this.#kept.set(job.dedupId, job);
    }
  }

  reject(job: ModelJob): void {
    job.state = 'moved';
    this.letters.push({ job, isCopied: false });
  }

  /** Stores the letters that no earlier move has stored, and returns their new jobs. */
  copyLetters(): ModelJob[] {
    const letters = this.letters.filter(({ isCopied }) => !isCopied);
    return letters.map((letter) => {
      const { payload, dedupId, sender } = letter.job;
      const hasId = this.holders(dedupId).length === 0 && !this.#kept.has(dedupId);
      letter.isCopied = true;
      return this.#store({ payload, dedupId, sender, hasId });
    });
  }

  /** The time from which a waiting job may start. Infinite while it waits behind another one. */
  startsFrom(job: ModelJob): number {
    if (!job.hasId) {
      return 0;
    }
    if (this.holders(job.dedupId)[0] !== job) {
      return Number.POSITIVE_INFINITY;
    }
    const own = [...this.slots].filter(([run]) => run.dedupId === job.dedupId);
    return Math.max(0, ...own.map(([, endsAt]) => endsAt));
  }

  find(caller: Caller, dedupId: string): ModelJob | undefined {
    const newest = this.jobs.findLast((job) => job.hasId && job.dedupId === dedupId);
    const job = this.holders(dedupId).at(-1) ?? newest;
    return job && this.mayRead(caller, job) ? job : undefined;
  }

  /** Replacing and cancelling go by user. */
  mayChange(caller: Caller, { sender }: ModelJob): boolean {
    return caller === this.#operator || caller.user === sender.user;
  }

  /** Reading goes by token. */
  mayRead(caller: Caller, { sender }: ModelJob): boolean {
    return caller === this.#operator || caller === sender;
  }

  #store(fields: Omit<ModelJob, 'state'>): ModelJob {
    const job: ModelJob = { ...fields, state: 'waiting' };
    this.jobs.push(job);
    return job;
  }
}
