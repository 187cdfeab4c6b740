// The things outside the broker that the node knows of: senders, workers, schedules, MQTT devices
// and subscribers.
import { sumOf } from '../../../../proto/shared/sum.ts';
import { topicOfMqttFilter } from '../../../../proto/shared/text/topics/mqtt-names.ts';
import type { Reason, Schedule, Topic } from '../../../client/client.ts';
import type { PollCall } from '../../data-poller.ts';
import { readComparison } from '../../diagnosis/poll-message-comparison.ts';
import { troublesIn } from '../../diagnosis/verdict-style.ts';
import type { Screen } from '../../screen.ts';
import { type ListedGroup, nounOf } from '../queues/queues-and-subscriptions.ts';
import { nounLabels } from '../resource-page.ts';
import type { Lane } from './choose-shown-resources.ts';

/** The known senders, workers and MQTT subscribers of a lane's queue or topic. */
export interface LaneClients {
  readonly schedules: readonly Schedule[];
  /** The ids of the MQTT clients that published the topic's latest messages. */
  readonly devices: readonly string[];
  /** Whether the messages may also come from senders that are not listed. */
  readonly hasOthers: boolean;
  /** The users who sent the latest of those other messages. */
  readonly users: readonly string[];
  /** Undefined for a queue, and while they are unknown. */
  readonly listeners?: Listeners | undefined;
  readonly workers: LaneWorkers;
}

/**
 * The names of the active workers. `unhealthy` is one that hangs, or that fails far more often than
 * the others.
 */
export interface LaneWorkers {
  readonly names: readonly string[];
  readonly unhealthy?:
    | { readonly name: string; readonly reason: Reason; readonly sentence?: string }
    | undefined;
}

/**
 * The MQTT clients that subscribe to a topic, also offline ones, and the messages per second that
 * go to them.
 */
interface Listeners {
  readonly count: number;
  readonly rate?: number;
}

/** The listeners, with the number of messages that each connection had got at the time `at`. */
type Sample = Listeners & { readonly counters: ReadonlyMap<string, number>; readonly at: number };

const everyMs = 5_000;
/**
 * The number and the size of the messages that are read to find a topic's devices, and a queue's
 * senders.
 */
const sampleMax = { ofQueue: 10, messages: 30, bytes: 100_000 };

/**
 * Reads the clients of a lane. A call that the user may not make, or that the node lacks, finds
 * none.
 */
export function readLaneClients(screen: Screen, { name, group, topic, noun }: Lane): LaneClients {
  const workers = group ? readWorkers(screen, group) : { names: [] };
  if (noun === 'queue') {
    const fetch = (call: PollCall) => screen.client.schedules.list({ limit: 200 }, call);
    const all = screen.read('flow schedules', fetch, { everyMs }).value?.schedules ?? [];
    const schedules = all.filter(({ queue }) => queue === name);
    // The schedules' counts are older than the queue's, so each may have sent a few more.
    const sent = sumOf(
      schedules,
      (each) => each.sent + Math.ceil(everyMs / (each.everyMs ?? everyMs)),
    );
    const hasOthers = sent === 0 || group!.counts.accepted > sent;
    const users = hasOthers ? readSenders(screen, group!) : [];
    return { schedules, devices: [], hasOthers, users, workers };
  }
  const publishers = topic ? readPublishers(screen, topic) : [];
  const devices = distinct(publishers.map(({ client }) => client));
  const others = publishers.filter(({ client }) => client === undefined);
  return {
    schedules: [],
    devices,
    hasOthers: devices.length === 0 || others.length > 0,
    users: distinct(others.map(({ publishedBy }) => publishedBy)),
    listeners: topic && readListeners(screen, topic),
    workers,
  };
}

const distinct = (names: readonly (string | undefined)[]): string[] =>
  [...new Set(names.flatMap((name) => name || []))].sort();

/**
 * Reads the users who sent a queue's latest messages: once a minute, and whenever their number has
 * doubled.
 */
function readSenders(screen: Screen, { name, counts: { accepted } }: ListedGroup): string[] {
  if (accepted === 0) {
    return [];
  }
  const fetch = async (call: PollCall) => {
    const { messages } = await screen.client.latestMessages(
      { queue: name, limit: sampleMax.ofQueue },
      call,
    );
    return distinct(messages.map(({ publishedBy }) => publishedBy));
  };
  const version = `${Math.floor(Math.log2(accepted))} ${Math.floor(Date.now() / 60_000)}`;
  return screen.read(`flow senders ${name}`, fetch, { everyMs, version }).value ?? [];
}

/**
 * Reads the workers of a queue or subscription. The node compares them only if one of several has
 * failures.
 */
function readWorkers(screen: Screen, group: ListedGroup): LaneWorkers {
  const { name, consumers, counts, rates, why } = group;
  if (consumers + counts.leased + rates.outPerSecond === 0) {
    return { names: [] };
  }
  const noun = nounOf(group);
  const fetch = (call: PollCall) => screen.client[`${nounLabels[noun]}s`].workers(name, call);
  const all = screen.read(`flow workers ${noun} ${name}`, fetch, { everyMs }).value ?? [];
  const names = distinct(all.filter(({ hasLeft }) => !hasLeft).map((worker) => worker.name));
  const isSuspect = all.length > 1 && all.some(({ failures }) => failures > 0);
  const compared = isSuspect ? (readComparison(screen, { noun, name }).value ?? []) : [];
  for (const reason of troublesIn(compared)) {
    const workers = (reason.causes ?? []).flatMap((cause) => cause.workers);
    const failing = workers.find(({ isFailing }) => isFailing);
    if (failing) {
      return { names, unhealthy: { ...failing, reason } };
    }
  }

  const reason = troublesIn(why).find(({ cause }) => cause === 'held_too_long');
  const holder = reason?.facts.worker ?? reason?.facts.consumer;
  return { names, unhealthy: reason && { name: String(holder), reason } };
}

/** Reads the user and the MQTT client of each of a topic's latest messages. */
function readPublishers(screen: Screen, { name, kept, bytes, accepted }: Topic) {
  const limit = Math.min(sampleMax.messages, Math.floor((sampleMax.bytes * kept) / bytes));
  if (!(limit > 0)) {
    return [];
  }
  const fetch = async (call: PollCall) =>
    (await screen.client.topics.read(name, { order: 'newest', limit }, call)).messages.map(
      ({ client, publishedBy }) => ({ client, publishedBy }),
    );
  const { value = [], error } = screen.read(`flow devices ${name}`, fetch, {
    everyMs,
    version: String(accepted),
  });
  return error === undefined ? value : [];
}

/**
 * Reads a topic's MQTT subscribers. Their counters give the rate only if all of them read this
 * topic alone.
 */
function readListeners(screen: Screen, { name }: Topic): Listeners | undefined {
  const query = { receives: `${name}/#`, part: 'first', limit: 50 } as const;
  const fetch = async (call: PollCall) => {
    const { clients, total: shown = 0, hidden = 0 } = await screen.client.clients.list(query, call);
    const total = shown + hidden;
    const counters = new Map(
      clients.map((each) => [`${each.name} ${each.connectedAt}`, each.sent ?? 0]),
    );
    const at = performance.now();
    const isOwn = clients.every(({ filters }) =>
      filters.every(({ filter }) => topicOfMqttFilter(filter) === name),
    );
    if (last === undefined || !isOwn || total === 0 || total > clients.length) {
      return { count: total, counters, at };
    }
    const sent = [...counters].reduce(
      (sum, [id, count]) => sum + count - (last.counters.get(id) ?? count),
      0,
    );
    return { count: total, counters, at, rate: (1_000 * sent) / (at - last.at) };
  };
  const last: Sample | undefined = screen.read<Sample>(`flow listeners ${name}`, fetch, {
    everyMs,
  }).value;
  return last;
}
