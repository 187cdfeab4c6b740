import { defineCommand } from '../command.ts';
import { sendOptions } from '../message/send-options.ts';
import { receiptView, sendPayloads } from '../message/send-payloads.ts';
import { optional } from '../option.ts';
import { queueArgument } from './queue-argument.ts';

export const send = defineCommand({
  name: 'queue send',
  summary: 'Send a message, or many',
  details:
    'The payload is sent unchanged: as JSON if it is valid JSON, otherwise as text or bytes. 42 is JSON, and so is the hash 6063e25: for ids and hashes use --raw. A retry after a lost answer creates no duplicate.',
  arguments: { queue: queueArgument, payload: optional('The payload; - reads it from stdin') },
  options: sendOptions,
  examples: [
    `chasqui queue send orders '{"n":1}' --key order-42`,
    'chasqui queue send reports -f report.pdf --content-type application/pdf',
    'chasqui queue send orders --lines - < orders.ndjson',
  ],
  client: true,
  view: () => receiptView('Sent'),
  run: ({ args: { queue, payload }, options, context }) => sendPayloads(context, { queue }, payload, options),
});
