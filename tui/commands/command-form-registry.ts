import { drain } from './cluster/drain.ts';
import { settings } from './cluster/settings.ts';
import { lead } from './cluster/transfer-leadership.ts';
import type { AnyCommand } from './command.ts';
import { CommandForm } from './command-form.ts';
import * as context from './contexts/context-commands.ts';
import { type VerifiedBroker, verifyBrokerAddress } from './contexts/verify-broker-address.ts';
import * as cause from './diagnosis/act-on-cause-commands.ts';
import { explain } from './explain/route-explain-command.ts';
import * as grant from './grant/grant-commands.ts';
import { postpone } from './groups/postpone.ts';
import {
  deleteMessages,
  pause,
  publishTimeName,
  purge,
  resume,
} from './groups/purge-pause-delete-commands.ts';
import { redrive, retry } from './groups/redrive.ts';
import { messageValues, resend } from './groups/resend.ts';
import { listedByName } from './groups/search-term-warnings.ts';
import { ack, extend, nack, reject, release } from './groups/settle-commands.ts';
import { takeBack } from './groups/take-back.ts';
import * as client from './mqtt/client-commands.ts';
import { parseDuration } from './parse/duration.ts';
import { cancel, find } from './queues/job-commands.ts';
import { move } from './queues/move.ts';
import { queueKind, send } from './queues/queue-commands.ts';
import { create, rm, update } from './resource-commands.ts';
import * as schedule from './schedules/schedule-commands.ts';
import { type LoggedIn, login, logout, register } from './session/register-and-login-commands.ts';
import * as sub from './subscriptions/subscription-commands.ts';
import * as token from './token/token-commands.ts';
import * as topic from './topics/topic-commands.ts';
import * as user from './users/user-commands.ts';

// These read and write the values of single commands, for the screen's forms.
export {
  type LoggedIn,
  listedByName,
  messageValues,
  parseDuration,
  publishTimeName,
  type VerifiedBroker,
  verifyBrokerAddress,
};

/**
 * Wraps CLI commands for the terminal UI, keyed by their full name. `prefix` is its start, such as
 * `'queue '`.
 */
function formsOf<Prefix extends string, Name extends string>(
  prefix: Prefix,
  commands: Record<Name, AnyCommand>,
) {
  const entries = Object.entries<AnyCommand>(commands).map(([name, command]) => [
    prefix + name,
    new CommandForm(command),
  ]);
  return Object.fromEntries(entries) as Record<`${Prefix}${Name}`, CommandForm>;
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
export const commandForms = {
  ...formsOf('queue ', {
    ...commandsOf(queueKind, { create, ...ofGroups }),
    send,
    move,
    find,
    cancel,
  }),
  ...formsOf('sub ', {
    ...commandsOf(sub.subscriptionKind, ofGroups),
    create: sub.create,
    seek: sub.seek,
  }),
  ...formsOf('topic ', commandsOf(topic.topicKind, { create, update, rm })),
  ...formsOf('topic ', { purge: topic.purge, publish: topic.publish, clear: topic.clear }),
  ...formsOf('schedule ', { create: schedule.create, update: schedule.update, rm: schedule.rm }),
  ...formsOf('schedule ', { pause: schedule.pause, resume: schedule.resume, run: schedule.run }),
  ...formsOf('cause ', cause),
  ...formsOf('route ', { explain }),
  ...formsOf('client ', { disconnect: client.disconnect, rm: client.rm, prune: client.prune }),
  ...formsOf('user ', user),
  ...formsOf('grant ', { add: grant.add, rm: grant.rm }),
  ...formsOf('access ', { explain: grant.explain }),
  ...formsOf('token ', { create: token.create, rm: token.rm }),
  ...formsOf('context ', context),
  ...formsOf('cluster ', { drain, lead, settings }),
  ...formsOf('', { login, logout, register }),
};

export type CommandFormName = keyof typeof commandForms;
