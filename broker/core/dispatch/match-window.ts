import type { MatchRun } from '../group/known-matches.ts';

/** A match, with the start of its interval: the previous match plus one. */
export interface Candidate {
  readonly offset: number;
  readonly from: number;
}

/** A buffer of a group's next matches in log order, read from its index. */
export class MatchWindow {
  /** The runs stay separate, each with its own `from`: a match that ended long ago may be missing between two runs. */
  readonly #runs: MatchRun[] = [];
  /** The position in the first run. */
  #index = 0;
  /** The number of buffered matches. */
  left = 0;
  /** The offset at which the next scan must continue. */
  end = 0;

  /** Appends the next run of the index. It must not be empty. */
  add(run: MatchRun): void {
    this.#runs.push(run);
    this.left += run.offsets.length;
    this.end = run.offsets.at(-1)! + 1;
  }

  nothingBelow(offset: number): void {
    this.end = Math.max(this.end, offset);
  }

  take(): Candidate | undefined {
    const [run] = this.#runs;
    if (run === undefined) return undefined;
    const index = this.#index++;
    this.left -= 1;
    if (this.#index === run.offsets.length) {
      this.#runs.shift();
      this.#index = 0;
    }
    return { offset: run.offsets[index]!, from: index === 0 ? run.from : run.offsets[index - 1]! + 1 };
  }
}
