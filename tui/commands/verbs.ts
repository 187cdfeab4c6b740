import { drain } from './cluster/drain.ts';
import { lead } from './cluster/lead.ts';
import { settings } from './cluster/settings.ts';
import type { AnyCommand } from './command.ts';
import * as context from './contexts/context-commands.ts';
import { type FoundBroker, findBroker } from './contexts/find-broker.ts';
import * as cause from './diagnosis/cause-commands.ts';
import { explain } from './explain/explain.ts';
import * as grant from './grant/grant-commands.ts';
import { listedByName } from './groups/idle-terms.ts';
import { deleteMessages, pause, publishTimeName, purge, resume } from './groups/manage-commands.ts';
import { postpone } from './groups/postpone.ts';
import { redrive, retry } from './groups/redrive.ts';
import { messageValues, resend } from './groups/resend.ts';
import { ack, extend, nack, reject, release } from './groups/settle-commands.ts';
import { takeBack } from './groups/take-back.ts';
import * as client from './mqtt/client-commands.ts';
import { parseDuration } from './parse/duration.ts';
import { cancel, find } from './queues/job-commands.ts';
import { move } from './queues/move.ts';
import { queueKind, send } from './queues/queue-commands.ts';
import { create, rm, update } from './resource-commands.ts';
import * as schedule from './schedules/schedule-commands.ts';
import { type LoggedIn, login, logout, register } from './session/session-commands.ts';
import * as sub from './subscriptions/sub-commands.ts';
import * as token from './token/token-commands.ts';
import { previewDeletion } from './topics/deletion-plan.ts';
import * as topic from './topics/topic-commands.ts';
import * as user from './users/user-commands.ts';
import { Verb } from './verb.ts';

// These read and write the values of single verbs, for the screen's forms.
export {
  type FoundBroker,
  findBroker,
  type LoggedIn,
  listedByName,
  messageValues,
  parseDuration,
  previewDeletion,
  publishTimeName,
};

/**
 * Wraps CLI commands for the terminal UI, keyed by their full name. `prefix` is its start, such as
 * `'queue '`.
 */
function verbsOf<Prefix extends string, Name extends string>(
  prefix: Prefix,
  commands: Record<Name, AnyCommand>,
) {
  const entries = Object.entries<AnyCommand>(commands).map(([name, command]) => [
    prefix + name,
    new Verb(command),
  ]);
  return Object.fromEntries(entries) as Record<`${Prefix}${Name}`, Verb>;
}

function commandsOf<Kind, Name extends string>(
  kind: Kind,
  shared: Record<Name, (kind: NoInfer<Kind>) => AnyCommand>,
) {
  const entries = (Object.keys(shared) as Name[]).map((name) => [name, shared[name](kind)]);
  return Object.fromEntries(entries) as Record<Name, AnyCommand>;
}

const settling = { ack, nack, reject, extend, release, 'take-back': takeBack };
const ofGroups = {
  update,
  rm,
  purge,
  pause,
  resume,
  delete: deleteMessages,
  redrive,
  retry,
  postpone,
  resend,
  ...settling,
};

/** The commands that the screen can run, by name. */
export const verbs = {
  ...verbsOf('queue ', {
    ...commandsOf(queueKind, { create, ...ofGroups }),
    send,
    move,
    find,
    cancel,
  }),
  ...verbsOf('sub ', {
    ...commandsOf(sub.subscriptionKind, ofGroups),
    create: sub.create,
    seek: sub.seek,
  }),
  ...verbsOf('topic ', commandsOf(topic.topicKind, { create, update, rm })),
  ...verbsOf('topic ', { purge: topic.purge, publish: topic.publish, clear: topic.clear }),
  ...verbsOf('schedule ', { create: schedule.create, update: schedule.update, rm: schedule.rm }),
  ...verbsOf('schedule ', { pause: schedule.pause, resume: schedule.resume, run: schedule.run }),
  ...verbsOf('cause ', cause),
  ...verbsOf('route ', { explain }),
  ...verbsOf('client ', { disconnect: client.disconnect, rm: client.rm, prune: client.prune }),
  ...verbsOf('user ', user),
  ...verbsOf('grant ', { add: grant.add, rm: grant.rm }),
  ...verbsOf('access ', { explain: grant.explain }),
  ...verbsOf('token ', { create: token.create, rm: token.rm }),
  ...verbsOf('context ', context),
  ...verbsOf('cluster ', { drain, lead, settings }),
  ...verbsOf('', { login, logout, register }),
};

export type VerbName = keyof typeof verbs;
