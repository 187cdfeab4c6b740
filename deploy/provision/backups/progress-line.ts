const redrawMs = 100;

/** One line of stderr that shows what each server does. It is shown only in a terminal. */
export class ServerProgress implements Disposable {
  readonly #states = new Map<string, string>();
  #timer: NodeJS.Timeout | undefined;

  show(server: string, state: string): void {
    if (process.stderr.isTTY) {
      this.#states.set(server, state);
      this.#timer ??= setTimeout(() => this.#draw(), redrawMs);
    }
  }

  showShare(server: string, work: string, done: number, of: number): void {
    this.show(server, `${work} ${Math.floor((100 * done) / Math.max(1, of))} %`);
  }

  /** Erases the line, so that other text can be printed. */
  clear(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;

    if (this.#states.size > 0) {
      process.stderr.write('\r\x1b[K');
    }
    this.#states.clear();
  }

  [Symbol.dispose](): void {
    this.clear();
  }

  #draw(): void {
    this.#timer = undefined;
    const line = [...this.#states].map(([server, state]) => `${server}: ${state}`).join('   ');
    // A line that wraps cannot be erased.
    const width = (process.stderr.columns || 80) - 1;
    process.stderr.write(`\r\x1b[K${line.slice(0, width)}`);
  }
}
