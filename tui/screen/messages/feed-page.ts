import { filtersOf } from '../../../proto/shared/text/topics/subscription-filters.ts';
import type { Chasqui, FeedOptions, Subscription } from '../../client/client.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { thousandsText, zoneSuffix } from '../../text/number-text.ts';
import { errorText } from '../broker-connection.ts';
import type { ListColumn } from '../lists/draw-table.ts';
import { type Page, type Pane, type PlacedPane, placePanes, type ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import { type Area, splitRows } from '../terminal/areas-and-borders.ts';
import { rateLine } from '../terminal/charts.ts';
import { justify, type Line, span } from '../terminal/styled-line.ts';
import { preciseTime } from './message-history.ts';
import { MessageList, messageColumns, skippedText } from './message-list.ts';
import { messageMatcher, type ShownMessage, toMessage } from './message-model.ts';
import { editAction } from './repair-actions.ts';

type FeedSource =
  { readonly queue: string } | { readonly subscription: string } | { readonly filter: string };

/** The feed of a subscription's filter. A single filter needs no permission to the subscription. */
export const subscriptionSource = (group: Subscription): FeedSource =>
  filtersOf(group).length === 1 ? { filter: group.filter } : { subscription: group.name };

function openSource(client: Chasqui, source: FeedSource, options: FeedOptions) {
  if ('filter' in source) {
    return client.feed(source.filter, options);
  }
  return 'queue' in source
    ? client.queue(source.queue).feed(options)
    : client.subscription(source.subscription).feed(options);
}

export function openFeed(screen: Screen, source: FeedSource): void {
  screen.open(new Feed(screen, source));
}

export function feedAction(screen: Screen, source: FeedSource): ScreenAction {
  return { key: 'feed', label: 'live feed', inFooter: true, run: () => openFeed(screen, source) };
}

/** The column of addresses in a list of one topic. It does not repeat the topic. */
export const pathColumn = (screen: Screen): ListColumn<ShownMessage> => ({
  ...messageColumns(screen).address,
  text: ({ address = '' }) => address.slice(address.indexOf('/') + 1),
});

/**
 * The most messages, and payload bytes, that a feed keeps. A paused feed holds half as much again.
 */
const rowsMax = 5_000;
const bytesMax = 8 * 1024 * 1024;
/** The most earlier messages with which a feed opens. */
const latestMax = 50;
/** The interval at which new messages are drawn. */
const drawMs = 250;
const chartSeconds = 16;

/**
 * Shows the latest messages, and new ones as they arrive, without consuming them. Moving the cursor
 * pauses it.
 */
class Feed implements Page {
  readonly #screen: Screen;
  readonly #list: MessageList;
  readonly #closing = new AbortController();
  readonly #timer = setInterval(() => this.#showArrived(), drawMs);
  #rows: readonly ShownMessage[] = [];
  /** The messages that are not shown yet. */
  #arrived: ShownMessage[] = [];
  /** The times of publication of the messages from before the feed opened, by their ids. */
  #latest = new Map<string, string>();
  #seen = 0;
  #skipped = 0;
  /** The number of rows that have given way to newer ones. */
  #evicted = 0;
  /** The value of `#seen` when the feed was paused. Undefined while it follows. */
  #seenAtPause: number | undefined;
  /** The number of messages by their second of publication. */
  readonly #perSecond = new Map<number, number>();
  #openedAt: number | undefined;
  #error: unknown;
  /** The last search: the examined rows and the matching rows. */
  #found = { search: '', among: this.#rows, rows: this.#rows };

  constructor(screen: Screen, source: FeedSource) {
    this.#screen = screen;
    const name = Object.values(source)[0]!;
    const hasManyTopics = 'filter' in source && spansTopics(source.filter);
    const address =
      'queue' in source
        ? []
        : [hasManyTopics ? messageColumns(screen).address : pathColumn(screen)];
    this.#list = new MessageList(screen, {
      title: `Live feed of ${name}`,
      noun: 'message',
      source: () => name,
      missed: () =>
        this.#error === undefined
          ? this.#skipped + this.#evicted + this.#arrived.length
          : Number.NaN,
      rows: ({ search }) => this.#read(search),
      follows: () => (this.#seenAtPause === undefined ? 'last' : undefined),
      onMove: (by) => this.#pause(by !== Infinity),
      columns: () => [timeColumn, ...address],
      empty: () => ['New messages appear here as they arrive. Watching does not consume them.'],
      actions: (messages) => [editAction(screen, messages, { noun: 'queue', name })],
    });
    this.#follow(source).catch((error: unknown) => {
      this.#error = error;
      screen.redraw();
    });
  }

  layout(area: Area): PlacedPane[] {
    const status: Pane = { draw: ({ width }) => ({ title: [], lines: [this.#statusLine(width)] }) };
    return placePanes([status, this.#list], splitRows(area, 1));
  }

  actions(): ScreenAction[] {
    const isPaused = this.#seenAtPause !== undefined;
    const isFollowing = !isPaused && this.#error === undefined;
    return [
      { key: 'pause', label: 'pause', inFooter: isFollowing, run: () => this.#pause(true) },
      { key: 'resume', label: 'resume', inFooter: isPaused, run: () => this.#pause(false) },
    ];
  }

  onClose(): void {
    this.#closing.abort();
    clearInterval(this.#timer);
  }

  #read(search: string) {
    const last = this.#found;
    if (search === '') {
      return { value: this.#rows, error: this.#error };
    }
    try {
      if (last.search !== search || last.among !== this.#rows) {
        const matches = messageMatcher(search, this.#screen.connection.now());
        const examined = new Set(last.search === search ? last.among : []);
        const matched = new Set(last.rows);
        const rows = this.#rows.filter((row) =>
          examined.has(row) ? matched.has(row) : matches(row),
        );
        this.#found = { search, among: this.#rows, rows };
      }
      return { value: this.#found.rows, error: this.#error };
    } catch (error) {
      return { value: undefined, error };
    }
  }

  async #follow(source: FeedSource): Promise<void> {
    const { client, connection, redraw } = this.#screen;
    let skipped = 0;
    const options = {
      signal: this.#closing.signal,
      pauseMs: 100,
      onOpen: () => {
        this.#openedAt = connection.now();
        // The latest messages are optional, because the topic may not exist yet.
        this.#showLatest(source).catch(() => {});
        redraw();
      },
      onDropped: (count = Number.NaN) => {
        skipped += count;
        this.#skipped += count;
      },
    };
    for await (const message of openSource(client, source, options)) {
      const second = Math.floor(message.publishedAt.getTime() / 1000);
      this.#perSecond.set(second, (this.#perSecond.get(second) ?? 0) + 1 + (skipped || 0));
      this.#arrived.push(Object.assign(toMessage(message.toJSON()), { skipped }));
      this.#seen += 1;
      skipped = 0;
    }
  }

  /** Puts the messages from before the feed opened above the new ones. */
  async #showLatest(source: FeedSource): Promise<void> {
    const latest = await latestOf(this.#screen, source, this.#closing.signal);
    this.#latest = new Map(latest.map(({ id, publishedAt }) => [id, publishedAt]));
    this.#rows = [...latest.reverse(), ...this.#withoutLatest(this.#rows)];
    this.#screen.redraw();
  }

  /** A message that arrives while the feed opens may also be among the latest. */
  #withoutLatest(rows: readonly ShownMessage[]): ShownMessage[] {
    return rows.filter(({ id, publishedAt }) => this.#latest.get(id) !== publishedAt);
  }

  #pause(isPaused: boolean): void {
    this.#seenAtPause = isPaused
      ? (this.#seenAtPause ?? this.#seen - this.#arrived.length)
      : undefined;
    this.#showArrived();
  }

  #showArrived(): void {
    if (this.#arrived.length === 0) {
      return;
    }
    if (this.#seenAtPause === undefined) {
      const all = this.#rows.concat(this.#withoutLatest(this.#arrived.splice(0)));
      this.#rows = all.slice(excess(all, 1));
      this.#evicted += all.length - this.#rows.length;
      this.#screen.redraw();
    } else {
      for (const { skipped = 0 } of this.#arrived.splice(0, excess(this.#arrived, 0.5))) {
        this.#arrived[0]!.skipped! += 1 + skipped;
        this.#skipped += 1;
      }
    }
    for (const second of [...this.#perSecond.keys()].slice(0, -2 * chartSeconds)) {
      this.#perSecond.delete(second);
    }
  }

  #statusLine(width: number): Line {
    if (this.#error !== undefined) {
      // The list shows a refusal in full.
      const text = hasErrorCode(this.#error, 'forbidden')
        ? 'You may not watch this feed.'
        : `The feed has ended. ${errorText(this.#error)}`;
      return [span(` ✖ ${text}`, 'danger')];
    }
    const openedAt = this.#openedAt;
    if (openedAt === undefined) {
      return [span(' ○ opening …', 'warn')];
    }
    // The newest half second may still be on its way.
    const first = Math.floor((this.#screen.connection.now() - 500) / 1000) - chartSeconds;
    const samples = Array.from({ length: chartSeconds }, (_, index) =>
      (first + index) * 1000 < openedAt ? null : (this.#perSecond.get(first + index) ?? 0),
    );
    const state = [
      this.#seenAtPause === undefined
        ? span(' ● following', 'ok')
        : span(` ‖ paused, ${thousandsText(this.#seen - this.#seenAtPause)} new`, 'warn'),
      span(`  ${thousandsText(this.#seen)} seen, `, 'muted'),
      this.#skipped === 0
        ? span('none skipped', 'muted')
        : span(skippedText(this.#skipped), 'danger'),
    ];
    return justify(
      state,
      rateLine([{ name: 'in', perSecond: samples.at(-1) ?? 0, samples }], chartSeconds),
      width - 1,
    );
  }
}

const spansTopics = (filter: string): boolean => /^[*+#]/.test(filter);

/** Fetches the latest messages of a source, newest first. */
async function latestOf(
  { client, connection }: Screen,
  source: FeedSource,
  signal: AbortSignal,
): Promise<ShownMessage[]> {
  const limit = latestMax;
  if (!('filter' in source)) {
    return (await client.latestMessages({ ...source, limit }, { signal })).messages.map(toMessage);
  }
  const { filter } = source;
  if (spansTopics(filter)) {
    const { messages } = await client.latestMessages({ limit }, { signal });
    const published = messages.filter(({ queue }) => queue === undefined).map(toMessage);
    return published.filter(messageMatcher(`address:${filter}`, connection.now()));
  }
  const { messages } = await client.topics.read(
    filter.split('/')[0]!,
    { filter, order: 'newest', limit },
    { signal },
  );
  return messages.map(toMessage);
}

/** The number of oldest rows that exceed this share of the limits. */
function excess(rows: readonly ShownMessage[], share: number): number {
  let bytes = 0;
  const isOverLimit = (row: ShownMessage, index: number): boolean => {
    bytes += row.bytes.length;
    return rows.length - index > share * rowsMax || bytes > share * bytesMax;
  };
  return rows.findLastIndex(isOverLimit) + 1;
}

const timeColumn: ListColumn<ShownMessage> = {
  title: `time${zoneSuffix()}`,
  drop: 1,
  text: ({ publishedAt }) => preciseTime(publishedAt),
};
