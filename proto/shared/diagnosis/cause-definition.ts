// The shape of a row in the tables of causes.
//
// A row has all that Chasqui knows about one cause. A node runs its rule, removes the facts that
// the caller may not see, and only then writes its words. So a private fact cannot reach a sentence
// by mistake. Commands and screen call the row's advice with the facts that they got, so they all
// give the same advice. The reference page is made from the rows too. The rows are in
// failure-cause-definitions.ts, queue-warnings.ts and node-causes.ts, or in the files that these
// import.

import type { ReplicaCatchUp } from '../replica-catch-up.ts';
import type { CauseEffect, HarmClass } from './cause-harm-ranking.ts';
import type { CredentialExpiry, HealthProblem, NodeProblem } from './cluster/node-problems.ts';
import type { FailureCause } from './comparison/failure-cause-types.ts';
import type { WaitFinding } from './comparison/wait-findings.ts';
import type { GroupHealth } from './groups/health-facts.ts';
import type { Incident } from './incidents/incident-types.ts';

/** One finding about a queue or subscription. */
export interface Reason {
  /** A `Cause`. Newer nodes may know more. */
  readonly cause: string;
  readonly severity: Severity;
  /** For trouble that the owner can declare normal: the option, such as `--late-after 1h`. */
  readonly allowWith?: string;
  /** When it began (RFC 3339), or null if that is not known. */
  readonly since: string | null;
  readonly facts: Readonly<Record<string, string | number>>;
  readonly sentence: string;
  /** The sentences that follow the first one. */
  readonly details?: string[];
  /** Set if a comparison was asked for, but has no result. The last of `details` says so. */
  readonly missingComparison?: MissingComparison;
  /**
   * For `failing` and `dead_letters`, if a comparison was asked for: the failures by cause, the
   * commonest first.
   */
  readonly causes?: readonly FailureCause[];
  /**
   * For the worst reason of a wait, if a comparison was asked for: the messages that explain it.
   */
  readonly findings?: readonly WaitFinding[];
  /**
   * Set if `causes` or `findings` come from the record of the incident: the time of that
   * examination (RFC 3339). The other fields are live.
   */
  readonly examinedAt?: string;
  /** Only in the first reason of a `why` call: the latest incident that has ended. */
  readonly lastIncident?: Incident;
  /** Only in the first reason of a `why` call: the sends that were ignored for their dedup ids. */
  readonly duplicates?: { readonly count: number; readonly since: string };
  /**
   * Only in the first reason of a `why` call: the refused programs of the caller, or for an admin
   * of all users. They are no part of the verdict, and change no severity.
   */
  readonly refusals?: readonly Refusals[];
}

/** The programs that are refused for one cause. The fields are those of a cause of the broker. */
export interface Refusals {
  /** `program_logins_fail` or `permission_refused`. Newer nodes may know more. */
  readonly kind: string;
  readonly title: string;
  /** A sentence about each of the first few programs. */
  readonly details: readonly string[];
  readonly advice: string;
  readonly facts: Readonly<Record<string, string | number>>;
}

/** The reason why a comparison has no result. A node sends only `incomplete`. */
export type MissingComparison = 'open' | 'timed_out' | 'failed' | 'incomplete';

/** The weight of a finding. It decides the order, the sign and the colour. */
export type Severity = 'failure' | 'warning' | 'fine';

/**
 * The facts that a rule has found. Their names are part of the contract. An undefined fact is left
 * out.
 */
export type CauseFacts = Readonly<Record<string, string | number | undefined>>;

/**
 * Says who may see each fact. Everyone who sees the cause sees a public fact. Every other fact is
 * private: it needs the permission to read the queue's messages, or for a cause of the broker an
 * admin.
 */
type Visibility<Found> = { readonly [Name in keyof Found]-?: 'public' | 'private' };

/** The facts as any caller gets them: the private ones may be missing. */
type Shown<Found, Visible> = Partial<Found> & {
  readonly [Name in keyof Found as Visible[Name & keyof Visible] extends 'public'
    ? Name
    : never]: Found[Name];
};

/** The words of a command line, without `chasqui`. */
export type AdvisedCommand = readonly string[];

/** A key of the screen, by its name in the table of keys. 4 opens the view of the cluster. */
export type AdviceKeyName =
  'options' | 'resume' | 'retry' | 'release' | 'redriveAll' | 'postpone' | 'undoPostpone' | 4;

/** The key that helps, its effect, and for `options` the field at which the form opens. */
export type AdvisedKey = readonly [key: AdviceKeyName, effect: string, field?: string];

/** The advice on how to fix a cause. */
export interface Advice {
  /** The first command. It changes nothing. */
  readonly look?: AdvisedCommand | undefined;
  /** A second command that changes nothing. */
  readonly alsoLook?: AdvisedCommand;
  /**
   * The next step for a person, as an imperative sentence. A repair that is not safe must wait for
   * that step.
   */
  readonly text: string;
  /** Further advice, which a small pane may leave out. */
  readonly more?: string | undefined;
  readonly repair?: Repair | undefined;
  /** The command that declares the state normal. */
  readonly allow?: AdvisedCommand | undefined;
  /** Whether `allow` would hide a job that seems to hang. It is then not offered to a person. */
  readonly hidesHang?: boolean;
  readonly key?: AdvisedKey | undefined;
  /** The sentence after the key's effect. Default: the step for which the repair must wait. */
  readonly keyHint?: string | undefined;
}

/** The next step of an advice with its further sentences. */
export const fullAdviceText = ({ text, more }: Advice): string => (more ? `${text} ${more}` : text);

/** A command that changes something. */
interface Repair {
  readonly command: AdvisedCommand;
  /**
   * True only with evidence that the command makes nothing worse, even if nobody has mended
   * anything.
   */
  readonly isSafe: boolean;
  /**
   * Whether the JSON field `command` has the repair. Scripts run that field, so it must never begin
   * to change things.
   */
  readonly isForScripts?: boolean;
}

/** The input of a row's advice. */
export interface AdviceInput<Known = CauseFacts> {
  readonly facts: Known;
  /** The whole finding, with the results of a comparison. */
  readonly reason: Reason;
  /** All findings about the queue or subscription, as far as the caller has them. */
  readonly verdict: readonly Reason[];
  /** The error among `reason.causes` that the advice is for. */
  readonly failure: FailureCause | undefined;
  /** Builds a command for the queue or subscription. */
  own(verb: string, ...rest: string[]): AdvisedCommand;
}

/** The stats of a queue that every caller sees, so that a sentence may use them. */
export interface PublicQueueStats
  extends Pick<GroupHealth, 'now' | 'counts' | 'rates' | 'options' | 'paused'> {
  /** The time since the cause began, if that is known. */
  readonly ageMs: number | undefined;
}

/**
 * A cause's heading in the list of the broker's causes. Queues with the same `kind` and `names`
 * share one.
 */
interface CauseHeading {
  readonly title: string;
  readonly kind?: string;
  readonly names?: Reason['facts'];
}

/** An option by which an owner declares a state normal. */
export interface CauseAllowance {
  readonly flag: string;
  /** Whether the owner has set the option. */
  isChosen(health: GroupHealth): boolean;
  /** Whether the present state is within the option, or within its default. */
  covers(health: GroupHealth): boolean;
  /** A value that would cover the present state. Undefined if the option cannot be set yet. */
  offer(health: GroupHealth): string | undefined;
}

/** A cause of a queue or subscription. */
export interface QueueCauseRow<
  Found = CauseFacts,
  Visible = Visibility<CauseFacts>,
  Cause = string,
> {
  readonly cause: Cause;
  /** The rule in words, for the reference page. It is Markdown. */
  readonly meaning: string;
  /** The event whose time is `since`, for the reference page. */
  readonly since?: string;
  /** The rule. It returns the facts if the cause applies. */
  find(
    health: GroupHealth,
  ): { readonly since?: number | undefined; readonly facts: Found } | undefined;
  readonly facts: Visible;
  /** Whether the finding needs no attention. It is then listed last. */
  isHarmless?(facts: Shown<Found, Visible>): boolean;
  /** The allowance within which the finding is no trouble. */
  allowance?(facts: Found): CauseAllowance | undefined;
  /** Whether the finding concerns only some keys, while a backlog waits for another reason. */
  isAside?(health: GroupHealth): boolean;
  /** The fact that counts the messages which the cause concerns. */
  readonly countedBy?: keyof Found & string;
  sentence(facts: Shown<Found, Visible>, queue: PublicQueueStats): string;
  details?(facts: Shown<Found, Visible>, queue: PublicQueueStats): string[];
  /** Whether the first sentence of the details names the culprit. */
  namesCulprit?(facts: Shown<Found, Visible>): boolean;
  /** The cause in a few words, without counts. */
  readonly title: string;
  /** One sentence for a place that already shows the title. Default: `sentence`. */
  short?(facts: Shown<Found, Visible>): string;
  /** The cause in the row of an incident, after "Late:". Default: the title. */
  summary?(facts: Partial<Found>): string | undefined;
  readonly effect: CauseEffect | ((facts: Partial<Found>) => CauseEffect);
  /**
   * The finding's relation to others, for incident-grouping.ts:
   * - `shared`: all queues with this heading are one incident.
   * - `overflow`: any reason for a wait explains the finding.
   * - `afterFailures`: in a queue that fails, the finding belongs to that incident.
   * - `longJob`: the finding explains the leases that run out.
   */
  readonly role?: 'shared' | 'overflow' | 'afterFailures' | 'longJob';
  /** The heading, if it depends on the facts. */
  heading?(facts: Shown<Found, Visible>): CauseHeading | undefined;
  advise(input: AdviceInput<Shown<Found, Visible>>): Advice;
  /** The edge of the map on which the cause is drawn. Default: `out`, towards the consumers. */
  readonly edge?: 'in' | 'dead';
  /** The state of the message that home shows as an example. Default: `ready`. */
  readonly example?: 'leased' | 'blocking' | 'dead';
  /**
   * The lack from which the cause follows. The list of the broker's causes then blames the nodes
   * that explain it.
   */
  lacks?(facts: Shown<Found, Visible>): 'copies' | 'disk' | 'speed' | undefined;
  /**
   * Whether an unhealthy node that delays the queue would explain the finding. The verdict then
   * names that node instead.
   */
  mayFollowFrom?(problem: HealthProblem, facts: Found): boolean;
}

/** Checks a row's words and advice against the facts that its rule finds. */
export const defineQueueCause = <
  const Cause extends string,
  Found extends CauseFacts,
  const Visible extends Visibility<Found>,
>(
  row: QueueCauseRow<Found, Visible, Cause>,
) => row as unknown as QueueCauseRow<CauseFacts, Visibility<CauseFacts>, Cause>;

/** The disk of a node's store. `Cluster` in proto/http/cluster.ts explains the fields. */
interface Disk {
  readonly totalBytes: number;
  readonly freeBytes: number;
  readonly reusableBytes: number;
  readonly usedBytes: number;
  readonly isBelowFloor?: boolean | undefined;
  readonly hasBinaryLog?: boolean | undefined;
  readonly binaryLogBytes?: number | undefined;
}

/** The state of a cluster, as one node sees it. */
export interface ClusterHealth {
  /** The node that observes the cluster. */
  readonly node?: string;
  readonly coordinatorReachable: boolean;
  readonly coordinatorServers?: readonly {
    readonly address?: string | undefined;
    readonly up: boolean;
  }[];
  readonly copies?: number;
  readonly storage?: {
    readonly kind: string;
    readonly durability: Readonly<Record<string, string>>;
  };
  readonly nodes: readonly {
    readonly name: string;
    readonly address?: string;
    readonly zone?: string;
    readonly live: boolean;
    readonly draining?: boolean;
    /** The reason why the node has not joined, although it runs. */
    readonly waiting?: string;
    readonly stopped?: boolean;
    readonly cutOff?: boolean | undefined;
    readonly unreachable?: readonly string[] | undefined;
    readonly lacksCoordinator?: boolean;
    readonly overloaded?: boolean;
    readonly expiries?: readonly CredentialExpiry[];
    readonly freeBytes?: number | undefined;
    readonly disk?: Disk | undefined;
    readonly usedUpBudgets?: readonly string[];
    readonly problems?: readonly NodeProblem[];
    readonly intermittent?: boolean;
  }[];
  readonly partitions: readonly {
    readonly partition: number;
    /** Empty if the partition has no leader. */
    readonly leader: string;
    readonly replicas: readonly string[];
    readonly inSync: readonly string[];
    readonly minInSync: number;
    readonly tooFewCopies?: boolean;
    /** The nodes that will have the replicas after the open move, if there is one. */
    readonly target?: readonly string[] | undefined;
    readonly catchUps?: readonly ReplicaCatchUp[] | undefined;
  }[];
  /** The nodes that this node cannot reach, although its peers can. */
  readonly bridged: readonly string[];
}

/** A cause of the broker. Its facts `node` and `peer` name the nodes in which it lies. */
export interface NodeCauseRow<Found = CauseFacts, Visible = Visibility<CauseFacts>> {
  readonly cause: string;
  readonly severity: Exclude<Severity, 'fine'>;
  /** The rank of a warning among the incidents, while it lists no queue. Default: `risk`. */
  readonly harm?: HarmClass;
  /** The rule in words, for the reference page. It is Markdown. */
  readonly meaning: string;
  /** The rule. It returns the facts of each location where the cause applies. */
  find(cluster: ClusterHealth): readonly Found[];
  readonly facts: Visible;
  /** The text whose hash is the cause's id. Default: the cause and its nodes. */
  identity?(facts: Found): string;
  title(facts: Shown<Found, Visible>): string;
  /** A few words for the top line. Default: the nodes and their `state`, or else the title. */
  short?(facts: Shown<Found, Visible>): string | undefined;
  /** The state of the node, in at most 11 characters. */
  readonly state?: string;
  /** The sentences below the title. */
  details?(facts: Shown<Found, Visible>): string[];
  advise(facts: Shown<Found, Visible>): Advice;
  /** The part that fails, if the cause can take replicas out of service. */
  readonly breaks?: 'node' | 'disk' | 'network';
}

/** Checks a row's words and advice against the facts that its rule finds. */
export const defineNodeCause = <Found extends CauseFacts, const Visible extends Visibility<Found>>(
  row: NodeCauseRow<Found, Visible>,
) => row as unknown as NodeCauseRow;

/** Returns the facts that a caller may see. */
export function shownFacts(
  row: QueueCauseRow | NodeCauseRow,
  found: CauseFacts,
  maySeePrivate: boolean,
): Reason['facts'] {
  const shown: Record<string, string | number> = {};
  for (const name in found) {
    const value = found[name];
    if (value !== undefined && (maySeePrivate || row.facts[name] === 'public')) {
      shown[name] = value;
    }
  }
  return shown;
}
