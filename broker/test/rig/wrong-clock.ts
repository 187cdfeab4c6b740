import { renameSync, writeFileSync } from 'node:fs';

/**
 * The clock of a machine, which a test can set through libfaketime. The program must be started
 * with `environment`.
 */
export class WrongClock {
  readonly environment: Readonly<Record<string, string>>;
  readonly #file: string;

  /** `file` is created for the rig's own use. */
  constructor(file: string, aheadSeconds = 0) {
    this.#file = file;
    this.set(aheadSeconds);
    this.environment = {
      // The loader puts the directory of this machine in place of $LIB.
      LD_PRELOAD: '/usr/$LIB/faketime/libfaketimeMT.so.1',
      FAKETIME_TIMESTAMP_FILE: file,
      FAKETIME_NO_CACHE: '1',
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
    };
  }

  /** Sets the date, also for a program that runs. */
  set(aheadSeconds: number): void {
    writeFileSync(`${this.#file}.new`, `${aheadSeconds < 0 ? '' : '+'}${aheadSeconds}`);
    renameSync(`${this.#file}.new`, this.#file);
  }
}
