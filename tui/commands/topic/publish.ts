import { defineCommand } from '../command.ts';
import { sendOptions } from '../message/send-options.ts';
import { receiptView, sendPayloads } from '../message/send-payloads.ts';
import { one, optional } from '../option.ts';
import { parseAddress } from './address.ts';

export const publish = defineCommand({
  name: 'topic publish',
  summary: 'Publish a message to a topic, or many',
  details:
    'The address is the topic and, after slashes, the path that filters match. The payload is sent unchanged: as JSON if it is valid JSON, otherwise as text or bytes. 42 is JSON, and so is the hash 6063e25: for ids and hashes use --raw. A retry after a lost answer creates no duplicate.',
  arguments: {
    address: one('Topic and path, like orders/eu/created', 'topic'),
    payload: optional('The payload; - reads it from stdin'),
  },
  options: sendOptions,
  examples: [
    `chasqui topic publish orders/eu/created --key order-42 '{"n":1}'`,
    'chasqui topic publish readings/hall --lines - < readings.ndjson',
  ],
  client: true,
  view: () => receiptView('Published'),
  run: ({ args: { address, payload }, options, context }) =>
    sendPayloads(context, parseAddress(address), payload, options),
});
