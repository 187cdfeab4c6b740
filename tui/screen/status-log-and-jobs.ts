import type { FormValues } from '../commands/command-form.ts';
import { addConnectionFlags, type CommandTarget } from '../text/suggested-commands.ts';

/** The sign and the style of each kind of status message. */
export const toneSigns = {
  ok: ['✔', 'ok'],
  error: ['✖', 'danger'],
  note: ['•', 'warn'],
  busy: ['…', 'muted'],
} as const;
export type StatusTone = keyof typeof toneSigns;

/** A message in the status line or the log. */
export interface StatusMessage {
  readonly tone: StatusTone;
  readonly text: string;
  /** The shell command that does the same. */
  readonly command?: string | undefined;
  /** The id to search for in the node's log. */
  readonly requestId?: string | undefined;
}

export interface LogEntry extends StatusMessage {
  readonly id: number;
  readonly at: number;
}

/** A command that runs in the background. */
export interface BackgroundJob {
  readonly command: string;
  readonly stop: AbortController;
  /** The command that the job runs, and its values. */
  runs?: { readonly command: string; readonly values: FormValues };
  /** The end of the time for undo. Undefined once the job has started. */
  dueAt: number | undefined;
  /** Set for a job of many steps, which Esc can stop. */
  progress?: { readonly done: number; readonly total: number };
}

/** A message in the status line, and the steady time at which it appeared. */
interface Shown {
  readonly report: StatusMessage;
  readonly at: number;
}

const shownMs = 15_000;
/** The time in which a person has read the feedback on an action that succeeded. */
const readMs = 3_000;
const logMax = 500;
const jobsMax = 20;

/** The user's actions: the last feedback, the log, and the jobs that still run or can be undone. */
export class UserActivity {
  /** The newest entry comes first. */
  log: readonly LogEntry[] = [];
  jobs: readonly BackgroundJob[] = [];
  #feedback: Shown | undefined;
  #notice: Shown | undefined;
  #deletedAt: number | undefined;
  readonly #onChange: () => void;
  readonly #steadyNow: () => number;
  readonly #target: () => CommandTarget;

  constructor(onChange: () => void, steadyNow: () => number, target: () => CommandTarget) {
    this.#target = target;
    this.#onChange = onChange;
    this.#steadyNow = steadyNow;
  }

  get feedback(): StatusMessage | undefined {
    return this.#ifRecent(this.#feedback);
  }

  /**
   * Whether the feedback is a success that has been shown long enough to give way to the demo's
   * line.
   */
  get isSuccessRead(): boolean {
    return this.#feedback?.report.tone === 'ok' && this.#steadyNow() - this.#feedback.at > readMs;
  }

  get notice(): StatusMessage | undefined {
    return this.#ifRecent(this.#notice);
  }

  /**
   * Shows the feedback on the user's action in the status line. Feedback with a command also goes
   * into the log.
   */
  report(
    tone: StatusTone,
    text: string,
    more: Pick<StatusMessage, 'command' | 'requestId'> = {},
  ): void {
    const said = tone === 'error' ? addConnectionFlags(text, this.#target()) : text;
    this.#feedback = { report: { tone, text: said, ...more }, at: this.#steadyNow() };
    if (more.command !== undefined) {
      this.record(this.#feedback.report);
    }
    this.#onChange();
  }

  /** Reports something that the user did not ask for. It never replaces feedback. */
  notify(text: string, tone: StatusTone = 'note'): void {
    this.#notice = { report: { tone, text }, at: this.#steadyNow() };
    this.#onChange();
  }

  record(report: StatusMessage): void {
    const id = (this.log[0]?.id ?? 0) + 1;
    this.log = [{ ...report, id, at: Date.now() }, ...this.log.slice(0, logMax - 1)];
  }

  /** Removes a refusal or an error from the status line. A success stays for its time. */
  dismiss(): void {
    if (this.#feedback?.report.tone !== 'ok' || this.jobs.length > 0) {
      this.#feedback = undefined;
    }
  }

  /**
   * Starts a job after `undoMs`. Nothing is sent before then, so undo needs no support in the
   * broker, and a screen that crashes has deleted nothing. `work` resolves with whether it
   * succeeded.
   */
  start(
    command: string,
    undoMs: number,
    work: (job: BackgroundJob) => Promise<boolean>,
  ): BackgroundJob {
    if (this.jobs.some((job) => job.command === command)) {
      throw new Error('This is already under way.');
    }
    if (this.jobs.length >= jobsMax) {
      throw new Error(`${jobsMax} jobs are under way. Wait until one has ended.`);
    }
    const job: BackgroundJob = {
      command,
      stop: new AbortController(),
      dueAt: undoMs > 0 ? Date.now() + undoMs : undefined,
    };
    if (undoMs === 0) {
      job.progress = { done: 0, total: 0 };
    }
    const timer = setTimeout(async () => {
      job.dueAt = undefined;
      if (undoMs > 0) {
        this.#deletedAt = Date.now();
      }
      if (!(await work(job)) && undoMs > 0) {
        this.#deletedAt = undefined;
      }
      this.#remove(job);
    }, undoMs);
    job.stop.signal.addEventListener('abort', () => {
      clearTimeout(timer);
      this.#remove(job);
    });
    this.jobs = [...this.jobs, job];
    this.#feedback = undefined;
    return job;
  }

  get undoable(): BackgroundJob | undefined {
    return this.jobs.findLast(({ dueAt }) => dueAt !== undefined);
  }

  get running(): BackgroundJob | undefined {
    return this.jobs.findLast(({ dueAt }) => dueAt === undefined);
  }

  /** Throws while a job is under way, because a job cannot follow the screen to another session. */
  mustBeIdle(): void {
    if (this.jobs.length > 0) {
      throw new Error('A job is still under way. Wait for it, or stop it first.');
    }
  }

  undo(): void {
    const job = this.undoable;
    const seconds = Math.max(1, Math.round((Date.now() - (this.#deletedAt ?? 0)) / 1000));
    job?.stop.abort();
    if (job !== undefined) {
      this.report('ok', `Undone. Did not run: ${job.command}`);
    } else {
      this.report(
        'note',
        seconds < 600 ? `Too late, deleted ${seconds} s ago.` : 'Nothing to undo.',
      );
    }
  }

  /** Stops all jobs, and returns a sentence about each. */
  stopAll(): string[] {
    return this.jobs.map(({ command, dueAt, progress, stop }) => {
      stop.abort();
      const started = progress?.total
        ? `Stopped at ${progress.done} of ${progress.total}`
        : 'Perhaps not done';
      return `${dueAt === undefined ? started : 'Not done'}, because you quit: ${command}`;
    });
  }

  #remove(job: BackgroundJob): void {
    this.jobs = this.jobs.filter((each) => each !== job);
    this.#onChange();
  }

  #ifRecent(shown: Shown | undefined): StatusMessage | undefined {
    const isRecent = shown !== undefined && this.#steadyNow() - shown.at < shownMs;
    return isRecent ? shown.report : undefined;
  }
}
