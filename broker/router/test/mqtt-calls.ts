import { limits } from '../../../proto/limits.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { RuntimeRig } from '../../runtime/test/with-runtime.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import type { StoredMessage } from '../messages/message-types.ts';
import type { MqttMessage } from '../mqtt/mqtt-topic-service.ts';

export const ann = { user: 'ann', admin: false };
export const ben = { user: 'ben', admin: false };
export const forever: AbortSignal = new AbortController().signal;

export const lineOf = ({ address, payload }: StoredMessage): string =>
  `${address}=${Buffer.from(payload)}`;

/** Publishes lines of the form `name=payload`. Returns `ok` or the error code for each. */
export async function publish(
  { router }: RuntimeRig,
  lines: readonly string[],
  more: Partial<MqttMessage> = {},
  actor: Actor = ann,
) {
  const messages = lines.map((line): MqttMessage => {
    const [name = '', text = ''] = line.split('=');
    return { name, payload: Buffer.from(text), qos: 1, retain: false, ...more };
  });
  const results = await router.mqttTopics.publish(actor, messages);
  return results.map((result) => ('error' in result ? result.error.code : 'ok'));
}

/** Opens a live reader that collects its messages and losses as lines. */
export function openReader({ router }: RuntimeRig) {
  const lines: string[] = [];
  const reader = router.mqttTopics.openReader({
    deliver: (messages) => lines.push(...messages.map(lineOf)),
    missed: (topics) => lines.push(`missed ${topics}`),
  });
  return { reader, lines };
}

/** Moves the test clock in steps until a condition holds. */
export function passUntil(
  { clock }: RuntimeRig,
  what: string,
  condition: () => unknown,
  stepMs = 10_000,
) {
  const step = () => {
    clock.tick(stepMs);
    return condition();
  };
  return waitUntil(what, step, { everyMs: 2 });
}

export async function withLimits(
  lowered: Partial<Record<keyof typeof limits, number>>,
  use: () => Promise<void>,
) {
  const before = { ...limits };
  Object.assign(limits, lowered);
  await use().finally(() => Object.assign(limits, before));
}

/** Holds back the responses to one type of query until the returned function is called. */
export function holdResponses(
  { runtime }: RuntimeRig,
  type: string,
  onHeld = () => {},
): () => void {
  const { promise, resolve } = Promise.withResolvers<void>();
  const query = runtime.query.bind(runtime);
  runtime.query = async (runner, asked, signal) => {
    const response = await query(runner, asked, signal);
    if (asked.type !== type) {
      return response;
    }
    onHeld();
    return promise.then(() => response);
  };
  return resolve;
}
