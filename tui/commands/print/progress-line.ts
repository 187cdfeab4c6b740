import { safeText } from '../../text/safe-text.ts';
import type { CommandContext } from '../command.ts';

const barCells = 24;
const betweenMs = 100;

/**
 * A progress bar on one line of stderr. It is shown only on a terminal. The screen draws its own.
 */
export class ProgressLine implements Disposable {
  readonly #context: CommandContext;
  #shownAt = Number.NEGATIVE_INFINITY;
  #isThere = false;

  constructor(context: CommandContext) {
    this.#context = context;
  }

  show(done: number, of: number, detail: string, ids?: readonly string[]): void {
    const { shell, common, screen } = this.#context;
    screen?.onProgress?.({ done, total: of, text: detail, ids });
    const now = performance.now();
    if (!shell.terminal.stderr || common.quiet || now - this.#shownAt < betweenMs) {
      return;
    }
    this.#shownAt = now;
    this.#isThere = true;
    const full = Math.floor((barCells * done) / Math.max(1, of));
    const bar = '█'.repeat(full).padEnd(barCells, '░');
    shell.writeError(
      `\r\x1b[K${bar} ${Math.floor((100 * done) / Math.max(1, of))} %  ${safeText(detail)}`,
    );
  }

  /** Erases the progress bar. Call it before writing other output. */
  clear(): void {
    if (this.#isThere) {
      this.#context.shell.writeError('\r\x1b[K');
    }
    this.#isThere = false;
  }

  [Symbol.dispose](): void {
    this.clear();
  }
}
