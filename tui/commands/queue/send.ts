import { defineCommand } from '../command.ts';
import { sendOptions } from '../message/send-options.ts';
import { receiptView, sendPayloads } from '../message/send-payloads.ts';
import { optional } from '../option.ts';
import { queueArgument } from './queue-argument.ts';

export const send = defineCommand({
  name: 'queue send',
  summary: 'Send a message, or many',
  details:
    'A payload that is JSON is sent as JSON, other text as text, anything else as bytes; nothing in it is changed. 42 is JSON, and so is the hash 6063e25: for ids and hashes use --raw. A send that is repeated after a lost answer is not doubled.',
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
