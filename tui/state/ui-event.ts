import type { Cluster } from '../../proto/http/cluster.ts';
import type { BrowseState } from '../../proto/http/messages.ts';
import type { Consumer, Queue, Stats } from '../../proto/http/queues.ts';
import type { Subscription } from '../../proto/http/subscriptions.ts';
import type { Topic } from '../../proto/http/topics.ts';
import type { ContextMark } from '../client/context-mark.ts';
import type { ListedContext } from '../commands/context/contexts.ts';
import type { ViewName } from '../commands/ui/views.ts';
import type { Size } from '../layout/arrange-panes.ts';
import type { AccessEvent } from './access.ts';
import type { FeedOf, LeasedMessage, ListedMessage, MessagePlace, ShownError } from './broker-port.ts';
import type { FeedArrival } from './feed-state.ts';
import type { ListEnd, Listing } from './list-state.ts';
import type { Operation } from './operation.ts';
import type { GroupName, Subject } from './subject.ts';
import type { TextEdit } from './text-field.ts';
import type { Ages } from './top-group.ts';
import type { Typed } from './typed.ts';
import type { Dialog, Done, FormDialog, Job, PaneName, PayloadView, StatusLine, UiState } from './ui-state.ts';
import type { UserAccount } from './user-account.ts';

/** What was asked for of a list; `wish` tells which wish it answers. */
interface Listed<Type extends string, Item> {
  readonly type: Type;
  readonly listing: Listing<Item>;
  readonly wish: number;
}

/** Everything that can happen to the screen. `by` counts rows; ±Infinity reaches the ends. */
export type UiEvent =
  | AccessEvent
  | { readonly type: 'resized'; readonly size: Size }
  | { readonly type: 'ticked'; readonly now: number }
  // The node answered, or did not.
  | {
      readonly type: 'stats-arrived';
      readonly stats: Stats;
      /** They are those of the list; otherwise only the totals of the node were asked for. */
      readonly withQueues: boolean;
      readonly now: number;
      readonly address: string;
    }
  | Listed<'queues-arrived', Queue>
  | Listed<'topics-arrived', Topic>
  | Listed<'subscriptions-arrived', Subscription>
  | { readonly type: 'end-arrived'; readonly view: ViewName; readonly end: ListEnd; readonly listing: Listing<never> }
  | { readonly type: 'ages-arrived'; readonly ages: Ages }
  | { readonly type: 'list-failed'; readonly error: ShownError }
  | { readonly type: 'cluster-arrived'; readonly cluster: Cluster; readonly now: number }
  | { readonly type: 'cluster-failed'; readonly error: ShownError }
  | { readonly type: 'connection-lost'; readonly error: ShownError; readonly retryAt: number; readonly now: number }
  | {
      readonly type: 'messages-arrived';
      /** Which list they are of (`listOf`). */
      readonly list: string;
      readonly messages: readonly ListedMessage[];
      readonly more: boolean;
    }
  | { readonly type: 'messages-failed'; readonly list: string; readonly error: ShownError }
  // Someone moved about.
  | { readonly type: 'view-opened'; readonly view: ViewName }
  | { readonly type: 'focused'; readonly pane: PaneName }
  | { readonly type: 'list-moved'; readonly by: number }
  | { readonly type: 'message-moved'; readonly by: number }
  | { readonly type: 'partition-moved'; readonly by: number }
  | { readonly type: 'concern-moved'; readonly by: number }
  | { readonly type: 'tab-chosen'; readonly tab: BrowseState }
  | { readonly type: 'offset-chosen'; readonly from: number | 'newest' }
  | { readonly type: 'list-sorted' }
  | { readonly type: 'list-filtered'; readonly filter: string }
  /** Someone wants to see it; it may not be listed. */
  | { readonly type: 'sought'; readonly subject: Subject }
  | { readonly type: 'refresh-asked' }
  // Feeds. `of` tells which one an answer is for.
  | { readonly type: 'feed-opened'; readonly of: FeedOf; readonly isBeside?: boolean }
  | { readonly type: 'feed-chosen'; readonly by: number }
  | { readonly type: 'feed-closed' }
  | { readonly type: 'feed-began'; readonly of: FeedOf }
  | { readonly type: 'feed-arrived'; readonly of: FeedOf; readonly arrivals: readonly FeedArrival[] }
  | { readonly type: 'feed-failed'; readonly of: FeedOf; readonly error: ShownError }
  | { readonly type: 'feed-paused'; readonly isPaused: boolean }
  | { readonly type: 'feed-moved'; readonly by: number }
  | { readonly type: 'feed-searched'; readonly search: string }
  // Dead letters that are worked on.
  | { readonly type: 'dead-letters-opened'; readonly of: GroupName }
  | {
      readonly type: 'dead-letters-arrived';
      readonly of: GroupName;
      readonly letters: readonly ListedMessage[];
      readonly more: boolean;
    }
  | { readonly type: 'dead-letters-failed'; readonly of: GroupName; readonly error: ShownError }
  | { readonly type: 'cause-moved'; readonly by: number }
  | { readonly type: 'letter-moved'; readonly by: number }
  | { readonly type: 'piped'; readonly command: string }
  | { readonly type: 'pipe-recalled'; readonly command: string; readonly back: number }
  /** A new one, or how far it is. */
  | { readonly type: 'job-told'; readonly job: Job }
  /** It is done, stopped or taken back. */
  | { readonly type: 'job-ended'; readonly operation: Operation }
  | { readonly type: 'messages-searched'; readonly search: string }
  | { readonly type: 'messages-marked'; readonly which: 'selected' | 'shown' }
  | { readonly type: 'letters-marked'; readonly which: 'selected' | 'shown' }
  | { readonly type: 'dead-letters-searched'; readonly search: string }
  // Dialogs.
  | { readonly type: 'dialog-opened'; readonly dialog: Dialog }
  | { readonly type: 'dialog-closed' }
  | { readonly type: 'dialog-scrolled'; readonly by: number; readonly rows: number; readonly height: number }
  | { readonly type: 'view-chosen'; readonly view: PayloadView }
  | { readonly type: 'zoomed'; readonly isZoomed: boolean }
  | { readonly type: 'consumers-arrived'; readonly of: GroupName; readonly consumers: readonly Consumer[] }
  | Listed<'users-arrived', UserAccount>
  | { readonly type: 'users-failed'; readonly error: ShownError }
  | { readonly type: 'user-changed'; readonly user: UserAccount }
  /** All that are saved. */
  | { readonly type: 'contexts-arrived'; readonly contexts: readonly ListedContext[] }
  | { readonly type: 'context-added'; readonly context: ListedContext }
  | { readonly type: 'context-removed'; readonly name: string }
  /** Nobody is logged in there, or somebody else wants to be. */
  | { readonly type: 'log-in-asked'; readonly name: string }
  | {
      readonly type: 'context-entered';
      readonly contextName: string;
      readonly mark: ContextMark;
      readonly address: string;
      readonly startCommands?: UiState['startCommands'] | undefined;
      readonly now: number;
    }
  | { readonly type: 'json-folded'; readonly depth: number }
  | {
      readonly type: 'whereabouts-arrived';
      readonly id: string;
      readonly places: readonly MessagePlace[] | ShownError;
    }
  | { readonly type: 'field-edited'; readonly edit: TextEdit }
  | { readonly type: 'field-focused'; readonly by: number }
  | { readonly type: 'form-refused'; readonly field: number | undefined; readonly text: string }
  | { readonly type: 'form-done'; readonly form: FormDialog }
  /** Another answer to the question on the screen. */
  | { readonly type: 'answer-moved'; readonly by: number; readonly count: number }
  | { readonly type: 'help-moved'; readonly by: number; readonly count: number }
  | { readonly type: 'palette-moved'; readonly by: number; readonly count: number }
  | { readonly type: 'palette-completed'; readonly text: string }
  | { readonly type: 'command-run'; readonly text: string }
  | { readonly type: 'quit-asked' }
  // An operation and its answer, and what is typed in between.
  | { readonly type: 'asked'; readonly operation: Operation }
  | { readonly type: 'answered'; readonly operation: Operation; readonly ok: boolean }
  | { readonly type: 'logged'; readonly done: Done }
  /** Nobody wants to wait for the answer any longer; it is told when it comes. */
  | { readonly type: 'waiting-ended' }
  | { readonly type: 'typed-ahead'; readonly typed: Typed }
  | { readonly type: 'typed-ahead-taken' }
  // What operations change before the node's next answer tells it.
  | { readonly type: 'queue-created'; readonly queue: Queue }
  | { readonly type: 'topic-created'; readonly topic: Topic }
  | { readonly type: 'subscribed'; readonly subscription: Subscription }
  | { readonly type: 'group-altered'; readonly of: GroupName; readonly options: Queue['options'] }
  | { readonly type: 'topic-altered'; readonly topic: Topic }
  | { readonly type: 'deleted'; readonly subject: Subject }
  | { readonly type: 'drained'; readonly node: string; readonly isDraining: boolean }
  | { readonly type: 'paused'; readonly group: GroupName; readonly isPaused: boolean }
  | { readonly type: 'leased'; readonly group: GroupName; readonly messages: readonly LeasedMessage[] }
  | { readonly type: 'lease-extended'; readonly lease: string; readonly leaseUntil: number }
  | { readonly type: 'lease-ended'; readonly lease: string }
  | { readonly type: 'messages-gone'; readonly group: GroupName; readonly ids: readonly string[] }
  /** A dead letter was sent again in another form; whoever looks at it goes on to the next. */
  | { readonly type: 'letter-resent'; readonly group: GroupName; readonly id: string }
  /** Something was done here that the list of messages should show soon. */
  | { readonly type: 'messages-touched' }
  | { readonly type: 'told'; readonly status: StatusLine | undefined };
