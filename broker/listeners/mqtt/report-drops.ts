// Notifies the node's `DeviceProblemTracker` about the publishes that it drops.

import { limits } from '../../../proto/limits.ts';
import type { RefusalReason } from '../../../proto/shared/diagnosis/client-advice.ts';
import { asClause, oneSentence } from '../../../proto/shared/diagnosis/client-causes.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { ClientState } from './client-state-types.ts';
import type { MqttError, ReasonName } from './packets/packet.ts';

const dropReasons: Partial<Record<ReasonName, RefusalReason>> = {
  topicNameInvalid: 'address',
  quotaExceeded: 'limit',
};

/**
 * A symptom keeps only the start of its sentence, so a long name must leave space for the reason.
 */
const shownLengthMax = 100;

export function recordDrop(client: ClientState, topic: string, error: MqttError): void {
  const { id, actor, context, counts } = client;
  const { sessions, mqttTopics } = context.router;
  counts.recordDrop('refused', `A message to ${topic} was refused: ${error.message}`);

  const shown = topic.length > shownLengthMax ? `${topic.slice(0, shownLengthMax)}…` : topic;
  const mayPublish = () => mqttTopics.mayPublish(actor, topic);
  const lacksPermission =
    error.reason === 'notAuthorized' && topic.length <= limits.addressBytesMax && !mayPublish();
  if (!lacksPermission) {
    const [reason, problem] = describeDrop(shown, error);
    sessions.devices.recordDrop(actor.user, id, problem, { address: topic, reason });
    return;
  }

  const isGranted = actor.token && mqttTopics.mayUserPublish(actor, topic);
  const holder = isGranted ? `Its token ${actor.token!.name}` : 'It';
  const problem = `${holder} lacks the publish permission on ${shown}.`;
  const facts = { address: topic, reason: 'permission', isGranted } as const;
  sessions.devices.recordDrop(actor.user, id, problem, facts, mayPublish);
}

/** The reason and the sentence for a drop that no permission would prevent. */
function describeDrop(topic: string, error: MqttError): [RefusalReason, string] {
  const code = error.cause instanceof BrokerError ? error.cause.code : undefined;
  if (code === 'payload_too_large') {
    const mebibytes = limits.payloadBytesMax / 2 ** 20;
    return ['size', `A payload for ${topic} is over the limit of ${mebibytes} MiB.`];
  }
  if (code === 'invalid_address') {
    return ['address', `The topic name ${topic} is not valid.`];
  }

  const problem = `The broker refuses ${topic}, because ${asClause(oneSentence(error.message))}`;
  return [dropReasons[error.reason] ?? 'other', problem];
}
