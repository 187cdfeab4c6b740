// The things outside the broker that the node knows of: schedules, MQTT devices and MQTT subscribers.
import { topicOfMqttFilter } from '../../../../proto/mqtt-names.ts';
import type { Schedule, Topic } from '../../../client/client.ts';
import type { PollCall } from '../../polls.ts';
import type { Screen } from '../../screen.ts';
import type { Lane } from './lanes.ts';

/** The known senders and MQTT subscribers of a lane's queue or topic. */
export interface Neighbours {
  readonly schedules: readonly Schedule[];
  /** The ids of the MQTT clients that published the topic's latest messages. */
  readonly devices: readonly string[];
  /** Whether the messages may also come from senders that are not listed. */
  readonly hasOthers: boolean;
  readonly listeners: Listeners;
}

/** The connected MQTT clients that receive from a topic, and the messages per second that go to them. */
interface Listeners {
  readonly count: number;
  readonly rate?: number;
}

/** The listeners, with the number of messages that each connection had got at the time `at`. */
type Sample = Listeners & { readonly counters: ReadonlyMap<string, number>; readonly at: number };

const noListeners = { count: 0 };
const everyMs = 5_000;
/** The number and the size of the messages that are read to find a topic's devices. */
const sampleMax = { messages: 30, bytes: 100_000 };

/** Reads the neighbours of a lane. A call that the user may not make, or that the node lacks, finds none. */
export function readNeighbours(screen: Screen, { name, group, topic, noun }: Lane): Neighbours {
  if (noun === 'queue') {
    const fetch = (call: PollCall) => screen.client.schedules.list({ limit: 200 }, call);
    const all = screen.read('flow schedules', fetch, { everyMs }).value?.schedules ?? [];
    const schedules = all.filter(({ queue }) => queue === name);
    // The schedules' counts are older than the queue's, so each may have sent a few more.
    const sent = schedules.reduce((sum, each) => sum + each.sent + Math.ceil(everyMs / (each.everyMs ?? everyMs)), 0);
    return { schedules, devices: [], hasOthers: sent === 0 || group!.counts.accepted > sent, listeners: noListeners };
  }
  const clients = topic ? readPublishers(screen, topic) : [];
  const devices = [...new Set(clients.filter((client) => client !== undefined))].sort();
  const hasOthers = devices.length === 0 || clients.includes(undefined);
  return { schedules: [], devices, hasOthers, listeners: topic ? readListeners(screen, topic) : noListeners };
}

/** Reads the MQTT client of each of the latest messages. It is undefined for a message that came another way. */
function readPublishers(screen: Screen, { name, kept, bytes, accepted }: Topic): (string | undefined)[] {
  const limit = Math.min(sampleMax.messages, Math.floor((sampleMax.bytes * kept) / bytes));
  if (!(limit > 0)) return [];
  const fetch = async (call: PollCall) =>
    (await screen.client.topics.read(name, { order: 'newest', limit }, call)).messages.map(({ client }) => client);
  const { value = [], error } = screen.read(`flow devices ${name}`, fetch, { everyMs, version: String(accepted) });
  return error === undefined ? value : [];
}

/** Reads a topic's MQTT subscribers. Their counters give the rate only if all of them read this topic alone. */
function readListeners(screen: Screen, { name }: Topic): Listeners {
  const query = { receives: `${name}/#`, connected: true, part: 'first', limit: 50 } as const;
  const fetch = async (call: PollCall) => {
    const { clients, total = 0 } = await screen.client.clients.list(query, call);
    const counters = new Map(clients.map((each) => [`${each.name} ${each.connectedAt}`, each.sent ?? 0]));
    const at = performance.now();
    const isOwn = clients.every(({ filters }) => filters.every(({ filter }) => topicOfMqttFilter(filter) === name));
    if (last === undefined || !isOwn || total === 0 || total > clients.length) return { count: total, counters, at };
    const sent = [...counters].reduce((sum, [id, count]) => sum + count - (last.counters.get(id) ?? count), 0);
    return { count: total, counters, at, rate: (1_000 * sent) / (at - last.at) };
  };
  const last: Sample | undefined = screen.read<Sample>(`flow listeners ${name}`, fetch, { everyMs }).value;
  return last ?? noListeners;
}
