import { limits } from '../../../proto/limits.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { CallOptions } from '../../client/client.ts';
import { thousandsText } from '../../text/number-text.ts';
import type { PollResult } from '../data-poller.ts';
import type { Screen } from '../screen.ts';
import { type ShownMessage, toMessage } from './message-model.ts';

/** The most messages, and payload bytes, that one list loads. A search finds the others. */
export const loadedMax = 2_000;
const bytesMax = 32 * 1024 * 1024;
const step = 50;

interface MessageRequest {
  /** Identifies the list, such as `queue orders ready`. */
  readonly key: string;
  readonly search: string;
  readonly wanted: number;
  /** The number of messages on the node. */
  readonly total: number;
  /** Changes whenever the messages may have changed. Without it they are fetched every second. */
  readonly version?: string | undefined;
  page(
    query: { readonly limit: number; readonly search?: string; readonly cursor?: string },
    call: CallOptions,
  ): Promise<{
    readonly messages: Parameters<typeof toMessage>[0][];
    readonly cursor?: string;
    readonly looked?: number;
  }>;
  /** Replaces `page` for a save, if the file has another order or fewer messages. */
  readonly pageToSave?: MessageRequest['page'];
  /** Leaves out some of the node's messages. Without a search, at most `loadedMax` are examined. */
  isListed?(message: ShownMessage): boolean;
  /** Adjusts the fetched rows. */
  arrange?(messages: ShownMessage[], isComplete: boolean): ShownMessage[];
}

/**
 * Loads a list of messages page by page, and keeps it current. A long search shows its matches as
 * they come.
 */
export class MessageLoader {
  /** Whether the node has messages, or matches, that are not loaded. */
  hasMore = false;
  hasFailed = false;
  /** The progress of a running search, as a sentence. */
  progress: string | undefined;
  /** The time of a search that is too long to be kept current. */
  frozenAt: number | undefined;
  #fetchedAt: number | undefined;
  #request: MessageRequest | undefined;
  readonly #screen: Screen;
  #partial:
    | { readonly key: string; readonly found: ShownMessage[]; readonly looked: number }
    | undefined;

  constructor(screen: Screen) {
    this.#screen = screen;
  }

  read(request: MessageRequest): PollResult<readonly ShownMessage[]> {
    const { search, total } = request;
    const key = `messages ${request.key} ${search}`;
    const wanted =
      search === '' ? Math.min(loadedMax, Math.ceil(request.wanted / step) * step) : loadedMax;
    this.#request = { ...request, wanted };
    // A long search does not start again with each new message.
    const isFrozen = search !== '' && total > loadedMax;
    this.frozenAt = isFrozen ? this.#fetchedAt : undefined;
    const version = isFrozen ? '' : request.version;
    const polled = this.#screen.read(
      key,
      (call) => this.#fetch({ ...request, key, wanted }, call),
      {
        delayMs: search === '' ? 60 : 100,
        ...(version !== undefined && { version: `${version} ${wanted}`, everyMs: 250 }),
        ...(wanted === loadedMax && total > 500 && { everyMs: 3_000 }),
      },
    );
    this.hasFailed = polled.error !== undefined;
    const partial = polled.isLoading && this.#partial?.key === key ? this.#partial : undefined;
    this.progress =
      partial && `Searched ${thousandsText(partial.looked)} of ${thousandsText(total)}. Esc stops.`;
    if (polled.value !== undefined || !partial?.found.length) {
      return polled;
    }
    this.hasMore = true;
    return { value: partial.found };
  }

  /** Whether the loaded rows are all messages of the list, and are kept current. */
  get isComplete(): boolean {
    return !this.hasMore && !this.hasFailed && this.frozenAt === undefined;
  }

  /** Returns a reader of all messages of the current list. It holds one page at a time. */
  reader(): (signal: AbortSignal) => AsyncGenerator<ShownMessage[]> {
    const { search, page, pageToSave = page, isListed } = this.#request!;
    return async function* (signal) {
      let cursor: string | undefined;
      do {
        const query = {
          limit: limits.browsePayloadsMax,
          ...(search && { search }),
          ...(cursor && { cursor }),
        };
        const response = await pageToSave(query, { signal });
        yield response.messages.map(toMessage).filter(isListed ?? Boolean);
        cursor = response.cursor;
      } while (cursor);
    };
  }

  async #fetch(request: MessageRequest, call: CallOptions): Promise<ShownMessage[]> {
    const { key, search, total, page, isListed, arrange } = request;
    // The cursor may move down during the fetch, and the result must contain its row.
    const wanted = () => Math.max(request.wanted, this.#request!.wanted);
    let found: ShownMessage[] = [];
    let looked = 0;
    let cursor: string | undefined;
    this.#partial = undefined;
    do {
      const limit = Math.min(
        limits.browsePayloadsMax,
        isListed ? Infinity : wanted() - found.length,
      );
      const response = await page(
        { limit, ...(search && { search }), ...(cursor && { cursor }) },
        call,
      );
      call.signal?.throwIfAborted();
      found = found.concat(response.messages.map(toMessage).filter(isListed ?? Boolean));
      looked += response.looked ?? response.messages.length;
      cursor = response.cursor;
      if (search !== '') {
        this.#partial = { key, found, looked };
      }
      this.#screen.redraw();
      if (isListed && search === '' && (found.length >= total || looked >= loadedMax)) {
        break;
      }
    } while (
      cursor &&
      found.length < wanted() &&
      sumOf(found, ({ bytes }) => bytes.length) < bytesMax
    );
    this.#partial = undefined;
    this.#fetchedAt = Date.now();
    this.hasMore = cursor !== undefined;
    return arrange?.(found, !this.hasMore) ?? found;
  }
}
