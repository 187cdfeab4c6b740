// The rows of "Needs attention": the causes that the command `why` lists.

import { nodeRowOf } from '../../../proto/diagnosis/node-causes.ts';
import { rankOf, severityOf } from '../../../proto/diagnosis/verdict.ts';
import type { BrokerCause } from '../../client/client.ts';
import { brokerCauses, withCauses } from '../../operations/broker-causes.ts';
import { causesIn } from '../../operations/cluster-findings.ts';
import { hasCode } from '../../operations/has-code.ts';
import { counted } from '../../text/numbers.ts';
import type { PollCall, PollOptions, Reading } from '../polls.ts';
import type { Screen } from '../screen.ts';
import { nounOf } from '../views/queues/queues.ts';
import { fetchWindow, words } from '../views/resource-page.ts';
import { troublesIn } from './verdict.ts';

interface Causes {
  readonly causes: readonly BrokerCause[];
  /** The number of causes beyond the listed ones. Undefined if an older node may have more. */
  readonly unlisted: number | undefined;
  /** Whether the rows only stand in for the node's list, which has not come yet. */
  readonly isStandIn?: boolean;
}

const causesMax = 100;
/** The time for which home waits for the node's list, before it asks for the worst queues. */
const standInAfterMs = 2_000;
/** The most queues, and the most subscriptions, that are examined without the node's list. */
const groupsMax = 50;
/** The node examines every queue for its causes. So many queues add a second to the interval. */
const groupsPerSecond = 2_000;

/** Whether a cause lies in a node, a link, a disk or the coordinator. */
export const isOfCluster = ({ kind }: BrokerCause): boolean =>
  nodeRowOf(kind) !== undefined && kind !== 'token_expires';

export const hasOneGroup = (cause: BrokerCause): boolean =>
  cause.queues + cause.subscriptions === 1;

/**
 * Names a cause by what its keys act on. Its id does not: "No consumers" keeps its id when it
 * passes to another queue, and "Falling behind" gets a new one when it becomes "Late".
 */
export function identityOf(cause: BrokerCause): string {
  const { id, kind, affected } = cause;
  if (!hasOneGroup(cause)) {
    return id;
  }
  return `${kind === 'error' ? id : kind} ${affected[0]?.kind} ${affected[0]?.name}`;
}

/** Reads the causes that need attention, the worst first. */
export function readCauses(screen: Screen): Reading<Causes> {
  const reading = readListed(screen);
  const { value, error } = reading;
  if (value === undefined && error === undefined) {
    return reading;
  }

  // The status of the cluster may still come while the node cannot list its causes.
  const cluster = screen.connection.cluster().value;
  const listed = value?.causes.filter(({ kind }) => error === undefined || !nodeRowOf(kind)) ?? [];
  const causes = cluster === undefined ? listed : withCauses(listed, causesIn(cluster));
  return { ...reading, value: { unlisted: 0, ...value, causes } };
}

/**
 * Reads the node's list of causes. A busy node may need long for it, because it reads the errors of
 * all queues. Until its first answer, the findings of the worst queues stand in for it.
 */
function readListed(screen: Screen): Reading<Causes> {
  const options = { ...paceOf(screen), isSlow: true };
  const reading = screen.read('causes', (call) => fetchCauses(screen, call), options);
  if (reading.value !== undefined) {
    return reading;
  }

  const fetch = (call: PollCall) => fetchFindings(screen, call);
  const { value, ...rest } = screen.read('findings', fetch, { delayMs: standInAfterMs });
  return value?.causes.length ? { ...rest, value: { ...value, isStandIn: true } } : reading;
}

/** The time at which the causes of a large broker were last due. */
const lastRound = () => ({ at: Date.now() });

/**
 * Asks a large broker less often, and still less often while only the window's title needs the
 * answer.
 */
function paceOf(screen: Screen): PollOptions {
  const { queues = 0, subscriptions = 0 } = screen.connection.totals().value ?? {};
  const seconds = Math.min(Math.ceil((queues + subscriptions) / groupsPerSecond), 10);
  if (seconds <= 1) {
    return {};
  }
  const round = screen.keep(lastRound);
  if (Date.now() - round.at >= seconds * (screen.view?.name === 'home' ? 1_000 : 6_000)) {
    round.at = Date.now();
  }
  return { version: String(round.at) };
}

async function fetchCauses(screen: Screen, call: PollCall): Promise<Causes> {
  try {
    const { causes: all, total } = await brokerCauses(screen.client, { limit: causesMax }, call);
    const causes = all.filter(({ severity }) => severity !== 'fine');
    return { causes, unlisted: causes.length < all.length ? 0 : total - all.length };
  } catch (error) {
    if (!hasCode(error, 'route_not_found')) {
      throw error;
    }
    return await fetchFindings(screen, call);
  }
}

/**
 * Makes a row of each finding about the worst queues and subscriptions, for a node that is too old
 * or too busy to list causes.
 */
async function fetchFindings(screen: Screen, call: PollCall): Promise<Causes> {
  const query = { search: '', sort: 'trouble', at: 'first', limit: groupsMax } as const;
  const lists = await Promise.all([
    fetchWindow(screen, 'queue', query, call),
    fetchWindow(screen, 'sub', query, call),
  ]);
  const findings = lists
    .flatMap(({ items }) =>
      items.flatMap((group) => troublesIn(group.why).map((reason) => ({ group, reason }))),
    )
    .sort((a, b) => rankOf(a.reason) - rankOf(b.reason));
  const causes = findings.map(({ group, reason }): BrokerCause => {
    const { name, paused } = group;
    const kind = words[nounOf(group)];
    const severity = severityOf(reason);
    return {
      id: `${kind} ${name} ${reason.cause}`,
      kind: reason.cause,
      severity,
      title: reason.sentence,
      advice: '',
      facts: {},
      queues: Number(kind === 'queue'),
      subscriptions: Number(kind !== 'queue'),
      affected: [
        { kind, name, severity, problem: reason.cause, sentence: '', paused, mayChange: true },
      ],
    };
  });
  const isCut = lists.some(
    ({ items, total }) => total > items.length && troublesIn(items.at(-1)!.why).length > 0,
  );
  return { causes, unlisted: isCut ? undefined : 0 };
}

/**
 * The queue, subscription or user that a cause concerns, or the number of queues and subscriptions.
 */
export function scopeText({ queues, subscriptions, affected, facts }: BrokerCause): string {
  if (queues + subscriptions <= 1) {
    return affected[0]?.name ?? String(facts.user ?? '');
  }
  const parts = [
    queues > 0 && counted(queues, 'queue'),
    subscriptions > 0 && counted(subscriptions, 'sub'),
  ];
  return parts.filter(Boolean).join(', ');
}
