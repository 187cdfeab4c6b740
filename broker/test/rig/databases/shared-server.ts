/** One server for all tests of a file. It starts on first use. */
export class SharedServer<Server> {
  readonly #withServer: (body: (server: Server) => Promise<void>) => Promise<void>;
  readonly #started = Promise.withResolvers<Server>();
  readonly #done = Promise.withResolvers<void>();
  #running: Promise<void> | undefined;

  constructor(withServer: (body: (server: Server) => Promise<void>) => Promise<void>) {
    this.#withServer = withServer;
  }

  get(): Promise<Server> {
    if (this.#running === undefined) {
      this.#running = this.#withServer((server) => {
        this.#started.resolve(server);
        return this.#done.promise;
      });
      this.#running.catch(this.#started.reject);
    }
    return this.#started.promise;
  }

  /** Stops the server. Call it after the last test. */
  async end(): Promise<void> {
    this.#done.resolve();
    await this.#running;
  }
}
