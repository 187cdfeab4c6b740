import { defineCommand } from '../command.ts';
import { details, text } from '../print/view.ts';
import { anyStoreOptions, prepareStore } from '../serve/node-options.ts';
import { unlessRefused } from './unless-refused.ts';
import { withoutPassword } from './without-password.ts';

interface Renewed {
  readonly store: string;
  readonly storageId: string;
  readonly before: string;
  readonly copies: number;
}

export const renew = defineCommand({
  name: 'storage renew',
  summary: 'Tell a cluster that the store of a stopped node was put back from a copy',
  details: [
    'A copy may lack what its node has confirmed since. With another id no node relies on it: what others have it fetches from them, and what nobody else has it keeps.',
    'A node alone needs none of this.',
  ].join('\n'),
  arguments: {},
  options: anyStoreOptions,
  examples: ['chasqui storage renew --data /var/lib/chasqui'],
  client: false,
  view: () => text(renewedText),
  async run({ options, context }): Promise<Renewed> {
    const { store } = await prepareStore(options, context.shell.env);
    const { renewStore } = await import('../../../broker/offline/renew-store.ts');
    return { store: withoutPassword(store), ...(await unlessRefused(renewStore(store))) };
  },
});

function renewedText({ storageId, before, copies }: Renewed): string {
  return details([
    ['storage id', storageId],
    ['before', before],
    ['copies', `${copies}, which the node fetches anew where others have them`],
  ]);
}
