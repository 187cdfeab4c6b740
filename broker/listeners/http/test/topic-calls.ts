import * as assert from 'uvu/assert';
import type { Call } from '../../../test/rig/http/call-app.ts';
import {
  type BrokerEdge,
  type BrokerEdgeOptions,
  withBrokerEdge,
} from '../../../test/rig/http/with-broker-edge.ts';

export interface Message {
  readonly id: string;
  readonly lease: string;
  readonly payload: unknown;
  readonly address: string;
}

/** Runs `body` on a real node where alice owns the topic `orders`. */
export const withTopic = (
  body: (alice: Call, edge: BrokerEdge) => Promise<void>,
  options: BrokerEdgeOptions = {},
) =>
  withBrokerEdge(async (edge) => {
    const alice = await edge.as('alice');
    assert.is((await alice('POST', '/v1/topics', { json: { name: 'orders' } })).status, 201);
    await body(alice, edge);
  }, options);

/** Maintenance settings that checkpoint after every entry and keep almost no history. */
export const eager = {
  checkpointEntries: 1,
  checkpointMs: 0,
  history: { bytes: 500, ms: 3_600_000 },
  sweepOffsets: 1,
};

export const publish = (call: Call, ...messages: object[]) =>
  call('POST', '/v1/topics/orders/messages', { json: { messages } });
export const subscribe = (call: Call, name: string, filter: string) =>
  call('PUT', `/v1/subscriptions/${name}`, { json: { filter } });
export const receive = async (
  call: Call,
  name: string,
  json: object = { max: 100 },
): Promise<Message[]> =>
  (await call('POST', `/v1/subscriptions/${name}/receive`, { json })).body.messages;
export const payloads = (messages: readonly Message[]) => messages.map(({ payload }) => payload);
export const ack = async (call: Call, name: string, messages: readonly Message[]) =>
  (
    await call('POST', `/v1/subscriptions/${name}/settle`, {
      json: { ack: messages.map(({ lease }) => lease) },
    })
  ).body.results;
export const counts = async (call: Call, name: string) =>
  (await call('GET', `/v1/subscriptions/${name}`)).body.counts;
