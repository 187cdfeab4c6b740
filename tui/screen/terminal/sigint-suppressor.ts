const ignore = (): void => {};

/**
 * Ignores SIGINT from the start of another program until the first key after it. The terminal sends
 * Ctrl-C to the whole process group, and this process may get its signal any time after the program
 * has ended. npm also forwards a copy.
 */
export class SigintSuppressor {
  #listeners: ((signal: 'SIGINT') => void)[] | undefined;
  #ending: NodeJS.Immediate | undefined;

  begin(): void {
    clearImmediate(this.#ending);
    if (this.#listeners !== undefined) {
      return;
    }
    this.#listeners = process.listeners('SIGINT');
    process.on('SIGINT', ignore);
    for (const listener of this.#listeners) {
      process.off('SIGINT', listener);
    }
  }

  /**
   * Stops ignoring SIGINT after this tick of the event loop, in which Node handles signals after
   * input.
   */
  keyPressed(): void {
    clearImmediate(this.#ending);
    if (this.#listeners !== undefined) {
      this.#ending = setImmediate(() => this.end());
    }
  }

  end(): void {
    for (const listener of this.#listeners ?? []) {
      process.on('SIGINT', listener);
    }
    process.off('SIGINT', ignore);
    this.#listeners = undefined;
  }
}
