import { encodeUtf8 } from '../../../proto/bytes.ts';
import { limits } from '../../../proto/limits.ts';
import { ChasquiError } from '../chasqui-error.ts';
import type { GroupMessages } from '../resources/group-messages.ts';
import { encodeJson, wrongField } from '../send/encode-json.ts';

/** The timeout of a report. It is short, so that a program can exit during an outage. */
const timeoutMs = 2_000;
/**
 * The pause after a broker before 0.3.0 has refused a report. It may have been upgraded by then.
 */
const refusedPauseMs = 60_000;

/**
 * Reports the progress of the messages of one queue or subscription. It sends only the newest value
 * of each, in one request, and pauses after it. A failed report is dropped, because a job must not
 * fail for it.
 */
export class ProgressReporter {
  readonly #group: string;
  readonly #messages: Pick<GroupMessages, 'settle'>;
  /** Lease → its unsent progress, as JSON. */
  readonly #unsent = new Map<string, string>();
  #isBusy = false;
  #isRefused = false;
  #hasWarned = false;

  constructor(group: string, messages: Pick<GroupMessages, 'settle'>) {
    this.#group = group;
    this.#messages = messages;
  }

  /**
   * Takes a progress. A value that is too large or has no JSON form is dropped, with one warning
   * for all of them.
   */
  report(lease: string, value: unknown): void {
    try {
      this.#add(lease, encodeJson(value, '/progress'));
    } catch (error) {
      if (!this.#hasWarned) {
        console.warn(
          `chasqui: ${this.#group}: a progress was dropped. ${(error as Error)?.message}`,
        );
      }
      this.#hasWarned = true;
    }
  }

  #add(lease: string, json: string): void {
    if (encodeUtf8(json).length > limits.progressBytesMax) {
      throw wrongField('/progress', `has more than ${limits.progressBytesMax} bytes as JSON`);
    }
    if (this.#isRefused) {
      return;
    }
    this.#unsent.set(lease, json);
    if (!this.#isBusy) {
      void this.#send();
    }
  }

  /** Drops the unsent progress of a lease that is being settled. */
  forget(lease: string): void {
    // Even an empty map would hash the lease.
    if (this.#unsent.size > 0) {
      this.#unsent.delete(lease);
    }
  }

  async #send(): Promise<void> {
    this.#isBusy = this.#unsent.size > 0;
    this.#isRefused = false;
    if (!this.#isBusy) {
      return;
    }
    const batch = [...this.#unsent].slice(0, limits.settleMax);
    for (const [lease] of batch) {
      this.#unsent.delete(lease);
    }
    const extend = batch.map(([lease, json]) => ({ lease, progress: JSON.parse(json) }));
    await this.#messages.settle(this.#group, { extend }, { timeoutMs }).catch((error) => {
      this.#isRefused =
        error instanceof ChasquiError && ['invalid_request', 'upgrade_needed'].includes(error.code);
    });
    if (this.#isRefused) {
      this.#unsent.clear();
    }
    // A browser's timer has no `unref`.
    setTimeout(
      () => this.#send(),
      this.#isRefused ? refusedPauseMs : limits.progressEveryMs,
    ).unref?.();
  }
}
