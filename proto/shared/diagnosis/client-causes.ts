// The table of the causes that lie in clients: MQTT devices, and refused programs of any protocol.
// `chasqui why`, `queue why` and `client info` use it.
//
// Each node reports the symptoms of its own clients. A client may use several nodes in turn, so the
// rules judge the sum of these reports.

import type { Permission } from '../../access-table.ts';
import { sumOf } from '../sum.ts';
import type { Advice, AdvisedCommand, Reason } from './cause-definition.ts';
import type { HarmClass } from './cause-harm-ranking.ts';
import { deviceAdvice, permissionAdvice, type RefusalReason } from './client-advice.ts';
import { formatCount, instantOf } from './format-text.ts';

export type ClientCause =
  | 'device_logins_fail'
  | 'dropped_publishes'
  | 'subscriber_not_acking'
  | 'client_id_shared'
  | 'keep_alive_missed'
  | 'program_logins_fail'
  | 'permission_refused';

/** One problem of one client. It is plain data, because it travels between nodes. */
export interface ClientSymptom extends RefusalFacts {
  readonly cause: ClientCause;
  readonly user: string;
  /**
   * The client id. Empty if a refused client gave none. A program has a key that is never shown.
   */
  readonly client: string;
  /** The number of failed logins, dropped publishes, or other things that its row counts. */
  readonly count: number;
  /** The time since the latest of these. */
  readonly ageMs: number;
  /** The time of the first of these, in ms since 1970. */
  readonly since?: number | undefined;
  /** One sentence about the latest of these. */
  readonly problem: string;
}

/** The facts about a client's latest refusal. */
export interface RefusalFacts {
  readonly program?: RefusedProgram;
  /** The MQTT topic name or filter. */
  readonly address?: string;
  readonly reason?: RefusalReason;
  /** The user has the missing permission, but the client's token does not. */
  readonly isGranted?: boolean | undefined;
}

/** The facts about the latest refusal of a program. */
export interface RefusedProgram {
  /** Removed for a reader who only owns the target. */
  readonly protocol?: string;
  /** The queue, subscription or topic that the program has asked for, if that is known. */
  readonly target: { readonly kind: string; readonly name: string } | undefined;
  /** The missing permission, or `see` if the program has none at all. */
  readonly permission?: string;
  /** The limits of its refused token, if they are known. */
  readonly scope?: { readonly pattern: string; readonly rights: readonly Permission[] } | undefined;
}

/** A cause that lies in clients. Only their user and admins see all of it. */
export interface ClientCauseRow {
  readonly cause: ClientCause;
  readonly harm: HarmClass;
  /** The rule in words, for the reference page. It is Markdown. */
  readonly meaning: string;
  /** The rule. It returns the symptoms of one user that are trouble. Default: all of them. */
  find?(symptoms: readonly ClientSymptom[]): readonly ClientSymptom[];
  readonly title: string;
  /**
   * Says what has happened to a device, after its name. A row about programs has none: they have no
   * client id, so `problem` names each.
   */
  happened?(count: number): string;
  advise(facts: Reason['facts']): Advice;
}

/** A row with the clients to which it applies, the latest symptom first. */
export interface ClientFinding {
  readonly row: ClientCauseRow;
  readonly symptoms: readonly ClientSymptom[];
}

const failedLoginsMin = 3;
/** The number of attempts from which a program counts as refused. */
export const refusalsMin = 3;
export const missedKeepAlivesMin = 3;
/** The number of takeovers in a row from which a client id counts as shared. */
export const takeoversMin = 5;
/** The least time for which a subscriber may ack nothing. */
export const ackSilenceMinMs = 60_000;
/** The most symptoms of one cause that a node reports. */
export const symptomsMax = 500;
/** The most clients that the details name. */
const namedMax = 3;

const totalOf = (symptoms: readonly ClientSymptom[]): number =>
  sumOf(symptoms, ({ count }) => count);

const counted = (count: number, noun: string): string =>
  `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`;
const times = (count: number): string => (count === 1 ? 'once' : counted(count, 'time'));

function clientList({ clientUser }: Reason['facts']): AdvisedCommand {
  return clientUser ? ['client', 'ls', '--user', `${clientUser}`] : ['client', 'ls'];
}

function clientInfo({ client, clientUser }: Reason['facts']): AdvisedCommand {
  return clientUser ? ['client', 'info', `${client}`, '--user', `${clientUser}`] : clientList({});
}

/** Makes the rule that each client must reach a count on its own. */
const atLeast = (min: number) => (symptoms: readonly ClientSymptom[]) =>
  symptoms.filter(({ count }) => count >= min);

function tokenList({ clientUser, isOwn }: Reason['facts']): AdvisedCommand {
  return clientUser && !isOwn ? ['token', 'ls', '--user', `${clientUser}`] : ['token', 'ls'];
}

function accessCheck({ clientUser, permission, name }: Reason['facts']): AdvisedCommand {
  if (name === undefined) {
    return clientUser ? ['grant', 'ls', `${clientUser}`] : ['grant', 'ls'];
  }
  return ['access', 'explain', `${clientUser}`, `${permission}`, `${name}`];
}

export const clientRows: readonly ClientCauseRow[] = [
  {
    cause: 'device_logins_fail',
    harm: 'failed',
    meaning: `The [known devices](../mqtt.md#devices-in-trouble) of a user were refused ${failedLoginsMin} times, and have not logged in since.`,
    // The clients count together, because many devices take a new id for each attempt.
    find: (symptoms) => (totalOf(symptoms) >= failedLoginsMin ? symptoms : []),
    title: 'Devices cannot log in',
    happened: (count) => `failed to log in ${times(count)}`,
    advise: (facts) => ({
      look: clientList(facts),
      ...deviceAdvice({ reason: 'credentials', ...facts }),
    }),
  },
  {
    cause: 'dropped_publishes',
    harm: 'lost',
    meaning: 'A node has [refused a publish](../mqtt.md#when-a-message-cannot-be-published).',
    title: 'Dropped MQTT publishes',
    happened: (count) => `lost ${counted(count, 'message')}`,
    advise: (facts) => ({
      look: clientList(facts),
      ...(facts.permission && { alsoLook: ['grant', 'ls', `${facts.clientUser}`] }),
      ...deviceAdvice(facts),
    }),
  },
  {
    cause: 'subscriber_not_acking',
    harm: 'late',
    meaning: `A connected subscriber has unacknowledged messages, and has acked none for ${ackSilenceMinMs / 1000} s and for twice its previous wait.`,
    title: 'MQTT subscribers do not ack',
    happened: (count) => `has not acked ${counted(count, 'message')}`,
    advise: (facts) => ({
      look: clientInfo(facts),
      text: 'Restart the device, and check that its message handler returns and acks.',
    }),
  },
  {
    cause: 'client_id_shared',
    harm: 'failed',
    meaning: `Live connections with one client id replaced each other ${takeoversMin} times in a row.`,
    find: atLeast(takeoversMin),
    title: 'Devices share a client id',
    happened: (count) => `was disconnected ${times(count)}`,
    advise: (facts) => ({ look: clientInfo(facts), text: 'Give each device its own client id.' }),
  },
  {
    cause: 'keep_alive_missed',
    harm: 'failed',
    meaning: `A node has closed ${missedKeepAlivesMin} connections of one MQTT client because it [was silent for too long](../mqtt.md#devices-in-trouble).`,
    find: atLeast(missedKeepAlivesMin),
    title: 'Devices miss their keep-alive',
    happened: (count) => `timed out ${times(count)}`,
    advise: (facts) => ({
      look: clientInfo(facts),
      text: "Check the device's network and whether a long task blocks its pings, or raise its keep-alive.",
    }),
  },
  {
    cause: 'program_logins_fail',
    harm: 'failed',
    meaning: `The password or a token of a user [was refused](../access.md#find-a-refused-program) ${refusalsMin} times over REST, the SDK's socket or SQS.`,
    find: atLeast(refusalsMin),
    title: 'Programs cannot log in',
    advise: (facts) => ({
      look: tokenList(facts),
      text: 'Give the program the right password or a new token, or stop it.',
    }),
  },
  {
    cause: 'permission_refused',
    harm: 'lost',
    meaning: `A program [was refused](../access.md#find-a-refused-program) ${refusalsMin} times because it may not send or receive.`,
    find: atLeast(refusalsMin),
    title: 'Programs lack a permission',
    advise: (facts) => ({ look: accessCheck(facts), ...permissionAdvice(facts) }),
  },
];

export const clientRowOf = (cause: string): ClientCauseRow | undefined =>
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
export function interleaveByUser(symptoms: readonly ClientSymptom[]): ClientSymptom[] {
  return groupedBy(symptoms, 'user')
    .flatMap((ofUser) => ofUser.map((symptom, round) => ({ symptom, round })))
    .sort((a, b) => a.round - b.round)
    .map(({ symptom }) => symptom);
}

/** Adds up the symptoms of each client of one user. */
export function sumByClient(symptoms: readonly ClientSymptom[]): ClientSymptom[] {
  return groupedBy(symptoms, 'client').map((same) => ({
    ...same[0]!,
    count: totalOf(same),
    since: startOf(same),
  }));
}

function startOf(symptoms: readonly ClientSymptom[]): number | undefined {
  const starts = symptoms.flatMap(({ since }) => since ?? []);
  return starts.length === 0 ? undefined : Math.min(...starts);
}

/** The facts that every row has, for the reference page. */
export const clientFactsText = [
  `A node reports at most ${symptomsMax} clients per cause. The facts \`clients\` and \`count\` are totals, \`since\` is the start, and \`user\` is set if all clients share it. The other facts describe the first client in \`details\`, as far as they are known:`,
  '',
  '- `clientUser` is its user, and `isOwn` is set if that is you.',
  "- `permission` is the missing permission. `isGranted` means that the user has it, but the token does not. If you may grant it, `grantRights` lists it together with the grant's present permissions.",
  '- A device has its `client` id and the MQTT `address`. The `reason` of a refusal is `credentials`, `permission`, `size`, `address`, `limit` or `other`.',
  '- A program has its `protocol`, and the `kind` and `name` that it asked for.',
].join('\n');

/** The facts of a finding, for the user `reader`. */
export function clientFacts(finding: ClientFinding, reader: string): Reason['facts'] {
  const { row, symptoms } = finding;
  const { user, client, program, address, reason, isGranted } = namedClients(finding)[0]!;
  const hasOneUser = symptoms.every((symptom) => symptom.user === user);
  const since = startOf(symptoms);
  const isDevice = row.happened !== undefined || program?.protocol === 'MQTT';
  const permission = reason === 'permission' ? 'publish' : program?.permission;

  return {
    ...(hasOneUser && { user }),
    clients: symptoms.length,
    count: totalOf(symptoms),
    ...(since !== undefined && { since: instantOf(since) }),
    clientUser: user,
    ...(user === reader && { isOwn: 1 }),
    ...(isDevice && { client }),
    ...(address && { address }),
    ...(reason && { reason }),
    ...(program?.protocol && { protocol: program.protocol }),
    ...program?.target,
    ...(permission && { permission }),
    ...(isGranted && { isGranted: 1 }),
  };
}

const byProblem = (a: ClientSymptom, b: ClientSymptom): number => (a.problem < b.problem ? -1 : 1);

const oldestFirst = (a: ClientSymptom, b: ClientSymptom): number =>
  (a.since ?? 0) - (b.since ?? 0) || (`${a.user}/${a.client}` < `${b.user}/${b.client}` ? -1 : 1);

/** The clients that the details name. Their order does not follow the latest attempt. */
function namedClients({ row, symptoms }: ClientFinding): ClientSymptom[] {
  const sorted = symptoms.toSorted(row.happened ? oldestFirst : byProblem);
  return interleaveByUser(sorted).slice(0, namedMax);
}

/** One sentence that names a client, and says what has happened to it. */
function clientSentence(row: ClientCauseRow, symptom: ClientSymptom): string {
  const { user, client, count, problem } = symptom;
  if (row.happened === undefined) {
    return `${problem.replace(/\.$/, '')} (${counted(count, 'attempt')}).`;
  }

  const device = client ? `Device ${client}` : 'A device without a client id';
  return `${device} of user ${user} ${row.happened(count)}: ${asClause(problem)}`;
}

/** Starts a sentence with a small letter, unless its first word is an abbreviation. */
export const asClause = (sentence: string): string =>
  sentence.replace(/^[A-Z](?![A-Z])/, (letter) => letter.toLowerCase());

/** Joins the sentences of an error, for the `problem` of a symptom. */
export const oneSentence = (text: string): string =>
  text
    .split(/\. (?=[A-Z])/)
    .map((part, index) => (index === 0 ? part : asClause(part)))
    .join('; ');

/** The lines below a cause's title: one for each of the first clients. */
export function clientDetails(finding: ClientFinding): string[] {
  const { row, symptoms } = finding;
  const lines = namedClients(finding).map((symptom) => clientSentence(row, symptom));

  const others = symptoms.length - lines.length;
  if (others > 0) {
    const clients = counted(others, row.happened ? 'more device' : 'more program');
    const least = symptoms.length >= symptomsMax ? 'at least ' : '';
    lines.push(`This also affects ${least}${clients}.`);
  }
  return lines;
}

/** The summary and the start of an incident that lies in clients, as far as they are known. */
export function clientIncidentFields({ address, name, since }: Reason['facts']) {
  const target = address ?? name;
  return { ...(target && { summary: `${target}` }), ...(since && { since: `${since}` }) };
}

/** Names the devices of a cause: `lamp`, or `lamp and 2 more`. Undefined if it names none. */
export function devicesText({ client, clients }: Reason['facts']): string | undefined {
  if (client === undefined) {
    return undefined;
  }

  const first = `${client || '(no id)'}`;
  return Number(clients) > 1 ? `${first} and ${formatCount(Number(clients) - 1)} more` : first;
}
