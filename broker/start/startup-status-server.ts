import type { Logger } from 'pino';
import { openStartupPage } from '../listeners/http/startup-page.ts';
import type { ListenerContext } from '../listeners/listener.ts';

type PageSettings = Pick<ListenerContext, 'insecure' | 'tls' | 'now'> & {
  readonly listen: readonly string[];
};

/** Returns the sentence that says why the node waits, or undefined once that wait is over. */
type Reason = () => string | undefined;

/** Shows at the node's REST addresses why it waits, until the real listeners take over. */
export class StartupStatusServer {
  readonly #settings: PageSettings;
  readonly #log: Logger;
  /** The waits so far, the newest last. An earlier one may outlast a later one. */
  readonly #reasons = new Set<Reason>();
  #pages: Promise<(() => void) | undefined>[] | undefined;

  constructor(settings: PageSettings, log: Logger) {
    this.#settings = settings;
    this.#log = log;
  }

  /** The sentence of the newest wait that is not over. */
  readonly sentence = (): string => {
    const sentences = Array.from(this.#reasons, (reason) => reason());
    return sentences.findLast((sentence) => sentence !== undefined) ?? 'The node is starting.';
  };

  /** Adds a wait, and opens the pages unless they were closed. */
  show(reason: Reason): void {
    this.#reasons.delete(reason);
    this.#reasons.add(reason);
    const urls = this.#settings.listen.map((address) => new URL(address));
    this.#pages ??= urls
      .filter(({ protocol, port }) => ['http:', 'https:'].includes(protocol) && port !== '0')
      .map((url) =>
        openStartupPage(url, this.#settings, this.sentence).catch(
          (err: Error) => void this.#log.warn(err.message),
        ),
      );
  }

  async close(): Promise<void> {
    const pages = this.#pages ?? [];
    this.#pages = [];
    await Promise.all(pages.map(async (page) => (await page)?.()));
  }
}
