import { sumOf } from '../../../../proto/shared/sum.ts';
import type { FeedMessageJson } from '../../../client/client.ts';
import { timeOfDayText } from '../../../text/number-text.ts';
import type { PollCall, PollResult } from '../../data-poller.ts';
import { MessageList } from '../../messages/message-list.ts';
import { messageMatcher, type ShownMessage, toMessage } from '../../messages/message-model.ts';
import { editAction } from '../../messages/repair-actions.ts';
import type { Screen } from '../../screen.ts';
import { span } from '../../terminal/styled-line.ts';
import { truncateName } from '../../terminal/text-width.ts';
import { nounLabels, type ResourceNoun } from '../resource-page.ts';

/** A queue, subscription or topic to which the feed is narrowed. */
export interface FeedSubject {
  readonly noun: ResourceNoun;
  readonly name: string;
}

const rowsMax = 50;
/** The payload bytes up to which the node never shortens a list. */
const uncutBytes = 256 * 1024;
/** The interval at which the whole list is fetched, so that messages of deleted queues go. */
const wholeEveryMs = 5_000;
/**
 * The time by which two polls overlap. A message can be committed after a newer one of another
 * partition.
 */
const overlapMs = 2_000;

const sourceOf = (message: ShownMessage): string =>
  message.address ?? (message as Pick<FeedMessageJson, 'queue'>).queue!;
const keyOf = (subject: FeedSubject | undefined): string =>
  subject ? `${nounLabels[subject.noun]} ${subject.name}` : '';

/**
 * The feed of home: the latest messages of all queues and topics, or of one, newest first. Moving
 * the cursor pauses it.
 */
export class LatestFeed {
  readonly pane: MessageList;
  readonly #screen: Screen;
  readonly #subject: () => FeedSubject | undefined;
  /** The rows of the last poll, its subject and its time. */
  #known = { key: '', at: 0, rows: [] as readonly ShownMessage[] };
  /** The rows that stay while the user reads them. */
  #paused: readonly ShownMessage[] | undefined;

  constructor(screen: Screen, subject: () => FeedSubject | undefined) {
    this.#screen = screen;
    this.#subject = subject;
    this.pane = new MessageList(screen, {
      title: (width) => [
        span('Live feed', 'title'),
        span(' ── ', 'muted'),
        subject()
          ? span(truncateName(keyOf(subject()), width - 14), 'accent')
          : span('all queues and topics', 'muted'),
      ],
      noun: 'message',
      isCompact: true,
      scope: () => keyOf(subject()),
      rows: ({ search }) => this.#read(search),
      follows: () => (this.#paused ? undefined : 'first'),
      onMove: (by) => {
        this.#paused = by === -Infinity ? undefined : (this.#paused ?? this.#known.rows);
      },
      streamHint: () =>
        this.#paused ? 'paused, g follows again' : subject() ? 'Esc shows all' : 'newest first',
      columns: () => [
        {
          title: 'time',
          text: ({ publishedAt }) => timeOfDayText(Date.parse(publishedAt)),
          token: () => 'muted',
        },
        { title: 'sent to', cut: 'middle', minWidth: 20, text: sourceOf, token: () => 'accent' },
      ],
      empty: () => [
        'Messages that you may read appear here. Watching does not take them.',
        'p  send one to the selected queue or topic',
      ],
      actions: (messages) => [
        editAction(screen, messages, messages[0] && { noun: 'queue', name: sourceOf(messages[0]) }),
      ],
    });
  }

  #read(search: string): PollResult<readonly ShownMessage[]> {
    const screen = this.#screen;
    const subject = this.#subject();
    if (!this.pane.hasFocus) {
      this.#paused = undefined;
    }
    const everyMs = screen.connection.totals().value?.inPerSecond ? 500 : 1_000;
    const options = { everyMs, delayMs: subject ? 60 : 0 };
    const polled = screen.read(
      `latest ${keyOf(subject)}`,
      (call) => this.#fetch(subject, call),
      options,
    );
    const rows = this.#paused ?? polled.value;
    try {
      const matches = messageMatcher(search, screen.connection.now());
      return { ...polled, value: search === '' ? rows : rows?.filter(matches) };
    } catch (error) {
      return { value: undefined, error };
    }
  }

  /** Fetches the messages since the last poll, and adds the older ones that are known. */
  async #fetch(subject: FeedSubject | undefined, call: PollCall): Promise<readonly ShownMessage[]> {
    const { client, connection } = this.#screen;
    const key = keyOf(subject);
    const known = this.#known;
    const at = connection.now();
    const isWhole =
      known.key !== key || Math.floor(at / wholeEveryMs) !== Math.floor(known.at / wholeEveryMs);
    const since = isWhole ? 0 : known.at - overlapMs;
    const of = subject && { [nounLabels[subject.noun]]: subject.name };
    const query = { ...of, since: new Date(since).toISOString(), limit: rowsMax };
    const fresh = (await client.latestMessages(query, call)).messages.map(toMessage);
    call.signal.throwIfAborted();
    // After a list that the node may have cut short, the known rows would follow a gap.
    const isCut = sumOf(fresh, ({ bytes }) => bytes.length) >= uncutBytes;
    const older = isCut
      ? []
      : known.rows.filter(({ publishedAt }) => Date.parse(publishedAt) < since);
    this.#known = { key, at, rows: [...fresh, ...older].slice(0, rowsMax) };
    return this.#known.rows;
  }
}
