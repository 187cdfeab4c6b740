import type { StoreDescription } from '../../../broker/admin/open-stopped-store.ts';
import { bytesText, countText } from '../../text/number-text.ts';
import { defineCommand } from '../command.ts';
import { details, text } from '../print/output-view.ts';
import { anyStoreOptions, prepareStore } from '../serve/node-options.ts';
import { withStartErrors } from '../serve/run-node.ts';
import { withoutPassword } from './redact-password.ts';

type Info = StoreDescription & { readonly store: string };

export const info = defineCommand({
  name: 'storage info',
  summary: 'Show the id, size and durability of the store of a stopped node',
  details: 'It changes nothing. For a running node use chasqui cluster status.',
  arguments: {},
  options: anyStoreOptions,
  examples: [
    'chasqui storage info',
    'chasqui storage info --store sqlite:/var/lib/chasqui/chasqui.db',
  ],
  client: false,
  view: () => text(infoText),
  async run({ options, context }): Promise<Info> {
    const { store } = await prepareStore(options, context.shell.env);
    const { describeStore } = await import('../../../broker/admin/open-stopped-store.ts');
    return { store: withoutPassword(store), ...(await withStartErrors(describeStore(store))) };
  },
});

function infoText({
  store,
  storageId,
  cluster,
  partitions,
  copies,
  entries,
  bytes,
  freeBytes,
  durability,
}: Info) {
  return details([
    ['store', store],
    ['storage id', storageId],
    ['cluster', cluster ?? 'none yet: no node has served with it'],
    [
      'holds',
      `${copies} replicas of ${countText(partitions + 1, 'partition')}, ${entries} entries`,
    ],
    ['size', bytesText(bytes)],
    ['free', freeBytes === undefined ? 'unknown' : bytesText(freeBytes)],
    [
      'durability',
      Object.entries(durability)
        .map(([setting, value]) => `${setting}=${value}`)
        .join(' '),
    ],
  ]);
}
