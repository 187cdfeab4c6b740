// The table of the causes that lie in MQTT clients. `chasqui why` and `client info` both use it.
//
// Each node reports the symptoms of its own clients. A device may use several nodes in turn, so the
// rules judge the sum of these reports.

import { sumOf } from '../sum.ts';
import type { Advice, Command, Reason } from './cause-row.ts';
import { countWords } from './words.ts';

export type ClientCause =
  | 'device_logins_fail'
  | 'dropped_publishes'
  | 'subscriber_not_acking'
  | 'client_id_shared';

/** One problem of one MQTT client. It is plain data, because it travels between nodes. */
export interface ClientSymptom {
  readonly cause: ClientCause;
  readonly user: string;
  /** The client id. Empty if a refused client gave none. */
  readonly client: string;
  /** The number of failed logins, dropped publishes, unacknowledged messages or takeovers. */
  readonly count: number;
  /** The time since the latest of these. */
  readonly ageMs: number;
  /** A sentence about the latest of these. */
  readonly problem: string;
}

/** A cause that lies in MQTT clients. Only their user and admins see it. */
export interface ClientRow {
  readonly cause: ClientCause;
  /** The rule in words, for the reference page. It is Markdown. */
  readonly meaning: string;
  /** The rule. It returns the symptoms of one user that are trouble. Default: all of them. */
  find?(symptoms: readonly ClientSymptom[]): readonly ClientSymptom[];
  readonly title: string;
  /** The name of the things that a symptom counts. */
  readonly counted: string;
  advise(facts: Reason['facts']): Advice;
}

/** A row with the clients to which it applies, the latest symptom first. */
export interface ClientFinding {
  readonly row: ClientRow;
  readonly symptoms: readonly ClientSymptom[];
}

const failedLoginsMin = 3;
/** The number of takeovers in a row from which a client id counts as shared. */
export const takeoversMin = 5;
/** The least time for which a subscriber may ack nothing. */
export const ackPatienceMs = 60_000;
/** The most symptoms of one cause that a node reports. */
export const symptomsMax = 500;
/** The most users, and the most clients of each, that the details name. */
const namedMax = 3;

const totalOf = (symptoms: readonly ClientSymptom[]): number =>
  sumOf(symptoms, ({ count }) => count);

function clientList({ clientUser }: Reason['facts']): Command {
  return clientUser ? ['client', 'ls', '--user', `${clientUser}`] : ['client', 'ls'];
}

function clientInfo({ client, clientUser }: Reason['facts']): Command {
  return clientUser ? ['client', 'info', `${client}`, '--user', `${clientUser}`] : clientList({});
}

export const clientRows: readonly ClientRow[] = [
  {
    cause: 'device_logins_fail',
    meaning: `The [known devices](mqtt.md#devices-in-trouble) of a user were refused ${failedLoginsMin} times, and have not logged in since.`,
    // The clients count together, because many devices take a new id for each attempt.
    find: (symptoms) => (totalOf(symptoms) >= failedLoginsMin ? symptoms : []),
    title: 'Devices cannot log in',
    counted: 'Failed logins',
    advise: (facts) => ({
      look: clientList(facts),
      text: 'Give the devices valid credentials and permissions, or turn off the retired ones.',
    }),
  },
  {
    cause: 'dropped_publishes',
    meaning: 'A node has [refused a publish](mqtt.md#when-a-message-cannot-be-published).',
    title: 'Dropped MQTT publishes',
    counted: 'Dropped MQTT publishes',
    advise: (facts) => ({
      look: clientList(facts),
      ...(facts.clientUser && { alsoLook: ['grant', 'ls', `${facts.clientUser}`] }),
      text: 'Grant the permission, or correct the topic or the message. The devices may not notice the loss.',
    }),
  },
  {
    cause: 'subscriber_not_acking',
    meaning: `A connected subscriber has unacknowledged messages, and has acked none for ${ackPatienceMs / 1000} s and for twice its previous wait.`,
    title: 'MQTT subscribers do not ack',
    counted: 'Unacknowledged messages',
    advise: (facts) => ({
      look: clientInfo(facts),
      text: 'Restart the subscriber, and check that its message handler returns and acks.',
    }),
  },
  {
    cause: 'client_id_shared',
    meaning: `Live connections with one client id replaced each other ${takeoversMin} times in a row.`,
    find: (symptoms) => symptoms.filter(({ count }) => count >= takeoversMin),
    title: 'Devices share a client id',
    counted: 'Takeovers',
    advise: (facts) => ({ look: clientInfo(facts), text: 'Give each device its own id.' }),
  },
];

export const clientRowOf = (cause: string): ClientRow | undefined =>
  clientRows.find((row) => row.cause === cause);

/** Judges the symptoms that one or more nodes have reported. */
export function findClientCauses(reported: readonly ClientSymptom[]): ClientFinding[] {
  const latestFirst = reported.toSorted((a, b) => a.ageMs - b.ageMs);

  return clientRows.flatMap((row) => {
    const own = latestFirst.filter(({ cause }) => cause === row.cause);
    const ofUsers = groupedBy(own, 'user').map(sumByClient);
    const symptoms = ofUsers.flatMap((ofUser) => row.find?.(ofUser) ?? ofUser);
    return symptoms.length > 0 ? [{ row, symptoms }] : [];
  });
}

function groupedBy(symptoms: readonly ClientSymptom[], field: 'user' | 'client') {
  return [...Map.groupBy(symptoms, (symptom) => symptom[field]).values()];
}

function sumByClient(symptoms: readonly ClientSymptom[]): ClientSymptom[] {
  return groupedBy(symptoms, 'client').map((same) => ({ ...same[0]!, count: totalOf(same) }));
}

/** The facts that every row has, for the reference page. */
export const clientFactsText = `Their facts are the numbers \`clients\` and \`count\`, one \`client\` with its \`clientUser\`, and \`user\` if all clients share it. A node reports at most ${symptomsMax} clients per cause.`;

export function clientFacts({ symptoms }: ClientFinding): Reason['facts'] {
  const { user, client } = symptoms[0]!;
  const hasOneUser = symptoms.every((symptom) => symptom.user === user);

  return {
    ...(hasOneUser && { user }),
    clients: symptoms.length,
    count: totalOf(symptoms),
    client,
    clientUser: user,
  };
}

/** Counts the symptoms of a finding, and describes the latest. */
export function clientSentence({ row, symptoms }: ClientFinding): string {
  return `${row.counted}: ${countWords(totalOf(symptoms))}. ${symptoms[0]!.problem}`;
}

/** The lines below a cause's title: one for each user. */
export function clientDetails({ row, symptoms: all }: ClientFinding): string[] {
  const ofUsers = groupedBy(all, 'user').sort(
    (a, b) => b.length - a.length || (a[0]!.user < b[0]!.user ? -1 : 1),
  );
  const lines = ofUsers
    .slice(0, namedMax)
    .map((symptoms) => `${clientsText(symptoms)} ${clientSentence({ row, symptoms })}`);

  if (ofUsers.length > namedMax) {
    lines.push(`Further users: ${countWords(ofUsers.length - namedMax)}.`);
  }
  if (all.length >= symptomsMax) {
    lines.push('More clients may be affected.');
  }
  return lines;
}

/** Names the clients of one user. */
function clientsText(symptoms: readonly ClientSymptom[]): string {
  const { user } = symptoms[0]!;
  const ids = symptoms.map(({ client }) => client || '(no id)').sort();
  if (ids.length === 1) {
    return `Client ${ids[0]} of ${user}.`;
  }

  const named = ids.slice(0, namedMax).join(', ');
  const rest = ids.length > namedMax ? ' and others' : '';
  return `${countWords(ids.length)} clients of ${user}: ${named}${rest}.`;
}
