import { setTimeout as sleep } from 'node:timers/promises';
import { limits } from '../../../proto/limits.ts';
import type { AddressRow } from '../../client/client.ts';
import { omitUndefined } from '../../operations/omit-undefined.ts';
import { type PageRequest, paginate } from '../../operations/paginate.ts';
import type { DecodingChoice } from '../../payloads/decode-payload.ts';
import { readableSummary } from '../../payloads/decoded-text.ts';
import { DecodingBudget } from '../../payloads/decoding-budget.ts';
import { slowRateText } from '../../text/number-text.ts';
import { type Payload, payloadText } from '../../text/payload-text.ts';
import { incompleteText } from '../../text/routing-text.ts';
import { defineCommand } from '../command.ts';
import { nameSearchOption } from '../common-options.ts';
import { decodingOf, decodingOptions } from '../messages/decoding-options.ts';
import { normalizeAddress } from '../messages/send-options.ts';
import { integer, optional } from '../option.ts';
import { table } from '../print/output-view.ts';

const plainText = (value: Payload): string => payloadText({ ...value, contentType: 'binary data' });

const valueText = ({ values: [value], addresses }: AddressRow, decoding: DecodingChoice): string =>
  value
    ? readableSummary({ contentType: '', ...value }, decoding, plainText)
    : `(${addresses} addresses)`;

export const tree = defineCommand({
  name: 'topic tree',
  summary: 'Show the addresses of all topics with their latest values, retained or not',
  arguments: { address: optional('Show only this topic or address, and the addresses below it') },
  options: {
    search: nameSearchOption('Only addresses that contain all these words; ! negates one'),
    count: integer('Show at most this many rows; default all'),
    ...decodingOptions,
  },
  examples: [
    'chasqui topic tree',
    'chasqui topic tree home/kitchen',
    'chasqui topic tree --search battery',
  ],
  client: true,
  stopsWithReader: true,
  view: (options) => {
    const decoding = { ...decodingOf(options), budget: new DecodingBudget() };
    return table<AddressRow>('There are no addresses that you may read.', [
      { title: 'ADDRESS', cell: ({ depth, name }) => '  '.repeat(depth) + name },
      { title: 'LAST', cell: ({ lastAt = '' }) => lastAt },
      { title: 'RATE', align: 'right', cell: ({ inPerSecond }) => slowRateText(inPerSecond) },
      { title: 'VALUE', cell: (row) => valueText(row, decoding) },
    ]);
  },
  async *run({
    args: { address },
    options: { search, count = Number.POSITIVE_INFINITY },
    context,
  }) {
    const query = omitUndefined({
      under: address && normalizeAddress(address).replace(/\/#?$/, ''),
      search,
    });
    const { topics } = await context.client();
    const ask = async (page: PageRequest) => {
      let response = await topics.addresses({ ...query, ...page }, context.call);
      // A very busy topic is never read to its end.
      for (
        let tries = 0;
        page.cursor === undefined && response.incomplete === 'reading' && tries < 20;
        tries++
      ) {
        response = await sleep(300).then(() =>
          topics.addresses({ ...query, ...page }, context.call),
        );
      }
      if (response.incomplete && page.cursor === undefined) {
        context.note(incompleteText[response.incomplete]);
      }
      return response;
    };
    yield* paginate(count, 'rows', ask, limits.pageLimitMax);
  },
});
