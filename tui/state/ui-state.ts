import type { NewServiceToken } from '../../proto/http/access.ts';
import type { BrowseState } from '../../proto/http/messages.ts';
import type { Consumer, Queue, Stats } from '../../proto/http/queues.ts';
import type { Subscription } from '../../proto/http/subscriptions.ts';
import type { Topic } from '../../proto/http/topics.ts';
import type { ContextMark } from '../client/context-mark.ts';
import type { ListedContext } from '../commands/context/contexts.ts';
import type { ViewName } from '../commands/ui/views.ts';
import type { Size } from '../layout/arrange-panes.ts';
import type { AccessDialog } from './access.ts';
import type { LeasedMessage, ListedMessage, MessagePlace, Payload, ShownError } from './broker-port.ts';
import type { ClusterMap, ClusterNode } from './cluster-map.ts';
import type { FeedState } from './feed-state.ts';
import type { FormName, FormSubject } from './form-spec.ts';
import type { ListState } from './list-state.ts';
import type { Operation } from './operation.ts';
import type { RatesHistory } from './rates-history.ts';
import type { GroupName, Subject } from './subject.ts';
import type { TextField } from './text-field.ts';
import type { Ages, TopGroup } from './top-group.ts';
import type { Typed } from './typed.ts';
import type { UserAccount } from './user-account.ts';

/**
 * `list` is that of the view. In place of `messages` the view of the cluster has the map of its partitions, and the first view
 * what needs attention.
 */
export type PaneName = 'list' | 'messages';

export const messageTabs = ['ready', 'leased', 'scheduled', 'dead'] as const satisfies readonly BrowseState[];

/** A message of the list; `lease` is there when this screen holds it. */
export interface MessageRow extends ListedMessage {
  readonly lease?: string | undefined;
}

export interface MessagesState {
  /** What everything below belongs to. */
  readonly of: Subject | undefined;
  /** Of a group: the state that is shown. */
  readonly tab: BrowseState;
  /** Of a topic: the first offset that is shown, or the newest messages, the last first. */
  readonly from: number | 'newest';
  /** What the node looks for in them; empty: all. */
  readonly search: string;
  readonly phase: 'loading' | 'loaded' | 'failed';
  readonly error: ShownError | undefined;
  readonly fetched: readonly ListedMessage[];
  /** The node has more than was fetched. */
  readonly more: boolean;
  /** `fetched`, with the leases that this screen holds first in their tab. */
  readonly visible: readonly MessageRow[];
  /** Keys act on all of them. */
  readonly marked: ReadonlySet<string>;
  readonly selected: string | undefined;
  readonly top: number;
}

/** A delivery to this screen that it has not settled. */
export interface HeldLease {
  readonly group: GroupName;
  readonly message: LeasedMessage;
}

export type PayloadView = 'json' | 'text' | 'hex';

export type Dialog =
  | { readonly kind: 'help'; readonly field: TextField; readonly chosen: number }
  /** `chosen` is a row of what is offered for the text. */
  | { readonly kind: 'palette'; readonly field: TextField; readonly chosen: number }
  | { readonly kind: 'filter'; readonly field: TextField }
  /** The command that a payload is given to; `back`: so far back in what was written there before. */
  | { readonly kind: 'pipe'; readonly field: TextField; readonly back: number; readonly payload: Payload }
  /** What was done from here. */
  | { readonly kind: 'log'; readonly top: number }
  /** Lies over all panes; what it shows is `feed`. */
  | { readonly kind: 'feed' }
  /** The same for `deadLetters`. */
  | { readonly kind: 'dead-letters' }
  | {
      readonly kind: 'inspector';
      /** Where the message is. */
      readonly of: string;
      readonly message: MessageRow;
      /** It was deleted, settled or sent again meanwhile: it can be read, and nothing else. */
      readonly isGone: boolean;
      readonly view: PayloadView;
      /** So many levels of its JSON are shown. */
      readonly depth: number;
      /** What became of it so far; undefined until the node has said it. */
      readonly places: readonly MessagePlace[] | ShownError | undefined;
      readonly top: number;
    }
  | AccessDialog
  /** Shown this once. */
  | { readonly kind: 'new-token'; readonly token: NewServiceToken }
  /** A node or a partition in full, as it is now. */
  | {
      readonly kind: 'cluster-inspector';
      readonly of: { readonly node: string } | { readonly partition: number };
      readonly top: number;
    }
  | ConfirmDialog
  /** Asked before the screen ends a broker that programs use; `chosen` is a row of `leaveAnswers`. */
  | { readonly kind: 'leave'; readonly question: string; readonly chosen: number }
  | FormDialog;

/** One answer to a question: what it says, and what it does. */
export interface Choice {
  readonly verb: string;
  readonly operation: Operation;
}

export interface ConfirmDialog extends Choice {
  readonly kind: 'confirm';
  readonly title: string;
  readonly question: string;
  /** Other answers, for example to purge a queue and not delete it. */
  readonly others?: readonly Choice[];
  /** The answer that Enter gives; 0, the first, if it is not set. */
  readonly chosen?: number;
}

export interface FormDialog {
  readonly kind: 'form';
  readonly form: FormName;
  readonly subject: FormSubject;
  readonly fields: readonly TextField[];
  readonly focused: number;
  /** What is wrong, and with which field if it is one. */
  readonly problem: { readonly field: number | undefined; readonly text: string } | undefined;
}

export interface StatusLine {
  readonly tone: 'ok' | 'error' | 'note' | 'busy';
  readonly text: string;
  readonly at: number;
  /** What does the same in a shell. */
  readonly command?: string;
}

/** Something that was done from here, and what it came to. */
export interface Done extends StatusLine {
  readonly command: string;
  readonly requestId?: string | undefined;
}

export interface UiState {
  readonly size: Size;
  /** This machine's clock, a second coarse. */
  readonly now: number;
  /** The node's clock minus this machine's: ages and leases are counted on the node's. */
  readonly clockSkewMs: number;
  readonly contextName: string;
  /** How the context is told apart, and guarded. */
  readonly mark: ContextMark;
  /** Nothing is changed from here. */
  readonly isReadOnly: boolean;
  readonly nodeNote: string | undefined;
  readonly nodeName: string | undefined;
  /** Where the node that answers is. */
  readonly address: string;
  /** The broker that was started with this screen, and stops with it; `context` leads there. */
  readonly startedHere: { readonly what: 'node' | 'cluster'; readonly context: string } | undefined;
  /** What starts the nodes in a shell that were started with the screen, by name. */
  readonly startCommands: ReadonlyMap<string, string>;
  readonly connection: Connection;
  readonly node: Stats['node'] | undefined;
  readonly history: RatesHistory;
  /** Of the node's last answer: another one says that something may have changed. */
  readonly stamp: string;
  readonly view: ViewName;
  /** Where one was before. */
  readonly lastView: ViewName | undefined;
  readonly focus: PaneName;
  /** What has the keys takes all the room of the panes. */
  readonly isZoomed: boolean;
  /** So many dialogs were open when that began: it ends when one of them is closed. */
  readonly zoomDepth: number;
  /** Queues and subscriptions. */
  readonly home: ListState<TopGroup>;
  /** What needs attention, as far as the first view has seen it. */
  readonly concerns: ConcernsState;
  readonly queues: ListState<Queue>;
  /** Undefined until they are told. */
  readonly ages: Ages | undefined;
  readonly topics: ListState<Topic>;
  readonly subscriptions: ListState<Subscription>;
  /** Its nodes. */
  readonly cluster: ListState<ClusterNode>;
  /** For admins. */
  readonly users: ListState<UserAccount>;
  readonly contexts: ListState<ListedContext>;
  readonly usersError: ShownError | undefined;
  readonly map: ClusterMap;
  readonly messages: MessagesState;
  readonly leases: readonly HeldLease[];
  /** Who receives from the group that was asked about last. */
  readonly consumers: { readonly of: GroupName; readonly all: readonly Consumer[] } | undefined;
  /** While their dialog is open: one has the keys. */
  readonly feeds: readonly FeedState[];
  readonly feed: FeedState | undefined;
  /** While its dialog is open. */
  readonly deadLetters: DeadLetters | undefined;
  /** The last one has the keys. */
  readonly dialogs: readonly Dialog[];
  /** What was written in a form that was closed unsent, by form and what it is about. */
  readonly drafts: Readonly<Record<string, readonly TextField[]>>;
  /** What was run in the palette, each once, the last first. */
  readonly commandsRun: readonly string[];
  /** What payloads were given to, each once, the last first. */
  readonly pipedTo: readonly string[];
  /**
   * The operation whose answer is awaited, none for the first answer of the node; `full`: more was typed meanwhile than is
   * kept.
   */
  readonly waiting: { readonly operation: Operation | undefined; readonly full: boolean } | undefined;
  /** What was typed while an answer was awaited, to be heard after it. */
  readonly typedAhead: readonly Typed[];
  /** The last to begin is the last. */
  readonly jobs: readonly Job[];
  readonly status: StatusLine | undefined;
  /** The last first. */
  readonly log: readonly Done[];
  /** Grows when someone asks for fresh data. */
  readonly refreshes: number;
  /** Grows when something was done here that changes the list of messages. */
  readonly touches: number;
  /** Ctrl-C was pressed once over a form with text. */
  readonly quitAsked: boolean;
}

/** Something that someone should look at. */
export interface Concern {
  /** Stays the same while it lasts. */
  readonly id: string;
  readonly tone: 'danger' | 'warn';
  /** What it is about, in a word or two. */
  readonly about: string;
  readonly text: string;
  /** Where it is seen. */
  readonly place: ConcernPlace;
}

export type ConcernPlace =
  | { readonly subject: Subject; readonly tab: BrowseState }
  /** A place in the map of the cluster; undefined: its nodes. */
  | { readonly partitionIndex: number | undefined };

export interface ConcernsState {
  /** The worst first. */
  readonly all: readonly Concern[];
  readonly selected: string | undefined;
  readonly top: number;
}

/**
 * connecting → live on the first answer; live → lost on a failed call; lost → live on the next answer. What was last
 * known stays on the screen while the connection is lost, marked with its age.
 */
export interface Connection {
  readonly phase: 'connecting' | 'live' | 'lost';
  readonly error: ShownError | undefined;
  /** When the last answer came, by this machine's clock. */
  readonly answeredAt: number | undefined;
  /** When it became live last. */
  readonly liveSince: number | undefined;
  readonly retryAt: number | undefined;
}

/** Why messages died, and how many of those that were read. */
export interface Cause {
  /** Undefined: any. */
  readonly text: string | undefined;
  readonly count: number;
}

/** loading → loaded | failed, and again with each reading; what was read before stays on the screen meanwhile. */
export interface DeadLetters {
  readonly of: GroupName;
  readonly phase: 'loading' | 'loaded' | 'failed';
  readonly error: ShownError | undefined;
  readonly all: readonly ListedMessage[];
  /** There are others that were not read. */
  readonly more: boolean;
  /** All of them first, then the most frequent. */
  readonly causes: readonly Cause[];
  readonly cause: string | undefined;
  /** What the node looks for in them; empty: all. */
  readonly search: string;
  /** Those of the cause. */
  readonly visible: readonly ListedMessage[];
  readonly marked: ReadonlySet<string>;
  readonly selected: string | undefined;
  /** First row on the screen. */
  readonly top: number;
}

/** An operation that goes on beside all else: held back → running. */
export interface Job {
  readonly operation: Operation;
  /** Until then it can be taken back, by this machine's clock; undefined: it runs. */
  readonly dueAt: number | undefined;
  /** While it runs: how far it is, of 0 when that is not known. */
  readonly done: number;
  readonly total: number;
}
