// The table of the causes that lie in clients: MQTT devices, and refused programs of any protocol.
// `chasqui why`, `queue why` and `client info` use it.
//
// Each node reports the symptoms of its own clients. A client may use several nodes in turn, so the
// rules judge the sum of these reports.

import type { Right } from '../access-table.ts';
import { sumOf } from '../sum.ts';
import type { Advice, Command, Reason } from './cause-row.ts';
import type { Harm } from './effects.ts';
import { countWords } from './words.ts';

export type ClientCause =
  | 'device_logins_fail'
  | 'dropped_publishes'
  | 'subscriber_not_acking'
  | 'client_id_shared'
  | 'keep_alive_missed'
  | 'program_logins_fail'
  | 'permission_refused';

/** One problem of one client. It is plain data, because it travels between nodes. */
export interface ClientSymptom {
  readonly cause: ClientCause;
  readonly user: string;
  /** The client id. Empty if a refused client gave none. A program has a key that is never shown. */
  readonly client: string;
  /** The number of failed logins, dropped publishes, or other things that its row counts. */
  readonly count: number;
  /** The time since the latest of these. */
  readonly ageMs: number;
  /** A sentence about the latest of these. */
  readonly problem: string;
  readonly program?: RefusedProgram;
}

/** The facts about the latest refusal of a program. */
export interface RefusedProgram {
  readonly protocol: string;
  /** The queue, subscription or topic that the program has asked for, if that is known. */
  readonly target: { readonly kind: string; readonly name: string } | undefined;
  /** The missing permission, or `see` if the program has none at all. */
  readonly permission?: string;
  /** The limits of its refused token, if they are known. */
  readonly scope?: { readonly pattern: string; readonly rights: readonly Right[] } | undefined;
}

/** A cause that lies in clients. Only their user and admins see it. */
export interface ClientRow {
  readonly cause: ClientCause;
  readonly harm: Harm;
  /** The rule in words, for the reference page. It is Markdown. */
  readonly meaning: string;
  /** The rule. It returns the symptoms of one user that are trouble. Default: all of them. */
  find?(symptoms: readonly ClientSymptom[]): readonly ClientSymptom[];
  readonly title: string;
  /** Whether the row is about programs. They have no client id, so `problem` describes each. */
  readonly isOfPrograms?: true;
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
/** The number of attempts from which a program counts as refused. */
export const refusalsMin = 3;
export const missedKeepAlivesMin = 3;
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

/** Makes the rule that each client must reach a count on its own. */
const atLeast = (min: number) => (symptoms: readonly ClientSymptom[]) =>
  symptoms.filter(({ count }) => count >= min);

function tokenList({ clientUser, isOwn }: Reason['facts']): Command {
  return clientUser && !isOwn ? ['token', 'ls', '--user', `${clientUser}`] : ['token', 'ls'];
}

function accessCheck({ clientUser, permission, name }: Reason['facts']): Command {
  if (name === undefined) {
    return clientUser ? ['grant', 'ls', `${clientUser}`] : ['grant', 'ls'];
  }
  return ['access', 'explain', `${clientUser}`, `${permission}`, `${name}`];
}

export const clientRows: readonly ClientRow[] = [
  {
    cause: 'device_logins_fail',
    harm: 'failed',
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
    harm: 'lost',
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
    harm: 'late',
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
    harm: 'failed',
    meaning: `Live connections with one client id replaced each other ${takeoversMin} times in a row.`,
    find: atLeast(takeoversMin),
    title: 'Devices share a client id',
    counted: 'Takeovers',
    advise: (facts) => ({ look: clientInfo(facts), text: 'Give each device its own id.' }),
  },
  {
    cause: 'keep_alive_missed',
    harm: 'failed',
    meaning: `A node has closed ${missedKeepAlivesMin} connections of one MQTT client because it [was silent for too long](mqtt.md#devices-in-trouble).`,
    find: atLeast(missedKeepAlivesMin),
    title: 'Devices miss their keep-alive',
    counted: 'Missed keep-alives',
    advise: (facts) => ({
      look: clientInfo(facts),
      text: 'Check the network of the devices, and that no long task blocks their pings. Or raise their keep-alive.',
    }),
  },
  {
    cause: 'program_logins_fail',
    harm: 'failed',
    meaning: `The password or a token of a user [was refused](access.md#refused-programs) ${refusalsMin} times over REST, the SDK's socket or SQS.`,
    find: atLeast(refusalsMin),
    title: 'Programs cannot log in',
    isOfPrograms: true,
    counted: 'Attempts',
    advise: (facts) => ({
      look: tokenList(facts),
      text: 'Give each program the right password or a new token (chasqui token create), or stop it.',
    }),
  },
  {
    cause: 'permission_refused',
    harm: 'lost',
    meaning: `A program [was refused](access.md#refused-programs) ${refusalsMin} times because it may not send or receive.`,
    find: atLeast(refusalsMin),
    title: 'Programs lack a permission',
    isOfPrograms: true,
    counted: 'Attempts',
    advise: (facts) => ({
      look: accessCheck(facts),
      text: 'The owner or an admin grants it (chasqui grant add). If only a token lacks it, create a new token. Or stop the program.',
    }),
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

/** Sorts symptoms so that each user's first comes before any user's second. */
export function usersInTurn(symptoms: readonly ClientSymptom[]): ClientSymptom[] {
  return groupedBy(symptoms, 'user')
    .flatMap((ofUser) => ofUser.map((symptom, turn) => ({ symptom, turn })))
    .sort((a, b) => a.turn - b.turn)
    .map(({ symptom }) => symptom);
}

function sumByClient(symptoms: readonly ClientSymptom[]): ClientSymptom[] {
  return groupedBy(symptoms, 'client').map((same) => ({ ...same[0]!, count: totalOf(same) }));
}

/** The facts that every row has, for the reference page. */
export const clientFactsText = `Their facts are the numbers \`clients\` and \`count\`, one \`client\` with its \`clientUser\`, and \`user\` if all clients share it. A program has no \`client\`. It has its \`protocol\`, the \`permission\` and the \`kind\` and \`name\` that it asked for if they are known, and \`isOwn\` if it is yours. A node reports at most ${symptomsMax} clients per cause.`;

/** The facts of a finding, for the user `reader`. */
export function clientFacts({ row, symptoms }: ClientFinding, reader: string): Reason['facts'] {
  const first = row.isOfPrograms ? namedPrograms(symptoms)[0]! : symptoms[0]!;
  const { user, client } = first;
  const hasOneUser = symptoms.every((symptom) => symptom.user === user);

  return {
    ...(hasOneUser && { user }),
    clients: symptoms.length,
    count: totalOf(symptoms),
    ...(row.isOfPrograms ? programFacts(first, reader) : { client }),
    clientUser: user,
  };
}

function programFacts({ user, program }: ClientSymptom, reader: string): Reason['facts'] {
  return {
    ...(program && { protocol: program.protocol }),
    ...(program?.permission && { permission: program.permission }),
    ...program?.target,
    ...(user === reader && { isOwn: 1 }),
  };
}

/** The programs that the details name. Their order does not follow the latest attempt. */
function namedPrograms(symptoms: readonly ClientSymptom[]): ClientSymptom[] {
  const sorted = symptoms.toSorted((a, b) => (a.problem < b.problem ? -1 : 1));
  return usersInTurn(sorted).slice(0, namedMax);
}

/** Counts the symptoms of a finding, and describes the latest. */
export function clientSentence({ row, symptoms }: ClientFinding): string {
  return `${row.counted}: ${countWords(totalOf(symptoms))}. ${symptoms[0]!.problem}`;
}

/** The lines below a cause's title. */
export function clientDetails(finding: ClientFinding): string[] {
  const lines = finding.row.isOfPrograms ? programLines(finding) : deviceLines(finding);
  const isCut = finding.symptoms.length >= symptomsMax;
  return isCut ? [...lines, 'More clients may be affected.'] : lines;
}

/** Describes programs, one in each line. */
function programLines({ row, symptoms }: ClientFinding): string[] {
  const lines = namedPrograms(symptoms).map(
    ({ problem, count }) => `${problem} ${row.counted}: ${countWords(count)}.`,
  );

  if (symptoms.length > namedMax) {
    lines.push(`Further programs: ${countWords(symptoms.length - namedMax)}.`);
  }
  return lines;
}

/** Describes devices, those of one user in each line. */
function deviceLines({ row, symptoms: all }: ClientFinding): string[] {
  const ofUsers = groupedBy(all, 'user').sort(
    (a, b) => b.length - a.length || (a[0]!.user < b[0]!.user ? -1 : 1),
  );
  const lines = ofUsers
    .slice(0, namedMax)
    .map((symptoms) => `${clientsText(symptoms)} ${clientSentence({ row, symptoms })}`);

  if (ofUsers.length > namedMax) {
    lines.push(`Further users: ${countWords(ofUsers.length - namedMax)}.`);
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
